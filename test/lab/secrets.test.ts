/** A value of `cibsecret` with one of Debian's agents, which logs it and passes it in a command line. */
import assert from 'node:assert/strict';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const SECRET = '47110815';

testOnHosts('the log, the journal and a report hide a stored value', 1, async hosts => {
  const run = (command: string): Promise<string> => hosts.execute('node1', command);
  await run(`dpkg -i ${buildPresentPackage(hosts)} && echo PCMK_debug=yes >>/etc/default/pacemaker`);
  await run('crm cluster init -y && crm -F configure property stonith-enabled=false');
  await run('crm -F configure primitive job anything binfile=/bin/sleep meta target-role=Stopped');
  await run(`cibsecret set job cmdline_options ${SECRET} && crm -w resource start job`);
  // D-Bus logs the command line of `su` itself. Only the report can mask that.
  for (const command of ['cat /var/log/pacemaker/pacemaker.log', 'journalctl | grep -v dbus-daemon']) {
    await waitUntil(`${command} has the line`, () =>
      hosts.succeeds('node1', `${command} | grep 'anything(job).*sleep [*]'`),
    );
    assert.equal(await hosts.succeeds('node1', `${command} | grep ${SECRET}`), false);
  }
  await run(`logger ${SECRET}; crm_report --from '1 hour ago' --as-directory /root/report`);
  assert.match(await run('cat /root/report/node1/sysstats.txt'), /sleep \*{4}/);
  assert.equal(await run(`grep -rl ${SECRET} /root/report || true`), '');
});
