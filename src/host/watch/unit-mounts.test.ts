/** A function answers in the place of systemd. test/lab/failed-stops.test.ts uses the real one. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { replaceInFs, ServiceHost, service } from '../../../test/support/hosts/service-host.ts';
import { Systemd } from '../agents/systemd.ts';
import { SystemdConnection } from '../agents/systemd-connection.ts';
import { MOUNTS } from './mount-table.ts';

const SECOND = 1_000_000;
const store = {
  resource: 'store',
  agent: { standard: 'systemd', type: 'store.service' },
  parameters: {},
  timeLeftMs: 60_000,
};
const MOUNT_UNIT = 'srv-my\\x2dstore.mount';
const LEFT = ['mount /srv/my-store'];

const command = (line: string, { pid = 7, code = 1, status = 0, mayFail = false } = {}) => [
  [line.split(' ')[0], line.split(' '), mayFail, 0, 0, 0, 0, pid, code, status],
];
const UNMOUNT = 'umount /srv/my-store';
const NO_RESULT = { pid: 0, code: 0 };
const CRASH = { Result: 'signal', ExecMainStatus: 9, ExecMainExitTimestampMonotonic: 499 * SECOND };

/** The unit has mounted a volume at its start, and its stop script has failed. */
const FACTS = {
  state: 'failed',
  mounts: [['/srv/my-store', 'ext4']],
  mountedAt: 101 * SECOND,
  Result: 'exit-code',
  ExecStartPre: command('mount /dev/sdb /srv/my-store'),
  ExecStopPost: command('/opt/release --password secret', { status: 32 }),
  InactiveExitTimestampMonotonic: 100 * SECOND,
  ActiveEnterTimestampMonotonic: 102 * SECOND,
  ActiveExitTimestampMonotonic: 500 * SECOND,
  ExecMainExitTimestampMonotonic: 501 * SECOND,
  InactiveEnterTimestampMonotonic: 502 * SECOND,
  ExecMainCode: 2,
  ExecMainStatus: 15,
};

function setUp(context, changes = {}) {
  const facts = { ...FACTS, ...changes };
  const host = new ServiceHost(context);
  const address = `unix:path=${host.folder}/bus`;
  process.env.DBUS_SYSTEM_BUS_ADDRESS = address;
  context.after(() => delete process.env.DBUS_SYSTEM_BUS_ADDRESS);
  host.replaceExecutor();
  context.mock.method(SystemdConnection.prototype, 'call', async ({ member, path, body }) => {
    if (member === 'ListUnitsByNames') return [[['', '', '', facts.state, '', '', body[0][0], 0]]];
    if (member !== 'Get') return [[]];
    if (path === store.agent.type) return [{ value: facts[body[1]] ?? [] }];
    return [{ value: path === MOUNT_UNIT ? facts.mountedAt : 0 }];
  });
  const read = fs.readFileSync;
  const formatMounts = () =>
    facts.mounts.map(([name, type]) => `1 1 0:1 / ${name} rw - ${type} none rw\n`).join('');
  replaceInFs(context, 'readFileSync', (path: string, options: 'utf8') =>
    path === MOUNTS ? formatMounts() : read(path, options),
  );
  return { host, facts, systemd: new Systemd({ address, overrideFolder: host.folder }) };
}

for (const [situation, changes] of Object.entries({
  'the stop command has failed': {},
  'a reload has deleted the result of the stop command': { ExecStopPost: command('release', NO_RESULT) },
  'a shell command names it': { ExecStartPre: command('sh -c mount "/srv//my-store/";true') },
  'a variable names it': { ExecStartPre: command('mount $DATA'), Environment: ['DATA=/srv/my-store'] },
  'it has appeared just after the start': { mountedAt: 103 * SECOND },
  'the start has failed after it': { ActiveEnterTimestampMonotonic: 0 },
  'it has appeared late, and the unit unmounts it': { mountedAt: 200 * SECOND, ExecStop: command(UNMOUNT) },
  'it is a dependency that the unit unmounts': { Requires: [MOUNT_UNIT], ExecStop: command(UNMOUNT) },
  'a crash hides the failure of its unmounting': { ...CRASH, ExecStopPost: command(UNMOUNT, NO_RESULT) },
}))
  test(`a mount is left if ${situation}`, async context =>
    assert.deepEqual(await setUp(context, changes).host.act('stop', store), LEFT));

for (const [situation, changes] of Object.entries({
  'the unit has not failed': { state: 'inactive', ExecStopPost: command(UNMOUNT, NO_RESULT) },
  'the stop command has succeeded': { ExecStopPost: command(UNMOUNT) },
  'the stop command may fail': { ExecStopPost: command(UNMOUNT, { status: 1, mayFail: true }) },
  'only the main process is known to have failed': {
    ExecMainCode: 1,
    ExecStopPost: command('rmdir /srv/my-store', NO_RESULT),
  },
  'only the start is known to have failed': {
    ActiveEnterTimestampMonotonic: 0,
    ExecStopPost: command('release', NO_RESULT),
  },
  'a crash has skipped the stop command': {
    ...CRASH,
    ExecStopPost: [],
    ExecStop: command(UNMOUNT, NO_RESULT),
  },
  'the commands name only other paths': {
    ExecStartPre: command('ls /srv/my-store/a /srv/my-store2 /old/srv/my-store'),
  },
  'it is older than the start': { mountedAt: 99 * SECOND, ExecStop: command(UNMOUNT) },
  'it has appeared long after the start': { mountedAt: 200 * SECOND },
  'it is a dependency': { Wants: [MOUNT_UNIT] },
  'it is an automount': { mounts: [['/srv/my-store', 'autofs'], ...FACTS.mounts] },
  'it is in a folder of automounts': { mounts: [['/srv', 'autofs'], ...FACTS.mounts] },
}))
  test(`a mount is no part of the unit if ${situation}`, async context =>
    assert.deepEqual(await setUp(context, changes).host.act('stop', store), []));

test('the mount of another resource is no part of the unit', async context => {
  const { host, facts } = setUp(context, { mounts: [] });
  const start = {
    ...service('files', { directory: '/srv/my-store' }, 'Filesystem'),
    effect: 0,
    action: 'start',
    startsService: true,
    listsParts: true,
  };
  host.parts.runAgent(start, () => facts.mounts.push(...FACTS.mounts));
  await new Promise(resolve => host.parts.passEvent({ kind: 'exited', effect: 0, status: 0 }, resolve));
  assert.deepEqual(await host.act('stop', store), []);
});

test('a mount stays a part until it is gone, also after a reset of the unit and for a new executor', async context => {
  const { host, facts } = setUp(context);
  assert.deepEqual(await host.act('stop', store), LEFT);
  facts.state = 'inactive';
  host.replaceExecutor();
  assert.deepEqual(await host.act('status', store, ':', 3), LEFT);
  assert.deepEqual(await host.act('stop', store), LEFT);
  facts.mounts = [];
  assert.deepEqual(await host.act('stop', store), []);
});

const SUBJECT = 'the stop command of store.service (ExecStopPost=/opt/release)';
for (const [reason, changes] of [
  [`${SUBJECT} has failed with exit status 32`, {}],
  [`${SUBJECT} has not ended`, { ExecStopPost: command('/opt/release', { code: 0 }) }],
  [
    `${SUBJECT} was ended by signal 15, and the unit has timed out`,
    { Result: 'timeout', ExecStopPost: command('/opt/release', { code: 2, status: 15 }) },
  ],
  [
    'store.service has failed (exit-code) during or after its stop command',
    { ExecStopPost: command('release', NO_RESULT) },
  ],
  ['', { Result: 'oom-kill', ExecStopPost: command('release', NO_RESULT) }],
])
  test(`the stop job itself succeeds, with the reason "${reason}"`, async context => {
    const { systemd } = setUp(context, changes);
    const { status, stderr } = await systemd.run({ agent: 'store', action: 'stop' }, context.signal);
    assert.equal(status, 0);
    assert.equal(stderr, reason && `ocf-exit-reason:${reason}\n`);
  });
