import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tabulate } from '../../../../test/support/data/tabulate.ts';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import { instant, milliseconds } from '../../base/time.ts';
import type { ExecutorListing } from '../../messages/executor.ts';
import * as executor from './executor.ts';
import { canBeTakenOver } from './takeover.ts';

const EVERY_SECOND = { interval: milliseconds(1000) };
const DEVICE = { resource: 'power', agent: { standard: 'stonith', type: 'fence_test' } };

function list(bench: ExecutorBench): ExecutorListing {
  const event = { kind: 'request', request: { kind: 'list' } } as const;
  const [, [effect]] = executor.step(bench.state, event, { now: instant(bench.now) });
  return (effect as { reply: ExecutorListing }).reply;
}

/** An executor that has started a resource, and whose monitor has ended with `exitStatus`. */
function startMonitored(exitStatus: number, properties = {}): ExecutorBench {
  const bench = new ExecutorBench();
  bench.request({ kind: 'execute', action: createAction(1, 'start', properties) });
  bench.exit(1, 0);
  bench.request({ kind: 'execute', action: createAction(2, 'monitor', { ...properties, ...EVERY_SECOND }) });
  bench.exit(2, exitStatus);
  for (const result of [1, 2]) bench.request({ kind: 'acknowledge', result });
  return bench;
}

function replace(bench: ExecutorBench): ExecutorBench {
  const listing = list(bench);
  const successor = new ExecutorBench();
  successor.feed({ kind: 'started', activeResources: listing.begun });
  successor.request({ kind: 'take-over', listing });
  return successor;
}

test('the successor lists the same state, continues the monitor, and reports only a change', () => {
  const old = startMonitored(0);
  const successor = replace(old);
  assert.deepEqual(list(successor), list(old));
  successor.advanceTo(1);
  successor.exit(1, 0);
  successor.advanceTo(1001);
  successor.exit(2, 7);
  assert.deepEqual(successor.takeLog(), [
    'spawn 1 web monitor',
    'spawn 2 web monitor',
    'result 2 monitor 0/7',
  ]);
  assert.deepEqual(
    list(successor).unacknowledged.map(({ result }) => result),
    [3],
  );
});

test('a lasting failure is not reported again by the successor', () => {
  const successor = replace(startMonitored(1));
  successor.advanceTo(1);
  successor.exit(1, 1);
  assert.deepEqual(successor.takeLog(), ['spawn 1 web monitor']);
});

test('a monitored fence device stays started', () => {
  const successor = replace(startMonitored(0, DEVICE));
  successor.request({ kind: 'execute', action: createAction(3, 'monitor', DEVICE) });
  assert.deepEqual(successor.takeLog(), ['result 3 monitor 0/0']);
});

test('an executor that has had an action ignores the state of its predecessor', () => {
  const successor = new ExecutorBench();
  successor.request({ kind: 'execute', action: createAction(3, 'stop') });
  successor.request({ kind: 'take-over', listing: list(startMonitored(0)) });
  assert.deepEqual(list(successor).recurring, []);
});

test('an executor is not taken over during an action, or before its results are acknowledged', () => {
  const bench = startMonitored(0);
  assert.equal(canBeTakenOver(list(bench)), true);
  bench.request({ kind: 'execute', action: createAction(3, 'promote') });
  assert.equal(canBeTakenOver(list(bench)), false);
  bench.exit(3, 0);
  assert.equal(canBeTakenOver(list(bench)), false);
  bench.request({ kind: 'acknowledge', result: 3 });
  assert.equal(canBeTakenOver(list(bench)), true);
  for (const [effect, exitStatus] of [
    [4, 1],
    [5, 0],
  ] as const) {
    bench.advanceTo(bench.now + 1000);
    bench.exit(effect, exitStatus);
  }
  assert.equal(canBeTakenOver(list(bench)), false, 'the failure between two successes would be lost');
});

test('the successor logs its takeover', () =>
  assert.deepEqual(replace(startMonitored(0)).messages, [
    'notice took over 1 resources and 1 recurring operations from the previous executor',
  ]));

test('the start delay of a monitor counts again only if the monitor has not run yet', () => {
  const action = createAction(2, 'monitor', { ...EVERY_SECOND, startDelay: milliseconds(500) });
  const old = new ExecutorBench();
  old.request({ kind: 'execute', action });
  assert.equal(executor.deadline(replace(old).state), 500);
  old.advanceTo(500);
  old.exit(1, 0);
  assert.equal(executor.deadline(replace(old).state), 0);
});

test('the result of another call or of the fencer is not that of a monitor', () => {
  const listing = list(startMonitored(0));
  const [result] = listing.unacknowledged;
  for (const change of [{ call: 9 }, { asker: 'fencer' }])
    assert.ok(
      !canBeTakenOver({
        ...listing,
        unacknowledged: [{ ...result, action: { ...result.action, ...change } }],
      }),
    );
});

test('an executor is taken over with idle connections that are open or lost', () => {
  const idle = list(new ExecutorBench());
  const accepts = changes => canBeTakenOver({ ...idle, connections: [{ ...idle, node: 'far', ...changes }] });
  assert.deepEqual(
    tabulate(['open', 'lost', 'connecting', 'leaving'], phase => accepts({ phase })),
    { open: true, lost: true, connecting: false, leaving: false },
  );
  assert.ok(!accepts({ phase: 'open', running: [createAction(1, 'start')] }));
});
