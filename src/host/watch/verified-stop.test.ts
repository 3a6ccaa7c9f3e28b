import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { awaitFile, daemon, ServiceHost, service } from '../../../test/support/hosts/service-host.ts';
import { isRunning } from './process-handle.ts';
import { VerifiedStop } from './verified-stop.ts';

const web = service('web');
const FIRST = { timeLeftMs: 600_000 };
const REPEATED = { ...FIRST, repeatsStop: true } as const;
const awaitEnd = (name: string): string =>
  `while grep -qs '^State:.[^Z]' /proc/$(cat ${name})/status; do sleep 0.05; done`;
const STOP = `kill -9 $(cat web); ${awaitEnd('web')}`;
const background = (name: string): string => `sleep 100 & echo $! >${name}`;
const SERVER_WITH_JOB = `setsid -f sh -c 'setsid ${background('job')}; echo $$ >web; wait'; ${awaitFile('web')}`;
/** `SIGTERM 812` for each line of the log. */
const listSignals = ({ signals }: ServiceHost): readonly string[] =>
  signals.map(text => text.match(/SIGTERM|killed|\d+/g)?.join(' ') ?? text);

describe('verify-stop', { concurrency: true }, () => {
  test('a job of the service gets SIGTERM without a repetition, even if it is stopped', async context => {
    const host = new ServiceHost(context);
    await host.act('start', web, SERVER_WITH_JOB);
    const [job] = await host.find('job', 'web');
    host.replaceExecutor();
    assert.deepEqual(await host.act('stop', { ...web, ...FIRST }, `${STOP}; kill -STOP ${job.pid}`), []);
    assert.deepEqual([listSignals(host), isRunning(job)], [[`SIGTERM ${job.pid}`], false]);
  });

  test('a worker that ignores SIGTERM is killed near the end of the timeout', async context => {
    const host = new ServiceHost(context);
    await host.act('start', web, daemon('web'));
    const [worker] = await host.find('web-worker', 'web');
    const beganAt = performance.now();
    assert.deepEqual(await host.act('stop', { ...web, timeLeftMs: 10_000 }, STOP), []);
    assert.ok(performance.now() - beganAt >= 7400);
    assert.deepEqual(host.lastEvent.killed, [`process ${worker.pid} (sleep)`]);
    assert.deepEqual(listSignals(host), [`SIGTERM ${worker.pid}`, `killed ${worker.pid}`]);
  });

  test('a helper of the start does not wait for the pid file of the stopped daemon', async context => {
    const host = new ServiceHost(context);
    const db = service('web', { pid: join(host.folder, 'web') });
    await host.act('start', db, `${background('helper')}; ${background('web')}`);
    const [helper] = await host.find('helper', 'web');
    assert.deepEqual(await host.act('stop', { ...db, ...FIRST }, STOP), []);
    assert.deepEqual(listSignals(host), [`SIGTERM ${helper.pid}`]);
  });

  test('a supervisor gets a signal only after the repeated stop, also if that fails', async context => {
    const host = new ServiceHost(context);
    const db = service('web', { pid: join(host.folder, 'web') });
    await host.act(
      'start',
      db,
      `setsid -f sh -c '${background('web')}; echo $$ >safe; exec sleep 100'; ${awaitFile('safe')}`,
    );
    const [supervisor] = await host.find('safe', 'web');
    assert.equal((await host.act('stop', { ...db, ...FIRST }, `${STOP}; cp safe web`))?.length, 1);
    assert.deepEqual(host.signals, []);
    assert.deepEqual(await host.act('stop', { ...db, ...REPEATED }, ':', 1), []);
    assert.deepEqual(listSignals(host), [`SIGTERM ${supervisor.pid}`]);
  });

  test('the successor of a daemon is the service itself after a monitor', async context => {
    const host = new ServiceHost(context);
    await host.act('start', web, SERVER_WITH_JOB);
    await host.find('job', 'web');
    await host.act('monitor', web, STOP);
    assert.equal((await host.act('stop', { ...web, ...FIRST }))?.length, 1);
    assert.deepEqual(host.signals, []);
  });

  for (const [title, handler] of [
    ['a server below a start script has the time to save its data', 'sleep 6; echo >saved; exit'],
    [
      'a process that a server starts at SIGTERM has the time to save the data',
      'trap "" TERM; (sleep 3; echo >saved) & exit',
    ],
  ])
    test(title, async context => {
      const host = new ServiceHost(context);
      writeFileSync(
        join(host.folder, 'server'),
        `trap '${handler}' TERM; echo $$ >db; while :; do sleep 100 & wait; done`,
      );
      await host.act('start', web, `setsid -f sh -c 'echo $$ >web; sh server & wait'; ${awaitFile('db')}`);
      const [server] = await host.find('db', 'web');
      assert.deepEqual(await host.act('stop', { ...web, ...FIRST }, STOP), []);
      await host.run('test -e saved');
      assert.ok(host.lastEvent.awaited.includes(`process ${server.pid} (sh)`));
    });

  test('a first stop that fails, or ends after its timeout, causes no signal', async context => {
    const host = new ServiceHost(context);
    await host.act('start', web, SERVER_WITH_JOB);
    await host.find('job', 'web');
    assert.equal((await host.act('stop', { ...web, ...FIRST }, STOP, 1))?.length, 1);
    assert.equal((await host.act('stop', { ...web, timeLeftMs: 0 }))?.length, 1);
    assert.deepEqual(host.signals, []);
  });

  for (const type of ['IPaddr2', 'Filesystem'])
    test(`a helper of ${type} is no part, and stays`, async context => {
      const host = new ServiceHost(context);
      await host.act('start', service('web', {}, type), background('helper'));
      const [helper] = await host.find('helper');
      assert.deepEqual(await host.act('stop', { ...service('web', {}, type), ...REPEATED }), []);
      assert.ok(isRunning(helper));
    });

  test('a job from before the start is neither killed nor a part', async context => {
    const host = new ServiceHost(context);
    await host.act('start', web, SERVER_WITH_JOB);
    await host.act('stop', web, STOP);
    await host.act('start', web, background('new'));
    await host.act('promote', web, background('helper'));
    const processes = await host.find('job', 'new', 'helper');
    host.replaceExecutor();
    await host.parts.kill(web);
    for (const stop of [FIRST, REPEATED]) assert.deepEqual(await host.act('stop', { ...web, ...stop }), []);
    assert.deepEqual(processes.map(isRunning), [true, false, false]);
  });

  test('a start that finds its daemon running keeps it', async context => {
    const host = new ServiceHost(context);
    await host.act('start', web, background('web'));
    assert.equal((await host.act('start', web))?.length, 1);
    const parts = await host.act(
      'start',
      service('web', { pid: join(host.folder, 'web') }),
      background('helper'),
    );
    assert.equal(parts?.length, (await host.find('web', 'helper')).length);
  });
});

function createStop(
  timeLeftMs: number,
  { isRepetition }: { readonly isRepetition: boolean },
  survivors = [],
) {
  const calls: string[] = [];
  const stop = new VerifiedStop({
    timeLeftMs,
    isRepetition,
    find: async () => ({ main: survivors, own: survivors }),
    settle: async () => void calls.push('settle'),
    kill: async () => [String(calls.push('kill'))],
    log: () => undefined,
  });
  return { stop, calls };
}

test('the service is killed before the timeout of a repeated stop that hangs', context => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const stops = [true, true, false].map(isRepetition => createStop(400_000, { isRepetition }));
  const [hanging, ended, first] = stops;
  ended.stop.endAgent();
  context.mock.timers.tick(350_000);
  assert.deepEqual(hanging.calls, []);
  context.mock.timers.tick(10_000);
  assert.deepEqual([hanging.calls, ended.calls, first.calls], [['kill'], [], []]);
});

test('with little time the signals take the place of the repetition, and a survivor is left', async () => {
  // No process has this identity.
  const survivors = [{ pid: process.pid, startTime: '', name: 'db' }];
  const { stop, calls } = createStop(5000, { isRepetition: false }, survivors);
  assert.deepEqual([await stop.endRemains(), calls], [survivors, ['kill']]);
});

test('a stop is repeated only after the wait for its main process', async () => {
  const survivors = [{ pid: process.pid, startTime: '', name: 'db' }];
  const { stop, calls } = createStop(600_000, { isRepetition: false }, survivors);
  assert.deepEqual(await stop.endRemains(), survivors);
  assert.deepEqual(calls, ['settle']);
});
