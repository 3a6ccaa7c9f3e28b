/** The start and the stop of nodes: the marks of the commands in the health, and nodes that cannot join. */
import assert from 'node:assert/strict';
import { formatCorosyncConfiguration } from './cluster.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

/** The unit starts and stops only while this file is absent. */
const HOLD = '/run/hold';
const WAIT = `/bin/sh -c "while [ -e ${HOLD} ]; do sleep 0.2; done"`;
const FOLDER = '/run/systemd/system/pacemaker.service.d';

testOnHosts('the marks of start, stop and restart', 2, async hosts => {
  const assertNoMark = async host =>
    assert.doesNotMatch(await hosts.execute(host, 'cibadmin --query'), /<procedure/);
  await hosts.allowSsh();
  // The mark needs a login within 3 s, also on a busy machine.
  await hosts.writeFile('/etc/ssh/ssh_config.d/quick.conf', 'KexAlgorithms curve25519-sha256\n');
  await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
  await hosts.execute('node1', 'crm cluster init -y -N node1 -N node2');
  await hosts.execute(
    'node1',
    `mkdir -p ${FOLDER} && printf '[Service]\\nExecStartPre=${WAIT}\\nExecStopPost=${WAIT}\\n' >${FOLDER}/hold.conf && systemctl daemon-reload`,
  );
  for (const verb of ['stop', 'start', 'restart']) {
    await hosts.execute('node1', `touch ${HOLD}`);
    const isShown = () =>
      hosts.succeeds('node2', `crm cluster health 2>&1 | grep '"crm cluster ${verb} node1" is running'`);
    await Promise.all([
      hosts.execute('node1', `crm cluster ${verb}`),
      waitUntil(`the health shows the ${verb}`, isShown).then(() => hosts.execute('node1', `rm ${HOLD}`)),
    ]);
    await assertNoMark('node2');
  }
  for (const line of [
    'stop --all && crm cluster start --all',
    'restart --all',
    'stop node2 && crm cluster stop && crm cluster start --all',
    'disable --all',
  ]) {
    await hosts.execute('node1', `crm cluster ${line}`);
    for (const host of ['node1', 'node2']) await assertNoMark(host);
  }
});

const CONFIGURATION = '/etc/corosync/corosync.conf';

/** The cause, the command that creates it, and the text of the log. */
const OBSTACLES = [
  ['no quorum section', `sed -i '/^quorum/,/^}/d' ${CONFIGURATION}`, 'no quorum configured'],
  ['no quorum provider', `sed -i /provider:/d ${CONFIGURATION}`, 'no quorum configured'],
  [
    'no executor',
    'systemctl stop pacemaker-execd; systemctl mask --runtime pacemaker-execd',
    'waiting for pacemaker-execd',
  ],
  ['an absent peer', 'systemctl unmask --runtime pacemaker-execd', 'connected to Corosync'],
  [
    'a hanging Corosync',
    'systemctl start corosync; systemctl kill --signal=STOP corosync',
    'connecting to Corosync',
  ],
] as const;

testOnHosts('a node that cannot join logs the reason, and can be stopped', 1, async (hosts, context) => {
  const run = (command: string): Promise<string> => hosts.execute('node1', command);
  const log = '/var/log/pacemaker/pacemaker.log';
  await run(`dpkg -i ${buildPresentPackage(hosts)}`);
  for (const [cause, command, text] of OBSTACLES) {
    await context.test(cause, async () => {
      await hosts.writeFile(CONFIGURATION, formatCorosyncConfiguration(['node1', 'node2']));
      await run(`rm -f ${log}; ${command}; systemctl --no-block start pacemaker`);
      await waitUntil(`the log has "${text}"`, () => hosts.succeeds('node1', `grep '${text}' ${log}`));
      await run(`timeout 60 systemctl stop pacemaker || ! cat ${log} >&2`);
      await run('systemctl kill --signal=KILL corosync; systemctl stop corosync; systemctl reset-failed');
    });
  }
});

testOnHosts('a start on one host after the other gets none fenced', 3, async (hosts, context) => {
  const run = (command: string): Promise<string> => hosts.execute('node1', command);
  await hosts.allowSsh();
  await hosts.writeFile('/etc/ssh/ssh_config.d/quick.conf', 'KexAlgorithms curve25519-sha256\n');
  await hosts.executeOnAll(
    `dpkg -i ${buildPresentPackage(hosts)}; sed -i /pam_systemd/d /etc/pam.d/common-session`,
  );
  await run('crm cluster init -y -N node1 -N node2 -N node3');
  await run('crm configure primitive power stonith:fence_lab pcmk_host_list=node1,node2,node3');
  await run('crm -w configure property stonith-enabled=true');
  for (const verb of ['start', 'stop'])
    await context.test(`after a ${verb} of ssh`, async () => {
      await run('crm cluster stop --all');
      await hosts.executeOnAll(`systemctl ${verb} ssh`);
      for (const host of ['node1', 'node2', 'node3']) await hosts.execute(host, 'crm cluster start');
      await waitUntil('all are online', () =>
        hosts.succeeds('node1', "crm_mon -1 | grep 'Online: . node1 node2 node3'"),
      );
      assert.deepEqual(hosts.readFencedHosts(), []);
      assert.doesNotMatch(await run('cibadmin --query'), /<procedure/);
    });
});
