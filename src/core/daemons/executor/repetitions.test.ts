import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import { extendTimeout } from '../../model/executor-options.ts';

function setUp(options, operation, properties = {}) {
  const bench = new ExecutorBench();
  bench.request({ kind: 'set-options', options: { web: options } });
  bench.request({ kind: 'execute', action: createAction(1, operation, properties) });
  bench.takeLog();
  return bench;
}

function setUpMonitor(monitorRetries) {
  const bench = setUp({ monitorRetries }, 'monitor', { interval: 10_000 });
  bench.exit(1, 0);
  bench.advanceTo(10_000);
  bench.takeLog();
  return bench;
}

test('one stalled monitor is a near miss and no failure', () => {
  const bench = setUpMonitor(1);
  bench.advanceTo(30_000);
  bench.exit(2, 143);
  bench.advanceTo(31_000);
  bench.exit(3, 0);
  assert.deepEqual(bench.takeLog(), ['TERM 2', 'near-miss', 'spawn 3 web monitor']);
});

test('the failure after the last repetition counts, and then stays without repetitions', () => {
  const bench = setUpMonitor(1);
  bench.exit(2, 1);
  bench.advanceTo(11_000);
  bench.exit(3, 1);
  assert.deepEqual(bench.takeLog(), ['near-miss', 'spawn 3 web monitor', 'result 1 monitor 0/1']);
  bench.advanceTo(21_000);
  bench.exit(4, 1);
  bench.advanceTo(30_000);
  assert.deepEqual(bench.takeLog(), ['spawn 4 web monitor']);
});

test('a success renews the repetitions', () => {
  const bench = setUpMonitor(1);
  bench.exit(2, 1);
  bench.advanceTo(11_000);
  bench.exit(3, 0);
  bench.advanceTo(21_000);
  bench.exit(4, 1);
  assert.equal(bench.takeLog().at(-1), 'near-miss');
});

for (const status of [2, 5, 6, 7, 8, 9])
  test(`the exit status ${status} of a monitor counts at once`, () => {
    const bench = setUpMonitor(3);
    bench.exit(2, status);
    assert.deepEqual(bench.takeLog(), [`result 1 monitor 0/${status}`]);
  });

test('a stop does not wait for the repetition of a monitor', () => {
  const bench = setUpMonitor(3);
  bench.exit(2, 1);
  bench.request({ kind: 'execute', action: createAction(2, 'stop') });
  bench.exit(3, 0);
  bench.advanceTo(60_000);
  assert.deepEqual(bench.takeLog(), ['near-miss', 'spawn 3 web stop', 'result 2 stop 0/0']);
});

test('a probe is repeated before the next action, and has one result', () => {
  const bench = setUp({ monitorRetries: 1 }, 'monitor');
  bench.request({ kind: 'execute', action: createAction(2, 'start') });
  bench.exit(1, 1);
  bench.exit(2, 1);
  assert.deepEqual(bench.takeLog(), [
    'near-miss',
    'spawn 2 web monitor',
    'result 1 monitor 0/1',
    'spawn 3 web start',
  ]);
});

test('a failed start is not repeated', () => {
  const bench = setUp({ monitorRetries: 1, killsService: true }, 'start');
  bench.exit(1, 1);
  assert.deepEqual(bench.takeLog(), ['result 1 start 0/1']);
});

for (const status of [0, 1])
  test(`after a failed stop and the kill, the exit status ${status} of the second stop is the result`, () => {
    const bench = setUp({ killsService: true }, 'stop');
    bench.request({ kind: 'execute', action: createAction(2, 'monitor') });
    bench.exit(1, 1);
    assert.deepEqual(bench.takeLog(), ['near-miss', 'kill-service 2 web']);
    bench.feed({ kind: 'service-killed', effect: 2, processes: ['812 (nginx)'] });
    bench.exit(3, status);
    assert.deepEqual(bench.takeLog(), [
      'spawn 3 web stop',
      `result 1 stop 0/${status}`,
      'spawn 4 web monitor',
    ]);
    assert.ok(bench.messages.includes('warning stop of web: killed 812 (nginx)'));
  });

test('a stop that succeeds, or has no agent, kills nothing', () => {
  const [first, second] = [setUp({ killsService: true }, 'stop'), setUp({ killsService: true }, 'stop')];
  first.exit(1, 0);
  second.feed({ kind: 'spawn-failed', effect: 1, reason: 'not-installed', error: 'gone' });
  assert.deepEqual(first.takeLog(), ['result 1 stop 0/0']);
  assert.deepEqual(second.takeLog(), ['result 1 stop 7/5 gone']);
});

for (const [operation, options] of [
  ['stop', { killsService: true }],
  ['monitor', { monitorRetries: 3 }],
])
  test(`if every run of a ${operation} hangs, its result comes within the time that the DC allows`, () => {
    const bench = setUp(options, operation);
    bench.advanceTo(33_999);
    if (operation === 'stop') bench.feed({ kind: 'service-killed', effect: 2, processes: [] });
    // The last agent is ended within `cluster-delay`.
    bench.advanceTo(extendTimeout(operation, 20_000, options) + 4000);
    assert.match(bench.takeLog().at(-1), /^result 1 \w+ 2\/1/);
  });

test('a near miss is logged, and so is the success after it', () => {
  const bench = setUpMonitor(2);
  bench.messages.length = 0;
  bench.exit(2, 1);
  bench.advanceTo(11_000);
  bench.exit(3, 0);
  assert.deepEqual(
    bench.messages.map(line => line.split(' ')[0]),
    ['warning', 'warning', 'info'],
  );
  assert.equal(bench.messages[1], 'warning monitor of web is repeated (1 of 2)');
});

test('a probe that a signal has ended is repeated, unless its resource was deleted meanwhile', () => {
  for (const isDeleted of [false, true]) {
    const bench = setUp({ monitorRetries: 1 }, 'monitor');
    if (isDeleted) bench.request({ kind: 'forget', resource: 'web' });
    bench.feed({ kind: 'exited', effect: 1, signal: 'SEGV', stdout: '', stderr: '' });
    assert.equal(bench.takeLog().includes('spawn 2 web monitor'), !isDeleted);
  }
});

test('a process that survives the kill fails the stop', () => {
  const bench = setUp({ killsService: true }, 'stop');
  bench.exit(1, 1);
  bench.takeLog();
  bench.feed({ kind: 'service-killed', effect: 2, processes: [], problem: '812 (postgres) did not end' });
  assert.deepEqual(bench.takeLog(), [
    'result 1 stop 0/1 the service may have survived its kill: 812 (postgres) did not end',
  ]);
});

test('the log names the processes that a kill has spared', () => {
  const bench = setUp({ killsService: true }, 'stop');
  bench.exit(1, 1);
  bench.feed({ kind: 'service-killed', effect: 2, processes: [], spared: ['9 (tmux)'] });
  assert.ok(
    bench.messages.includes('warning stop of web: killed no process; spared 9 (tmux), which others may use'),
  );
});
