/** A function answers in the place of systemd. test/lab/verified-stops.test.ts uses the real one. */
import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { replaceInFs, ServiceHost, until } from '../../testing/service-host.ts';
import { Refusal, SystemdConnection } from '../agents/systemd-connection.ts';
import { isRunning, signalProcess } from './process-handle.ts';

const web = { resource: 'web', agent: { standard: 'systemd', type: 'web.service' }, parameters: {} };
const listIds = texts => texts.map(text => Number(/\d+/.exec(text)));

/** The unit has a main process, and a further one. */
async function startUnit(context, KillMode = 'control-group') {
  const host = new ServiceHost(context);
  process.env.DBUS_SYSTEM_BUS_ADDRESS = `unix:path=${host.folder}/bus`;
  context.after(() => delete process.env.DBUS_SYSTEM_BUS_ADDRESS);
  host.replaceExecutor();
  await host.run('sleep 100 & echo $! >main; sleep 100 & echo $! >further');
  const [main, further] = await host.find('main', 'further');
  const unit = { state: 'active', error: undefined };
  const properties = { KillMode, Id: 'real.service', MainPID: main.pid };
  const answers = {
    ListUnitsByNames: () => [['', '', '', unit.state, '', '', '/unit', 0]],
    Get: name => ({ value: properties[name] ?? 0 }),
    GetUnitProcesses: () => [main, further].filter(isRunning).map(({ pid }) => ['', pid]),
    KillUnit: whom => {
      if (whom === 'control') throw new Refusal('NoSuchProcess', 'no control process');
      for (const entry of whom === 'all' ? [main, further] : [main]) signalProcess(entry, 'SIGKILL');
    },
  };
  context.mock.method(SystemdConnection.prototype, 'call', async ({ member, body }) => {
    if (unit.error !== undefined) throw unit.error;
    return [answers[member](body[1])];
  });
  return { host, unit, main, further };
}

test('a kill ends all processes of a unit', async context => {
  const { host, main, further } = await startUnit(context);
  assert.deepEqual(await host.act('start', web), ['unit web.service']);
  assert.deepEqual(listIds((await host.parts.kill(web)).processes), [main.pid, further.pid]);
  assert.deepEqual(await host.act('stop', web), []);
});

for (const mode of ['process', 'none'])
  test(`with KillMode=${mode}, a kill ends only the main process, and the others are left after the stop`, async context => {
    const { host, main, further } = await startUnit(context, mode);
    assert.deepEqual(listIds((await host.parts.kill(web)).processes), [main.pid]);
    assert.deepEqual(listIds(await host.act('stop', web)), [further.pid]);
  });

test('an unloaded unit has no process, and after any other error a stop does not count', async context => {
  const { host, unit } = await startUnit(context);
  unit.error = new Refusal('NoSuchUnit', 'not loaded');
  assert.deepEqual(await host.act('stop', web), []);
  unit.error = new Refusal('AccessDenied', 'denied');
  assert.deepEqual(await host.act('stop', web), ['parts that cannot be listed (denied)']);
  assert.deepEqual(await host.parts.kill(web), { processes: [], problem: 'denied' });
});

test('each failure of a watched unit is a hint, and its restart is none', async context => {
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
    assert.deepEqual(await change('failed'), ['web.service is failed'], round);
    assert.ok(!host.watches.awaitsRestart('web'));
    host.watches.watch(web);
    assert.ok(host.watches.awaitsRestart('web'));
    host.watches.unwatch('web');
    assert.equal(folder.listenerCount('change'), 0);
  }
});
