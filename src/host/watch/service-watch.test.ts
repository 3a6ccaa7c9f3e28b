import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { readProcess } from '../../system/process-table.ts';
import { listNamedThings } from './host-changes.ts';
import { isRunning, signalProcess } from './process-handle.ts';
import { ServiceWatch } from './service-watch.ts';

async function until(find) {
  for (const end = performance.now() + 30_000; !find(); await wait(10))
    assert.ok(performance.now() < end, `timeout: ${find}`);
  return find();
}

/** Each test has a folder of its own, so no other process has one of its marks. */
function setUp(context) {
  const folder = mkdtempSync(join(tmpdir(), 'service-watch-'));
  const [events, processes] = [[], []];
  const create = () =>
    new ServiceWatch({
      stateFolder: folder,
      findUnit: () => undefined,
      hint: event => events.push(event),
      log: (_, text) => assert.fail(text),
    });
  const watch = create();
  context.after(() => {
    watch.unwatch('web');
    for (const entry of processes) signalProcess(entry, 'SIGKILL');
    rmSync(folder, { recursive: true });
  });
  const run = (script, env = {}) =>
    once(
      spawn('bash', ['-c', script], {
        cwd: folder,
        stdio: 'ignore',
        env: { PATH: process.env.PATH, ...env },
      }),
      'exit',
    );
  const service = (resource, parameters = {}) => ({
    resource,
    agent: { standard: 'ocf', type: 'Test' },
    parameters,
  });
  return {
    ...{ folder, events, watch, create, run, service },
    async start(started, script) {
      let exit: Promise<unknown> | undefined;
      watch.startService(1, started, () => {
        exit = run(script);
      });
      await exit;
      watch.endAgent(1);
    },
    /** The process whose id is in this file. */
    async find(name) {
      const read = () => existsSync(join(folder, name)) && Number(readFileSync(join(folder, name), 'utf8'));
      processes.push(readProcess(await until(read)));
      return processes.at(-1);
    },
  };
}

/** It leaves the session, has no environment, ignores SIGTERM, and has a worker. */
const daemon = name =>
  `setsid -f env -i sh -c 'trap "" TERM; sleep 100 & echo $! >${name}-worker; echo $$ >${name}; exec sleep 100'; until [ -s ${name} ]; do sleep 0.01; done`;
/** As `su` does. */
const RESET_LIMITS = 'ulimit -S -x unlimited;';
const countHandles = () =>
  readdirSync('/proc/self/fdinfo').filter(
    name =>
      existsSync(`/proc/self/fd/${name}`) && /^Pid:/m.test(readFileSync(`/proc/self/fdinfo/${name}`, 'utf8')),
  ).length;

test('the end of a daemon is a hint, also for a later executor; that of its worker is none', async context => {
  const { events, create, service, start, find } = setUp(context);
  await start(service('web'), daemon('web'));
  const [main, worker] = [await find('web'), await find('web-worker')];
  const successor = create();
  successor.watch(service('web'));
  await until(() => countHandles() === 1);
  signalProcess(worker, 'SIGKILL');
  await until(() => !isRunning(worker));
  signalProcess(main, 'SIGKILL');
  await until(() => events.length > 0);
  successor.unwatch('web');
  assert.deepEqual(events, [
    { kind: 'hint', resource: 'web', reason: `the process ${main.pid} (sleep) has ended` },
  ]);
  assert.equal(countHandles(), 0);
});

test('the end of the process in a pid file is a hint', async context => {
  const { folder, events, watch, run, service, find } = setUp(context);
  await run(daemon('web.pid'));
  const [main] = [await find('web.pid'), await find('web.pid-worker')];
  watch.watch(service('web', { file: join(folder, 'web.pid') }));
  await until(() => countHandles() === 1);
  signalProcess(main, 'SIGKILL');
  assert.equal((await until(() => events[0])).resource, 'web');
});

test('a kill ends the daemon and its worker, but no other service, and no process of a stale pid file', async context => {
  const { folder, watch, run, service, start, find } = setUp(context);
  await run(daemon('stranger'));
  await start(service('db'), daemon('db'));
  const others = await Promise.all(['stranger', 'stranger-worker', 'db', 'db-worker'].map(find));
  // Times of processes have hundredths of a second.
  await wait(30);
  const web = service('web', { pidfile: join(folder, 'stranger'), other_pid: join(folder, 'db') });
  await start(web, daemon('web'));
  const own = [await find('web'), await find('web-worker')];
  const { processes } = await watch.kill(web);
  assert.deepEqual(processes.toSorted(), own.map(({ pid }) => `${pid} (sleep)`).sort());
  assert.deepEqual(own.filter(isRunning), []);
  assert.deepEqual(
    others.map(({ pid }) => readProcess(pid).state),
    Array(4).fill('running'),
  );
});

test('a daemon without the mark is killed by its pid file as it was after the start', async context => {
  const { folder, create, run, service, start, find } = setUp(context);
  const web = service('web', { pidfile: join(folder, 'web') });
  await start(web, `${RESET_LIMITS} ${daemon('web')}`);
  const own = [await find('web'), await find('web-worker')];
  await until(() => existsSync(join(folder, 'services/web')));
  await run(daemon('stranger'));
  const [stranger] = [await find('stranger'), await find('stranger-worker')];
  writeFileSync(join(folder, 'web'), `${stranger.pid}\n`);
  await create().kill(web);
  assert.deepEqual(own.filter(isRunning), []);
  assert.equal(readProcess(stranger.pid).state, 'running');
});

test('a daemon from before the option is found by the variables of its agent, on its own node only', async context => {
  const { folder, watch, run, service, find } = setUp(context);
  const variables = { OCF_RESOURCE_INSTANCE: 'web', PCMK_service: 'pacemaker-execd' };
  await run('sleep 100 & echo $! >own', { ...variables, HA_RSCTMP: folder });
  await run('sleep 100 & echo $! >other', { ...variables, HA_RSCTMP: `${folder}/other` });
  const processes = [await find('own'), await find('other')];
  await watch.kill(service('web'));
  assert.deepEqual(processes.map(isRunning), [false, true]);
});

test('a process with a reused id gets no signal', async context => {
  const { run, find } = setUp(context);
  await run('sleep 100 & echo $! >pid');
  const entry = await find('pid');
  assert.equal(signalProcess({ pid: entry.pid, startTime: '1' }, 'SIGKILL'), false);
  assert.ok(isRunning(entry));
});

test('parameters name addresses and mounts in any spelling', () => {
  const names = listNamedThings({
    ip: '2001:DB8:0::1/64',
    list: '10.0.0.1/24,eth0',
    directory: '/srv//my data/',
    CRM_meta_name: 'lo',
  });
  for (const name of ['2001:db8::1', '10.0.0.1', 'eth0', '/srv/my data']) assert.ok(names.has(name), name);
  assert.ok(!names.has('lo'));
});

const UNSHARE = ['--user', '--map-root-user', '--net', '--mount'];
const canUnshare =
  spawnSync('unshare', [...UNSHARE, 'sh', '-c', 'mount -t sysfs none /sys && ip link']).status === 0;

test('the removal of an address, a link and a mount is noticed', {
  skip: !canUnshare && 'unshare or ip cannot run',
}, context => {
  const { folder } = setUp(context);
  const script = `
    import { execSync } from 'node:child_process';
    import { watchMounts, watchNetwork } from '${import.meta.dirname}/host-changes.ts';
    execSync('mount -t sysfs none /sys; ip link set lo up; ip address add 10.9.9.9/32 dev lo; mount -t tmpfs none ${folder}');
    const steps = [['10.9.9.9', 'ip address del 10.9.9.9/32 dev lo'], ['${folder}', 'umount ${folder}'], ['lo', 'ip link set lo down']];
    const report = (name, reason) => {
      if (name !== steps[0][0]) return;
      console.log(reason);
      steps.shift();
      if (steps.length === 0) process.exit();
      execSync(steps[0][1]);
    };
    watchNetwork(report);
    watchMounts(report);
    setTimeout(() => execSync(steps[0][1]), 20);
    setTimeout(() => {}, 30_000);`;
  const { stdout, stderr } = spawnSync(
    'unshare',
    [...UNSHARE, process.execPath, '--input-type=module', '-e', script],
    { encoding: 'utf8' },
  );
  assert.equal(
    stdout,
    `the address 10.9.9.9 is gone\n${folder} is unmounted\nthe link lo is down or removed\n`,
    stderr,
  );
});
