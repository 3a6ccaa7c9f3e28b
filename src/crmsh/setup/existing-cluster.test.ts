import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatCall } from '../../../test/support/hosts/fake-hosts.ts';
import { ModelCluster } from '../../../test/support/hosts/model-cluster.ts';
import { createModelShell, takeFingerprint } from '../../../test/support/hosts/model-shell.ts';

const INIT = 'cluster init -y -N node2,node3';
const JOIN = 'cluster join -y -c node1';
const WATCHDOG = { sbd: 'SBD_WATCHDOG_TIMEOUT=40\n', hasDevice: true };

/** The host has the files of a cluster that was created again: the same nodes, but another key. */
const withOtherKey = (host: string) => next => async command => {
  const result = await next(command);
  const readsKey = formatCall(command) === `${host}: read-shared-files`;
  return readsKey ? { ...result, output: `other${result.output}` } : result;
};

/** The command, its exit status, its message, and the options of the cluster and the shell. */
const REPETITIONS = [
  [INIT, 0, /exists already; nothing was changed/],
  ['cluster init -N node3 -N node1 -i eth1', 0, /exists already/, { on: 'node2' }],
  ['cluster init -y', 0, /exists already/],
  [`${INIT} --qnetd-hostname bob@witness -S -w softdog`, 0, /exists already/, WATCHDOG],
  [INIT, 0, /exists already/, WATCHDOG],
  ['cluster init -y -N node2', 1, /also has node3.*crm cluster remove/],
  [`${INIT},node4`, 1, /lacks node4; there, "crm cluster join -c node1"/],
  ['cluster init -y -N node2', 1, /lacks node4; there, "crm cluster join -c node2"/, { on: 'node4' }],
  [INIT, 1, /lacks node3/, { wrap: withOtherKey('node3') }],
  [`${INIT} -n shop`, 1, /has the name hacluster, not shop/],
  [`${INIT} -I`, 1, /crm corosync link add/],
  [`${INIT} --qnetd-hostname witness`, 1, /crm cluster init qdevice --qnetd-hostname witness/],
  [`${INIT} --qnetd-hostname witness --qdevice-algo lms`, 1, /crm cluster init qdevice/, WATCHDOG],
  [`${INIT} --fast`, 1, /crm cluster timing fast/, WATCHDOG],
  [`${INIT} -S`, 1, /crm cluster init sbd/],
  [`${INIT} -s /dev/a`, 1, /crm cluster init sbd/, WATCHDOG],
  [`${INIT} -S -w /dev/watchdog1`, 1, /crm cluster init sbd/, WATCHDOG],
  [`${INIT} -A 10.0.0.99`, 1, /crm configure primitive admin-ip/],
  [JOIN, 0, /node2 is a node of this cluster already/, { on: 'node2' }],
  [`${JOIN} -i eth0 -i 10.0.1.2`, 0, /already/, { on: 'node2' }],
  [`${JOIN} -i eth2`, 1, /no link on eth2; "crm corosync link add"/, { on: 'node2' }],
  ['cluster join -y -c node4', 1, /do not have the same cluster.*only --erase/s],
] as const;

for (const isStopped of [false, true])
  for (const [line, expectedStatus, message, options = {}] of REPETITIONS)
    test(`"${line}" leaves a ${isStopped ? 'stopped' : 'running'} cluster alone: ${message.source}`, async () => {
      const cluster = new ModelCluster(3, options);
      cluster.cib.hasDefaults = false;
      if (options.sbd) cluster.cib.properties.set('stonith-watchdog-timeout', '80s');
      if (isStopped) for (const host of cluster.members) cluster.stop(host, 'corosync');
      cluster.settle();
      const before = takeFingerprint(cluster);

      for (const forced of [line, `--force ${line} --force`]) {
        const { status, errors } = await createModelShell(cluster, options).crm(forced);
        assert.equal(status, expectedStatus, errors);
        assert.match(errors, message);
        assert.equal(takeFingerprint(cluster), before);
        if (isStopped && status === 0) assert.match(errors, /"crm cluster start node.*" starts it/);
      }
    });

test('a stopped node with the key of an earlier cluster joins only with --erase', async () => {
  const cluster = new ModelCluster(3);
  cluster.stop(cluster.host('node2'), 'corosync');
  const { crm } = createModelShell(cluster, { on: 'node2', wrap: withOtherKey('node2') });

  assert.match((await crm(JOIN)).errors, /only --erase deletes it; nothing was changed/);
  assert.match((await crm(`${JOIN} --erase`)).output, /Online: node1, node2, node3/);
});

test('a repeated init compares the address of admin-ip, which is in use', async () => {
  const cluster = new ModelCluster(3);
  const parameters =
    '<instance_attributes id="a"><nvpair id="b" name="ip" value="10.0.0.99"/></instance_attributes>';
  cluster.cib.resources.set(
    'admin-ip',
    `<primitive id="admin-ip" class="ocf" type="IPaddr2">${parameters}</primitive>`,
  );
  const wrap = next => command =>
    command.operation.kind === 'ping' ? { status: 0, output: '', errors: '' } : next(command);
  const { crm } = createModelShell(cluster, { wrap });

  assert.equal((await crm(`${INIT} -A 10.0.0.99`)).status, 0);
  assert.match((await crm(`${INIT} -A 10.0.0.98`)).errors, /crm resource param admin-ip set ip 10.0.0.98/);
});

test('a repetition completes an init that has failed after it created the device of sbd', async () => {
  const cluster = new ModelCluster(0);
  const line = `${INIT} -s /dev/a`;
  const wrap = next => command =>
    command.operation.kind === 'edit-cib' && cluster.cib.resources.size > 0
      ? { status: 1, output: '', errors: 'busy' }
      : next(command);
  assert.equal((await createModelShell(cluster, { wrap }).crm(line)).status, 1);
  assert.ok(cluster.cib.resources.has('stonith-sbd') && cluster.isInMaintenance);

  const { status, errors } = await createModelShell(cluster).crm(line);
  assert.equal(status, 0, errors);
  assert.ok(!cluster.isInMaintenance);
});

test('the last node of a cluster with resources is removed only with --erase', async () => {
  const cluster = new ModelCluster(1);
  const before = takeFingerprint(cluster);
  const { crm } = createModelShell(cluster);

  assert.match((await crm('cluster remove -y --force node1')).errors, /only --erase deletes it/);
  assert.equal(takeFingerprint(cluster), before);
  assert.equal((await crm('cluster remove -y --erase node1')).status, 0);
  assert.equal(cluster.files.size, 0);
});
