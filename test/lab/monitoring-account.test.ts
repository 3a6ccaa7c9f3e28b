/** A real member of haclient in a cluster from `crm cluster init`: it gets the status, but no power and no secret. */
import assert from 'node:assert/strict';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const SECRET = 'only-for-root-4711';

const CONFIGURATION = `primitive power stonith:fence_lab params pcmk_host_list=node1 passwd=${SECRET}
primitive billing ocf:pacemaker:Dummy params passwd=${SECRET} op monitor interval=10s
alert pager /usr/local/bin/post to "http://127.0.0.1:8099/integration/${SECRET}/enqueue"`;

const QUERIES = [
  'cibadmin --query',
  'crm_mon -1 --output-as=xml',
  'crm_resource -r billing --get-parameter passwd',
  'crm_resource -r billing --query-xml',
  'crm_resource -r billing --digests --node node1 --output-as=xml',
  'crm_simulate --live-check --simulate',
  'stonith_admin --history node1',
  'crm configure show',
  'crm configure changes',
  'crm export',
  'crm history story',
  'crm_shadow --create copy --batch --force && cat ~/.cib/shadow.copy',
];

const CHANGES = [
  'cibadmin --delete --xpath //primitive',
  'crm_resource -r billing --meta -p target-role -v Stopped',
  'crm_resource -r billing --refresh',
  'crm_resource -r billing --fail --node node1',
  'crm_attribute -n maintenance-mode -v true',
  'crm_standby -v on',
  'attrd_updater --private -n lsn -U 9',
  'crm_node --force --remove node9',
  'stonith_admin --reboot node1',
  'stonith_admin --confirm node1',
  'crm resource stop billing',
  'crm resource cleanup billing',
  'crm node standby',
  'crm configure property maintenance-mode=true',
];

/** The folders in which the daemons and the tools keep files. */
const FOLDERS =
  '/etc/pacemaker /etc/corosync /var/lib/pacemaker* /var/log/pacemaker /run/crm /run/resource-agents';

testOnHosts('an account for the monitoring', 1, async (hosts, context) => {
  const run = (command: string): Promise<string> => hosts.execute('node1', command);
  /** Returns all output, and then the exit status. */
  const runAsWatcher = (command: string): Promise<string> =>
    run(`runuser -l watcher -c 'PATH=$PATH:/usr/sbin; ${command}' 2>&1 </dev/null; echo "status $?"`);
  const mayUseCorosync = async (): Promise<boolean> =>
    (await runAsWatcher('sg haclient -c "corosync-cmapctl -g totem.version"')).includes('= 2');

  await hosts.writeFile('/root/cluster.crm', CONFIGURATION);
  await run(`set -e; dpkg -i ${buildPresentPackage(hosts)}; useradd --create-home --groups haclient watcher
    install -m 755 /usr/lib/pacemaker-ts/alerts/alert_webhook.sh.sample /usr/local/bin/post
    crm cluster init -y; crm --force apply /root/cluster.crm; crm_resource --wait; crm_shadow --create root --batch --force`);

  await context.test('gets the line of root, with the failure of an alert', async () => {
    await waitUntil('the alert has failed', () =>
      hosts.succeeds('node1', 'crm_mon -s | grep -q "alert pager"'),
    );
    assert.equal(await runAsWatcher('crm_mon -s'), `${await run('crm_mon -s')}status 0\n`);
  });

  await context.test('gets no secret from a tool or a file, and no false restart', async () => {
    for (const query of QUERIES) {
      const output = await runAsWatcher(query);
      assert.match(output, /status 0\n$/, `${query}: ${output}`);
      assert.doesNotMatch(output, new RegExp(`${SECRET}|Restart`), query);
    }
    assert.match(await runAsWatcher(`cibadmin --query --xpath "//*[@value=\\"${SECRET}\\"]"`), /status 105/);
    assert.match(await runAsWatcher(`grep -rlsD skip ${SECRET} ${FOLDERS}`), /^status [12]\n$/);
    assert.equal(await hosts.succeeds('node1', `journalctl | grep ${SECRET}`), false);
  });

  await context.test('changes nothing, and each denial names the command that helps', async () => {
    const readConfiguration = () => run('cibadmin --query --scope configuration');
    const before = await readConfiguration();
    const unexplained: string[] = [];
    for (const change of CHANGES) {
      const output = await runAsWatcher(change);
      if (!/acl_target watcher .*status [1-9]/s.test(output)) unexplained.push(`${change}: ${output}`);
    }

    assert.deepEqual(unexplained, []);
    assert.equal(await readConfiguration(), before);
    assert.equal(await mayUseCorosync(), false);
  });

  await context.test('has output that root cannot store', async () => {
    const output = await run(
      'runuser -u watcher -- /usr/sbin/cibadmin -Q -o resources | cibadmin --replace -o resources -p 2>&1 || true',
    );
    assert.match(output, /only stands for a hidden secret/);
  });

  await context.test('gets all rights by the command of the denial', async () => {
    const [command = ''] = /crm configure role .*/.exec(await runAsWatcher('crm_standby -v off')) ?? [];
    await run(command);
    assert.match(await runAsWatcher('crm_standby -v off && cibadmin --query'), new RegExp(SECRET));
    await run('crm configure delete watcher');
    assert.match(await runAsWatcher('crm_standby -v on'), /Permission denied/);
  });

  await context.test('gets all rights by the deletion of the limit', async () => {
    await run('crm configure delete haclient-limit');
    assert.match(await runAsWatcher('crm resource stop billing'), /status 0\n$/);
    await waitUntil('Corosync admits the group', mayUseCorosync);
  });
});
