/** A unit needs 25 s to save at its stop, which is more than Pacemaker's default. Only node2 has a long limit for it. */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const PROGRAM = `trap 'sleep 25; echo saved >/var/lib/saved; exit' TERM
while :; do sleep 1; done
`;

const formatUnit = (settings: string): string => `[Service]\n${settings}\n`;
const SAVER = 'ExecStart=sh /opt/saver\nKillMode=mixed';

testOnHosts('a unit that stops slowly', 2, async (hosts, context) => {
  const run = (command: string) => hosts.execute('node1', `{ ${command}\n} 2>&1`);
  const cluster = new Cluster(hosts);
  await hosts.allowSsh();
  await cluster.start(buildPresentPackage(hosts));
  await cluster.enableFencing();

  await hosts.writeFile('/opt/saver', PROGRAM);
  await hosts.writeFile('/etc/systemd/system/saver.service', formatUnit(SAVER));
  await hosts.writeFile(
    '/etc/systemd/system/slow@.service',
    formatUnit('ExecStart=sleep infinity\nTimeoutStartSec=4min\nTimeoutStopSec=5min'),
  );
  await hosts.writeFile(
    '/etc/systemd/system/endless.service',
    formatUnit('ExecStart=sleep infinity\nTimeoutStopSec=infinity'),
  );
  await hosts.execute('node2', 'echo TimeoutStopSec=200 >>/etc/systemd/system/saver.service');
  await hosts.executeOnAll('systemctl daemon-reload; touch /run/same-boot');

  await context.test('gets the limit of the slowest host, and saves without a fencing', async () => {
    await run('crm configure primitive saver systemd:saver meta target-role=Stopped');
    assert.match(await run('crm configure show saver'), /op stop interval=0 timeout=210s/);

    await run('crm configure location saver-home saver 100: node2 && crm --wait resource start saver');
    await run('crm --wait resource stop saver');
    assert.match(await hosts.execute('node2', 'cat /var/lib/saved /run/same-boot'), /saved/);
    assert.doesNotMatch(await run('crm_mon -1'), /Failed/);
  });

  await context.test('gets 100 s and a note without a limit', async () => {
    const output = await run('crm --wait configure primitive endless systemd:endless');
    assert.match(output, /does not limit the stop of its unit, so the cluster allows it 100s/);
  });

  await context.test('gets its time from a recipe, too', async () => {
    await run('crm script run application id=shop unit=slow@shop ip=10.77.0.100');
    assert.match(await run('crm configure show shop-unit'), /start timeout=250s.*stop timeout=310s/s);
  });

  await context.test('saves without a fencing if cibadmin has written it without a timeout', async () => {
    await run('crm configure delete saver');
    await hosts.executeOnAll('rm -f /var/lib/saved');
    await run(`cibadmin -C -o resources -X '<primitive id="plain" class="systemd" type="saver"/>'
      crm_resource --wait && crm_resource --restart --resource plain`);

    const host = (await run('crm_resource --locate --quiet --resource plain')).trim();
    await hosts.executeOnAll('test -e /run/same-boot');
    assert.match(await hosts.execute(host, 'cat /var/lib/saved'), /saved/);
    assert.doesNotMatch(await run('crm_mon -1'), /Failed/);

    // The limit on node2 is above 120 s.
    await run('crm configure default-timeouts plain');
  });

  await context.test(
    'is refused in a load, and otherwise named by the health until its command has run',
    async () => {
      const statement = 'primitive loaded systemd:slow@loaded op monitor interval=10s';
      const refusal = await run(`! echo ${statement} | crm configure load update -`);
      assert.match(
        refusal,
        /gives loaded 300 s to stop, but its stop timeout is 120 s.*op stop timeout=310s/,
      );

      await run(`echo ${statement} | crm --force --wait configure load update -`);
      const finding = /gives loaded 300 s to stop, but its stop timeout is 120 s.*"(crm configure .*?)"/;
      const [, command = ''] =
        finding.exec(await run('crm cluster health || true')) ?? assert.fail('no finding');
      assert.match(await run('crm_mon -s || true'), /WARN.*loaded/);

      await run(command);
      assert.doesNotMatch(await run('crm_mon -s || true'), /loaded/);
      assert.doesNotMatch(await run('crm cluster health || true'), /stop timeout/);
    },
  );
});
