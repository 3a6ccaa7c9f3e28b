/** Races and states that a real systemd does not produce on request. test/lab/systemd.test.ts uses the real one. */

import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { Message, sessionBus, Variant } from '@jellybrick/dbus-next';
import { toUnitName } from '../../system/systemd/unit-name.ts';
import { Systemd } from './systemd.ts';
import { START_SETTINGS, STOP_SETTINGS } from './systemd-commands.ts';
import { writeOverride } from './systemd-unit.ts';

const skip = spawnSync('dbus-daemon', ['--version']).status === 0 ? false : 'dbus-daemon is not installed';

/** One unit behind a D-Bus daemon of its own. `intercept` can answer a call, or leave it without an answer. */
async function startFake(context, intercept = (_message, _bus) => false) {
  const folder = mkdtempSync(join(tmpdir(), 'systemd-'));
  const address = `unix:path=${join(folder, 'bus')}`;
  const override = join(folder, 'web.service.d/50-pacemaker.conf');
  const unit = {
    state: 'inactive',
    job: 0,
    restart: 'no',
    hasOverride: false,
    processes: [],
    properties: {},
  };
  const changes = [];
  const answer = ({ member, body }) => {
    if (/Reload|StartUnit|StopUnit/.test(member)) changes.push(member);
    if (member === 'Reload') unit.hasOverride = existsSync(override);
    if (member === 'StartUnit') unit.state = 'active';
    if (member === 'StopUnit' && unit.state !== 'failed') unit.state = 'inactive';
    if (member === 'Reload') return [];
    if (member === 'GetUnitProcesses') return ['a(sus)', [unit.processes]];
    if (member === 'Get') {
      const properties = {
        DropInPaths: new Variant('as', unit.hasOverride ? [override] : []),
        Restart: new Variant('s', unit.hasOverride ? 'no' : unit.restart),
        ...Object.fromEntries(
          [...START_SETTINGS, ...STOP_SETTINGS].map(name => [name, new Variant('a(sasbttttuii)', [])]),
        ),
        ...Object.fromEntries(
          [
            'Requires',
            'Wants',
            'TriggeredBy',
            'BindsTo',
            'RequiredBy',
            'WantedBy',
            'Conflicts',
            'ConflictedBy',
            'ConsistsOf',
            'BoundBy',
            'PropagatesStopTo',
            'Upholds',
            'OnFailure',
          ].map(name => [name, new Variant('as', [])]),
        ),
        KillMode: new Variant('s', 'control-group'),
        RestartUSec: new Variant('t', 5_000_000n),
        StartLimitIntervalUSec: new Variant('t', 10_000_000n),
        StartLimitBurst: new Variant('u', 5),
        RestartPreventExitStatus: new Variant('(aiai)', [[], []]),
        ...unit.properties,
      };
      return ['v', [properties[body[1]]]];
    }
    if (member !== 'ListUnitsByNames') return ['o', ['/job/1']];
    const row = ['web.service', 'Web', 'not-found', unit.state, '', '', '/unit', unit.job, '', '/job/1'];
    return ['a(ssssssouso)', [[row]]];
  };
  let daemon: ChildProcess;
  const startBus = async () => {
    daemon = spawn('dbus-daemon', ['--session', '--nofork', `--address=${address}`, '--print-address']);
    await once(daemon.stdout, 'data');
    const bus = sessionBus({ busAddress: address }).on('error', () => {});
    bus.addMethodHandler(message => {
      if (!intercept(message, bus)) bus.send(Message.newMethodReturn(message, ...answer(message)));
      return true;
    });
    await bus.requestName('org.freedesktop.systemd1', 0);
  };
  const stopBus = () => daemon.kill('SIGKILL') && once(daemon, 'exit');
  context.after(async () => {
    await stopBus();
    rmSync(folder, { recursive: true });
  });
  await startBus();
  const systemd = new Systemd({ address, overrideFolder: folder });
  const run = (action, signal = AbortSignal.timeout(30_000)) => systemd.run({ agent: 'web', action }, signal);
  const status = async action => (await run(action)).status;
  return { systemd, unit, changes, override, run, status, startBus, stopBus };
}

async function waitForReload(unit) {
  for (let round = 0; unit.hasOverride && round < 600; round += 1) await wait(50);
}

const isPending = (promise): Promise<boolean> => Promise.race([promise.then(() => false), wait(400, true)]);

test('names of agents become names of units as in Pacemaker', () => {
  assert.deepEqual(['web', 'a.b', 'a@1', 'data.mount', 'a.target', 'a@.service'].map(toUnitName), [
    'web.service',
    'a.b.service',
    'a@1.service',
    'data.mount',
    'a.target.service',
    'a@pacemaker.service',
  ]);
});

test('on a host without systemd, a unit is not installed and its stop succeeds', async () => {
  const systemd = new Systemd({ address: undefined, overrideFolder: '/missing' });
  const results = ['status', 'start', 'stop'].map(action =>
    systemd.run({ agent: 'web', action }, new AbortController().signal),
  );
  const [status, start, stop] = (await Promise.all(results)).map(result => result.status);
  assert.deepEqual({ status, start, stop }, { status: 150, start: 5, stop: 0 });
});

test('without signals and without a unit file, the state decides each result', { skip }, async context => {
  const { status, changes } = await startFake(context);
  const statuses = [];
  for (const action of ['status', 'start', 'status', 'stop', 'status'])
    statuses.push(`${action} ${await status(action)}`);
  assert.deepEqual(statuses, ['status 3', 'start 0', 'status 0', 'stop 0', 'status 3']);
  assert.deepEqual(changes, ['Reload', 'StartUnit', 'StopUnit']);
});

test('a monitor waits for changing and unknown states, and for the job of an inactive unit', {
  skip,
}, async context => {
  const { unit, status } = await startFake(context);
  for (const [state, job] of [
    ['activating', 0],
    ['deactivating', 0],
    ['hibernating', 0],
    ['inactive', 1],
  ]) {
    Object.assign(unit, { state, job });
    const result = status('status');
    assert.ok(await isPending(result), state);
    Object.assign(unit, { state: 'refreshing', job: 0 });
    assert.equal(await result, 0);
  }
  unit.state = 'maintenance';
  assert.equal(await status('status'), 3);
});

test('a start whose job is done fails if the unit is inactive, a stop if it is active', {
  skip,
}, async context => {
  const { unit, status } = await startFake(context, (message, bus) => {
    if (!/StartUnit|StopUnit/.test(message.member)) return false;
    bus.send(Message.newMethodReturn(message, 'o', ['/job/1']));
    return true;
  });
  assert.equal(await status('start'), 1);
  unit.state = 'active';
  assert.equal(await status('stop'), 1);
});

test('a unit whose processes have survived the timeout of systemd is not stopped', {
  skip,
}, async context => {
  const { unit, status } = await startFake(context);
  const properties = { Result: new Variant('s', 'timeout'), KillMode: new Variant('s', 'control-group') };
  Object.assign(unit, { state: 'failed', processes: [['/web', 7, 'web']], properties });
  assert.equal(await status('status'), 4);
  const stop = status('stop');
  assert.ok(await isPending(stop));
  unit.processes = [];
  assert.equal(await stop, 0);
});

test('the override is readable for all, and a stop unloads it even if its file has gone', {
  skip,
}, async context => {
  const { unit, status, override } = await startFake(context);
  const umask = process.umask(0o026);
  await status('start');
  process.umask(umask);
  assert.deepEqual(
    [override, join(override, '..')].map(path => statSync(path).mode & 0o777),
    [0o644, 0o755],
  );
  rmSync(override);
  await status('stop');
  await waitForReload(unit);
  assert.equal(unit.hasOverride, false);
});

test('a stop whose job waits because of the override reloads systemd', { skip }, async context => {
  const { unit, status, changes, override } = await startFake(context, ({ member }) => {
    if (member === 'StopUnit' || member === 'Reload') unit.job = Number(member === 'StopUnit');
    return false;
  });
  await status('start');
  const stop = status('stop');
  while (changes.length < 3) await wait(5);
  // With this file, the reload that follows every stop is left out.
  writeOverride(join(override, '../..'), 'web.service');
  assert.equal(await stop, 0);
  assert.deepEqual(changes.slice(2), ['StopUnit', 'Reload']);
});

test('the recovery of an ended unit needs no reload, unless its files have changed', {
  skip,
}, async context => {
  const { unit, status, changes } = await startFake(context);
  await status('start');
  for (const hasChanged of [false, true]) {
    Object.assign(unit, {
      state: 'inactive',
      properties: { NeedDaemonReload: new Variant('b', hasChanged) },
    });
    await status('stop');
    changes.length = 0;
    assert.equal(await status('start'), 0);
    assert.deepEqual(changes, hasChanged ? ['Reload', 'StartUnit'] : ['StartUnit']);
  }
});

test('a unit that does not start again loses its override a moment after its stop', {
  skip,
}, async context => {
  const { unit, status, changes } = await startFake(context);
  await status('start');
  await status('stop');
  await waitForReload(unit);
  assert.deepEqual(changes.slice(2), ['StopUnit', 'Reload']);
});

test('a start that has timed out during the reload does not start the unit later', {
  skip,
}, async context => {
  const reload = Promise.withResolvers();
  const { run, changes } = await startFake(context, (message, bus) => {
    if (message.member === 'Reload') reload.resolve(() => bus.send(Message.newMethodReturn(message)));
    return message.member === 'Reload';
  });
  const end = new AbortController();
  const start = run('start', end.signal);
  const finishReload = await reload.promise;
  end.abort();
  assert.equal((await start).status, 1);
  finishReload();
  await wait(300);
  assert.deepEqual(changes, []);
});

test('a unit starts although systemd refuses the reload', { skip }, async context => {
  const { status } = await startFake(context, (message, bus) => {
    if (message.member === 'Reload')
      bus.send(Message.newError(message, 'org.freedesktop.DBus.Error.LimitsExceeded', 'no'));
    return message.member === 'Reload';
  });
  assert.equal(await status('start'), 0);
});

test('a call is repeated after an error of the bus, and after the loss of the connection', {
  skip,
}, async context => {
  const unanswered = Promise.withResolvers();
  let calls = 0;
  const { unit, status, startBus, stopBus } = await startFake(context, (message, bus) => {
    calls += 1;
    if (calls === 1)
      bus.send(Message.newError(message, 'org.freedesktop.DBus.Error.NoReply', 'disconnected'));
    if (calls === 2) unanswered.resolve();
    return calls <= 2;
  });
  unit.state = 'active';
  const result = status('status');
  await unanswered.promise;
  await stopBus();
  assert.ok(await isPending(result));
  await startBus();
  assert.equal(await result, 0);
});

test('a start clears the count of the start limit, and a refusal by that limit is named', {
  skip,
}, async context => {
  const calls = [];
  const { unit, run, status } = await startFake(context, (message, bus) => {
    calls.push(message.member);
    if (message.member !== 'StartUnit' || unit.state !== 'failed') return false;
    const sender = ['/org/freedesktop/systemd1', 'org.freedesktop.systemd1.Manager'];
    const end = Message.newSignal(...sender, 'JobRemoved', 'uoss', [2, '/job/2', 'web.service', 'failed']);
    bus.send(Object.assign(end, { destination: message.sender }));
    bus.send(Message.newMethodReturn(message, 'o', ['/job/2']));
    return true;
  });
  assert.deepEqual([await status('start'), calls.at(-1)], [0, 'ResetFailedUnit']);
  for (const [lastStartMs, reason] of [
    [1, /reached the start limit/],
    [Date.now() + 3_600_000, /has failed \(timeout/],
  ]) {
    const InactiveExitTimestamp = new Variant('t', BigInt(lastStartMs) * 1000n);
    const properties = {
      Result: new Variant('s', 'timeout'),
      NeedDaemonReload: new Variant('b', false),
      InactiveExitTimestamp,
    };
    Object.assign(unit, { state: 'failed', properties });
    assert.match((await run('start')).stderr, reason);
  }
});

for (const [title, command, isCleared] of [
  ['clears the state of a failed unit', ['/bin/true', 7, 0], true],
  ['keeps it after a failed stop command', ['/bin/false', 7, 1], false],
  ['keeps it if an unmount has not run', ['/bin/umount', 0, 0], false],
] as const)
  test(`a stop ${title}`, { skip }, async context => {
    const calls: string[] = [];
    const { unit, status } = await startFake(context, ({ member }) => !calls.push(member));
    const [program, pid, exitStatus] = command;
    const run = [program, [program], false, 0n, 0n, 0n, 0n, pid, 1, exitStatus];
    const properties = {
      Result: new Variant('s', 'resources'),
      ExecStop: new Variant('a(sasbttttuii)', [run]),
    };
    Object.assign(unit, { state: 'failed', properties });

    assert.equal(await status('stop'), 0);
    assert.equal(calls.includes('ResetFailedUnit'), isCleared);
  });

test('a unit that has ended within 2 s of its start is short-lived, until its stop', {
  skip,
}, async context => {
  const { run, unit } = await startFake(context);
  const endAfter = lengthMs => {
    unit.state = 'inactive';
    unit.properties.ActiveEnterTimestampMonotonic = new Variant('t', 1000n);
    unit.properties.ActiveExitTimestampMonotonic = new Variant('t', BigInt(1000 + lengthMs * 1000));
  };
  endAfter(500);
  assert.equal((await run('status')).unitTrait, 'plain', 'the cluster has not started that run');
  await run('start');
  assert.equal((await run('status')).unitTrait, undefined);
  endAfter(2001);
  assert.equal((await run('status')).unitTrait, 'plain');
  endAfter(2000);
  assert.equal((await run('status')).unitTrait, 'short-lived');
  assert.equal((await run('stop')).unitTrait, 'plain');
  assert.equal((await run('status')).unitTrait, 'plain');
});

test('a stop that times out names the unit that has held up its job', { skip }, async context => {
  const end = new AbortController();
  const jobs = [
    ['report.service', 'running'],
    ['other.service', 'running'],
    ['later.service', 'waiting'],
  ].map(([name, state], i) => [i, name, 'stop', state, '/job/2', '/other']);
  let hasListed = false;
  const { unit, run } = await startFake(context, (message, bus) => {
    if (hasListed && message.member === 'ListUnitsByNames') end.abort();
    hasListed ||= message.member === 'ListJobs';
    const reply = { StopUnit: ['o', ['/job/1']], ListJobs: ['a(usssoo)', [jobs]] }[message.member];
    if (reply !== undefined) bus.send(Message.newMethodReturn(message, ...reply));
    return reply !== undefined;
  });
  const properties = { Before: new Variant('as', ['report.service', 'later.service']) };
  Object.assign(unit, { state: 'active', job: 1, properties });
  const { stderr } = await run('stop', AbortSignal.any([end.signal, AbortSignal.timeout(30_000)]));
  assert.match(stderr, /has a job, which has had to wait for report.service\n/);
});
