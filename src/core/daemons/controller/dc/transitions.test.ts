import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Bench,
  createAction,
  createEvent,
  createRunningBench,
} from '../../../../../test/support/clusters/controller-fixture.ts';
import { createDcTurn } from '../../../../../test/support/machines/dc-turn.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { element } from '../../../xml/element.ts';
import type { ControllerState } from '../state.ts';
import { updateDcState } from '../turn.ts';
import { continueDcWork, startTransition } from './transitions.ts';

test('a transition is dropped if another one was requested while it was computed', () => {
  const result = { graph: { id: 1, settings: {}, synapses: [] }, problems: [] };
  for (const isRequested of [true, false]) {
    const turn = createDcTurn({ computing: { effect: 5, transition: 1 } });
    if (!isRequested) updateDcState(turn, { transitionRequest: undefined });
    startTransition(turn, 5, result);
    assert.equal(turn.state.dcState?.activeTransition === undefined, isRequested);
  }
});

test('the scheduler runs again after cluster-recheck-interval', () => {
  const bench = new Bench();
  const pair = element('nvpair', { id: 'x-r', name: 'cluster-recheck-interval', value: '60s' });
  const input = element('crm_config', {}, [element('cluster_property_set', { id: 'x' }, [pair])]);
  bench.request('a', { kind: 'cib', operation: 'modify', section: 'crm_config', input, allowCreate: true });
  bench.run(5000);
  const runsBefore = bench.schedulerRuns;
  bench.run(130_000);
  assert.equal(bench.schedulerRuns - runsBefore, 2);
});

test('a node is ordered to exit only when the CIB has its shutdown', () => {
  const bench = new Bench();
  bench.startTransition(createEvent(1, 'c', 'do_shutdown'));
  for (let waited = 0; bench.node('c').supervisor !== undefined; waited += 1) {
    assert.ok(waited < 20_000);
    const isRecorded = bench.nodeState('c') === 'true online member down';
    const isOrdered = bench.controller('a').dcState?.shutdownOrders.get(bench.node('c').name) === 'sent';
    assert.ok(isRecorded || !isOrdered);
    bench.run(1);
  }
});

test('the first changes after a quiet time are scheduled at once, later ones together', () => {
  const bench = new Bench();
  bench.run(5000);
  const runsBefore = bench.schedulerRuns;
  const runs = Array.from({ length: 50 }, (_, index) => {
    const input = element('node', { id: `x${index}`, uname: `x${index}` });
    bench.request('a', { kind: 'cib', operation: 'create', section: 'nodes', input });
    bench.run(20);
    return bench.schedulerRuns - runsBefore;
  });
  assert.deepEqual(runs.slice(0, 4), [1, 2, 3, 3]);
  assert.ok(Math.max(...runs) <= 13);
});

test('of the actions that are due, recurring monitors start last', () => {
  const turn = createDcTurn({ computing: { effect: 5, transition: 1 }, transitionRequest: undefined });
  const actions = [
    createAction(1, 'a', 'monitor', { interval: '10000' }),
    createAction(2, 'a', 'monitor'),
    createAction(3, 'a', 'start'),
  ];
  const synapses = actions.map(action => ({ id: action.id, priority: 0, actions: [action], inputs: [] }));
  startTransition(turn, 5, { graph: { id: 1, settings: {}, synapses }, problems: [] });
  assert.deepEqual(
    turn.state.dcState?.activeTransition?.index.synapses.map(({ synapse }) => synapse.id),
    [2, 3, 1],
  );
});

/** Returns the scheduler runs that the DC requests with these changes of its state. */
function listSchedulerRuns(bench: Bench, change: (state: ControllerState) => Partial<ControllerState>) {
  const turn = createDcTurn();
  const state = bench.controller('a');
  turn.state = { ...state, ...change(state) };
  updateDcState(turn, { transitionRequest: 'test', notBefore: 0 });
  continueDcWork(turn);
  return turn.effects.filter(({ kind }) => kind === 'compute-transition');
}

test('the scheduler runs only on an agreed CIB with the present quorum and node states, while no peer is joining', () => {
  const bench = new Bench();
  const count = change => listSchedulerRuns(bench, change).length;
  assert.equal(
    count(() => ({})),
    1,
  );
  assert.equal(
    count(() => ({ cibAgreed: false })),
    0,
  );
  assert.equal(
    count(({ view }) => ({ view: { ...view, quorate: false } })),
    0,
  );
  assert.equal(
    count(({ view }) => ({ view: { ...view, peers: new Set(['a', 'b']) } })),
    0,
  );
  assert.equal(
    count(() => ({ pendingWrites: new Map([[1, { kind: 'cluster-state' }]]) })),
    0,
  );
  const join = { id: 9, phase: 'offered', awaitedUntil: bench.now };
  assert.equal(
    count(({ dcState }) => ({ dcState: { ...dcState, joins: new Map(dcState.joins).set('b', join) } })),
    0,
  );
});

test('an aborted transition ends when its short actions have ended, and starts no further one', () => {
  const bench = new Bench();
  bench.agent = () => undefined;
  bench.startTransition(createAction(1, 'b', 'stop'), createAction(2, 'c', 'start'));
  bench.run(300);
  const runs = bench.schedulerRuns;
  bench.startTransition();
  bench.run(300);
  assert.equal(bench.schedulerRuns, runs);
  bench.stepExecutor(bench.node('b'), { kind: 'exited', effect: 1, status: 0, stdout: '', stderr: '' });
  bench.run(1000);
  assert.equal(bench.schedulerRuns > runs, true);
  assert.deepEqual(bench.node('c').agentRuns, []);
});

test('no action starts on a node that has not joined, and none anywhere while a peer is joining', () => {
  const bench = new Bench();
  bench.agent = (_node, _resource, action) => (action === 'stop' ? undefined : 0);
  bench.startTransition(
    createAction(1, 'a', 'stop'),
    createAction(2, 'b', 'start'),
    createAction(3, 'c', 'start'),
  );
  bench.run(1000);
  bench.killExecutor('c');
  bench.run(100);
  bench.stepExecutor(bench.node('a'), { kind: 'exited', effect: 1, status: 0, stdout: '', stderr: '' });
  bench.run(4000);
  assert.deepEqual(bench.node('b').agentRuns, []);
  bench.run(3000);
  assert.equal(bench.node('b').agentRuns.includes('r start'), true);
  assert.deepEqual(bench.controller('c').local.waitingOrders, []);
});

test('without quorum, the DC does not start a resource that may be active on a lost node', () => {
  const { bench } = createRunningBench();
  for (const name of ['b', 'c']) bench.killNode(name);
  bench.run(1000);
  bench.startTransition(createAction(1, 'a', 'start'));
  bench.run(5000);
  assert.deepEqual(bench.graphs, []);
  assert.deepEqual(bench.node('a').agentRuns, []);
});

/** `r` stops on b, and then starts on a. Node c leaves during the stop. */
function runWhileNodeLeaves(...events: readonly GraphAction[]): Bench {
  const bench = new Bench();
  bench.agent = (node: string) => (node === 'b' ? undefined : 0);
  bench.startTransition(...events, createAction(2, 'b', 'stop'), createAction(3, 'a', 'start'));
  bench.run(300);
  bench.killNode('c');
  bench.run(300);
  bench.stepExecutor(bench.node('b'), { kind: 'exited', effect: 1, status: 0, stdout: '', stderr: '' });
  bench.run(3000);
  return bench;
}

test('a transition continues when a node leaves by its order, and is aborted when a node is lost', () => {
  const ordered = runWhileNodeLeaves(createEvent(1, 'c', 'do_shutdown'));
  assert.equal(ordered.nodeState('c'), 'false offline down down');
  assert.deepEqual(ordered.history('a'), ['r_last_0 0:0']);
  assert.deepEqual(runWhileNodeLeaves().history('a'), []);
});

test('a new member without pacemakerd causes a scheduler run only if node-pending-timeout is set', () => {
  const countRuns = (value: string) => {
    const bench = new Bench();
    const pair = element('nvpair', { id: 'x-p', name: 'node-pending-timeout', value });
    const input = element('crm_config', {}, [element('cluster_property_set', { id: 'x' }, [pair])]);
    bench.request('a', { kind: 'cib', operation: 'modify', section: 'crm_config', input, allowCreate: true });
    bench.killNode('c');
    bench.run(3000);
    const runsBefore = bench.schedulerRuns;
    bench.startExecutor('c');
    bench.updateMembership();
    bench.run(3000);
    return bench.schedulerRuns - runsBefore;
  };
  assert.equal(countRuns('0'), 0);
  assert.equal(countRuns('5s'), 1);
});
