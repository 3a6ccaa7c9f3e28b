import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';

/** `steps`: each operation with the exit statuses of its runs. Returns the actions of the agent, and the results. */
function play(steps, { table = '', type = 'Route', options = { triesStop: true } } = {}) {
  const executor = new ExecutorBench();
  const route = {
    agent: { standard: 'ocf', provider: 'heartbeat', type },
    parameters: { device: 'vpn0', table },
  };
  executor.request({ kind: 'set-options', options: { web: options } });
  for (const [call, step] of steps.split(', ').entries()) {
    const [operation, ...statuses] = step.split(' ');
    executor.request({ kind: 'execute', action: createAction(call, operation, route) });
    for (const status of statuses) executor.exit(executor.lastSpawn.effect, Number(status));
  }
  const select = pattern => executor.log.flatMap(line => pattern.exec(line)?.[1] ?? []);
  return { runs: select(/^spawn \d+ web (.*)/).join(' '), results: select(/^result \d+ (.*)/) };
}

test('a route starts after a good trial, with one result and without a stop', () => {
  for (const status of [0, 3, 7])
    assert.deepEqual(play(`monitor 7, start ${status} 0`), {
      runs: 'monitor status start',
      results: ['monitor 0/7', 'start 0/0'],
    });
});

test('after a failed trial the route is not started, and its stop succeeds', () => {
  const { runs, results } = play('monitor 7, start 1, stop 1');
  assert.equal(runs, 'monitor status stop');
  assert.match(results[1], /^start 0\/1 .*check that the device vpn0 exists/);
  assert.match(results[2], /^stop 0\/0/);
});

test('the stop of a route whose start has run can fail', () => {
  for (const start of [0, 1])
    assert.equal(play(`monitor 7, start 0 ${start}, stop 1`).results.at(-1), 'stop 0/1');
});

test('there is no trial for an active route, for another agent, or without self-heal', () => {
  assert.equal(play('monitor 0, start 0').runs, 'monitor start');
  assert.equal(play('monitor 7, start 0', { type: 'nginx' }).runs, 'monitor start');
  assert.equal(play('monitor 7, start 0', { options: {} }).runs, 'monitor start');
});

test('a route in a table of its own is validated, because its stop fails before its first start', () => {
  assert.equal(play('monitor 7, start 0 0', { table: '100' }).runs, 'monitor validate-all start');
  assert.match(play('monitor 7, start 5, stop 1', { table: '100' }).results[2], /^stop 0\/0/);
});
