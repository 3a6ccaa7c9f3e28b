import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatCall } from '../../../test/support/hosts/fake-hosts.ts';
import { SBD_FILE } from '../../../test/support/hosts/fake-operations.ts';
import { ModelCluster } from '../../../test/support/hosts/model-cluster.ts';
import { createModelShell, takeFingerprint } from '../../../test/support/hosts/model-shell.ts';
import { findValue, parseDocument } from '../../core/corosync/document.ts';
import { parseEnvironmentFile } from '../../system/systemd/environment-file.ts';
import { COROSYNC_CONF } from '../hosts/cluster-hosts.ts';

const INIT = 'cluster init -y -N node2 --qnetd-hostname witness -S';
const WAIT = 'stonith-watchdog-timeout';

const FAST = { consensus: '600', timeout: '3000', syncTimeout: '5000', watchdog: '10', wait: '25s' };
const NONE = { consensus: undefined, timeout: undefined, syncTimeout: undefined };
const DEFAULT = { ...NONE, watchdog: '35', wait: '75s' };

const readVariables = (cluster, name) => parseEnvironmentFile(cluster.readFile(name, SBD_FILE) ?? '');

/** The times with which the host runs. */
function readTimes(cluster, name = 'node2') {
  const { loaded } = cluster.host(name);
  return {
    consensus: findValue(loaded, 'totem.consensus'),
    timeout: findValue(loaded, 'quorum.device.timeout'),
    syncTimeout: findValue(loaded, 'quorum.device.sync_timeout'),
    watchdog: readVariables(cluster, name).SBD_WATCHDOG_TIMEOUT,
    wait: cluster.cib.properties.get(WAIT),
  };
}

async function succeed(cluster, line, options) {
  const { status, errors } = await createModelShell(cluster, options).crm(line);
  assert.equal(status, 0, errors);
  assert.deepEqual(cluster.unsafeActions, []);
  return errors;
}

async function refuse(cluster, line, reason) {
  const before = takeFingerprint(cluster);
  const { status, errors } = await createModelShell(cluster).crm(line);
  assert.equal(status, 1);
  assert.match(errors, reason);
  assert.equal(takeFingerprint(cluster), before);
}

async function create(line) {
  const cluster = new ModelCluster(0);
  await succeed(cluster, line);
  return cluster;
}

/** Leaves the hosts as after the installation of Debian's package. */
function installSbd(cluster) {
  for (const { name, enabled } of cluster.hosts.slice(0, 2)) {
    enabled.add('sbd');
    cluster.files.set(`${name}:${SBD_FILE}`, 'SBD_WATCHDOG_TIMEOUT=5\n');
  }
  return cluster;
}

test('init has the short times only with --fast', async () => {
  assert.deepEqual(readTimes(await create(`${INIT} --fast`)), FAST);
  assert.deepEqual(readTimes(await create(INIT)), DEFAULT);
});

test('three nodes keep their consensus with --fast', async () => {
  const cluster = await create('cluster init -y -N node2,node3 -S --fast');
  assert.deepEqual(readTimes(cluster), { ...NONE, watchdog: '10', wait: '20s' });
});

test('a second init changes nothing, and leaves other times to "cluster timing"', async () => {
  const fast = await create(`${INIT} --fast`);
  const before = takeFingerprint(fast);
  await succeed(fast, `${INIT} --fast`);
  await succeed(fast, INIT);
  assert.equal(takeFingerprint(fast), before);

  const slow = await create('cluster init -y -N node2 --qnetd-hostname witness');
  for (const words of ['-N node2', 'qdevice --qnetd-hostname witness', 'sbd -S'])
    await refuse(slow, `cluster init -y ${words} --fast`, /"crm cluster timing fast"/);
});

test('the sbd that its package has enabled does not start with a quorum device that outlasts it', async () => {
  const fast = installSbd(new ModelCluster(0));
  await succeed(fast, `${INIT} --fast`);
  assert.deepEqual(readTimes(fast), FAST);

  const slow = installSbd(new ModelCluster(0));
  const errors = await succeed(slow, 'cluster init -y -N node2 --qnetd-hostname witness');
  assert.match(errors, /node2: .* \(5 s\) is not longer .* disabled until "crm cluster init sbd"/);
  await succeed(slow, 'cluster init sbd -y -S');
  assert.deepEqual(readTimes(slow), DEFAULT);
});

test('an init that fails before it erases the old cluster enables its sbd again', async () => {
  const cluster = new ModelCluster(3, { sbd: 'SBD_WATCHDOG_TIMEOUT=15\n' });
  const wrap = run => async command =>
    formatCall(command) === 'node3: unit disable sbd' ? { status: 1, output: '', errors: '' } : run(command);
  const line = 'cluster init -y --erase -N node2,node3 --qnetd-hostname witness';
  assert.equal((await createModelShell(cluster, { wrap }).crm(line)).status, 1);
  assert.deepEqual(
    cluster.online.map(({ enabled }) => enabled.has('sbd')),
    [true, true, true],
  );
});

test('init qdevice refuses times that the present watchdog does not allow', async () => {
  const line = 'cluster init qdevice --qnetd-hostname witness';
  const cluster = await create('cluster init -y -N node2,node3,node4 -S');
  cluster.cib.properties.set('have-watchdog', 'true');
  await refuse(cluster, line, /\(15 s\) is not longer .* \(30 s\).*"crm sbd configure watchdog-timeout=35"/);

  await succeed(cluster, '--yes sbd configure watchdog-timeout=34');
  await refuse(cluster, line, /can run for 68 s, but counts as fenced after 68 s/);

  await succeed(cluster, `${line} --fast`);
  assert.equal(readTimes(cluster).syncTimeout, '5000');
});

test('with disks, a quorum device may outlast the watchdog', async () => {
  const cluster = await create('cluster init -y -N node2 -s /dev/a');
  await succeed(cluster, 'cluster init qdevice --qnetd-hostname witness');
});

test('another server of the quorum device gets the times of the old one', async () => {
  const cluster = await create(`${INIT} --fast`);
  await succeed(cluster, 'cluster init qdevice --qnetd-hostname witness --qdevice-port 5404');
  assert.equal(findValue(cluster.host('node2').loaded, 'quorum.device.net.port'), '5404');
  assert.deepEqual(readTimes(cluster), FAST);
});

test('sbd configure keeps the wait longer than the time for which a lost node runs', async () => {
  const pair = await create(`${INIT} --fast`);
  await refuse(pair, '--yes sbd configure watchdog-timeout=9', /at least 10 s/);

  const three = await create('cluster init -y -N node2,node3 -S');
  await succeed(three, '--yes sbd configure watchdog-timeout=3');
  assert.equal(three.cib.properties.get(WAIT), '13s');
});

for (const line of ['sbd configure watchdog-timeout=10', 'cluster timing fast'])
  test(`"${line}" gives a wait of twice the watchdog timeout its margin, without a restart`, async () => {
    const cluster = await create(`${INIT} --fast`);
    cluster.cib.properties.set(WAIT, '20s');
    for (const name of ['node1', 'node2'])
      cluster.files.set(
        `${name}:${SBD_FILE}`,
        cluster.readFile(name, SBD_FILE).replace('START=29', 'START=24'),
      );
    const { starts } = cluster.host('node2');

    await succeed(cluster, line);
    assert.deepEqual(readTimes(cluster), FAST);
    assert.equal(readVariables(cluster, 'node2').SBD_DELAY_START, '29');
    assert.equal(cluster.host('node2').starts, starts);
  });

test('a new quorum device extends the wait for the watchdogs', async () => {
  const cluster = await create('cluster init -y -N node2,node3,node4 -S');
  cluster.cib.properties.set('have-watchdog', 'true');
  await succeed(cluster, '--yes sbd configure watchdog-timeout=35');
  assert.equal(cluster.cib.properties.get(WAIT), '70s');

  await succeed(cluster, 'cluster init qdevice --qnetd-hostname witness');
  assert.equal(cluster.cib.properties.get(WAIT), '75s');
});

test('the third node joins without the short consensus, and the second with it', async () => {
  const cluster = await create('cluster init -y --fast');
  await succeed(cluster, 'cluster join -y -c node1', { on: 'node2' });
  assert.equal(readTimes(cluster, 'node1').consensus, '600');

  assert.match(
    await succeed(cluster, 'cluster join -y -c node1', { on: 'node3' }),
    /consensus .* is deleted/,
  );
  for (const name of ['node1', 'node2', 'node3']) assert.equal(readTimes(cluster, name).consensus, undefined);
});

test('timing changes all times by a restart, and back, while the service continues', async () => {
  const cluster = await create(INIT);
  cluster.cib.hasShop = true;
  cluster.settle();
  const original = cluster.readConfiguration('node2');
  await refuse(cluster, 'cluster timing fast', /not confirmed/);

  cluster.log.length = 0;
  await succeed(cluster, 'cluster timing -y fast');
  assert.deepEqual(readTimes(cluster), FAST);
  assert.match(await succeed(cluster, 'cluster timing -y fast'), /has the fast times already/);

  await succeed(cluster, 'cluster timing -y default');
  assert.deepEqual(readTimes(cluster), DEFAULT);
  assert.equal(cluster.readConfiguration('node2'), original);
  assert.ok(!cluster.log.join().includes('reload-corosync'));
  assert.deepEqual(cluster.stops, []);
  assert.deepEqual(cluster.shopHosts, ['node2']);
});

test('timing restarts a cluster whose daemons run with other times than their files have', async () => {
  const stale = [
    { deviceStatus: 'HB interval:\t\t10000ms\nSync HB interval:\t30000ms\n' },
    { loadedConsensus: 'runtime.config.totem.consensus (u32) = 3600' },
  ];
  for (const outputs of stale) {
    const cluster = await create(`${INIT} --fast`);
    cluster.host('node2').outputs = outputs;
    assert.match(await succeed(cluster, 'cluster timing -y fast'), /restarting the cluster/);
  }
});

test('after a failure between the two files, the cluster starts with the long watchdog', async () => {
  for (const [start, timing] of [
    [INIT, 'fast'],
    [`${INIT} --fast`, 'default'],
  ]) {
    const cluster = await create(start);
    let writes = 0;
    const wrap = run => async command => {
      const isWrite = /^node2: write-file \/etc/.test(formatCall(command));
      return isWrite && ++writes === 2 ? { status: 1, output: '', errors: 'full' } : run(command);
    };
    assert.equal((await createModelShell(cluster, { wrap }).crm(`cluster timing -y ${timing}`)).status, 1);

    await succeed(cluster, 'cluster start --all');
    await succeed(cluster, `cluster timing -y ${timing}`);
    assert.deepEqual(readTimes(cluster), timing === 'fast' ? FAST : DEFAULT);
    assert.ok(!cluster.isInMaintenance);
  }
});

test('timing changes the header of a disk, and an automatic delay after the boot', async () => {
  const disks = await create('cluster init -y -N node2,node3 -s /dev/a');
  await succeed(disks, 'cluster timing -y fast');
  assert.deepEqual(disks.disks.get('/dev/a'), { watchdog: 10, allocate: 2, loop: 1, msgwait: 20 });

  const cluster = await create(INIT);
  await succeed(cluster, 'sbd configure delay-start=auto');
  await succeed(cluster, 'cluster timing -y fast');
  assert.equal(readVariables(cluster, 'node2').SBD_DELAY_START, '29');
  await succeed(cluster, 'cluster timing -y default');
  assert.equal(readVariables(cluster, 'node2').SBD_DELAY_START, '82');
});

test('timing refuses bad words, different files, a fencing that is off, and the remains of another command', async () => {
  const cluster = await create(INIT);
  for (const words of [' slow', ' fast default']) await refuse(cluster, `cluster timing${words}`, /usage/i);

  cluster.cib.properties.set('cli-procedure', 'crm sbd purge');
  await refuse(cluster, 'cluster timing -y fast', /"crm sbd purge" has not finished/);
  cluster.cib.properties.delete('cli-procedure');

  cluster.cib.properties.delete(WAIT);
  await refuse(cluster, 'cluster timing -y fast', /does not fence all nodes with it/);

  cluster.files.set(`node2:${COROSYNC_CONF}`, cluster.readConfiguration('node2').replace('aes256', 'aes128'));
  await refuse(cluster, 'cluster timing -y fast', /node2 has another corosync.conf/);
});

test('timing keeps the token timeout of the administrator', async () => {
  const cluster = new ModelCluster(2);
  for (const { name } of cluster.members)
    cluster.files.set(`${name}:${COROSYNC_CONF}`, cluster.readConfiguration(name).replace('3000', '8000'));
  await succeed(cluster, 'cluster timing -y fast');
  assert.equal(findValue(parseDocument(cluster.readConfiguration('node2')).document, 'totem.token'), '8000');
});

function addHeuristics(cluster, settings: readonly string[]): void {
  const section = ['heuristics {', ...settings, 'exec_gateway: /bin/ping -c 4 gateway', '}'].join('\n');
  for (const name of ['node1', 'node2']) {
    const text = cluster.readConfiguration(name).replace(/^ *net \{/m, `${section}\n$&`);
    cluster.files.set(`${name}:${COROSYNC_CONF}`, text);
  }
}

const MISFITS: readonly (readonly [string, readonly string[], RegExp])[] = [
  ['without limits', ['mode: on'], /timeout would fall from 5 s to 1.5 s, and .* from 15 s to 2.5 s/],
  [
    'with one limit',
    ['mode: sync', 'timeout: 4000'],
    /run "crm corosync set \S+\.sync_timeout 4000; crm corosync push"/,
  ],
  [
    'that outlast the vote',
    ['mode: on', 'timeout: 4000', 'sync_timeout: 5000'],
    /may take 5 s, but .* only 5 s/,
  ],
];

for (const [title, settings, reason] of MISFITS) {
  test(`the short times are refused beside heuristics ${title}, unless they are forced`, async () => {
    const cluster = await create(INIT);
    addHeuristics(cluster, settings);
    await refuse(cluster, 'cluster timing -y fast', reason);
    await refuse(
      cluster,
      'cluster init qdevice -y --qnetd-hostname witness --fast',
      /"crm cluster timing fast"/,
    );

    await succeed(cluster, '--force cluster timing fast');
    await succeed(cluster, 'cluster timing -y fast');
    await succeed(cluster, 'cluster timing -y default');
  });
}

test('the short times are set beside heuristics that are off, or whose own limits fit', async () => {
  for (const settings of [['mode: off'], ['mode: on', 'timeout: 4000', 'sync_timeout: 4000']]) {
    const cluster = await create(INIT);
    addHeuristics(cluster, settings);
    await succeed(cluster, 'cluster timing -y fast');
    assert.deepEqual(readTimes(cluster), FAST);
  }
});

test('another server of the quorum device keeps the heuristics', async () => {
  const cluster = await create(INIT);
  addHeuristics(cluster, ['mode: on']);
  await succeed(cluster, 'cluster init qdevice -y --qnetd-hostname witness --qdevice-port 5404');
  assert.match(cluster.readConfiguration('node2'), /port: 5404.*exec_gateway/s);
});

test('init delays the start after a boot with a disk or with short times, unless there is a delay', async () => {
  const readDelay = cluster => readVariables(cluster, 'node2').SBD_DELAY_START;
  assert.equal(readDelay(await create(`${INIT} --fast`)), '29');
  assert.equal(readDelay(await create('cluster init -y -N node2 -s /dev/a')), '67');

  const cluster = await create(INIT);
  assert.equal(readDelay(cluster), undefined);
  await succeed(cluster, 'sbd configure delay-start=100');
  await succeed(cluster, 'cluster init sbd -y -s /dev/a');
  assert.equal(readDelay(cluster), '100');
});

test('without an operand, the command shows the present times', async () => {
  const { output } = await createModelShell(await create(`${INIT} --fast`)).crm('cluster timing');
  assert.equal(
    output,
    `token timeout of Corosync            3 s
consensus of Corosync                0.6 s
timeout of the quorum device         3 s
sync_timeout of the quorum device    5 s
SBD_WATCHDOG_TIMEOUT of sbd          10 s
`,
  );
});

test('an unknown option is named without further advice', () =>
  refuse(new ModelCluster(0), 'cluster init --quick', /^ERROR: Unknown option '--quick'\n$/));
