import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatCall } from '../../../../test/support/hosts/fake-hosts.ts';
import { SBD_FILE } from '../../../../test/support/hosts/fake-operations.ts';
import { ModelCluster } from '../../../../test/support/hosts/model-cluster.ts';
import { createModelShell } from '../../../../test/support/hosts/model-shell.ts';
import { setVariables } from '../../../observation/settings-file.ts';
import { parseEnvironmentFile } from '../../../system/systemd/environment-file.ts';
import { Shell } from '../../shell/shell.ts';
import { copySbdSettings } from './tasks.ts';

const DISK_DEVICE = '<primitive id="pill" class="stonith" type="fence_sbd"/>';

/** `settings`: sbd runs with them. `fails`: commands that fail, as the text of `formatCall`. */
function createBench({
  count = 3,
  settings = '',
  options = {},
  hasDlm = false,
  resources = '',
  fails = /^$/,
  hasQuorumDevice = false,
  otherDiskOn = '',
} = {}) {
  const cluster = new ModelCluster(count, { hasDevice: hasQuorumDevice, sbd: settings, hasShop: false });
  cluster.cib.properties = new Map(Object.entries(options));
  cluster.cib.resources.set('pill', resources);
  cluster.host('node2').hasDlm = hasDlm;
  const wrap = run => async command => {
    if (fails.test(formatCall(command))) return { status: 1, output: '', errors: 'broken' };
    const result = await run(command);
    return command.host === otherDiskOn
      ? { ...result, output: result.output.replace('UUID : 1', 'UUID : 2') }
      : result;
  };
  const { session, commands, takeErrors, takeOutput } = createModelShell(cluster, { wrap });
  const hosts = { files: cluster.files, commands, cluster };
  return {
    ...{ hosts, session, takeErrors, takeOutput },
    crm: (line: string, { force = true } = {}) => {
      session.options.force = force;
      return new Shell(session).executeWords(line.split(' '));
    },
    readVariables: (host = 'node2') => parseEnvironmentFile(hosts.files.get(`${host}:${SBD_FILE}`) ?? ''),
    /** The commands of the local host that change something, in a short form. */
    listChanges: () =>
      hosts.commands
        .filter(command => command.startsWith('node1: '))
        .flatMap(command => command.slice('node1: '.length).split(/\n| && /))
        .filter(line => !/cli-procedure|daemon-reload|start corosync \|/.test(line))
        .filter(line =>
          /^(?:crm_attribute|crm_resource --resource|crm |cibadmin --create|systemctl (?!show)|sbd .* create)/.test(
            line,
          ),
        )
        .map(line =>
          line.replace(
            /crm_attribute --type crm_config --name |crm_resource --resource | --update| --parameter-value| --quiet|'| \|\| exit/g,
            '',
          ),
        ),
  };
}

const RESTART = [
  'systemctl stop pacemaker',
  'systemctl stop corosync',
  'systemctl enable sbd',
  'systemctl start corosync pacemaker',
];

test('the cluster relies on watchdogs only after all nodes have restarted with sbd', async () => {
  const { crm, listChanges, readVariables, takeOutput } = createBench();
  assert.ok(await crm('cluster init sbd -S', { force: false }));
  assert.equal(takeOutput(), 'sbd fences with the watchdogs. The watchdog timeout is 15 s.\n');
  assert.deepEqual(listChanges(), [
    'maintenance-mode true',
    ...RESTART,
    'stonith-watchdog-timeout 30s',
    'stonith-enabled true',
    'maintenance-mode --delete',
  ]);
  assert.deepEqual(readVariables(), {
    SBD_PACEMAKER: 'yes',
    SBD_SYNC_RESOURCE_STARTUP: 'yes',
    SBD_WATCHDOG_DEV: '/dev/watchdog',
    SBD_WATCHDOG_TIMEOUT: '15',
  });
});

test('a longer watchdog timeout replaces the old timeout of the cluster, under its present name', async () => {
  const options = { 'fencing-watchdog-timeout': '10', 'maintenance-mode': 'true' };
  const { crm, listChanges } = createBench({ settings: 'SBD_WATCHDOG_TIMEOUT=5\n', options });
  assert.ok(await crm('sbd configure watchdog-timeout=50'));
  assert.deepEqual(listChanges(), [
    'fencing-watchdog-timeout --delete',
    ...RESTART,
    'stonith-timeout 130s',
    'fencing-watchdog-timeout 100s',
    'stonith-enabled true',
  ]);
});

test('two nodes get a disk with a delay, or a watchdog that outlasts the vote of their quorum device', async () => {
  const withDisk = createBench({ count: 2 });
  assert.ok(await withDisk.crm('cluster init sbd -s /dev/a;/dev/b'));
  const changes = withDisk.listChanges();
  assert.equal(changes[1], 'sbd -d /dev/b -1 15 -2 2 -3 1 -4 30 create');
  assert.ok(changes.includes('stonith-sbd --set-parameter pcmk_delay_max 30s'));
  assert.ok(changes.includes('stonith-sbd --set-parameter devices /dev/a,/dev/b'));
  assert.equal(withDisk.readVariables().SBD_DEVICE, '/dev/a;/dev/b');
  const withVote = createBench({ count: 2, hasQuorumDevice: true });
  assert.ok(await withVote.crm('cluster init sbd -S'));
  assert.equal(withVote.readVariables().SBD_WATCHDOG_TIMEOUT, '35');
});

const WITH_DISK = { settings: 'SBD_DEVICE="/dev/a"\n', resources: DISK_DEVICE };

test('the header of a disk in use is rewritten only while sbd is stopped', async () => {
  const { crm, listChanges } = createBench(WITH_DISK);
  assert.ok(await crm('sbd device add /dev/b'));
  assert.deepEqual(listChanges().slice(0, 5), [
    'sbd -d /dev/b -1 10 -2 2 -3 1 -4 25 create',
    'maintenance-mode true',
    ...RESTART.slice(0, 2),
    'sbd -d /dev/a -1 10 -2 2 -3 1 -4 25 create',
  ]);
  assert.ok(listChanges().includes('pill --set-parameter devices /dev/a,/dev/b'));
});

test('a crash dump extends msgwait, and purge crashdump restores the options', async () => {
  const { crm, listChanges, readVariables } = createBench({
    ...WITH_DISK,
    settings: `${WITH_DISK.settings}SBD_OPTS=-v\n`,
  });
  assert.ok(await crm('sbd configure crashdump-watchdog-timeout=60'));
  assert.ok(listChanges().includes('sbd -d /dev/a -1 10 -2 2 -3 1 -4 80 create'));
  assert.deepEqual(
    [readVariables().SBD_OPTS, readVariables().SBD_TIMEOUT_ACTION],
    ['-v -C 60', 'flush,crashdump'],
  );
  assert.ok(await crm('sbd purge crashdump'));
  assert.deepEqual([readVariables().SBD_OPTS, readVariables().SBD_TIMEOUT_ACTION], ['-v', 'flush,reboot']);
});

const POWER = '<primitive id="power" class="stonith" type="fence_apc"/>';
const WITH_WATCHDOGS = {
  settings: '#',
  options: { 'have-watchdog': 'true', 'stonith-watchdog-timeout': '30s' },
};

test('without disks the device fence_sbd is deleted, and no purge switches fencing off', async () => {
  for (const [command, other, force] of [
    ['cluster init sbd -S', '', false],
    ['sbd purge', POWER, false],
    ['sbd purge', '', true],
  ] as const) {
    const { crm, listChanges, takeErrors } = createBench({ ...WITH_DISK, resources: DISK_DEVICE + other });
    assert.ok(await crm(command, { force }), takeErrors());
    assert.ok(listChanges().includes('crm --force configure delete pill'));
    assert.ok(!listChanges().includes('stonith-enabled false'));
  }
});

test('the change from watchdogs to a disk needs no --force, and neither does a purge without fencing', async () => {
  const { crm, takeErrors } = createBench(WITH_WATCHDOGS);
  assert.ok(await crm('cluster init sbd -y -s /dev/a', { force: false }), takeErrors());

  const unfenced = createBench({ ...WITH_DISK, options: { 'stonith-enabled': 'false' } });
  assert.ok(await unfenced.crm('sbd purge', { force: false }));
});

const REFUSALS: readonly (readonly [string, Parameters<typeof createBench>[0], RegExp])[] = [
  ['cluster init sbd', {}, /either shared disks/],
  ['cluster init sbd -S -s /dev/a', {}, /either shared disks/],
  ['cluster init sbd -S', { count: 2 }, /each of two nodes/],
  ['cluster init sbd -S', { fails: /^node3: / }, /node3: cannot read the settings/],
  ['cluster init sbd -S', { fails: /^node2: check-sbd/ }, /node2: cannot use sbd/],
  ['cluster init sbd -S', { hasDlm: true }, /node2: cannot restart/],
  [
    'cluster init sbd -S',
    { resources: '<primitive id="db" class="ocf"/>' },
    /services continue.*not confirmed/s,
  ],
  ['cluster init sbd -S', { settings: 'SBD_OPTS="-1 90"' }, /would override/],
  ['cluster init sbd -s /dev/a', {}, /data on \/dev\/a will be lost.*not confirmed/s],
  ['cluster init sbd -s /dev/a', { fails: /check-disk/ }, /cannot use \/dev\/a/],
  ['cluster init sbd -s /dev/a;/dev/b;/dev/c;/dev/d', {}, /at most 3/],
  ['cluster init sbd -S', { settings: '# Gr\ufffd\ufffde' }, /not valid UTF-8/],
  ['cluster init sbd -s sda', {}, /absolute path/],
  ['sbd configure watchdog-timeout=9', {}, /sbd does not run/],
  ['sbd configure watchdog-timeout=1', WITH_DISK, /the interval of the checks/],
  ['sbd configure watchdog-timeout=x', WITH_DISK, /number of seconds/],
  ['sbd configure watchdog-timeout=30 msgwait-timeout=30', WITH_DISK, /longer than 30 s/],
  ['sbd configure msgwait-timeout=30', { settings: '#' }, /unknown argument/],
  ['sbd configure watchdog-timeout=30', { settings: '#', hasQuorumDevice: true }, /sync_timeout/],
  ['sbd device add /dev/b', { ...WITH_DISK, fails: /read-disk/ }, /cannot read the timeouts/],
  ['sbd device remove /dev/b', WITH_DISK, /not a disk of sbd/],
  ['sbd device remove /dev/a', WITH_DISK, /last disk/],
  ['sbd purge', WITH_DISK, /removes the last fencing \(pill\)/],
  ['sbd purge', WITH_WATCHDOGS, /removes the last fencing \(fencing-watchdog-timeout\)/],
  [
    'sbd purge',
    { ...WITH_WATCHDOGS, resources: '<primitive id="watchdog" class="stonith" type="fence_watchdog"/>' },
    /removes the last fencing/,
  ],
];

for (const [command, settings, message] of REFUSALS) {
  test(`"${command}" changes nothing: ${message.source}`, async () => {
    const { crm, listChanges, takeErrors } = createBench(settings);
    assert.equal(await crm(command, { force: false }), false);
    assert.match(takeErrors(), message);
    assert.deepEqual(listChanges(), []);
  });
}

test('a path that names another disk on one node ends the command before the restart', async () => {
  const { crm, listChanges, takeErrors } = createBench({ otherDiskOn: 'node3' });
  assert.equal(await crm('cluster init sbd -s /dev/a'), false);
  assert.match(takeErrors(), /node3: \/dev\/a is not the disk/);
  assert.equal(listChanges().length, 1);
});

test('after a failed start the cluster stays in maintenance mode, and does not rely on watchdogs', async () => {
  const { crm, listChanges, takeErrors } = createBench({ fails: /^node2: start-cluster/ });
  assert.equal(await crm('cluster init sbd -S'), false);
  assert.deepEqual(listChanges(), ['maintenance-mode true', ...RESTART]);
  assert.match(takeErrors(), /stays in maintenance mode/);
});

test('a new node gets the settings of a member, if it has the same disks', async () => {
  for (const otherDiskOn of ['', 'node4']) {
    const { session, hosts, readVariables } = createBench({ ...WITH_DISK, otherDiskOn });
    const { kind } = await copySbdSettings(session, {
      from: { name: 'node1' },
      to: { name: 'node4', host: 'node4' },
    });
    const isEnabled = hosts.commands.includes('node4: systemctl --quiet enable sbd');
    assert.deepEqual(
      [kind === 'ok', isEnabled, readVariables('node4').SBD_DEVICE],
      otherDiskOn ? [false, false, undefined] : [true, true, '/dev/a'],
    );
  }
});

test('the status warns about a node with other settings', async () => {
  const { crm, hosts, takeErrors, takeOutput } = createBench(WITH_DISK);
  for (const units of ['active', 'enabled']) hosts.cluster.host('node3')[units].delete('sbd');
  assert.ok(await crm('sbd status'));
  assert.match(takeOutput(), /Disk-based SBD configured.*node2 +\|YES +\|YES +\|Monday\nnode3 +\|NO +\|NO/s);
  assert.match(takeErrors(), /not run with the same settings/);
});

test('a change of the settings keeps comments and other variables, and replaces the assignment that counts', () => {
  const text = "# SBD_DEVICE=x\r\nSBD_DEVICE=a\nSBD_OPTS='-v'\n SBD_DEVICE = b";
  const changed = setVariables(text, { SBD_DEVICE: 'c;d', SBD_OPTS: '-v', SBD_PACEMAKER: 'yes' });
  assert.equal(
    changed,
    `# SBD_DEVICE=x\r\nSBD_DEVICE=a\nSBD_OPTS='-v'\nSBD_DEVICE="c;d"\nSBD_PACEMAKER=yes\n`,
  );
  assert.deepEqual(parseEnvironmentFile(changed), {
    SBD_DEVICE: 'c;d',
    SBD_OPTS: '-v',
    SBD_PACEMAKER: 'yes',
  });
});

const listStartTimeouts = hosts =>
  hosts.commands.flatMap(
    command => /^(\w+): .*(TimeoutStartSec=\d+|rm \S+delay_start)/.exec(command)?.slice(1).join(' ') ?? [],
  );

test('a start delay is set on all nodes without a restart, and systemd waits longer than it', async () => {
  const { crm, hosts, listChanges, readVariables } = createBench({ settings: 'SBD_DELAY_START=no\n' });
  assert.ok(await crm('sbd configure delay-start=100'));
  assert.deepEqual(readVariables('node3'), { SBD_DELAY_START: '100' });
  assert.deepEqual(
    listStartTimeouts(hosts),
    [1, 2, 3].map(i => `node${i} TimeoutStartSec=130`),
  );
  assert.ok(await crm('sbd configure delay-start=no'));
  assert.deepEqual(readVariables('node3'), { SBD_DELAY_START: 'no' });
  assert.match(listStartTimeouts(hosts).at(-1), /^node3 rm /);
  assert.deepEqual(listChanges(), []);
  for (const value of ['1', '-5', '', 'soon', '10s'])
    assert.ok(!(await crm(`sbd configure delay-start=${value}`)), value);
});

test('the automatic start delay is token, consensus, the delay of the device and msgwait', async () => {
  const resources = DISK_DEVICE.replace('/>', '><nvpair name="pcmk_delay_max" value="20s"/></primitive>');
  const { crm, readVariables } = createBench({ count: 2, settings: 'SBD_DEVICE=/dev/a\n', resources });
  assert.ok(await crm('sbd configure delay-start=auto'));
  assert.equal(readVariables().SBD_DELAY_START, String(Math.ceil(3 + 3.6) + 20 + 25));
});

test('a start delay that outlasts a fencing grows with the timeouts, and another one stays', async () => {
  for (const [before, after] of [
    ['19', '109'],
    ['18', '18'],
    ['200', '200'],
    ['true', 'true'],
  ]) {
    const { crm, hosts, readVariables } = createBench({
      settings: `SBD_WATCHDOG_TIMEOUT=5\nSBD_DELAY_START=${before}\n`,
      options: { 'stonith-watchdog-timeout': '10s' },
    });
    assert.ok(await crm('sbd configure watchdog-timeout=50'));
    assert.equal(readVariables().SBD_DELAY_START, after);
    if (before === 'true') assert.equal(listStartTimeouts(hosts)[0], 'node1 TimeoutStartSec=130');
  }
});

test('a start by a command skips the start delay, and a new node gets its timeout', async () => {
  const { crm, hosts, session } = createBench({ settings: 'SBD_DELAY_START=100\n' });
  const listSteps = () =>
    hosts.commands
      .splice(0)
      .filter(command => command.startsWith('node3: '))
      .flatMap(command => command.match(/Unset|TimeoutStartSec=130|start corosync p/g) ?? []);
  assert.ok(await crm('cluster restart --all'));
  assert.deepEqual(listSteps(), ['Unset', 'start corosync p']);
  assert.ok(await crm('sbd configure watchdog-timeout=20'));
  assert.deepEqual(listSteps(), ['TimeoutStartSec=130', 'Unset', 'start corosync p']);
  const { kind } = await copySbdSettings(session, {
    from: { name: 'node1' },
    to: { name: 'node3', host: 'node3' },
  });
  assert.equal(kind, 'ok');
  assert.deepEqual(listSteps(), ['TimeoutStartSec=130', 'Unset']);
});
