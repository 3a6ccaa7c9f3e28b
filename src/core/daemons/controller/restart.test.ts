import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Bench,
  createAction,
  createDummyAgent,
  createRunningBench,
} from '../../../../test/support/clusters/controller-fixture.ts';
import { nodeName, resourceId } from '../../model/names.ts';
import { FEATURE_SET } from '../../model/version.ts';
import { element } from '../../xml/element.ts';
import { clearStatus } from '../cib-manager/storage/local-cib.ts';
import { formatState } from './client-requests.ts';

test('a restart of pacemakerd starts, stops and fences nothing, and loses no result', () => {
  const { bench, running } = createRunningBench();
  bench.killSupervisor('b');
  bench.run(4000);
  assert.equal(bench.nodeState('b'), 'true online member member');
  // The service fails while pacemakerd is not running.
  running.clear();
  bench.run(5000);
  const did = [...bench.node('b').agentRuns];
  bench.startSupervisor('b');
  bench.run(3000);
  assert.equal(formatState(bench.controller('b')), 'S_NOT_DC');
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0', 'r_monitor_10000 0:0', 'r_last_failure_0 0:7']);
  assert.ok(bench.attributes('b').includes('fail-count-r#monitor_10000=1'));
  assert.deepEqual(bench.node('b').agentRuns, [...did, 'Dummy meta-data']);
  assert.deepEqual(bench.node('b').executor?.unacknowledged, []);
});

test('a result that arrives before the history is reconciled is recorded', () => {
  const { bench } = createRunningBench();
  bench.killSupervisor('b');
  bench.run(100);
  bench.startSupervisor('b');
  for (let waited = 0; bench.controller('b').local.listing === undefined; waited += 1) {
    assert.ok(waited < 1000);
    bench.run(1);
  }
  assert.notEqual(bench.controller('b').local.executor, 'ready');
  const [monitor] = bench.controller('b').local.listing?.recurring ?? [];
  assert.ok(monitor !== undefined);
  const times = { queuedAt: bench.now, startedAt: bench.now, endedAt: bench.now, changedAt: bench.now };
  const result = { result: 99, action: monitor, status: 0, exitStatus: 7, ...times } as const;
  bench.stepSupervisor(bench.node('b'), { kind: 'executor-reply', reply: { kind: 'result', result } });
  bench.run(2000);
  assert.ok(bench.history('b').includes('r_last_failure_0 0:7'));
});

test('a request to delete history waits until the history is known', () => {
  const { bench } = createRunningBench();
  bench.killSupervisor('b');
  bench.run(100);
  bench.startSupervisor('b');
  assert.equal(bench.controller('b').local.history, undefined);
  const body = { kind: 'lrm_delete', resource: resourceId('r') } as const;
  bench.stepSupervisor(bench.node('b'), {
    kind: 'message',
    from: nodeName('a'),
    message: { to: 'controller', body },
  });
  bench.run(2000);
  // The monitor is gone with the history, and the node has probed the active resource.
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0', 'r_last_failure_0 0:0']);
});

test('a node without pacemakerd counts as lost after the grace period, not before', () => {
  const bench = new Bench();
  bench.killSupervisor('b');
  bench.run(9000);
  assert.equal(bench.nodeState('b'), 'true online member member');
  bench.run(3000);
  assert.equal(bench.nodeState('b'), 'true offline down member');
});

test('a node whose pacemakerd the new DC has never seen counts as lost after the grace period, not before', () => {
  const { bench } = createRunningBench();
  const option = element('nvpair', { id: 'o-d', name: 'dc-deadtime', value: '1s' });
  const input = element('crm_config', {}, [element('cluster_property_set', { id: 'o' }, [option])]);
  bench.request('a', { kind: 'cib', operation: 'modify', section: 'crm_config', input, allowCreate: true });
  bench.run(1000);
  const cib = bench.cib();
  for (const name of ['a', 'b', 'c']) bench.killSupervisor(name);
  for (const name of ['a', 'c']) bench.startSupervisor(name, cib);
  bench.run(9000);
  assert.equal(bench.dcNames().length, 1);
  assert.deepEqual([bench.nodeState('b'), bench.history('b')], ['true online down member', []]);
  bench.run(3000);
  assert.equal(bench.nodeState('b'), 'true offline down member');
});

test('the history, with its failures and monitors, survives a restart of all pacemakerds', () => {
  const { bench, running } = createRunningBench();
  running.clear();
  bench.run(12_000);
  const [cib, history] = [clearStatus(bench.cib()), bench.history('b')];
  for (const name of ['a', 'b', 'c']) bench.killSupervisor(name);
  bench.run(100);
  for (const name of ['a', 'b', 'c']) bench.startSupervisor(name, cib);
  bench.run(3000);
  assert.ok(history.includes('r_last_failure_0 0:7'));
  assert.deepEqual(bench.history('b'), history);
  assert.ok(bench.attributes('b').includes('fail-count-r#monitor_10000=1'));
});

test('a deleted history is not saved any more', () => {
  const { bench } = createRunningBench();
  bench.startTransition(createAction(1, 'b', 'stop'), createAction(2, 'b', 'delete'));
  bench.run(3000);
  assert.deepEqual([...bench.node('b').status.keys()], ['cluster']);
});

test('without a saved history, recurring operations without a record are cancelled', () => {
  const { bench } = createRunningBench();
  const countOperations = () => bench.node('b').executor?.queues.get('r')?.recurring.size ?? 0;
  const cib = clearStatus(bench.cib());
  for (const name of ['a', 'b', 'c']) bench.killSupervisor(name);
  assert.equal(countOperations(), 1);
  bench.node('b').status.clear();
  for (const name of ['a', 'b', 'c']) bench.startSupervisor(name, cib);
  bench.run(3000);
  assert.equal(countOperations(), 0);
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0', 'r_last_failure_0 0:0']);
});

test('attributes survive a restart of all pacemakerds, but not that of their host', () => {
  const { bench } = createRunningBench();
  for (const node of ['a', 'b', 'c'].map(nodeName)) {
    const body = {
      kind: 'attribute',
      operation: 'update',
      name: 'pingd',
      node,
      value: '100',
    } as const;
    bench.request('a', body);
  }
  bench.run(1000);
  const cib = clearStatus(bench.cib());
  for (const name of ['a', 'b', 'c']) bench.killSupervisor(name);
  bench.killNode('b');
  bench.run(100);
  for (const name of ['c', 'a']) bench.startSupervisor(name, cib);
  bench.startNode('b');
  bench.run(25_000);
  assert.ok(bench.attributes('a').includes('pingd=100'));
  assert.ok(bench.attributes('c').includes('pingd=100'));
  assert.deepEqual(bench.attributes('b'), [`#feature-set=${FEATURE_SET}`]);
});

test('a new node is recorded before its pacemakerd runs, so that it does not count as never seen', () => {
  const bench = new Bench();
  bench.killNode('b');
  bench.run(1000);
  bench.request('a', { kind: 'cib', operation: 'delete', xpath: "//node_state[@uname='b']" });
  bench.run(1000);
  assert.equal(bench.nodeState('b'), 'none');
  bench.startExecutor('b');
  bench.updateMembership();
  bench.run(1000);
  bench.killSupervisor('c');
  bench.run(1000);
  assert.match(bench.nodeState('b'), /^17\d{8} offline down -$/);
});

test('a node of which only attributes are recorded does not count as never seen while its pacemakerd restarts', () => {
  const bench = new Bench();
  bench.killSupervisor('b');
  bench.run(100);
  const attributes = element('transient_attributes', { id: '2' });
  const input = element('node_state', { id: '2', uname: 'b' }, [attributes]);
  bench.request('a', { kind: 'cib', operation: 'replace', xpath: "//node_state[@uname='b']", input });
  bench.run(1000);
  assert.match(bench.nodeState('b'), /^17\d{8} offline down -$/);
});

test('after a restart of the executor, the history is deleted and active resources are probed', () => {
  const { bench } = createRunningBench();
  bench.killExecutor('b');
  bench.run(500);
  const runsBefore = bench.schedulerRuns;
  bench.startExecutor('b');
  bench.run(3000);
  // The monitor is gone. The node has probed the resource: active, although the probe expects it to be stopped.
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0', 'r_last_failure_0 0:0']);
  assert.ok(bench.schedulerRuns > runsBefore);
});

test('a start that the executor did not survive fails the probe, without a fail count', () => {
  const bench = new Bench();
  bench.agent = () => undefined;
  bench.startTransition(createAction(1, 'b', 'start'));
  bench.run(1000);
  assert.deepEqual(bench.history('b'), ['r_last_0 -1:193']);
  bench.killExecutor('b');
  bench.agent = createDummyAgent(new Set());
  bench.startExecutor('b');
  bench.run(3000);
  assert.deepEqual(bench.history('b'), ['r_last_0 0:1', 'r_last_failure_0 0:1']);
  assert.equal(formatState(bench.controller('a')), 'S_IDLE');
  assert.deepEqual(bench.attributes('b'), [`#feature-set=${FEATURE_SET}`]);
});

/** The pacemakerd of b restarts, and finds a CIB in which its active resource is stopped. */
function restartWithOlderHistory({ isSaved }) {
  const { bench } = createRunningBench();
  bench.killSupervisor('b');
  if (!isSaved) bench.node('b').status.clear();
  bench.run(100);
  // As after a merge with a partition whose older CIB has prevailed.
  const xpath = "//node_state[@uname='b']//lrm_resource[@id='r']";
  const entry = { id: 'r_last_0', operation: 'stop', operation_key: 'r_stop_0' };
  const stopped = element('lrm_rsc_op', {
    ...entry,
    'op-status': 0,
    'rc-code': 0,
    interval: 0,
    'call-id': 1,
  });
  const resource = { id: 'r', class: 'ocf', provider: 'heartbeat', type: 'Dummy' };
  const input = element('lrm_resource', resource, [stopped]);
  bench.request('a', { kind: 'cib', operation: 'replace', xpath, input });
  bench.run(100);
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0']);
  bench.startSupervisor('b');
  bench.run(3000);
  return bench;
}

test('the saved history replaces an older one in the CIB', () => {
  const bench = restartWithOlderHistory({ isSaved: true });
  assert.deepEqual(bench.history('b'), createRunningBench().bench.history('b'));
});

test('a history in which the resources of the executor are stopped counts as outdated', () => {
  const bench = restartWithOlderHistory({ isSaved: false });
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0', 'r_last_failure_0 0:0']);
  assert.deepEqual(bench.node('b').agentRuns.slice(-1), ['r monitor']);
});

test('a node does not join without its executor, and does not write an empty history', () => {
  const { bench } = createRunningBench();
  const history = bench.history('b');
  bench.killSupervisor('b');
  bench.killExecutor('b');
  bench.startSupervisor('b');
  bench.run(59_000);
  assert.deepEqual([formatState(bench.controller('b')), bench.history('b')], ['S_PENDING', history]);
  assert.equal(bench.nodeState('b'), 'true online member member');
  bench.run(2000);
  assert.deepEqual([bench.nodeState('b'), bench.history('b')], ['true offline down member', history]);
  bench.startExecutor('b');
  bench.run(1000);
  assert.equal(bench.nodeState('b'), 'true online member member');
});

test('the loss of the executor ends the join, also on the DC, after join-integration-timeout if that is set', () => {
  for (const name of ['a', 'b']) {
    const bench = new Bench();
    const option = element('nvpair', { id: 'o-j', name: 'join-integration-timeout', value: '20s' });
    const input = element('crm_config', {}, [element('cluster_property_set', { id: 'o' }, [option])]);
    bench.request('a', { kind: 'cib', operation: 'modify', section: 'crm_config', input, allowCreate: true });
    bench.run(1000);
    bench.killExecutor(name);
    bench.run(19_000);
    assert.equal(bench.nodeState(name), 'true online member member');
    bench.run(2000);
    assert.equal(bench.nodeState(name), 'true offline down member');
  }
});

test('a new pacemakerd does not inherit the shutdown request of its predecessor', () => {
  const bench = new Bench();
  bench.stepSupervisor(bench.node('b'), { kind: 'shut-down' });
  bench.run(1000);
  const hasRequest = () => bench.attributes('b').some(pair => pair.startsWith('shutdown='));
  assert.equal(hasRequest(), true);
  const cib = clearStatus(bench.cib());
  for (const name of ['a', 'b', 'c']) bench.killSupervisor(name);
  bench.run(100);
  for (const name of ['a', 'b', 'c']) bench.startSupervisor(name, cib);
  bench.run(3000);
  assert.equal(hasRequest(), false);
});
