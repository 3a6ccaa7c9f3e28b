import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../test/support/clusters/paper-cluster.ts';
import { ModelCluster } from '../../test/support/hosts/model-cluster.ts';
import { createModelShell } from '../../test/support/hosts/model-shell.ts';
import { CHECK_FOLDERS, findDoubleQuorum, judgeStartAtBoot } from './node.ts';

for (const [output, expected] of [
  ['run tmpfs 95%\ncib ext4 rw,barrier=1', /^$/],
  ['run\ncib', /^$/],
  ['run ext4 3%', /must be empty after a boot/],
  ['run tmpfs 100%', /100 % full/],
  ['cib tmpfs rw', /a boot loses the configuration/],
  ['cib ext4 rw,nobarrier', /a power cut can lose/],
])
  test(`the folders of a node: ${JSON.stringify(output)}`, () =>
    assert.match(CHECK_FOLDERS.read(output).join(), expected));

test('a quorum of half the votes is a mistake, except for two nodes and with last_man_standing', () => {
  const read = count => new ModelCluster(count).readConfiguration('node1');
  assert.match(findDoubleQuorum(read(4), 2).join(), /2 of 4 votes/);
  assert.deepEqual(findDoubleQuorum(read(4), 3), []);
  assert.deepEqual(findDoubleQuorum(read(2), 1), []);
  assert.deepEqual(findDoubleQuorum(read(4).replace('quorum {', '$&\nlast_man_standing: 1'), 2), []);
});

test('a host must start the cluster at boot, and with pgsqlms it must not', () => {
  const judge = (agent, units) => {
    const status = startOnPaper(`node 1: node1\nprimitive db ocf:heartbeat:${agent}`, 0);
    return judgeStartAtBoot(units, status).map(({ level }) => level);
  };
  assert.deepEqual(judge('Dummy', ['corosync', 'pacemaker']), []);
  assert.deepEqual(judge('Dummy', ['corosync']), ['warn']);
  assert.deepEqual(judge('pgsqlms', []), ['info', 'info']);
  assert.deepEqual(judge('pgsqlms', ['pacemaker']), ['warn']);
});

const mountProc = options => ({ mounts: `proc /proc proc rw,${options} 0 0` });

for (const [title, outputs, expected] of [
  ['a working host', {}, /^$/],
  ['a missing watchdog', { watchdogs: '/dev/watchdog1' }, /node2: .*watchdog \/dev\/watchdog does not exist/],
  ['hidden processes', mountProc('hidepid=invisible'), /node2: pacemakerd cannot see sbd.*hidepid=invisible/],
  ['processes that haclient sees', mountProc('gid=120,hidepid=2'), /^$/],
  ['a disabled unit', { units: 'active sbd' }, /node2: sbd does not start after a boot/],
])
  test(`the status of sbd judges ${title}`, async () => {
    const cluster = new ModelCluster(3, { sbd: 'SBD_WATCHDOG_DEV=/dev/watchdog\n' });
    cluster.host('node2').outputs = outputs;
    assert.match((await createModelShell(cluster).crm('sbd status')).errors, expected);
  });

test('a start that fails for the lack of a watchdog names it', async () => {
  const cluster = new ModelCluster(3, { sbd: 'SBD_PACEMAKER=yes\n' });
  cluster.stop(cluster.host('node1'), 'corosync');
  cluster.host('node1').outputs = { watchdogs: '' };
  const wrap = next => async command =>
    command.operation.kind === 'start-cluster'
      ? { status: 1, output: '', errors: 'A dependency job failed' }
      : next(command);
  const { errors } = await createModelShell(cluster, { wrap }).crm('cluster start');
  assert.match(errors, /dependency job failed\nERROR: node1: sbd cannot start, because its watchdog/);
});
