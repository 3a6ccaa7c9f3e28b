/** The health shows the commands that start and stop nodes, and has no trace of them afterwards. */
import assert from 'node:assert/strict';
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
  for (const line of ['stop --all && crm cluster start --all', 'restart --all', 'disable --all']) {
    await hosts.execute('node1', `crm cluster ${line}`);
    for (const host of ['node1', 'node2']) await assertNoMark(host);
  }
});
