/** The documented guards of the commands that erase a host or restart the cluster. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatCall } from '../../../test/support/hosts/fake-hosts.ts';
import { SBD_FILE } from '../../../test/support/hosts/fake-operations.ts';
import { ModelCluster } from '../../../test/support/hosts/model-cluster.ts';
import { createModelShell, takeFingerprint } from '../../../test/support/hosts/model-shell.ts';
import { SimulatedHosts } from '../../../test/support/hosts/simulated-hosts.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { createCib } from '../../playground/example.ts';
import { COROSYNC_CONF } from '../hosts/cluster-hosts.ts';
import { addRemoteHost, removeRemoteHost } from './remote-hosts.ts';
import { beginMaintenance, connectRemotes, rehearseEnd, SETTLE } from './restart-tasks.ts';

const JOIN = 'cluster join -y -c node1';
const INSTALLATION = /read -r configuration/;

/** From the first command that matches `begin` until its stop, a cluster with resources seems to run on the host. */
function pretendUse(name: string, begin = /^/) {
  let phase = 'unused';
  return next => async command => {
    if (phase === 'unused' && begin.test(formatCall(command))) phase = 'used';
    if (formatCall(command) === `${name}: unit stop pacemaker`) phase = 'stopped';
    const result = await next(command);
    return phase === 'used' && command.host === name
      ? {
          ...result,
          output: result.output.replace(/inactive (pacemaker.*hasResources --\n)/s, 'active $1yes'),
        }
      : result;
  };
}

test('join --force stops the cluster of a used host, and then erases it', async () => {
  const { crm, commands } = createModelShell(new ModelCluster(3), { on: 'node4', wrap: pretendUse('node4') });
  const { status, output, errors } = await crm(`${JOIN} --force`);
  assert.equal(status, 0, errors);
  assert.match(output, /Online: node1, node2, node3, node4/);
  assert.match(commands.join(), /node4: systemctl stop pacemaker.*node4: read -r configuration/s);
});

for (const [line, count, on, begin] of [
  [JOIN, 3, 'node4', /: lock/],
  ['cluster init -y -N node2', 0, 'node1', /check-corosync/],
] as const)
  test(`"${line}" does not erase a host that has got resources since the first check`, async () => {
    const { crm, commands } = createModelShell(new ModelCluster(count), { on, wrap: pretendUse(on, begin) });
    assert.match((await crm(line)).errors, /only --force erases it/);
    assert.doesNotMatch(commands.join(), INSTALLATION);
  });

test('join does not erase the stopped cluster of a host without consent', async () => {
  const cluster = new ModelCluster(3);
  const other = cluster.readConfiguration('node1').replaceAll('10.0.', '10.9.');
  cluster.files.set(`node4:${COROSYNC_CONF}`, other);
  const { errors } = await createModelShell(cluster, { on: 'node4' }).crm('cluster join -c node1');
  assert.match(errors, /node4 stays in its cluster; nothing was changed/);
  assert.equal(cluster.readConfiguration('node4'), other);
});

/** The installation of node4 is reported as failed. */
async function failJoin(isMember: boolean) {
  const cluster = new ModelCluster(3);
  const wrap = next => async command => {
    if (command.operation.kind !== 'install-node') return next(command);
    if (isMember) await next(command);
    return { status: 1, output: '', errors: 'busy' };
  };
  const { status } = await createModelShell(cluster, { on: 'node4', wrap }).crm(JOIN);
  assert.notEqual(status, 0);
  return cluster;
}

test('a failed join deletes the entry of a host that has not become a member', async () => {
  assert.doesNotMatch((await failJoin(false)).readConfiguration('node1'), /node4/);
});

test('a failed join does not erase a host that has become a member', async () => {
  const cluster = await failJoin(true);
  for (const name of ['node1', 'node4']) assert.match(cluster.readConfiguration(name), /node4/, name);
  assert.ok(cluster.members.includes(cluster.host('node4')));
});

test('a failed join does not erase a host that has left with a service', async () => {
  const cluster = new ModelCluster(3);
  const wrap = next => async command => {
    if (command.operation.kind !== 'install-node') return next(command);
    await next(command);
    const host = cluster.host('node4');
    cluster.host('node3').runsShop = false;
    host.runsShop = true;
    cluster.cib.closed.set('node4', 'maintenance');
    cluster.stop(host, 'corosync');
    return { status: 1, output: '', errors: 'busy' };
  };
  await createModelShell(cluster, { on: 'node4', wrap }).crm(JOIN);
  assert.match(cluster.readConfiguration('node1'), /node4/);
  assert.deepEqual(cluster.shopHosts, ['node4']);
});

test('remove does not stop a node whose service has entered maintenance since the confirmation', async () => {
  const cluster = new ModelCluster(3);
  const wrap = next => command => {
    if (command.operation.kind === 'lock') cluster.cib.properties.set('maintenance-mode', 'true');
    return next(command);
  };
  const { crm, commands } = createModelShell(cluster, { wrap });
  assert.match((await crm('cluster remove -y node3')).errors, /shop would continue on node3/);
  assert.doesNotMatch(commands.join(), /systemctl stop/);
});

const SETTINGS = 'SBD_WATCHDOG_DEV=/dev/watchdog\nSBD_WATCHDOG_TIMEOUT=15\n';
const TIMEOUT = 'stonith-watchdog-timeout';
const SUCCESS = { status: 0, output: '', errors: '' };

/** `intervene` gets each command as the text of `formatCall`. If it returns a result, the command does not run. */
async function changeWatchdog(intervene: (command: string, cluster: ModelCluster) => unknown) {
  const cluster = new ModelCluster(3, { sbd: SETTINGS });
  cluster.cib.properties.set(TIMEOUT, '30s');
  const wrap = next => command => intervene(formatCall(command), cluster) || next(command);
  const { crm } = createModelShell(cluster, { wrap });
  const { status, errors } = await crm('--force sbd configure watchdog-timeout=20');
  assert.notEqual(status, 0);
  return { cluster, errors, settings: cluster.files.get(`node1:${SBD_FILE}`) };
}

test('after a failed stop, a change of sbd restores the timeout and ends the maintenance', async () => {
  const failure = { status: 1, output: '', errors: 'busy' };
  const { cluster, settings } = await changeWatchdog(command => command === 'node2: stop-manager' && failure);
  assert.deepEqual(Object.fromEntries(cluster.cib.properties), { [TIMEOUT]: '30s' });
  assert.equal(settings, SETTINGS);
  assert.deepEqual(cluster.shopHosts, ['node3']);
});

test('the settings of sbd stay while it still runs on a node', async () => {
  const { errors, settings } = await changeWatchdog(
    command => command === 'node2: unit stop corosync' && SUCCESS,
  );
  assert.match(errors, /sbd still runs on node2/);
  assert.equal(settings, SETTINGS);
});

test('the settings of sbd stay while the cluster manager still runs on a node', async () => {
  const { errors, settings } = await changeWatchdog(command => command === 'node2: stop-manager' && SUCCESS);
  assert.match(errors, /the cluster manager runs again on node2/);
  assert.equal(settings, SETTINGS);
});

test('the cluster does not rely on watchdogs if sbd has not started on a node', async () => {
  const { cluster, errors } = await changeWatchdog((command, model) => {
    if (command === 'node2: start-cluster') model.host('node2').enabled.delete('sbd');
  });
  assert.match(errors, /sbd does not run on node2/);
  assert.equal(cluster.cib.properties.get(TIMEOUT), undefined);
});

for (const unit of ['corosync', 'pacemaker'])
  test(`the maintenance does not end after ${unit} has stopped on a node with a service`, async () => {
    const { cluster, errors } = await changeWatchdog((command, model) => {
      if (command.includes(`${TIMEOUT} 40s`)) model.stop(model.host('node3'), unit);
    });
    assert.match(errors, /node3 has left the cluster with shop active/);
    assert.ok(cluster.isInMaintenance);
  });

const BROKEN = { status: 1, output: '<cib/>', errors: 'broken' };

for (const [line, count, call, result, error] of [
  ['cluster init -y -A 10.0.0.99', 0, /: ping/, SUCCESS, /already in use/],
  ['cluster init -y -N node2', 0, /^node2: observe/, BROKEN, /^ERROR: node2: broken\n$/],
  ['cluster init -y -N node2', 0, /check-corosync/, BROKEN, /corosync/i],
  [JOIN, 3, /check-corosync/, BROKEN, /corosync/i],
  [JOIN, 3, /read-shared-files/, BROKEN, /broken/],
  ['cluster remove -y node3', 3, /: lock/, BROKEN, /cannot lock/],
  ['cluster adopt -y pacemaker-ts', 2, /settle/, BROKEN, /broken/],
  ['cluster adopt -y pacemaker-ts', 2, /read-status/, BROKEN, /cannot read the status/],
  ['--force cluster init sbd -S -w softdog', 3, /load-driver/, BROKEN, /cannot load the driver/],
  ['--force cluster init sbd -s /dev/a', 3, /check-disk/, BROKEN, /cannot use \/dev\/a: broken\n$/],
  ['cluster init qdevice -y --qnetd-hostname witness', 2, /start-device-server/, BROKEN, /broken/],
] as const)
  test(`"${line}" changes nothing after the status ${result.status} of ${call}`, async () => {
    const cluster = new ModelCluster(count);
    const before = takeFingerprint(cluster);
    const wrap = next => async command => (call.test(formatCall(command)) ? result : next(command));
    const { status, errors } = await createModelShell(cluster, {
      wrap,
      on: line === JOIN ? 'node4' : 'node1',
    }).crm(line);
    assert.match(errors, error);
    assert.notEqual(status, 0);
    assert.equal(takeFingerprint(cluster), before);
  });

test('a quorum device is removed only with consent', async () => {
  const cluster = new ModelCluster(2, { hasDevice: true });
  const { crm } = createModelShell(cluster);
  assert.match((await crm('cluster remove --qdevice')).errors, /no half .*not confirmed/s);
  assert.match(cluster.readConfiguration('node1'), /witness/);
  await crm('cluster remove --qdevice -y');
  assert.doesNotMatch(cluster.readConfiguration('node1'), /witness/);
});

test('a repeated set-up of sbd restarts nothing, unless the cluster does not fence with it', async () => {
  for (const [option, isEnabled, restarts] of [
    ['-S', true, false],
    ['-S', false, true],
    ['-S -w /dev/other', true, true],
  ] as const) {
    const cluster = new ModelCluster(3, { sbd: SETTINGS });
    cluster.cib.properties.set(TIMEOUT, '30s').set('stonith-enabled', String(isEnabled));
    const { errors } = await createModelShell(cluster).crm(`cluster init sbd ${option}`);
    assert.equal(errors.includes('the cluster restarts'), restarts);
  }
});

for (const call of ['release-holds', 'read-cib', 'hold-resources', 'simulate-end'])
  test(`the maintenance does not end for the connections of remote nodes if ${call} fails`, async () => {
    const hosts = new SimulatedHosts('node1', (_, command) =>
      formatCall(command).includes(call) ? BROKEN : '<cib/>',
    );
    const { session } = createTestSession(hosts.runCommand);
    const { kind } = await connectRemotes(session, { record: { remoteNodes: ['far'], attributes: [] } });
    assert.notEqual(kind, 'ok');
    assert.doesNotMatch(hosts.commands.join(), /^crm_attribute.*--update false/m);
  });

for (const call of ['read-cib', 'read-status', 'simulate-end'])
  test(`a restart does not continue without the answer to ${call}`, async () => {
    const hosts = new SimulatedHosts('node1', (_, { operation }) =>
      operation.kind === call ? BROKEN : '<cib/>',
    );
    const perform = call === 'simulate-end' ? rehearseEnd : beginMaintenance;
    const outcome = await perform(createTestSession(hosts.runCommand).session, {
      record: {},
      edits: [SETTLE],
    });
    assert.match(outcome.lines.join(), /cannot read the status|crm_simulate failed/);
  });

/** The cluster of node1 has the remote node `far`. The operation `failing` fails. */
function createRemoteShell(failing = '') {
  const cluster = new ModelCluster(1);
  cluster.host('node1').remoteKey = btoa('own');
  cluster.host('node4').outputs = { loadState: 'loaded' };
  const wrap = next => async command => (command.operation.kind === failing ? BROKEN : next(command));
  const shell = createModelShell(cluster, { wrap });
  shell.session.queryCib = async () => createCib('node 1: node1\nprimitive far ocf:pacemaker:remote');
  return { ...shell, cluster, host: cluster.host('node4') };
}

const ADDITION = { host: 'node4', name: undefined, container: undefined, isStandby: false };

test('add-remote does not take a host from another cluster without consent', async () => {
  const { session, takeErrors, cluster, host } = createRemoteShell();
  host.remoteKey = btoa('other');
  host.active.add('pacemaker_remote');
  assert.equal(await addRemoteHost(session, ADDITION), false);
  assert.match(takeErrors(), /has the key of another cluster/);
  assert.deepEqual(cluster.log, []);
});

for (const failing of ['write-remote-key', 'pack-folder', 'start-remote', 'await-port'])
  test(`add-remote creates no connection, whose failure would fence the host, if ${failing} fails`, async () => {
    const { session, takeErrors } = createRemoteShell(failing);
    assert.equal(await addRemoteHost(session, ADDITION), false);
    assert.match(takeErrors(), /^ERROR: .*(?:broken|no connection to port).*\n$/);
  });

test('remove-remote moves no service without consent', async () => {
  const { session, takeErrors } = createRemoteShell();
  assert.equal(await removeRemoteHost(session, 'far'), false);
  assert.match(takeErrors(), /not confirmed/);
});

test('after a restart, the comparison of the services waits for late probes', async () => {
  const cluster = new ModelCluster(2);
  let isLate = true;
  const wrap = next => async command => {
    if (!isLate || command.operation.kind !== 'read-status' || !cluster.host('node1').hasNewPackage)
      return next(command);
    isLate = false;
    return { ...SUCCESS, output: '<pacemaker-result/>' };
  };
  const { status, errors } = await createModelShell(cluster, { wrap }).crm('cluster adopt -y pacemaker-ts');
  assert.equal(isLate, false);
  assert.equal(status, 0, errors);
});
