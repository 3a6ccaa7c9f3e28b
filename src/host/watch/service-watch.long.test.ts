import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import {
  awaitFile,
  daemon,
  moveToUnit,
  NEEDS_EXIT_STATUS,
  ServiceHost,
  service,
  until,
} from '../../../test/support/hosts/service-host.ts';
import { readProcessFile } from '../../system/process-table.ts';
import { signalProcess } from './process-handle.ts';

const isWatched = ({ pid }) =>
  readdirSync('/proc/self/fdinfo').some(name =>
    readProcessFile(process.pid, `fdinfo/${name}`)?.includes(`\nPid:\t${pid}\n`),
  );

/** It waits for its server, as `mysqld_safe` does. */
const SUPERVISOR = `setsid -f sh -c 'echo $$ >safe; sleep 100 & echo $! >first.pid; wait'; ${awaitFile('first.pid')}`;

test(
  'a crash is a hint when no process is left, also for a later executor',
  NEEDS_EXIT_STATUS,
  async context => {
    const host = new ServiceHost(context);
    await host.act('start', service('web'), daemon('web'));
    const [main, worker] = await host.find('web', 'web-worker');
    host.replaceExecutor();
    host.watches.watch(service('web'));
    await until(() => isWatched(main));
    assert.ok(!isWatched(worker));
    signalProcess(main, 'SIGKILL');
    await until(() => isWatched(worker));
    assert.deepEqual(host.hints, []);
    signalProcess(worker, 'SIGKILL');
    await until(() => host.hints.length > 0);
    assert.match(host.hints.join(), /^the process \d+ \(\w+\) has ended$/);
  },
);

test('the end of the process in a pid file is a hint', NEEDS_EXIT_STATUS, async context => {
  const host = new ServiceHost(context);
  await host.run('sleep 100 & echo $! >web.pid');
  const [main] = await host.find('web.pid');
  host.watches.watch(service('web', { file: join(host.folder, 'web.pid') }));
  await until(() => isWatched(main));
  signalProcess(main, 'SIGKILL');
  await until(() => host.hints.length > 0);
});

for (const origin of ['the agent', 'an administrator'])
  test(
    `a crash is no hint under a supervisor that ${origin} has started`,
    NEEDS_EXIT_STATUS,
    async context => {
      const host = new ServiceHost(context);
      const web = service('web', { pid: join(host.folder, 'first.pid') });
      await (origin === 'the agent' ? host.act('start', web, SUPERVISOR) : host.run(SUPERVISOR));
      const [supervisor, first] = await host.find('safe', 'first.pid');
      host.watches.watch(web);
      await until(() => isWatched(first));
      // It is slow to react.
      signalProcess(supervisor, 'SIGSTOP');
      signalProcess(first, 'SIGKILL');
      await wait(600);
      assert.deepEqual(host.hints, []);
      signalProcess(supervisor, 'SIGKILL');
      await until(() => host.hints.length > 0);
    },
  );

test('a restart by hand is no hint, and the new process is watched', NEEDS_EXIT_STATUS, async context => {
  const host = new ServiceHost(context);
  const program = `./web-${process.pid}`;
  await host.act(
    'start',
    service('web'),
    `ln -s $(command -v sleep) ${program}; ${program} 100 & echo $! >old; until grep -q web /proc/$!/comm; do :; done`,
  );
  const [old] = await host.find('old');
  host.watches.watch(service('web'));
  await until(() => isWatched(old));
  await host.run(
    `${program} 100 & echo $! >new; until read name </proc/$!/comm; [ $name != bash ]; do :; done; kill -9 ${old.pid}`,
  );
  const [successor] = await host.find('new');
  await until(() => isWatched(successor));
  assert.deepEqual(host.hints, []);
  host.watches.unwatch('web');
  assert.ok(!isWatched(successor));
});

for (const [end, handler] of [
  ['SIGTERM', '-'],
  ['a clean exit', '"exit 0"'],
  ['an exit with an error after SIGTERM', '"exit 1"'],
])
  test(`${end} is no hint, even if the worker is killed afterwards`, async context => {
    const host = new ServiceHost(context);
    const server = `trap ${handler} TERM; sleep 100 & echo $! >worker; echo $$ >web; wait`;
    await host.act('start', service('web'), `setsid -f sh -c '${server}'; ${awaitFile('web')}`);
    const [main, worker] = await host.find('web', 'worker');
    host.watches.watch(service('web'));
    await until(() => isWatched(main));
    await host.run(`kill ${main.pid}`);
    await until(() => isWatched(worker));
    signalProcess(worker, 'SIGKILL');
    await wait(600);
    assert.deepEqual(host.hints, []);
  });

for (const [end, hasPidFile] of [
  ['kill $(cat web)', false],
  [': >quit', true],
] as const)
  test(`a killed helper is no hint if the daemon then ends by "${end}"`, async context => {
    const host = new ServiceHost(context);
    const web = service('web', hasPidFile ? { pid: join(host.folder, 'web') } : {});
    await host.act('start', web, 'mkfifo quit; cat quit & echo $! >web; sleep 100 & echo $! >helper');
    const [main, helper] = await host.find('web', 'helper');
    host.watches.watch(web);
    await until(() => isWatched(main) && isWatched(helper));
    await host.run(`kill -9 ${helper.pid}; ${end}`);
    await wait(600);
    assert.deepEqual(host.hints, []);
  });

test('a crash is a hint although a helper has just exited cleanly', NEEDS_EXIT_STATUS, async context => {
  const host = new ServiceHost(context);
  await host.act(
    'start',
    service('web'),
    'mkfifo quit; cat quit & echo $! >helper; sleep 100 & echo $! >web',
  );
  const [helper, main] = await host.find('helper', 'web');
  host.watches.watch(service('web'));
  await until(() => isWatched(helper) && isWatched(main));
  await host.run(': >quit');
  await until(() => !isWatched(helper));
  signalProcess(main, 'SIGKILL');
  await until(() => host.hints.length > 0);
});

test('the end of a unit is a hint', context => {
  const { parts, watches, hints } = new ServiceHost(context);
  context.mock.method(parts.units, 'watch', async (unit, ended) => ended(`${unit} has failed`));
  watches.watch({ ...service('web'), agent: { standard: 'systemd', type: 'nginx' } });
  assert.deepEqual(hints, ['nginx has failed']);
});

test('a watch does not keep its process alive', () => {
  // The timer lets the first event pass: koffi aborts if one is due while Node.js cleans up.
  const script = `(await import('${import.meta.resolve('./host-changes.ts')}')).watchMounts(() => {}); setTimeout(() => {}, 200)`;
  const { status } = spawnSync(process.execPath, ['--input-type=module', '-e', script], { timeout: 30_000 });
  assert.equal(status, 0);
});

test('a crash in another unit is no hint, because systemd may restart it', async context => {
  const host = new ServiceHost(context);
  await host.run('sleep 100 & echo $! >web.pid');
  const [main] = await host.find('web.pid');
  moveToUnit(context, () => main.pid);
  host.watches.watch(service('web', { file: join(host.folder, 'web.pid') }));
  await until(() => isWatched(main));
  signalProcess(main, 'SIGKILL');
  await wait(600);
  assert.deepEqual(host.hints, []);
});

test('the descriptors for addresses and mounts are closed with the last watch', context => {
  const { watches } = new ServiceHost(context);
  const count = () =>
    spawnSync('ls', ['-l', `/proc/${process.pid}/fd`], { encoding: 'utf8' }).stdout.match(
      /mountinfo|eventpoll/g,
    ).length;
  const before = count();
  for (const resource of ['web', 'db']) watches.watch(service(resource));
  watches.unwatch('db');
  assert.ok(count() > before);
  watches.unwatch('web');
  assert.equal(count(), before);
});

test(
  'any end of a process that a monitor has named is one hint, until the next good monitor',
  NEEDS_EXIT_STATUS,
  async context => {
    const host = new ServiceHost(context);
    await host.run('for name in web sender former; do sleep 100 & echo $! >$name.pid; done');
    const [main, sender, former] = await host.find('web.pid', 'sender.pid', 'former.pid');
    const database = service('web', { file: join(host.folder, 'web.pid') });
    host.watches.watch(database, [main.pid, former.pid]);
    host.watches.watch(database, [main.pid, sender.pid]);
    assert.ok(!isWatched(former));

    signalProcess(sender, 'SIGTERM');
    await until(() => host.hints.length > 0);
    assert.deepEqual(host.hints, [`the process ${sender.pid} has ended`]);

    // This monitor names no processes. The watch of the pid file also finds the next end.
    host.watches.watch(database);
    signalProcess(main, 'SIGKILL');
    await until(() => host.hints.length > 1);
    await wait(500);
    assert.deepEqual(host.hints.slice(1), [`the process ${main.pid} has ended`]);
  },
);

test('a named process that has ended since its monitor is a hint', NEEDS_EXIT_STATUS, async context => {
  const host = new ServiceHost(context);
  const { pid } = spawnSync('true');
  host.watches.watch(service('web'), [pid]);
  await until(() => host.hints.length > 0);
});
