import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Bench,
  createAction,
  createDummyAgent,
  createEvent,
  createRunningBench,
  createStart,
} from '../../../../test/support/clusters/controller-fixture.ts';
import { nodeId, nodeName, resourceId } from '../../model/names.ts';
import { FEATURE_SET } from '../../model/version.ts';
import { attribute, element, walk } from '../../xml/element.ts';
import { formatState } from './client-requests.ts';

test('nodes that start together elect one DC and join it without waiting for dc-deadtime', () => {
  const bench = new Bench();
  assert.deepEqual(bench.dcNames(), ['a']);
  assert.equal(formatState(bench.controller('a')), 'S_IDLE');
  assert.equal(formatState(bench.controller('b')), 'S_NOT_DC');
  for (const name of ['a', 'b', 'c']) {
    assert.equal(bench.nodeState(name), 'true online member member');
    assert.deepEqual(bench.attributes(name), [`#feature-set=${FEATURE_SET}`]);
  }
  assert.equal(attribute(bench.cib(), 'have-quorum'), '1');
  assert.equal(attribute(bench.cib(), 'dc-uuid'), '1');
});

test('results have the same history entries as in Pacemaker', () => {
  const { bench } = createRunningBench();
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0', 'r_monitor_10000 0:0']);
  const [entry] = bench.entries('b');
  assert.ok(entry !== undefined);
  const attributes = Object.fromEntries(
    ['operation_key', 'operation', 'call-id', 'interval', 'on_node', 'op-digest', 'crm_feature_set'].map(
      name => [name, attribute(entry, name)],
    ),
  );
  assert.deepEqual(attributes, {
    operation_key: 'r_start_0',
    operation: 'start',
    'call-id': '1',
    interval: '0',
    on_node: 'b',
    // md5sum of ` <parameters state="/tmp/r"/>` and a line end, as Pacemaker computes it.
    'op-digest': '9c1aa23d678ac709af5dbf48b122a630',
    crm_feature_set: '3.16.1',
  });
  assert.match(attribute(entry, 'transition-magic') ?? '', /^0:0;1:\d+:0:[0-9a-f-]{36}$/);
  assert.equal(formatState(bench.controller('a')), 'S_IDLE');
  assert.deepEqual(bench.node('b').executor?.unacknowledged, []);
});

test('the scheduler runs after each transition until nothing is left to do, at most 5 more times', () => {
  const bench = new Bench();
  bench.agent = createDummyAgent(new Set());
  const runsBefore = bench.schedulerRuns;
  bench.startTransition(...createStart('b'));
  bench.graphs.push([createAction(1, 'c', 'start')]);
  bench.run(5000);
  assert.deepEqual(bench.history('c'), ['r_last_0 0:0']);
  assert.equal(bench.schedulerRuns - runsBefore, 3, 'one for each graph, and one without actions');
  bench.graphs.push(...[...Array(20).keys()].map(() => [createAction(1, 'c', 'start')]));
  bench.startTransition(createAction(1, 'c', 'start'));
  bench.run(60_000);
  assert.equal(bench.schedulerRuns - runsBefore, 3 + 1 + 5);
});

test('a failure is counted once, and actions that depend on the failed one do not start', () => {
  const bench = new Bench();
  bench.agent = (_node, _resource, operation) => (operation === 'start' ? 1 : 0);
  bench.startTransition(...createStart('b'));
  bench.run(5000);
  assert.deepEqual(bench.history('b'), ['r_last_0 0:1', 'r_last_failure_0 0:1']);
  assert.ok(!bench.node('b').agentRuns.includes('r monitor'));
  const counts = bench.attributes('b').filter(attribute => attribute.startsWith('fail-count'));
  assert.deepEqual(counts, ['fail-count-r#start_0=INFINITY']);
});

test('a failed monitor increases the fail count, and the entry of its last success stays', () => {
  const { bench, running } = createRunningBench();
  running.clear();
  const runsBefore = bench.schedulerRuns;
  bench.run(12_000);
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0', 'r_monitor_10000 0:0', 'r_last_failure_0 0:7']);
  assert.ok(bench.attributes('b').includes('fail-count-r#monitor_10000=1'));
  assert.ok(bench.schedulerRuns > runsBefore);
});

test('node_state of a lost node has crmd="offline" and expected="member", and the other nodes continue', () => {
  const bench = new Bench();
  bench.killNode('c');
  bench.run(3000);
  assert.equal(bench.nodeState('c'), 'false offline down member');
  assert.equal(formatState(bench.controller('a')), 'S_IDLE');
  bench.startNode('c');
  bench.run(3000);
  assert.equal(bench.nodeState('c'), 'true online member member');
});

test('after the loss of the DC another node becomes DC', () => {
  const bench = new Bench();
  bench.agent = createDummyAgent(new Set());
  bench.startTransition(...createStart('b'));
  bench.run(400);
  bench.killNode('a');
  bench.run(5000);
  assert.deepEqual(bench.dcNames(), ['b']);
  assert.equal(bench.nodeState('a', 'b'), 'false offline down member');
  assert.equal(attribute(bench.cib('b'), 'dc-uuid'), '2');
  assert.equal(formatState(bench.controller('b')), 'S_IDLE');
});

test('a node that shuts down exits by order of the DC, and its node_state has expected="down"', () => {
  const bench = new Bench();
  bench.graphs.push([createEvent(1, 'c', 'do_shutdown')]);
  bench.stepSupervisor(bench.node('c'), { kind: 'shut-down' });
  bench.run(3000);
  assert.ok(bench.log.includes('c exit: ordered by the DC'));
  assert.equal(bench.nodeState('c'), 'false offline down down');
  assert.deepEqual(bench.attributes('c'), []);
});

test('the DC can shut down, too', () => {
  const bench = new Bench();
  bench.graphs.push([createEvent(1, 'a', 'do_shutdown')]);
  bench.stepSupervisor(bench.node('a'), { kind: 'shut-down' });
  bench.run(5000);
  assert.deepEqual(bench.dcNames(), ['b']);
  assert.equal(bench.nodeState('a', 'b'), 'false offline down down');
});

test('a refresh deletes the history and starts a new transition', () => {
  const bench = new Bench();
  bench.agent = createDummyAgent(new Set());
  bench.configureResource();
  bench.startTransition(...createStart('b'));
  bench.run(5000);
  const runsBefore = bench.schedulerRuns;
  bench.request('c', { kind: 'controller', operation: 'refresh' });
  bench.run(3000);
  assert.deepEqual(bench.history('b'), []);
  assert.ok(bench.schedulerRuns > runsBefore);
});

test('after a refresh, the node itself probes an active resource that is not configured any more', () => {
  const { bench } = createRunningBench();
  bench.request('c', { kind: 'controller', operation: 'refresh' });
  bench.run(3000);
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0', 'r_last_failure_0 0:0']);
  bench.startTransition(createAction(1, 'b', 'stop'));
  bench.run(3000);
  bench.request('c', { kind: 'controller', operation: 'refresh' });
  bench.run(3000);
  assert.deepEqual(bench.history('b'), []);
});

test('a cleanup deletes the history of a failed start, but not that of a probe that found the service active', () => {
  const bench = new Bench();
  bench.agent = (_node, _resource, operation) => (operation === 'start' ? 1 : 0);
  bench.configureResource();
  bench.startTransition(
    createAction(1, 'b', 'monitor', { CRM_meta_op_target_rc: '7' }),
    createAction(2, 'c', 'start'),
  );
  bench.run(3000);
  bench.request('a', { kind: 'controller', operation: 'refresh', failuresOnly: true });
  bench.run(3000);
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0', 'r_last_failure_0 0:0']);
  assert.deepEqual(bench.history('c'), []);
});

test('after a refresh, the node itself probes a resource that is deleted before the DC could probe it', () => {
  const bench = new Bench();
  bench.agent = createDummyAgent(new Set());
  bench.configureResource();
  bench.startTransition(...createStart('b'));
  bench.run(5000);
  bench.request('c', { kind: 'controller', operation: 'refresh' });
  bench.run(3000);
  assert.deepEqual(bench.history('b'), []);
  bench.request('a', { kind: 'cib', operation: 'delete', xpath: "//primitive[@id='r']" });
  bench.run(3000);
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0', 'r_last_failure_0 0:0']);
});

test('after a refresh, the node itself probes an unconfigured resource whose start had failed', () => {
  const bench = new Bench();
  bench.agent = (_node, _resource, operation) => (operation === 'start' ? 1 : 0);
  bench.startTransition(createAction(1, 'b', 'start'));
  bench.run(3000);
  assert.deepEqual(bench.history('b'), ['r_last_0 0:1', 'r_last_failure_0 0:1']);
  bench.request('c', { kind: 'controller', operation: 'refresh' });
  bench.run(3000);
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0', 'r_last_failure_0 0:0']);
});

test('a request for the state of another node is answered by that node, if it is online', () => {
  const bench = new Bench();
  const stateOf = (node: string): string | undefined => {
    bench.replies.length = 0;
    bench.request('b', { kind: 'controller', operation: 'ping', node: nodeName(node) });
    bench.run(1000);
    const [reply] = bench.replies;
    return reply?.ok && reply.output !== undefined ? attribute(reply.output, 'state') : undefined;
  };
  assert.deepEqual(['a', 'b', 'c', 'z'].map(stateOf), ['S_IDLE', 'S_NOT_DC', 'S_NOT_DC', undefined]);
});

test('a refresh during a transition does not block the transition', () => {
  const bench = new Bench();
  const running = new Set<string>();
  const agent = createDummyAgent(running);
  // The monitor has no result yet when the history of its resource is deleted.
  bench.agent = (node, resource, operation) =>
    operation === 'monitor' && running.has(node) ? undefined : agent(node, resource, operation);
  bench.startTransition(...createStart('b'));
  bench.run(1000);
  bench.request('c', { kind: 'controller', operation: 'refresh' });
  bench.run(3000);
  assert.equal(formatState(bench.controller('a')), 'S_IDLE');
});

test('a refresh keeps the history of a lost node that is not fenced', () => {
  const { bench } = createRunningBench();
  bench.killNode('b');
  bench.run(1000);
  const history = bench.history('b');
  bench.request('c', { kind: 'controller', operation: 'refresh' });
  bench.run(1000);
  assert.ok(history.length > 0);
  assert.deepEqual(bench.history('b'), history);
});

test('a cancelled recurring operation is deleted from the history', () => {
  const { bench } = createRunningBench();
  const cancel = createAction(1, 'b', 'cancel', { interval: '10000', CRM_meta_operation: 'monitor' });
  bench.startTransition(cancel);
  bench.run(3000);
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0']);
  assert.equal(formatState(bench.controller('a')), 'S_IDLE');
});

test('a resource is stopped with the parameters that it was started with', () => {
  const { bench } = createRunningBench();
  const [started] = bench.entries('b');
  bench.startTransition(createAction(1, 'b', 'stop', { state: '/tmp/other' }));
  bench.run(3000);
  const [stopped, ...others] = bench.entries('b');
  assert.ok(started !== undefined && stopped !== undefined);
  assert.equal(attribute(stopped, 'operation'), 'stop');
  assert.equal(attribute(stopped, 'op-digest'), attribute(started, 'op-digest'));
  assert.deepEqual(others, []);
});

test('a failure that a lost DC has not counted is counted once by the next DC', () => {
  const { bench, running } = createRunningBench();
  running.clear();
  for (let waited = 0; !bench.history('b', 'b').includes('r_last_failure_0 0:7'); waited += 1) {
    assert.ok(waited < 20_000);
    bench.run(1);
  }
  const counts = () => bench.attributes('b', 'b').filter(attribute => attribute.startsWith('fail-count'));
  assert.deepEqual(counts(), []);
  bench.killNode('a');
  bench.run(5000);
  assert.deepEqual(counts(), ['fail-count-r#monitor_10000=1']);
});

test('the entry of a pending operation stays when an earlier operation ends', () => {
  const bench = new Bench();
  bench.agent = () => undefined;
  const order = (operation: string, id: number) => {
    const { attributes, ...of } = createAction(id, 'b', operation);
    const node = { name: nodeName('b'), id: nodeId('2') };
    const resource = { ...of.resource, id: resourceId('r') };
    const transitionKey = `${id}:1:0:an-earlier-dc`;
    const body = { ...of, node, resource, transitionKey, attributes: Object.fromEntries(attributes) };
    const message = { to: 'controller', body: { kind: 'lrm_invoke', order: body } } as const;
    bench.stepSupervisor(bench.node('b'), { kind: 'message', from: nodeName('a'), message });
  };
  const end = (operation: string) => {
    const running = [...bench.controller('b').local.running.values()];
    const action = running.find(runningAction => runningAction.operation === operation);
    assert.ok(action !== undefined);
    const times = { queuedAt: bench.now, startedAt: bench.now, endedAt: bench.now };
    const result = { result: action.call + 100, action, status: 0, exitStatus: 0, ...times } as const;
    bench.stepSupervisor(bench.node('b'), { kind: 'executor-reply', reply: { kind: 'result', result } });
    bench.run(1000);
  };
  order('stop', 1);
  order('demote', 2);
  end('stop');
  assert.deepEqual(bench.history('b'), ['r_last_0 -1:193', 'r_stop_0 0:0']);
  end('demote');
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0']);
});

test('with shutdown-lock, a resource that was stopped for a shutdown stays reserved for its node', () => {
  const bench = new Bench();
  bench.agent = createDummyAgent(new Set());
  const pair = element('nvpair', { id: 'l-l', name: 'shutdown-lock', value: 'true' });
  const input = element('crm_config', {}, [element('cluster_property_set', { id: 'l' }, [pair])]);
  bench.request('a', { kind: 'cib', operation: 'modify', section: 'crm_config', input, allowCreate: true });
  bench.startTransition(...createStart('b'));
  bench.run(5000);
  bench.stepSupervisor(bench.node('b'), { kind: 'shut-down' });
  bench.run(1000);
  bench.startTransition(createAction(1, 'b', 'stop'), createEvent(2, 'b', 'do_shutdown'));
  bench.run(3000);
  const lock = () =>
    [...walk(bench.cib())]
      .filter(element => element.name === 'lrm_resource')
      .map(element => attribute(element, 'shutdown-lock'));
  const [since] = lock();
  assert.match(since ?? '', /^\d{10}$/);
  bench.startNode('b');
  bench.run(3000);
  assert.deepEqual(lock(), [since]);
  bench.startTransition(...createStart('b'));
  bench.run(3000);
  assert.deepEqual(lock(), [undefined]);
});
