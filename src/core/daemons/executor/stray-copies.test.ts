import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openConnection } from '../../../../test/support/machines/connection-fixture.ts';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';

const UNIT = { standard: 'systemd', type: 'shop' };
const SHOP = { resource: 'shop', agent: UNIT, stopTimeout: 100_000 };

function startDisk(unit = SHOP, executor = new ExecutorBench()): ExecutorBench {
  executor.takeLog();
  executor.request({
    kind: 'execute',
    action: createAction(9, 'start', { resource: 'disk', unitsToStop: [unit] }),
  });
  return executor;
}

/** Ends the next runs with these exit statuses. Returns the runs and the results so far. */
function finish(executor: ExecutorBench, ...statuses: readonly number[]): readonly string[] {
  for (const status of statuses) executor.exit(executor.lastSpawn.effect, status);
  return executor.takeLog().map(line => line.replace(/^(?:spawn|result) \d+ /, ''));
}

test('the unit stops before the disk starts, and only the start has a result', () =>
  assert.deepEqual(finish(startDisk(), 0, 0), ['shop stop', 'disk start', 'start 0/0']));

test('a slow stop has its own timeout, and leaves the start its whole timeout', () => {
  const executor = startDisk();
  executor.advanceTo(99_000);
  assert.deepEqual(finish(executor, 0), ['shop stop', 'disk start']);
  executor.advanceTo(118_000);
  assert.deepEqual(finish(executor, 0), ['start 0/0']);
});

test('after a failed stop, the start fails without a mount, and only on this node', () => {
  const notConfigured = 6;
  assert.deepEqual(finish(startDisk(), notConfigured), [
    'shop stop',
    'start 0/1 shop runs outside the cluster, and "systemctl stop shop" must succeed first',
  ]);
});

test('a stop that ends only at its timeout fails the start', () => {
  const executor = startDisk();
  executor.advanceTo(100_000);
  const lines = finish(executor, 0);
  assert.match(lines.at(-1), /^start 2\/1 shop runs outside the cluster.* within 100s$/);
  assert.ok(!lines.includes('disk start'));
});

test('with verify-stop, the host ends the processes that the stop leaves, and a survivor fails the start', () => {
  const executor = new ExecutorBench();
  executor.request({ kind: 'set-options', options: { shop: { verifiesStop: true } } });
  const { effect, repeatsStop } = startDisk(SHOP, executor).lastSpawn;
  assert.equal(repeatsStop, true);
  executor.feed({ kind: 'exited', effect, status: 0, stdout: '', stderr: '', parts: ['process 7 (shop)'] });
  assert.match(finish(executor).at(-1), /^start 0\/1 .*the stop has left process 7/);
});

test('an interrupted start does not go on after the stop', () => {
  const executor = startDisk();
  executor.request({ kind: 'interrupt-start', resource: 'disk' });
  assert.match(finish(executor, 0).at(-1), /^start .* was cancelled/);
});

test('the start of the unit itself begins a new process, but a repeated start does not', () => {
  const executor = new ExecutorBench();
  const start = (call: number) =>
    executor.request({
      kind: 'execute',
      action: createAction(call, 'start', { resource: 'shop', agent: UNIT, unitsToStop: [SHOP] }),
    });
  start(1);
  assert.deepEqual(finish(executor, 0, 0), ['shop stop', 'shop start', 'start 0/0']);
  start(2);
  assert.deepEqual(finish(executor, 0), ['shop start', 'start 0/0']);
});

test('a unit that a probe has adopted stays, also under another resource', () => {
  for (const resource of ['shop', 'other']) {
    const executor = new ExecutorBench();
    const agent = { standard: 'systemd', type: 'shop.service' };
    executor.request({ kind: 'execute', action: createAction(1, 'monitor', { resource, agent }) });
    finish(executor, 0);
    assert.deepEqual(finish(startDisk(SHOP, executor)), ['disk start']);
  }
});

test('an init script is stopped only if it runs', () => {
  const script = { ...SHOP, agent: { standard: 'service', type: 'shop' } };
  const [running, stopped, notInstalled] = [0, 3, 150];
  assert.deepEqual(finish(startDisk(script), running, 0), ['shop status', 'shop stop', 'disk start']);
  for (const status of [stopped, notInstalled])
    assert.deepEqual(finish(startDisk(script), status), ['shop status', 'disk start']);
});

test("a remote node gets the stop as an action of its own, also with Pacemaker's daemon", () => {
  const bench = openConnection({ version: '1.1' });
  bench.orderService(10, 'start', { unitsToStop: [SHOP] });

  const actions = [101, 102].map(call => {
    const { id, action } = bench.takeRequest('execute');
    bench.receive({ kind: 'reply', id, code: call, call });
    bench.receive({ kind: 'result', call, action, status: 0, exitStatus: 0 });
    return `${action.operation} ${action.resource} ${action.timeout}`;
  });
  assert.deepEqual(actions, ['stop shop 100000', 'start web 20000']);

  const results = bench.replies.filter(({ kind, result }) => kind === 'result' && result.action.node);
  assert.deepEqual(
    results.map(({ result }) => [result.action.operation, result.exitStatus]),
    [['start', 0]],
  );
});
