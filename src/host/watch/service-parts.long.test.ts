import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  awaitFile,
  daemon,
  moveToUnit,
  replaceInFs,
  ServiceHost,
  service,
  until,
} from '../../../test/support/hosts/service-host.ts';
import { readProcess } from '../../system/process-table.ts';
import { isRunning, signalProcess, waitForKilled } from './process-handle.ts';

/** As `su` does. */
const RESET_LIMITS = 'ulimit -S -x unlimited;';
const readStates = entries => entries.map(({ pid }) => readProcess(pid)?.state ?? 'ended');
const listIds = texts => texts.map(text => Number(/\d+/.exec(text))).sort();
const idsOf = entries => entries.map(({ pid }) => pid).sort();
const web = service('web');

test('a kill ends the daemon and its worker, but no other service, and no process of a stale pid file', async context => {
  const host = new ServiceHost(context);
  await host.run(daemon('stranger'));
  await host.act('start', service('db'), daemon('db'));
  const others = await host.find('stranger', 'stranger-worker', 'db', 'db-worker');
  const parameters = { pidfile: join(host.folder, 'stranger'), other_pid: join(host.folder, 'db') };
  await host.act('start', service('web', parameters), daemon('web'));
  const own = await host.find('web', 'web-worker');
  assert.deepEqual(listIds((await host.parts.kill(web)).processes), idsOf(own));
  assert.deepEqual(own.filter(isRunning), []);
  assert.deepEqual(readStates(others), Array(4).fill('running'));
});

test('a daemon without the mark is killed by its pid file as it was after the start', async context => {
  const host = new ServiceHost(context);
  const named = service('web', { pidfile: join(host.folder, 'web') });
  await host.act('start', named, `${RESET_LIMITS} ${daemon('web')}`);
  await host.run(daemon('stranger'));
  const processes = await host.find('web', 'web-worker', 'stranger', 'stranger-worker');
  await host.run('cp stranger web');
  host.replaceExecutor();
  assert.equal((await host.parts.kill(named, context.signal)).problem, undefined);
  assert.deepEqual(readStates(processes), ['ended', 'ended', 'running', 'running']);
});

test('a daemon in a record of 0.3.0 is found', async context => {
  const host = new ServiceHost(context);
  await host.run(`mkdir -p services; ${daemon('web')}`);
  const [{ pid, startTime }, worker] = await host.find('web', 'web-worker');
  writeFileSync(
    join(host.folder, 'services/web'),
    JSON.stringify({ version: 1, processes: [{ pid, startTime }] }),
  );
  host.replaceExecutor();
  assert.deepEqual(listIds(await host.act('stop', web)), idsOf([{ pid }, worker]));
});

test('a daemon from before the option is found by the variables of its agent, on its own node only', async context => {
  const host = new ServiceHost(context);
  const variables = { OCF_RESOURCE_INSTANCE: 'web', PCMK_service: 'pacemaker-execd' };
  const script = name => `mkfifo ${name}-idle; sh -c 'echo $$ >${name}; read line <${name}-idle' &`;
  await host.run(script('own'), { ...variables, HA_RSCTMP: host.folder });
  await host.run(script('other'), { ...variables, HA_RSCTMP: `${host.folder}/other` });
  const processes = await host.find('own', 'other');
  await host.parts.kill(web);
  assert.deepEqual(processes.map(isRunning), [false, true]);
});

test('a process with a reused id gets no signal', async context => {
  const host = new ServiceHost(context);
  await host.run('sleep 100 & echo $! >pid');
  const [entry] = await host.find('pid');
  assert.equal(signalProcess({ pid: entry.pid, startTime: '1' }, 'SIGKILL'), false);
  assert.ok(isRunning(entry));
});

test('a process that does not end is the problem of a kill', async () => {
  const { problem } = await waitForKilled([readProcess(process.pid)], 20);
  assert.match(problem, new RegExp(`^${process.pid} .* did not end$`));
});

test('a daemon after su - and without a pid file has no parts', async context => {
  const host = new ServiceHost(context);
  const parts = await host.act('start', web, `${RESET_LIMITS} ${daemon('web')}`);
  await host.find('web', 'web-worker');
  assert.deepEqual([parts, await host.act('monitor', web)], [[], []]);
});

test('a stop is not repeated before the pid file has been valid for a while, and ends with the last process', async context => {
  const host = new ServiceHost(context);
  const db = service('web', { pid: join(host.folder, 'late') });
  await host.act('start', db, daemon('web'));
  const processes = await host.find('web', 'web-worker');
  const stop = () => host.act('stop', { ...db, timeLeftMs: 600_000 });
  const recovery = stop();
  await host.run('sleep 1');
  const writtenAt = performance.now();
  await host.run('cp web late');
  assert.equal((await recovery).length, 2);
  assert.ok(performance.now() - writtenAt >= 3000);
  await host.run('rm late');
  const end = stop();
  await host.run(`sleep 0.3; kill -9 ${idsOf(processes).join(' ')}`);
  assert.deepEqual(await end, []);
});

/** It runs each line that is written to `orders` in a fork. */
const SERVER = `mkfifo orders idle; setsid -f bash -c 'exec <>orders; echo $$ >web; while read -r line; do eval "$line" & done'; ${awaitFile('web')}`;
const order = (name, command, before = ':') =>
  `echo '${before}; echo $BASHPID >${name}; ${command}' >orders; ${awaitFile(name)}`;
const launch = (name, before) =>
  `${order(name, 'exec sleep 100', before)}; until grep -q sleep /proc/$(cat ${name})/comm; do sleep 0.01; done`;

test('a program without the mark is left after a stop that ends only its parent', async context => {
  const host = new ServiceHost(context);
  await host.act('start', service('web', { pid: join(host.folder, 'web') }), `${RESET_LIMITS} ${SERVER}`);
  await host.run(launch('job'));
  const [main, job] = await host.find('web', 'job');
  const end = ({ pid }) =>
    `kill ${pid}; while grep -qs '^State:.[^Z]' /proc/${pid}/status; do sleep 0.01; done`;
  assert.deepEqual(await host.act('stop', web, end(main)), [`process ${job.pid} (sleep)`]);
  assert.deepEqual(await host.act('stop', web, end(job)), []);
});

test('a fork without the mark is left after a crash of its parent', {
  skip: readProcess(process.pid).image === undefined && 'the kernel does not randomize addresses',
}, async context => {
  const host = new ServiceHost(context);
  await host.act('start', service('web', { pid: join(host.folder, 'web') }), `${RESET_LIMITS} ${SERVER}`);
  await host.run(order('session', 'read <idle'));
  const [main, session] = await host.find('web', 'session');
  signalProcess(main, 'SIGKILL');
  await until(() => !isRunning(main));
  assert.deepEqual(await host.act('stop', web), [`process ${session.pid} (bash)`]);
});

for (const hasPidFile of [false, true])
  test(`a kill spares a supervisor and the program that it runs for another resource ${hasPidFile ? 'with' : 'without'} a pid file`, async context => {
    const host = new ServiceHost(context);
    await host.act('start', web, `${SERVER}; ${launch('own')}`);
    await host.act('start', service('db', hasPidFile ? { pid: join(host.folder, 'db') } : {}), launch('db'));
    const processes = await host.find('own', 'web', 'db');
    assert.deepEqual(listIds(await host.act('stop', web)), [processes[0].pid]);
    const { spared, problem } = await host.parts.kill(web);
    assert.match(problem, /^its supervisor also runs/);
    assert.deepEqual(readStates(processes), ['ended', 'running', 'running']);
    assert.deepEqual(listIds(spared), idsOf(processes.slice(1)));
    assert.deepEqual(await host.act('stop', { ...web, timeLeftMs: 600_000, repeatsStop: true }), []);
    assert.deepEqual(host.signals, [`stop of web spares ${processes[1].pid} (bash), which others may use`]);
  });

test('a kill ends the terminal that the start has opened, and spares a later one', {
  skip: spawnSync('script', ['-qec', 'true', '/dev/null']).status !== 0 && 'script cannot open a terminal',
}, async context => {
  const host = new ServiceHost(context);
  const open = name =>
    `${order(`${name}-holder`, `exec script -qc "echo \\$\\$ >${name}; exec sleep 100" /dev/null <>idle`)}; ${awaitFile(name)}`;
  await host.act('start', web, `${SERVER}; ${open('own')}`);
  await host.run(open('shell'));
  const processes = await host.find('web', 'own-holder', 'own', 'shell-holder', 'shell');
  assert.equal((await host.parts.kill(web)).problem, undefined);
  assert.deepEqual(readStates(processes), ['ended', 'ended', 'ended', 'running', 'running']);
});

const LOG_IN = 'echo 0 >/proc/self/loginuid';

test('a login through the service is neither killed nor left', {
  skip: spawnSync('sh', ['-c', LOG_IN]).status !== 0 && 'this account cannot begin a login session',
}, async context => {
  const host = new ServiceHost(context);
  await host.act('start', web, SERVER);
  await host.run(launch('login', LOG_IN));
  const processes = await host.find('web', 'login');
  await host.parts.kill(web);
  assert.deepEqual(readStates(processes), ['ended', 'running']);
  assert.deepEqual(await host.act('stop', web), []);
});

test('a kill spares the process of another unit, even if the pid file names it', async context => {
  const host = new ServiceHost(context);
  const pid = join(host.folder, 'web');
  moveToUnit(context, () => Number(readFileSync(pid, 'utf8')));
  await host.act('start', service('web', { pid }), `${RESET_LIMITS} ${daemon('web')}`);
  await host.find('web', 'web-worker');
  assert.deepEqual(await host.parts.kill(web), { processes: [] });
});

test('a kill stops the processes before it searches for further children', async context => {
  const host = new ServiceHost(context);
  await host.act('start', web, daemon('web'));
  const [main] = await host.find('web', 'web-worker');
  const { census } = host.parts.processes;
  const list = census.list.bind(census);
  let searches = 0;
  // The first search reads the environments, and the second finds the members.
  census.list = () => {
    searches += 1;
    for (const end = performance.now() + 30_000; searches > 2 && readProcess(main.pid).state !== 'stopped';)
      assert.ok(performance.now() < end, 'the daemon still runs');
    return list();
  };
  assert.equal((await host.parts.kill(web)).problem, undefined);
  assert.equal(searches, 3);
});

test('a kill whose time has passed sends no signal', async context => {
  const host = new ServiceHost(context);
  await host.act('start', web, daemon('web'));
  const processes = await host.find('web', 'web-worker');
  await assert.rejects(host.parts.processes.kill('web', AbortSignal.abort()));
  assert.deepEqual(readStates(processes), ['running', 'running']);
});

test('a program that a search has found stays a member after a crash of its parent', async context => {
  const host = new ServiceHost(context);
  await host.act('start', service('web', { pid: join(host.folder, 'web') }), `${RESET_LIMITS} ${SERVER}`);
  await host.run(launch('job'));
  const [main, job] = await host.find('web', 'job');
  await host.parts.processes.list('web');
  signalProcess(main, 'SIGKILL');
  await waitForKilled([main]);
  assert.deepEqual(listIds((await host.parts.kill(web)).processes), [job.pid]);
  await host.act('stop', { ...web, listsParts: false });
  assert.ok(!existsSync(join(host.folder, 'services/web')));
});

test('a kill spares the process of a pid file that began after the end of the start', async context => {
  const host = new ServiceHost(context);
  await host.run(daemon('web'));
  await host.find('web', 'web-worker');
  const read = readFileSync;
  replaceInFs(context, 'readFileSync', (path, options) =>
    path === '/proc/uptime' ? '0' : read(path, options),
  );
  await host.act('start', service('web', { pid: join(host.folder, 'web') }));
  assert.deepEqual(await host.parts.kill(web), { processes: [] });
});
