import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  defineDevice,
  FencerCluster,
  formatTopology,
} from '../../../../test/support/machines/fencer-cluster.ts';
import { seconds } from '../../base/time.ts';
import { nodeId, nodeName } from '../../model/names.ts';

const defineDynamic = (parameters: Record<string, string> = {}) => ({
  id: 'd',
  agent: 'fence_x',
  parameters,
});
const startCluster = (parameters: Record<string, string> = {}) =>
  new FencerCluster({ devices: [defineDynamic(parameters)], nodes: ['n1'] });

/** Returns the actions of the agents, and the result. */
function fence(cluster: FencerCluster, target = 'n3'): string {
  cluster.requestFencing('n1', target);
  return [...cluster.finishAllAgents().map(call => call.split(' ')[2]), ...cluster.takeAnswers()].join(' ');
}

test('a fencing waits for list and status as long as their timeouts allow', () => {
  for (const check of ['dynamic-list', 'status']) {
    const cluster = startCluster({
      pcmk_host_check: check,
      pcmk_list_timeout: '5min',
      pcmk_status_timeout: '5min',
    });
    cluster.requestFencing('n1', 'n3');
    cluster.advanceTo(299_000);
    cluster.finishAgent(0, 'n3');
    assert.deepEqual([cluster.finishAllAgents(), cluster.takeAnswers()], [['n1 d reboot n3'], ['ok']]);
  }
});

test('list has the timeout of the request, and before a request fencing-timeout', () => {
  const option =
    '<cluster_property_set id="s"><nvpair id="t" name="stonith-timeout" value="3min"/></cluster_property_set>';
  const cib = `<cib><configuration><crm_config>${option}</crm_config></configuration></cib>`;
  const cluster = new FencerCluster({
    devices: [defineDynamic({ pcmk_action_limit: '-1' })],
    cib,
    nodes: ['n1', 'n3'],
  });
  cluster.join(['n1']);
  cluster.sendRequest('n1', {
    operation: 'fence',
    target: nodeName('n3'),
    action: 'off',
    timeout: seconds(400),
  });
  assert.deepEqual(
    cluster.runningAgents.map(({ action }) => action.timeout),
    [180_000, 400_000],
  );
});

test('a slow device delays another one by 8 s, and is still used if that fails', () => {
  const devices = [defineDynamic(), defineDevice('fast', { pcmk_reboot_retries: '1' })];
  const cluster = new FencerCluster({ devices, nodes: ['n1'] });
  cluster.requestFencing('n1', 'n3');
  cluster.advanceTo(9000);
  assert.deepEqual(cluster.listRunningAgents(), ['n1 d list', 'n1 fast reboot n3']);
  cluster.runningAgents.reverse();
  cluster.finishAgent(1);
  cluster.advanceTo(50_000);
  cluster.finishAgent(0, 'n3');
  assert.deepEqual([cluster.finishAllAgents(), cluster.takeAnswers()], [['n1 d reboot n3'], ['ok']]);
});

test('a level is not skipped because its device is slow to list its targets', () => {
  const devices = [defineDynamic(), defineDevice('fast')];
  const cluster = new FencerCluster({ devices, cib: formatTopology('n3', 'd', 'fast'), nodes: ['n1'] });
  cluster.requestFencing('n1', 'n3');
  cluster.advanceTo(50_000);
  cluster.finishAgent(0, 'n3');
  assert.deepEqual(cluster.finishAllAgents(), ['n1 d reboot n3']);
});

test('a fencing does not wait for the offer of its target, and waits 10 s for that of another peer', () => {
  for (const [silent, wait] of [
    ['n3', 0],
    ['n2', 10_000],
  ] as const) {
    const cluster = new FencerCluster();
    cluster.nodes = cluster.nodes.filter(node => node !== silent);
    cluster.requestFencing('n1', 'n3');
    assert.equal(cluster.runningAgents.length, wait === 0 ? 1 : 0);
    cluster.advanceTo(1000 + wait);
    assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
  }
});

test('a list is used for 60 s, also after other changes of the configuration; an empty one is not', () => {
  const cluster = startCluster({ prints: 'N3' });
  assert.equal(fence(cluster), 'list reboot ok');
  cluster.configure([...cluster.devices, defineDevice('other', { pcmk_host_list: 'x' })]);
  cluster.advanceTo(60_999);
  assert.deepEqual([fence(cluster), fence(cluster, 'n2')], ['reboot ok', 'no-device']);
  cluster.advanceTo(61_000);
  assert.equal(fence(cluster), 'list reboot ok');
  cluster.configure([defineDynamic({ prints: '' })]);
  assert.deepEqual([fence(cluster), fence(cluster)], ['list no-device', 'list no-device']);
});

test('if list fails, the last successful list counts, however old it is', () => {
  const cluster = startCluster({ pcmk_host_check: 'dynamic-list', prints: 'n3', pcmk_list_retries: '1' });
  fence(cluster);
  cluster.advanceTo(500_000);
  for (const [target, answer] of [
    ['n3', 'ok'],
    ['n2', 'no-device'],
    ['n3', 'ok'],
  ] as const) {
    cluster.requestFencing('n1', target);
    cluster.finishAgent(1, 'n2');
    cluster.finishAllAgents();
    assert.deepEqual(cluster.takeAnswers(), [answer]);
  }
});

test('if list has never worked, status is used, unless pcmk_host_check is configured', () => {
  const cluster = startCluster({ fails: 'list' });
  assert.deepEqual([fence(cluster), fence(cluster)], ['list list status reboot ok', 'status reboot ok']);
  assert.equal(
    fence(startCluster({ fails: 'list', pcmk_host_check: 'dynamic-list' })),
    'list list no-device',
  );
  const broken = startCluster({ fails: 'list status' });
  fence(broken);
  assert.equal(fence(broken), 'status status list list no-device');
});

test('the status of one target does not count for another', () => {
  const cluster = startCluster({ pcmk_host_check: 'status', pcmk_status_retries: '1' });
  for (const target of ['n2', 'n3']) cluster.requestFencing('n1', target);
  cluster.finishAgent(1);
  assert.deepEqual(cluster.finishAllAgents(), ['n1 d status n3', 'n1 d reboot n3']);
});

test('missing metadata are requested again for a fencing, and all after a change of the configuration', () => {
  const cluster = new FencerCluster({ devices: [defineDevice('d', {}, 'fence_no_metadata')], nodes: ['n1'] });
  cluster.metadata.fence_no_metadata =
    '<resource-agent><actions><action name="off"/></actions></resource-agent>';
  assert.equal(fence(cluster), 'off ok');
  delete cluster.metadata.fence_no_metadata;
  cluster.configure(cluster.devices);
  assert.equal(fence(cluster), 'reboot ok');
});

test('the list of one device does not count for another, or for the device after a change of its parameters', () => {
  const devices = [defineDynamic({ prints: 'n2' }), { ...defineDynamic({ prints: 'n3' }), id: 'e' }];
  const cluster = new FencerCluster({ devices, nodes: ['n1'] });
  cluster.requestFencing('n1', 'n3');
  assert.deepEqual(cluster.finishAllAgents(), ['n1 d list', 'n1 e list', 'n1 e reboot n3']);
  cluster.takeLog();
  cluster.configure([defineDynamic({ prints: 'n2', ip: 'other' })]);
  assert.equal(fence(cluster, 'n2'), 'list reboot ok');
});

test('no list is read for a lost node without quorum, or while the last one is valid', () => {
  const cluster = new FencerCluster({ devices: [defineDynamic({ prints: 'n2 n3' })] });
  const [first] = cluster.nodes;
  assert.ok(first !== undefined);
  const members = [{ id: nodeId('1'), name: first }];
  cluster.feed(first, { kind: 'membership', members, peers: [first], quorate: false, configuredNodes: [] });
  assert.deepEqual(cluster.runningAgents, []);
  for (const calls of [['n1 d list'], []]) {
    cluster.join(['n1', 'n2', 'n3']);
    cluster.join(['n1']);
    assert.deepEqual(cluster.finishAllAgents(), calls);
  }
});

test('an offer has the priority of the device', () => {
  const cluster = new FencerCluster({ devices: [defineDevice('a'), defineDevice('b', { priority: '5' })] });
  assert.deepEqual([fence(cluster), cluster.listSent('run')[0].device], ['reboot ok', 'b']);
});

test('a device is not offered if it was removed, or the executor lost, during the query', () => {
  for (const change of [
    cluster => cluster.configure([]),
    cluster => cluster.feed('n1', { kind: 'executor-disconnected' }),
  ]) {
    const cluster = startCluster();
    cluster.requestFencing('n1', 'n3');
    change(cluster);
    cluster.finishAgent(0, 'n3');
    assert.deepEqual(cluster.takeAnswers(), ['no-device']);
  }
});

test('a peer that has lost its executor during a query offers no device', () => {
  const cluster = new FencerCluster({ devices: [defineDevice('static'), defineDynamic()], nodes: ['n1'] });
  cluster.requestFencing('n1', 'n3');
  cluster.feed('n1', { kind: 'executor-disconnected' });
  assert.deepEqual(
    cluster.listSent('offer').map(({ devices }) => devices),
    [[]],
  );
});

test('a query does not wait for the list that a client has requested', () => {
  const cluster = startCluster();
  cluster.sendRequest('n1', { operation: 'list-targets', device: 'd', timeout: seconds(600) });
  cluster.requestFencing('n1', 'n3');
  for (const _ of ['client', 'query']) cluster.finishAgent(0, 'n3');
  assert.deepEqual(cluster.listRunningAgents(), ['n1 d reboot n3']);
});

test('no list is read for a lost node before the metadata show that the agent has that action', () => {
  const cluster = new FencerCluster({ devices: [], nodes: ['n1', 'n3'] });
  cluster.holds = effect => effect.request?.kind === 'metadata';
  cluster.configure([defineDynamic()]);
  cluster.join(['n1']);
  assert.deepEqual(cluster.runningAgents, []);
});
