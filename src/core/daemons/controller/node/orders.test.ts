import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Bench,
  createAction,
  createRunningBench,
} from '../../../../../test/support/clusters/controller-fixture.ts';
import { createDcTurn, NOW } from '../../../../../test/support/machines/dc-turn.ts';
import type { ResourceOrder } from '../../../messages/controller.ts';
import { nodeId, nodeName, resourceId } from '../../../model/names.ts';
import { updateLocal } from '../turn.ts';
import { handleHistoryWrite } from './history-writes.ts';
import { executeOrder } from './orders.ts';
import { dropWaitingOrders } from './waiting-orders.ts';

const { attributes, ...action } = createAction(1, 'b', 'stop');
const order: ResourceOrder = {
  ...action,
  node: { name: nodeName('b'), id: nodeId('2') },
  resource: { ...action.resource, id: resourceId('r') },
  transitionKey: '1:1:0:x',
  attributes: Object.fromEntries(attributes),
};

test('a node carries out orders of its DC only', () => {
  const { bench, running } = createRunningBench();
  for (const [from, isActive] of [
    ['c', true],
    ['a', false],
  ] as const) {
    const message = { to: 'controller', body: { kind: 'lrm_invoke', order } } as const;
    bench.stepSupervisor(bench.node('b'), { kind: 'message', from: nodeName(from), message });
    bench.run(2000);
    assert.equal(running.has('b'), isActive);
  }
});

test('the end of the DC voids its orders that have not started', () => {
  const turn = createDcTurn();
  updateLocal(turn, { waitingOrders: [{ order, deadline: NOW, record: undefined }] });
  dropWaitingOrders(turn);
  assert.deepEqual(turn.state.local.waitingOrders, []);
});

test('a history that could not be written is written again, with its results', () => {
  const turn = createDcTurn();
  const refused = { ok: false, refusal: 'timeout', message: 'the membership changed' } as const;
  handleHistoryWrite(turn, { kind: 'history', resource: 'r', results: [4] }, refused);
  const { rewriteAt, unsavedResults } = turn.state.local;
  assert.deepEqual([rewriteAt, unsavedResults], [NOW + 1000, [4]]);
});

test('after the last failure of a monitor is deleted, the monitor reports its outcome again', () => {
  const { bench, running } = createRunningBench();
  running.clear();
  bench.run(12_000);
  assert.ok(bench.history('b').includes('r_last_failure_0 0:7'));
  const message = { to: 'controller', body: { kind: 'clear_failcount', resource: resourceId('r') } } as const;
  bench.stepSupervisor(bench.node('b'), { kind: 'message', from: nodeName('a'), message });
  bench.run(1000);
  assert.deepEqual(bench.history('b'), ['r_last_0 0:0'], 'the DC will request the missing monitor');
  bench.startTransition(createAction(1, 'b', 'monitor', { interval: '10000' }));
  bench.run(3000);
  assert.ok(bench.history('b').includes('r_last_failure_0 0:7'));
});

test('a monitor of an instance that has migrated away deletes its history, so that it is probed', () => {
  const { bench } = createRunningBench();
  bench.configureResource();
  const nodes = { CRM_meta_migrate_source: 'b', CRM_meta_migrate_target: 'c' };
  bench.startTransition(createAction(1, 'b', 'migrate_to', nodes));
  bench.run(2000);
  bench.startTransition(createAction(1, 'b', 'monitor', { interval: '10000' }));
  bench.run(2000);
  assert.ok(bench.history('b').includes('r_migrate_to_0 0:0'), 'the scheduler recovers a primitive');
  bench.startTransition(createAction(1, 'b', 'monitor', { interval: '10000', CRM_meta_clone: '0' }));
  bench.run(2000);
  assert.deepEqual(bench.history('b'), []);
});

test('a failed start is followed by a stop with its parameters, not those of an earlier start', () => {
  const bench = new Bench();
  const run = (operation: string, state: string, exitStatus: number | undefined) => {
    bench.agent = () => exitStatus;
    bench.startTransition(createAction(1, 'b', operation, { state }));
    bench.run(2000);
  };
  run('start', 'first', 0);
  run('stop', 'second', 0);
  run('start', 'second', 1);
  run('stop', 'third', undefined);
  const [stop] = bench.controller('b').local.running.values();
  assert.deepEqual([stop?.operation, stop?.parameters.state], ['stop', 'second']);
});

test('a start whose executor has ended is followed by a stop with its parameters', () => {
  const bench = new Bench();
  const run = (operation: string, state: string, exitStatus: number | undefined) => {
    bench.agent = () => exitStatus;
    bench.startTransition(createAction(1, 'b', operation, { state }));
    bench.run(2000);
  };
  run('start', 'first', 0);
  run('stop', 'first', 0);
  run('start', 'second', undefined);
  bench.agent = () => 7;
  bench.startExecutor('b');
  bench.run(2000);
  run('stop', 'third', undefined);
  const [stop] = bench.controller('b').local.running.values();
  assert.deepEqual([stop?.operation, stop?.parameters.state], ['stop', 'second']);
});

test('a resource that is deleted during its start is stopped with the parameters of the start', () => {
  const bench = new Bench();
  bench.agent = () => undefined;
  bench.startTransition(createAction(1, 'b', 'start'));
  bench.run(2000);
  const body = { kind: 'lrm_invoke', order: { ...order, attributes: {} } } as const;
  const message = { to: 'controller', body } as const;
  bench.stepSupervisor(bench.node('b'), { kind: 'message', from: nodeName('a'), message });
  bench.run(1000);
  const stop = [...bench.controller('b').local.running.values()].find(
    ({ operation }) => operation === 'stop',
  );
  assert.equal(stop?.parameters.state, '/tmp/r');
});

test('a monitor that is ordered again before its first result takes one slot, not two', () => {
  const turn = createDcTurn();
  const history = new Map([['r', { agent: order.resource, records: new Map() }]]);
  updateLocal(turn, { executor: 'ready', history });
  for (const CRM_meta_interval of ['10000', '20000', '10000'])
    executeOrder(turn, { ...order, operation: 'monitor', attributes: { CRM_meta_interval } });
  assert.deepEqual([...turn.state.local.running.keys()], [2, 3]);
});

test('a stop cancels a monitor that has neither a result nor a record, so that its slot becomes free', () => {
  const turn = createDcTurn();
  const history = new Map([['r', { agent: order.resource, records: new Map() }]]);
  updateLocal(turn, { executor: 'ready', history });
  for (const CRM_meta_interval of ['10000', '20000']) {
    updateLocal(turn, { history });
    executeOrder(turn, { ...order, operation: 'monitor', attributes: { CRM_meta_interval } });
  }
  executeOrder(turn, order);
  const cancelled = turn.effects.flatMap(({ request }) =>
    request?.kind === 'cancel' ? request.interval : [],
  );
  assert.deepEqual(cancelled, [20_000, 10_000], 'the recorded one and the other, each once');
});
