/** `crm cluster drill` and `crash_test` with real faults. The command runs on node1, and the services on node2. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { testWithRemotes } from './remote-cluster.ts';

const AGENT = '/usr/lib/ocf/resource.d/lab/Stubborn';

testWithRemotes('drills', { kind: 'ours', members: 3, remotes: 0 }, async (cluster, context) => {
  const { hosts } = cluster;
  const run = command => hosts.execute('node1', `${command} 2>&1`);
  await hosts.allowSsh();
  await hosts.writeFile(AGENT, readFileSync(`${import.meta.dirname}/Stubborn`, 'utf8'));
  await hosts.executeOnAll(`chmod +x ${AGENT}`);
  await cluster.configure(`rsc_defaults early-monitor=true resource-stickiness=1000
primitive web ocf:lab:Stubborn op monitor interval=1h op stop timeout=3s interval=0 meta stop-escalation=kill
primitive file ocf:pacemaker:Dummy op monitor interval=3s
location web-home web 100: node2
location file-home file 100: node2`);
  await cluster.settle();
  const configuration = await run('crm configure show');

  const DRILLS = [
    ['drill service web -y', /\nnoticing .*\nstarting /, []],
    ['drill service file -y', /\nnoticing .*\nstarting /, []],
    ['crash_test --kill-pacemakerd -f', /No service was interrupted/, []],
    ['drill daemon corosync node2 -y', /\nnoticing .*\nfencing .*\nstarting /, ['node2']],
    ['drill cut node2 -y', /\nnoticing .*\nfencing .*\nstarting /, ['node2']],
    ['crash_test --fence-node node2 -f', /\nfencing .*\nstarting /, ['node2']],
  ];
  for (const [command, report, fenced] of DRILLS)
    await cluster.check(context, command, async () => {
      const events = cluster.watch();
      const output = await run(`crm cluster ${command} --timeout 3min`).catch(error =>
        assert.fail(error.stdout),
      );
      context.diagnostic(output);
      assert.match(output, report);
      assert.deepEqual([events().fenced, await cluster.readFailures()], [fenced, []]);
      assert.deepEqual(
        [await cluster.findNodeOf('web'), await cluster.findNodeOf('file')],
        ['node2', 'node2'],
      );
      assert.equal(await run('crm configure show'), configuration);
    });

  await cluster.check(context, 'the health shows the drills, and a pause of Corosync', async () => {
    await run('crm configure property maintenance-mode=true stonith-enabled=false');
    await hosts.execute(
      'node3',
      'id=$(systemctl show -P MainPID corosync); kill -STOP $id; sleep 3.3; kill -CONT $id',
    );
    await cluster.waitForNodes(...cluster.members);
    const output = await run('{ crm cluster health || true; }');
    context.diagnostic(output);
    assert.match(
      output,
      /service: .*\(file node2\)\n {2}cut: .*\(node2\)\n {2}fence: .*\(node2\)\n {2}daemon: .*\(corosync node2\)/,
    );
    assert.match(output, /totem.token \d+ .*Corosync on node3 has paused/);
  });
});
