import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import { NO_PARTS_REASON } from '../../model/executor-options.ts';

const SERVER = ['process 812 (mariadbd)'];
const LEFT = 'the stop has left process 812 (mariadbd)';
const WAITED = 'verify-stop waited for process 812 (mariadbd)';

function setUp(operation, options = {}, properties = {}) {
  const bench = new ExecutorBench();
  bench.request({ kind: 'set-options', options: { web: { verifiesStop: true, ...options } } });
  bench.request({ kind: 'execute', action: createAction(1, operation, properties) });
  bench.takeLog();
  const exit = (status, parts) => {
    const { effect, listsParts } = bench.lastSpawn;
    bench.feed({ kind: 'exited', effect, status, stdout: '', stderr: '', ...(listsParts && { parts }) });
  };
  /** Each run succeeds and leaves the server. Returns the effects after the last one. */
  const leaveServer = () => {
    for (;;) {
      bench.takeLog();
      exit(0, SERVER);
      if (bench.log.length > 0) return bench.takeLog();
      while (bench.log.length === 0) bench.advanceTo(bench.now + 100);
    }
  };
  return { bench, exit, leaveServer };
}

test('a stop is repeated until nothing is left, before any other action, with most of its timeout', () => {
  const { bench, exit } = setUp('stop', {}, { timeout: 60_000 });
  assert.equal(bench.lastSpawn.stopsService, true);
  assert.equal(bench.lastSpawn.repeatsStop, undefined);
  bench.request({ kind: 'execute', action: createAction(2, 'start') });
  exit(0, SERVER);
  bench.advanceTo(100);
  assert.equal(bench.lastSpawn.parameters.CRM_meta_timeout, '47920');
  assert.equal(bench.lastSpawn.timeLeftMs, 59_900);
  assert.equal(bench.lastSpawn.repeatsStop, true);
  exit(0, []);
  assert.deepEqual(bench.takeLog(), ['spawn 2 web stop', `result 1 stop 0/0 ${WAITED}`, 'spawn 3 web start']);
  assert.ok(bench.messages.includes(`notice stop of web is repeated: ${LEFT}`));
});

test('a stop that leaves a part until its timeout has failed', () => {
  const { bench, leaveServer } = setUp('stop');
  assert.deepEqual(leaveServer(), [`result 1 stop 0/1 ${LEFT}`]);
  assert.equal(bench.now, 19_500);
});

test('a repetition that hangs ends at the timeout of the stop', () => {
  const { bench, exit } = setUp('stop');
  exit(0, SERVER);
  bench.advanceTo(20_000);
  exit(0, SERVER);
  assert.equal(bench.takeLog().at(-1), `result 1 stop 2/1 Agent did not complete within 20s: ${LEFT}`);
});

test('a failure of the first run counts at once', () => {
  const { bench, exit } = setUp('stop');
  exit(1, SERVER);
  assert.deepEqual(bench.takeLog(), ['result 1 stop 0/1']);
});

test('a repetition that fails is repeated while a part is left, and fails no stop without one', () => {
  const { bench, exit } = setUp('stop');
  exit(0, SERVER);
  bench.advanceTo(100);
  exit(1, SERVER);
  bench.advanceTo(300);
  exit(1, []);
  assert.deepEqual(bench.takeLog(), ['spawn 2 web stop', 'spawn 3 web stop', `result 1 stop 0/0 ${WAITED}`]);
});

test('stop-escalation follows the timeout, and the second stop is verified, too', () => {
  const { bench, leaveServer } = setUp('stop', { killsService: true });
  const effects = leaveServer();
  const effect = bench.lastSpawn.effect + 1;
  assert.deepEqual(effects, ['near-miss', `kill-service ${effect} web`]);
  bench.feed({ kind: 'service-killed', effect, processes: [] });
  assert.deepEqual(leaveServer(), [`result 1 stop 0/1 ${LEFT}`]);
});

test('the removal of the option lets a repeated stop succeed', () => {
  const { bench, exit } = setUp('stop');
  exit(0, SERVER);
  bench.request({ kind: 'set-options', options: {} });
  bench.advanceTo(100);
  exit(0, SERVER);
  assert.equal(bench.takeLog().at(-1), `result 1 stop 0/0 ${WAITED}`);
});

test('a start without parts succeeds with a reason', () => {
  const { bench, exit } = setUp('start');
  assert.equal(bench.lastSpawn.startsService, true);
  exit(0, []);
  assert.deepEqual(bench.takeLog(), [`result 1 start 0/0 ${NO_PARTS_REASON}`]);
});

test('a monitor reports when the parts can no longer be found, and when they can again', () => {
  const { bench, exit } = setUp('monitor', {}, { interval: 10_000 });
  for (const parts of [SERVER, [], [], SERVER]) {
    exit(0, parts);
    bench.advanceTo(bench.now + 10_000);
  }
  assert.deepEqual(
    bench.takeLog().filter(line => line.startsWith('result')),
    ['result 1 monitor 0/0', `result 1 monitor 0/0 ${NO_PARTS_REASON}`, 'result 1 monitor 0/0'],
  );
});

test('the start of a resource without options is tracked only if another one can be killed', () => {
  for (const killsService of [undefined, true]) {
    const { bench } = setUp('start', { killsService }, { resource: 'db' });
    assert.deepEqual([bench.lastSpawn.startsService, bench.lastSpawn.listsParts], [killsService, undefined]);
  }
});

test('a probe that misses a started service fails, so that a stop follows', () => {
  const { bench, exit } = setUp('monitor');
  const run = (call, operation, status, parts) => {
    bench.request({ kind: 'execute', action: createAction(call, operation) });
    exit(status, parts);
    return bench.takeLog().at(-1);
  };
  exit(7, SERVER);
  assert.deepEqual(bench.takeLog(), ['result 1 monitor 0/7']);
  run(2, 'start', 0, SERVER);
  assert.equal(run(3, 'monitor', 7, SERVER), `result 3 monitor 0/1 the agent has overlooked ${SERVER}`);
  assert.equal(run(4, 'monitor', 7, []), 'result 4 monitor 0/7');
});

test('a probe that finds a service without parts reports that', () => {
  const { bench, exit } = setUp('monitor');
  exit(8, []);
  assert.deepEqual(bench.takeLog(), [`result 1 monitor 0/8 ${NO_PARTS_REASON}`]);
});

test('a repetition of a stop is logged if it fails', () => {
  const { bench, exit } = setUp('stop');
  exit(0, SERVER);
  bench.advanceTo(100);
  bench.messages.length = 0;
  exit(1, SERVER);
  assert.match(bench.messages.join(), /stop/);
});

test("the reason of a stop names the awaited and the killed processes, and keeps the agent's words", () => {
  const { bench } = setUp('stop');
  const delays = { parts: [], awaited: SERVER, killed: SERVER };
  bench.feed({
    kind: 'exited',
    effect: 1,
    status: 0,
    stdout: '',
    stderr: 'ocf-exit-reason:no pid file',
    ...delays,
  });
  assert.deepEqual(bench.takeLog(), [`result 1 stop 0/0 ${WAITED}, and killed ${SERVER}; no pid file`]);
});

test('a probe fails for a disk in use, also if a monitor has ended the record of its resource', () => {
  const { bench } = setUp('monitor');
  const parts = ['disk /dev/sdb in use'];
  bench.feed({ kind: 'exited', effect: 1, status: 7, stdout: '', stderr: '', parts, holdsDisk: true });
  assert.deepEqual(bench.takeLog(), [`result 1 monitor 0/1 the agent has overlooked ${parts}`]);
});

test('the stop of a file system gets the other mounts and the unmanaged resources', () => {
  const bench = new ExecutorBench();
  const agent = { standard: 'ocf', provider: 'heartbeat', type: 'Filesystem' };
  bench.request({
    kind: 'set-options',
    options: { web: { verifiesStop: true }, repair: { isUnmanaged: true } },
  });
  for (const [i, resource] of ['web', 'repair', 'logs'].entries()) {
    const parameters = { directory: `/${resource}` };
    bench.request({ kind: 'execute', action: createAction(i + 1, 'start', { resource, agent, parameters }) });
    bench.feed({ kind: 'exited', effect: bench.lastSpawn.effect, status: 0, stdout: '', stderr: '' });
  }

  bench.request({ kind: 'execute', action: createAction(4, 'stop', { agent }) });
  assert.deepEqual(bench.lastSpawn.spares, {
    folders: ['/repair', '/logs'],
    services: [{ resource: 'repair', agent, parameters: { directory: '/repair' } }],
  });
});

for (const [title, options, actionOptions, isVerified] of [
  ['that is no longer configured', {}, undefined, true],
  ['with verify-stop=false', { web: {} }, undefined, false],
  ['on a remote node, for which its holder has sent no option,', {}, {}, false],
] as const)
  test(`the stop of a file system ${title} is ${isVerified ? '' : 'not '}verified`, () => {
    const bench = new ExecutorBench();
    const agent = { standard: 'ocf', provider: 'heartbeat', type: 'Filesystem' };
    bench.request({ kind: 'set-options', options });

    bench.request({ kind: 'execute', action: createAction(1, 'stop', { agent, options: actionOptions }) });
    assert.equal(bench.lastSpawn.listsParts === true, isVerified);
  });
