/** The reports that an administrator reads after a fencing. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineDevice, FencerCluster } from '../../../../test/support/machines/fencer-cluster.ts';
import { seconds } from '../../base/time.ts';
import { nodeName } from '../../model/names.ts';
import { element } from '../../xml/element.ts';
import { formatXml } from '../../xml/format.ts';

function createCluster(device) {
  const cluster = new FencerCluster({ devices: [device], nodes: ['n1'] });
  const warnings = [];
  cluster.holds = effect => {
    if (effect.kind === 'log' && effect.level === 'warning') warnings.push(effect.text);
    return false;
  };
  return { cluster, warnings };
}

for (const [fails, warning] of [
  ['nothing', /^$/],
  ['list', /list of the fence device a failed/],
  ['reboot', /reboot of n3 with device a failed/],
])
  test(`the log has a warning only for a failed call of an agent: ${fails} fails`, () => {
    const parameters = { pcmk_host_list: '', pcmk_host_check: 'dynamic-list', prints: 'n3', fails };
    const { cluster, warnings } = createCluster(defineDevice('a', parameters));
    cluster.requestFencing('n1', 'n3');
    cluster.finishAllAgents();
    assert.match(warnings.join('\n'), warning);
  });

for (const [action, verb] of [
  ['off', 'fence'],
  ['on', 'unfence'],
])
  test(`without a device, the reason of a failed ${action} names the missing ability`, () => {
    const cluster = new FencerCluster({ devices: [] });
    cluster.requestFencing('n1', 'n3', { action });
    assert.equal(cluster.lastResults.get('n1')?.failure?.reason, `no device can ${verb} n3`);
  });

test('a client gets a reply when it clears the history', () => {
  const cluster = new FencerCluster();
  cluster.sendRequest('n1', { operation: 'clear-history', target: nodeName('n3') });
  assert.deepEqual(cluster.takeAnswers(), ['ok']);
});

test('the log has the request, the delay, the run and the result of a fencing', () => {
  const { cluster } = createCluster(defineDevice('a', { pcmk_delay_base: '2s' }));
  cluster.requestFencing('n1', 'n3');
  cluster.advanceTo(3000);
  cluster.finishAgent(0);
  assert.deepEqual(cluster.listLogLines('n1'), [
    'info: reboot of n3 was requested by pacemaker-controld on n1',
    'notice: delaying reboot of n3 with device a for 2 s',
    'notice: starting reboot of n3 with device a',
    'info: reboot of n3 with device a succeeded',
    'info: reboot of n3 by n1 for pacemaker-controld on n1 succeeded',
  ]);
});

test('the log has the reason of a failed fencing, a merged request and a lost coordinator', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'unknown');
  for (const node of ['n1', 'n2']) cluster.requestFencing(node, 'n3');
  cluster.join(['n2', 'n3']);
  const log = cluster.listLogLines('n2').join('\n');
  assert.match(log, /reboot of unknown for pacemaker-controld on n1 failed: no device can fence unknown/);
  assert.match(log, /merged fencing request n2\.\d+ into n1\.\d+/);
  assert.match(log, /warning: fencing of n3 ended: its coordinator n1 left the cluster/);
});

test('the log has a warning for unreadable metadata and for a failed test of a device', () => {
  const { cluster } = createCluster(defineDevice('a', { fails: 'monitor list' }, 'fence_no_metadata'));
  cluster.sendRequest('n1', { operation: 'query-device', device: 'a' });
  cluster.finishAllAgents();
  assert.deepEqual(cluster.listLogLines('n1'), [
    'warning: cannot read the metadata of the fence agent fence_no_metadata',
    'warning: the test of the fence device a failed: the agent failed with exit status 1',
  ]);
});

test('subscribers get the result of each fencing', () => {
  const { cluster } = createCluster(defineDevice('a'));
  cluster.requestFencing('n1', 'unknown');
  cluster.requestFencing('n1', 'n3');
  cluster.finishAgent(0);
  const events = cluster.effects.filter(({ kind }) => kind === 'publish').map(({ body }) => formatXml(body));
  assert.equal(events.length, 2);
  assert.match(events[0], /status="failed" exit-reason="no device can fence unknown"/);
  assert.match(events[1], /status="success" action="reboot" target="n3".* delegate="n1"/);
});

test('a result names the node that has fenced, and the client with its process', () => {
  const cluster = new FencerCluster();
  const identity = { user: 'root', groups: [], name: 'stonith_admin', pid: 77 };
  const body = { kind: 'fencer', operation: 'fence', target: 'n3', action: 'off' };
  cluster.feed('n2', { kind: 'client-request', client: 1, request: 1, identity, body });
  cluster.settle();
  cluster.finishAgent(0);
  const { client, delegate } = cluster.lastResults.get('n3');
  assert.deepEqual([client, delegate], ['stonith_admin.77', 'n1']);
});

test('a client gets one reply to a confirmation, to the removal of a level, and to a fencing within its tolerance', () => {
  const cluster = new FencerCluster();
  for (const request of [
    { operation: 'confirm', target: 'n3' },
    { operation: 'remove-level', level: element('fencing-level', { target: 'n3', index: 1 }) },
    { operation: 'fence', target: 'n3', action: 'off', tolerance: seconds(5) },
  ]) {
    cluster.sendRequest('n1', request);
    assert.deepEqual(cluster.takeAnswers(), ['ok'], request.operation);
  }
});

for (const [reason, lose] of [
  ['n1 left the cluster', cluster => cluster.join(['n2'])],
  ['no result from n1 in time', cluster => cluster.advanceTo(200_000)],
])
  test(`the reason of a failure says: ${reason}`, () => {
    const cluster = new FencerCluster({ nodes: ['n1', 'n2'] });
    cluster.feed('n2', { kind: 'executor-disconnected' });
    cluster.holds = effect => effect.message?.body.kind === 'run-result';
    cluster.requestFencing('n2', 'n3');
    cluster.advanceTo(10_000);
    lose(cluster);
    cluster.settle();
    assert.equal(cluster.lastResults.get('n2')?.failure.reason, reason);
  });
