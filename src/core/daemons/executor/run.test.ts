import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import * as executor from './executor.ts';

const DEVICE = { standard: 'stonith', type: 'fence_x' };

function start(operation: string, properties = {}) {
  const bench = new ExecutorBench();
  bench.request({ kind: 'execute', action: createAction(1, operation, properties) });
  return bench;
}

function findSpawn(operation: string, properties) {
  const request = { kind: 'execute', action: createAction(1, operation, properties) };
  return executor
    .step(executor.initial, { kind: 'request', request }, { now: 0 })[1]
    .find(({ kind }) => kind === 'spawn');
}

const readResult = ({ state }: ExecutorBench) => state.unacknowledged.at(-1);

test('the monitor of a service is the action status, and its exit status 3 means stopped', () => {
  for (const standard of ['lsb', 'service', 'systemd']) {
    const properties = { agent: { standard, type: 'x' } };
    assert.equal(findSpawn('start', properties).action, 'start');
    const bench = start('monitor', properties);
    bench.exit(1, 3);
    assert.deepEqual(bench.takeLog(), ['spawn 1 web status', 'result 1 monitor 0/7']);
  }
});

test('pcmk_monitor_action applies to the start and monitor of a fence device, but not to a call of the fencer', () => {
  const device = { agent: DEVICE, parameters: { pcmk_monitor_action: 'list' } };
  assert.equal(findSpawn('start', device).action, 'list');
  assert.equal(findSpawn('monitor', { ...device, interval: 1000 }).action, 'list');
  assert.equal(findSpawn('validate-all', device).action, 'validate-all');
  assert.equal(findSpawn('monitor', { ...device, asker: 'fencer' }).action, 'monitor');
});

test('only a fence agent does not get the parameters of the cluster', () => {
  const parameters = { pcmk_host_list: 'a', ip: 'x' };
  assert.deepEqual(findSpawn('start', { agent: DEVICE, parameters }).parameters, { ip: 'x' });
  assert.deepEqual(findSpawn('start', { parameters }).parameters, parameters);
});

test('only the fencer gets the exit status of a fence agent as it is', () => {
  for (const [asker, exitStatus] of [
    ['fencer', 20],
    ['controller', 1],
  ]) {
    const bench = start('start', { agent: DEVICE, asker, parameters: { pcmk_monitor_retries: '1' } });
    bench.exit(1, 20);
    assert.equal(readResult(bench).exitStatus, exitStatus);
  }
});

test('missing secrets are an invalid parameter, but for a fence agent an error', () => {
  for (const [properties, expected] of [
    [{}, '0/2'],
    [{ agent: DEVICE, asker: 'fencer' }, '11/1'],
  ]) {
    const bench = start('start', properties);
    bench.feed({ kind: 'spawn-failed', effect: 1, reason: 'no-secrets', error: 'why' });
    assert.equal(bench.takeLog().at(-1), `result 1 start ${expected} why`);
  }
});

test('an action has its own timeout, else 20 s; pcmk_monitor_timeout counts only for a fence device', () => {
  for (const [timeout, text] of [
    [120_000, '2m'],
    [0, '20s'],
  ]) {
    const bench = start('start', { timeout, parameters: { pcmk_monitor_timeout: '1s' } });
    bench.advanceTo(timeout || 20_000);
    bench.exit(1, 1);
    assert.equal(readResult(bench).exitReason, `Agent did not complete within ${text}`);
  }
});

test('only the first signal at the timeout of an action requests a flight record', () => {
  const asksForRecord = ({ state }, event, now) =>
    executor.step(state, event, { now })[1].find(({ kind }) => kind === 'kill-group').isTimeout === true;
  const tick = { kind: 'tick' };
  const bench = start('monitor', { interval: 1000 });
  const request = { kind: 'cancel', resource: 'web', operation: 'monitor', interval: 1000 };
  assert.ok(!asksForRecord(bench, { kind: 'request', request }, 0));
  assert.ok(asksForRecord(bench, tick, 20_000));
  bench.advanceTo(20_000);
  assert.ok(!asksForRecord(bench, tick, 22_000));
  const other = new ExecutorBench();
  other.request({ kind: 'metadata', asker: 'controller', request: 1, agent: DEVICE });
  assert.ok(!asksForRecord(other, tick, 30_000));
});

test('a flight record after the end of its run is ignored', () => {
  const bench = start('start');
  bench.exit(1, 0);
  bench.feed({ kind: 'recorded', effect: 1, record: { details: ['x'] } });
  assert.equal(executor.deadline(bench.state), undefined);
});

test('a fence device counts as started only after a successful start', () => {
  const probe = (bench: ExecutorBench) => {
    bench.request({ kind: 'execute', action: createAction(9, 'monitor', { agent: DEVICE }) });
    return readResult(bench).exitStatus;
  };
  for (const [operation, exitStatus, expected] of [
    ['start', 0, 0],
    ['start', 1, 7],
    ['reload', 0, 7],
  ]) {
    const bench = start(operation, { agent: DEVICE, parameters: { pcmk_monitor_retries: '1' } });
    bench.exit(1, exitStatus);
    assert.equal(probe(bench), expected);
  }
});

test('the start of another resource leaves no queue behind', () => {
  const bench = start('start');
  bench.exit(1, 0);
  assert.equal(bench.state.queues.size, 0);
});

test('a failed attempt to monitor a fence device is logged, and a cancelled one is not repeated', () => {
  const bench = start('monitor', {
    agent: DEVICE,
    interval: 5000,
    parameters: { pcmk_monitor_retries: '5' },
  });
  bench.exit(1, 1);
  assert.match(bench.messages.join(), /^warning monitor of web/);
  bench.advanceTo(1000);
  bench.request({ kind: 'cancel', resource: 'web', operation: 'monitor', interval: 5000 });
  bench.exit(2, 1);
  assert.equal(bench.takeLog().at(-1), 'result 1 monitor 1/193');
  assert.match(bench.messages.at(-1), /^info monitor of web: /);
});

test('a change of a silent monitor is logged', () => {
  const bench = start('monitor', { interval: 1000 });
  bench.exit(1, 0);
  bench.advanceTo(1000);
  bench.exit(2, 7);
  assert.deepEqual(
    bench.messages.map(line => line.split(' ')[0]),
    ['info', 'warning'],
  );
});

test('a single run of a recurring monitor, as a remote node gets it, is logged only for debugging', () => {
  for (const [interval, level] of [
    [0, 'debug'],
    [1000, 'info'],
  ]) {
    const bench = start('monitor', { interval, parameters: { CRM_meta_interval: '1000' } });
    bench.exit(1, 0);
    assert.equal(bench.messages[0].split(' ')[0], level);
  }
});

test('a timeout is a warning, also if its exit status is the expected one', () => {
  const bench = start('monitor', { userData: '1:1:1:run' });
  bench.advanceTo(20_000);
  bench.exit(1, 1);
  assert.match(bench.messages[0], /^warning/);
});

test('the log has the last 100 lines of an output, and the number of the others', () => {
  const bench = start('start');
  bench.exit(1, 0, 'line\n'.repeat(103));
  assert.equal(bench.messages[1], 'info start of web printed 3 lines before these, which are not logged');
  assert.equal(bench.messages.length, 102);
});

test('a request for metadata is answered if the agent cannot start, or survives SIGKILL', () => {
  for (const end of [
    bench => bench.feed({ kind: 'spawn-failed', effect: 1, reason: 'failed', error: 'why' }),
    bench => bench.advanceTo(34_000),
  ]) {
    const bench = new ExecutorBench();
    bench.request({ kind: 'metadata', asker: 'controller', request: 1, agent: DEVICE });
    end(bench);
    assert.equal(bench.takeLog().at(-1), 'metadata');
    assert.equal(executor.deadline(bench.state), undefined);
  }
});
