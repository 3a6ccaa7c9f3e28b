import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatCall } from '../../../test/support/hosts/fake-hosts.ts';
import { SBD_FILE } from '../../../test/support/hosts/fake-operations.ts';
import { ModelCluster } from '../../../test/support/hosts/model-cluster.ts';
import { createModelShell, takeFingerprint } from '../../../test/support/hosts/model-shell.ts';
import { SimulatedHosts } from '../../../test/support/hosts/simulated-hosts.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { beginMaintenance, connectRemotes, rehearseEnd, SETTLE } from './restart-tasks.ts';

const JOIN = 'cluster join -y -c node1';
const SETTINGS = 'SBD_WATCHDOG_DEV=/dev/watchdog\nSBD_WATCHDOG_TIMEOUT=15\n';
const TIMEOUT = 'stonith-watchdog-timeout';
const SUCCESS = { status: 0, output: '', errors: '' };

/** `intervene` gets each command as the text of `formatCall`. If it returns a result, the command does not run. */
async function changeWatchdog(intervene: (command: string, cluster: ModelCluster) => unknown) {
  const cluster = new ModelCluster(3, { sbd: SETTINGS });
  cluster.cib.properties.set(TIMEOUT, '30s');
  const wrap = next => command => intervene(formatCall(command), cluster) || next(command);
  const { crm } = createModelShell(cluster, { wrap });
  const { status, errors } = await crm('--yes sbd configure watchdog-timeout=20');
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
