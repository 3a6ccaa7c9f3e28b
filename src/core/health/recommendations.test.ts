import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { formatOptionSupport } from '../cib/remote-states.ts';
import { predictRestart } from '../rehearsal/failover-times.ts';
import { element } from '../xml/element.ts';
import { findIgnoredOptions } from './ignored-options.ts';
import { recommendTimeouts, recommendToken } from './recommendations.ts';

const MONITOR = '<operations><op id="m" name="monitor" interval="10s" timeout="20s"/></operations>';
const state = (meta = {}, history = ['n1 web start']) =>
  readStatedCluster({
    resources: formatPrimitive('web', meta, MONITOR),
    history,
    options: { 'stonith-enabled': 'true' },
  });
const recommend = (status, events) => [...recommendTimeouts(status, events).values()];

test('the longest runs of all operations of a resource share a line', () =>
  assert.deepEqual(
    recommend(state({}, ['n1 web stop 0 12000', 'n2 web stop 0 65000', 'n3 web start 0 16000']), []),
    [
      'timeout=200s for the stop of web: it took 65 s on n2, and has 120 s; a stop that times out can get the node fenced; timeout=50s for the start of web: it took 16 s on n3, and has 20 s',
    ],
  ));

test('a timeout is recommended for a run that needed more than half of it', () => {
  assert.deepEqual(recommend(state({}, ['n1 web start 0 10000']), []), []);
  assert.deepEqual(recommend(state({}, ['n1 web start 0 14000']), []), [
    'timeout=50s for the start of web: it took 14 s on n1, and has 20 s',
  ]);
});

test('a near miss counts as a measured run, a failure does not', () => {
  const run = { resource: 'web', operation: 'monitor', node: 'n2', executionStatus: 2, durationMs: 20_015 };
  assert.deepEqual(recommend(state(), [{ ...run, kind: 'result', outcome: 'failed' }]), []);
  assert.deepEqual(recommend(state(), [{ ...run, kind: 'near-miss' }]), [
    'timeout=60s for the monitor of web: it took more than 20 s on n2, and has 20 s',
  ]);
});

test('the recommended token timeout outlasts the longest pause of Corosync', () => {
  const pauses = [
    { node: 'n1', ms: 2500 },
    { node: 'n2', ms: 4100 },
  ];
  assert.match(
    recommendToken({ tokenMs: 3000 }, pauses).join(),
    /^totem.token 7000 .* n2 has paused for 4.1 s/,
  );
  assert.deepEqual(recommendToken({ tokenMs: 7000 }, pauses), []);
  assert.deepEqual(recommendToken({ tokenMs: 3000 }, []), []);
});

test('the predicted restart includes the repetitions of the monitor and of the stop', () => {
  const predict = meta => {
    const status = state(meta);
    return predictRestart(status, status.resourceById.get('web'), { 'web start': 300, 'web stop': 100 });
  };
  assert.deepEqual(predict({}), {
    noticeMs: 10_000,
    slowestNoticeMs: 30_000,
    restartMs: 400,
    slowestRestartMs: 140_000,
  });
  assert.deepEqual(predict({ 'early-monitor': 'true', 'monitor-retries': '2', 'stop-escalation': 'kill' }), {
    noticeMs: 0,
    slowestNoticeMs: 80_000,
    restartMs: 400,
    slowestRestartMs: 274_000,
  });
});

test('the health names a remote node whose present daemon ignores the options', () => {
  const support = formatOptionSupport({ id: 'first', daemon: { supportsOptions: true } });
  const find = (incarnation, meta, changes = {}) => {
    const xml = element('node_state', { uname: 'far', remote_node: 'true', incarnation, ...support });
    const node = {
      name: 'far',
      kind: 'remote',
      online: true,
      activeResources: [{ ...state(meta).resourceById.get('web'), ...changes }],
    };
    return findIgnoredOptions({ cib: element('cib', {}, [element('status', {}, [xml])]), nodes: [node] });
  };
  assert.match(find('second', { 'monitor-retries': '1' })[0].text, /no effect on far$/);
  assert.deepEqual(find('first', { 'monitor-retries': '1' }), []);
  assert.deepEqual(find('second', {}), []);

  // Nobody has set the default of an address.
  const agent = { standard: 'ocf', provider: 'heartbeat', type: 'IPaddr2' };
  assert.deepEqual(find('second', {}, { agent }), []);
});

test('no token is recommended for a pause of minutes', () =>
  assert.match(
    recommendToken({ tokenMs: 3000 }, [{ node: 'n2', ms: 300_000 }]).join(),
    /^"crm cluster stop" on n2 before/,
  ));
