/** Procedures with real signals, ssh sessions and reboots. The commands run on node1. */
import assert from 'node:assert/strict';
import { testWithRemotes } from './remote-cluster.ts';

const SLOW_PATCH = 'touch /root/began; until [ -e /root/go ]; do sleep 0.3; done; echo patched >>/root/log';

testWithRemotes('procedures', { kind: 'ours', members: 2, remotes: 0 }, async (cluster, context) => {
  const { hosts } = cluster;
  const run = (command: string) => hosts.execute('node1', `{ ${command}; } 2>&1 || echo "status $?"`);
  const waitFor = (host: string, command: string) =>
    cluster.waitFor(command, () => hosts.succeeds(host, command));
  /** Types a line in an ssh session with a terminal. */
  const type = async (line: string) => {
    await hosts.executeOnAll('rm -f /root/began /root/go /root/log');
    await hosts.writeFile('/root/keys', `${line}\n`);
    const ssh = 'tail -f /root/keys | ssh -tt -oStrictHostKeyChecking=accept-new node1 bash -i >/root/screen';
    await hosts.execute('node2', `systemd-run --collect --unit session sh -c '${ssh}'`);
  };
  const dropSession = async () => {
    await hosts.execute('node2', 'systemctl stop session');
    await waitFor('node1', '! pgrep -fx "bash -i"');
  };
  const waitForEnd = () => waitFor('node1', 'cibadmin -Q >/root/cib && ! grep "<procedure " /root/cib');
  await hosts.allowSsh();
  await cluster.configure(`rsc_defaults resource-stickiness=1000
primitive web ocf:pacemaker:Dummy op monitor interval=10s
primitive slow ocf:heartbeat:Delay params startdelay=0 mondelay=0 stopdelay=8 op stop timeout=60s interval=0
group shop web slow
location shop-home shop 100: node1`);
  await cluster.settle();
  const configuration = await run('crm configure show');

  await cluster.check(context, 'a switchover outlasts its session', async () => {
    await type('crm resource switchover shop node2');
    await waitFor('node2', 'grep "move shop" /root/screen');
    await dropSession();
    await waitForEnd();
    assert.equal(await cluster.findNodeOf('web'), 'node2');
    assert.equal(await run('crm configure show'), configuration);
  });

  await cluster.check(
    context,
    'a roll shows in the health, and its command outlasts the session',
    async () => {
      await type(`crm cluster roll --watch 1s -N node1 '${SLOW_PATCH}'`);
      await waitFor('node1', 'test -e /root/began');
      await dropSession();
      assert.match(await run('crm cluster health'), /"crm cluster roll" is running/);
      assert.match(await run('crm cluster backup /root/saved'), /^WARNING: "crm cluster roll" is running/);
      assert.doesNotMatch(await run('cibadmin -Q | crm_verify -p'), /status \d/);
      await run('touch /root/go');
      await waitForEnd();
      assert.equal(await run('cat /root/log; crm configure show'), `patched\n${configuration}`);
    },
  );

  await cluster.check(
    context,
    'after Ctrl-C, a roll says what is left, and continues through a reboot of its host',
    async () => {
      await type(`crm cluster roll --watch 1s --reboot -N node1 '${SLOW_PATCH}'`);
      await waitFor('node1', 'test -e /root/began');
      await hosts.execute('node2', "printf '\\003' >>/root/keys");
      await waitFor('node2', 'grep "stopped at the command of node1" /root/screen');
      assert.match(await hosts.execute('node2', 'cat /root/screen'), /node1 stays in standby/);
      await dropSession();
      assert.match(
        await run('crm cluster health'),
        /"crm cluster roll" is unfinished. It has stopped: interrupted/,
      );
      await run('touch /run/not-rebooted');
      await type('crm cluster roll --watch 1s --reboot true -N node1');
      await waitFor('node2', 'crm cluster roll --wait');
      assert.match(await hosts.execute('node2', 'journalctl -u crm-roll -o cat'), /reboot node1/);
      assert.equal(await run('test ! -e /run/not-rebooted && crm configure show'), configuration);
      assert.deepEqual(hosts.readFencedHosts(), []);
    },
  );
});
