import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import * as executor from './executor.ts';

const ON = { web: { monitorsEarly: true } };

function setUp(options = ON, interval = 60_000) {
  const bench = new ExecutorBench();
  bench.request({ kind: 'set-options', options });
  bench.request({ kind: 'execute', action: createAction(1, 'monitor', { interval }) });
  bench.exit(1, 0);
  bench.advanceTo(1000);
  const first = bench.takeLog();
  return { bench, first, hint: () => bench.feed({ kind: 'hint', resource: 'web', reason: 'it has ended' }) };
}

test('a hint runs the monitor of a watched service at once, and the result has the time of the hint', () => {
  const { bench, first, hint } = setUp();
  assert.deepEqual(first, ['spawn 1 web monitor', 'watch web', 'result 1 monitor 0/0']);
  hint();
  bench.advanceTo(1100);
  bench.exit(2, 7);
  assert.deepEqual(bench.takeLog(), ['spawn 2 web monitor', 'result 1 monitor 0/7']);
  assert.equal(bench.state.unacknowledged.at(-1).hintedAt, 1000);
});

test('a wrong hint has no result, and does not date a later failure', () => {
  const { bench, hint } = setUp();
  hint();
  bench.exit(2, 0);
  bench.advanceTo(60_999);
  assert.deepEqual(bench.takeLog(), ['spawn 2 web monitor', 'watch web']);
  bench.advanceTo(61_000);
  bench.exit(3, 7);
  assert.equal(bench.state.unacknowledged.at(-1).hintedAt, undefined);
});

test('without the option nothing is watched, and a hint does nothing', () => {
  const { bench, first, hint } = setUp({ db: { monitorsEarly: true } });
  hint();
  assert.deepEqual([...first, ...bench.takeLog()], ['spawn 1 web monitor', 'result 1 monitor 0/0']);
});

test('a change of the option begins and ends the watch without a monitor', () => {
  const { bench, hint } = setUp({});
  bench.request({ kind: 'set-options', options: ON });
  bench.request({ kind: 'set-options', options: {} });
  hint();
  assert.deepEqual(bench.takeLog(), ['watch web', 'unwatch web']);
});

test('a hint during a monitor is answered by another run', () => {
  const { bench, hint } = setUp();
  hint();
  hint();
  bench.exit(2, 0);
  bench.advanceTo(1000);
  bench.exit(3, 0);
  bench.advanceTo(30_000);
  assert.deepEqual(bench.takeLog(), ['spawn 2 web monitor', 'watch web', 'spawn 3 web monitor', 'watch web']);
});

test('endless hints cause three monitors at once, and then one in five seconds', () => {
  const { bench, hint } = setUp();
  const times = [];
  for (let time = 1000; time < 13_000; time += 100) {
    bench.advanceTo(time);
    hint();
    for (const effect of bench.state.runs.keys()) {
      times.push(time);
      bench.exit(effect, 0);
    }
  }
  assert.deepEqual(times, [1000, 1100, 1200, 6000, 11_000]);
});

test('an early monitor waits for a notification', () => {
  const { bench, hint } = setUp();
  bench.request({ kind: 'execute', action: createAction(2, 'notify') });
  hint();
  assert.deepEqual(bench.takeLog(), ['spawn 2 web notify']);
  bench.exit(2, 0);
  assert.deepEqual(bench.takeLog(), ['result 2 notify 0/0', 'spawn 3 web monitor']);
});

test('a stop ends the watch before its agent runs', () => {
  const { bench, hint } = setUp();
  bench.request({ kind: 'execute', action: createAction(2, 'stop') });
  hint();
  bench.exit(2, 0);
  assert.deepEqual(bench.takeLog(), ['unwatch web', 'spawn 2 web stop', 'result 2 stop 0/0']);
});

test('a hint does not shorten start-delay', () => {
  const bench = new ExecutorBench();
  bench.request({ kind: 'set-options', options: ON });
  bench.request({
    kind: 'execute',
    action: createAction(1, 'monitor', { interval: 1000, startDelay: 9000 }),
  });
  bench.request({ kind: 'hint', resource: 'web' });
  assert.deepEqual(bench.takeLog(), []);
});

test('of two monitors, a hint runs the more frequent one', () => {
  const { bench } = setUp();
  bench.request({ kind: 'execute', action: createAction(2, 'monitor', { interval: 10_000 }) });
  bench.exit(2, 0);
  bench.request({ kind: 'hint', resource: 'web' });
  bench.exit(3, 7);
  assert.equal(bench.takeLog().at(-1), 'result 2 monitor 0/7');
});

test('the successor of an upgraded executor has the options, and watches again', () => {
  const old = setUp().bench;
  const [, effects] = executor.step(old.state, { kind: 'request', request: { kind: 'list' } }, { now: 0 });
  const bench = new ExecutorBench();
  bench.request({ kind: 'take-over', listing: effects[0].reply });
  bench.advanceTo(100);
  bench.exit(1, 0);
  assert.deepEqual(bench.takeLog(), ['spawn 1 web monitor', 'watch web']);
});

test('of several hints, one is logged before the run of the monitor and one during it', () => {
  const { bench, hint } = setUp();
  for (const _ of [1, 2, 3, 4]) hint();
  assert.deepEqual(bench.takeLog(), ['spawn 2 web monitor']);
  const line = 'notice early monitor of web: it has ended';
  assert.deepEqual(bench.messages.slice(1), [line, line]);
});

test('a hint does not postpone a monitor that is due before the next early one', () => {
  const { bench, hint } = setUp(ON, 2000);
  for (const effect of [2, 3, 4]) {
    hint();
    bench.advanceTo(bench.now);
    bench.exit(effect, 0);
  }
  hint();
  assert.equal(executor.deadline(bench.state), 3000);
});

test('a watch ends once, with the first change or with the deletion of the resource', () => {
  for (const request of [
    { kind: 'forget', resource: 'web' },
    { kind: 'execute', action: createAction(2, 'demote') },
  ]) {
    const { bench } = setUp();
    bench.request(request);
    assert.ok(bench.takeLog().includes('unwatch web'));
    bench.request({ kind: 'forget', resource: 'web' });
    assert.ok(!bench.takeLog().includes('unwatch web'));
  }
});

test('only a start with an option marks its processes as those of the service', () => {
  const marks = (options, operation: string, properties = {}) => {
    const request = { kind: 'execute', action: createAction(1, operation, { options, ...properties }) };
    const [, effects] = executor.step(executor.initial, { kind: 'request', request }, { now: 0 });
    return effects.find(({ kind }) => kind === 'spawn').startsService === true;
  };
  assert.ok(marks(ON.web, 'start') && marks({ killsService: true }, 'promote'));
  assert.ok(
    !marks(ON.web, 'stop') &&
      !marks({ monitorRetries: 1 }, 'start') &&
      !marks(ON.web, 'start', { asker: 'fencer' }),
  );
});

/** The service crashes after each of these uptimes, and is recovered. Returns how each crash was found. */
function listDetections(uptimes, afterCrash = _bench => {}) {
  const { bench, hint } = setUp(ON, 10_000);
  const exit = status => bench.exit(bench.lastSpawn.effect, status);
  let call = 1;
  return uptimes.map(uptime => {
    bench.advanceTo(bench.now + uptime);
    hint();
    const detection = bench.state.runs.size > 0 ? 'early' : 'regular';
    if (detection === 'regular') bench.advanceTo(executor.deadline(bench.state));
    exit(7);
    afterCrash(bench);
    for (const [operation, interval] of [
      ['stop', 0],
      ['start', 0],
      ['monitor', 10_000],
    ]) {
      bench.request({ kind: 'execute', action: createAction(++call, operation, { interval }) });
      exit(0);
    }
    return detection;
  });
}

test('a service that fails right after each recovery falls back to its interval, until it stays up', () => {
  assert.deepEqual(listDetections([1000, 1000, 1000, 9000]), ['early', 'regular', 'regular', 'early']);
});

test('a service that fails more often than its interval falls back to it', () => {
  assert.deepEqual(listDetections(Array(6).fill(4000)), [...Array(4).fill('early'), 'regular', 'regular']);
});

test('a cleanup ends the fallback', () => {
  const cleanUp = bench => bench.request({ kind: 'forget', resource: 'web' });
  assert.deepEqual(listDetections([1000, 1000], cleanUp), ['early', 'early']);
});

test('a hint during the fallback is logged, and still dates the failure', () => {
  const benches = [];
  listDetections([1000, 1000], bench => benches.push({ ...bench }));
  const { messages, state } = benches[1];
  assert.ok(messages.includes('notice no early monitor of web, which keeps failing: it has ended'));
  assert.equal(state.unacknowledged.at(-1).hintedAt, 3000);
});
