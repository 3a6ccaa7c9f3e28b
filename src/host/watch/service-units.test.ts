/** A function answers in the place of systemd. test/lab/verified-stops.test.ts uses the real one. */
import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { replaceInFs, ServiceHost, until } from '../../../test/support/hosts/service-host.ts';
import { Refusal, SystemdConnection } from '../agents/systemd-connection.ts';
import { Unit } from '../agents/systemd-unit.ts';
import { hasUnitCrashed } from './process-end.ts';
import { isRunning, signalProcess } from './process-handle.ts';

const web = { resource: 'web', agent: { standard: 'systemd', type: 'web.service' }, parameters: {} };
const listIds = texts => texts.map(text => Number(/\d+/.exec(text)));

const KILLED = {
  Result: 'signal',
  ExecMainCode: 2,
  ExecMainStatus: 9,
  ExecMainExitTimestampMonotonic: 10,
  ActiveExitTimestampMonotonic: 20,
};

/** The unit has a main process, and a further one. */
async function startUnit(context, KillMode = 'control-group') {
  const host = new ServiceHost(context);
  process.env.DBUS_SYSTEM_BUS_ADDRESS = `unix:path=${host.folder}/bus`;
  context.after(() => delete process.env.DBUS_SYSTEM_BUS_ADDRESS);
  host.replaceExecutor();
  await host.run('sleep 100 & echo $! >main; sleep 100 & echo $! >further');
  const [main, further] = await host.find('main', 'further');
  const unit = { state: 'active', error: undefined, job: 0 };
  const properties = { KillMode, Id: 'real.service', ExecMainPID: main.pid, ...KILLED };
  const answers = {
    ListUnitsByNames: () => [['', '', '', unit.state, '', '', '/unit', unit.job, '', '/job']],
    Get: name => ({ value: properties[name] ?? 0 }),
    GetUnitProcesses: () => [main, further].filter(isRunning).map(({ pid }) => ['', pid]),
    KillUnit: () => {
      for (const entry of [main, further]) signalProcess(entry, 'SIGKILL');
    },
  };
  context.mock.method(SystemdConnection.prototype, 'call', async ({ member, body }) => {
    if (unit.error !== undefined) throw unit.error;
    return [answers[member](body[1])];
  });
  return { host, unit, properties, main, further };
}

test('a kill ends all processes of a unit', async context => {
  const { host, main, further } = await startUnit(context);
  assert.deepEqual(await host.act('start', web), ['unit web.service']);
  assert.deepEqual(listIds((await host.parts.kill(web)).processes), [main.pid, further.pid]);
  assert.deepEqual(await host.act('stop', web), []);
});

for (const mode of ['process', 'none'])
  test(`with KillMode=${mode}, a kill ends only the main process, and a job is no part`, async context => {
    const { host, main, further } = await startUnit(context, mode);
    assert.deepEqual(listIds((await host.parts.kill(web)).processes), [main.pid]);
    assert.deepEqual(await host.act('stop', { ...web, timeLeftMs: 60_000 }), []);
    assert.deepEqual([main, further].map(isRunning), [false, true]);
  });

test('a main process that the stop of its unit has left gets SIGTERM', async context => {
  const { host, main, further } = await startUnit(context, 'none');
  assert.deepEqual(await host.act('stop', { ...web, timeLeftMs: 60_000, repeatsStop: true }), []);
  assert.deepEqual([main, further].map(isRunning), [false, true]);
});

test('an unloaded unit has no process, and after any other error a stop does not count', async context => {
  const { host, unit } = await startUnit(context);
  unit.error = new Refusal('NoSuchUnit', 'not loaded');
  assert.deepEqual(await host.act('stop', web), []);
  unit.error = new Refusal('AccessDenied', 'denied');
  assert.deepEqual(await host.act('stop', web), ['parts that cannot be listed (denied)']);
  assert.deepEqual(await host.parts.kill(web), { processes: [], problem: 'denied' });
});

test('each crash of a watched unit is a hint, and its stop or restart is none', async context => {
  const { host, unit } = await startUnit(context);
  const folder = Object.assign(new EventEmitter(), { close: () => folder.removeAllListeners() });
  replaceInFs(context, 'watch', (_path, _options, listener) => folder.on('change', listener));
  const change = async state => {
    unit.state = state;
    folder.emit('change', 'rename', 'invocation:real.service');
    await nextTurn();
    return host.hints.splice(0);
  };
  for (const round of ['first', 'second']) {
    for (const resource of ['web', 'other']) host.watches.watch({ ...web, resource });
    await until(() => folder.listenerCount('change') > 0);
    host.watches.unwatch('other');
    assert.deepEqual(await change('active'), [], round);
    assert.deepEqual(await change('inactive'), [], round);
    assert.deepEqual(await change('failed'), ['web.service is failed'], round);
    host.watches.unwatch('web');
    assert.equal(folder.listenerCount('change'), 0);
  }
});

test('a failed unit has crashed only if nobody has requested its end', async context => {
  const { host, unit, properties } = await startUnit(context);
  const connection = new SystemdConnection(`unix:path=${host.folder}/bus`);
  const judge = () => hasUnitCrashed(new Unit(connection, 'web.service', context.signal));
  const exit = (status: number) => ({ Result: 'exit-code', ExecMainCode: 1, ExecMainStatus: status });
  const afterStopJob = { ExecMainExitTimestampMonotonic: 30 };
  unit.state = 'failed';
  for (const [end, change, isCrash] of [
    ['a stop job with an error', { ...exit(1), ...afterStopJob }, false],
    ['a stop job that needs SIGKILL', { Result: 'timeout', ...afterStopJob }, false],
    ['a failed ExecStop= long after the exit', { ...exit(1), RemainAfterExit: true }, false],
    ['a failed ExecStop= after a clean exit', exit(0), false],
    ['a failed ExecStop= after SIGTERM', { Result: 'exit-code', ExecMainStatus: 15 }, false],
    ['SIGTERM to Java', exit(143), false],
    ['an error', exit(1), true],
    ['the watchdog', { Result: 'watchdog', ...afterStopJob }, true],
    ['a lack of memory', { Result: 'oom-kill', ...afterStopJob }, true],
    ['SIGKILL', {}, true],
  ] as const) {
    Object.assign(properties, KILLED, { RemainAfterExit: false }, change);
    assert.equal(await judge(), isCrash, end);
  }
  unit.job = 7;
  assert.equal(await judge(), false, 'a start job waits');
});
