/** Runs the commands of the manual for two nodes, and for `--why`. */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readCommands } from './manual.ts';

/** glibc then overwrites freed memory, so that each use of it crashes Corosync. */
const STRICT_MALLOC = 'GLIBC_TUNABLES=glibc.malloc.tcache_count=0:glibc.malloc.perturb=165\n';

testOnHosts('the manual pages about two nodes and explanations', 2, async (hosts, context) => {
  const cluster = new Cluster(hosts);
  const run = (command: string) => hosts.execute('node1', command);
  await hosts.writeFile('/etc/default/corosync', STRICT_MALLOC);
  await cluster.start(buildPresentPackage(hosts));
  await cluster.enableFencing();
  await run(
    'crm configure primitive web ocf:heartbeat:Dummy && crm_resource --wait && cibadmin -Q >/root/cib.xml',
  );

  for (const command of readCommands('operating/troubleshooting.md#why-does-it-not-run')) {
    // An idle cluster plans no action.
    const output = await run(`cd /root; ${command}\n${command.includes('--why-action') ? 'true' : ''}`);
    context.diagnostic(`${command}\n${output}`);
    if (!command.includes('--why-action')) assert.match(output, /web/);
  }

  await hosts.execute('node2', 'crm cluster stop');
  await run('systemctl stop pacemaker corosync && crm cluster start');
  await waitUntil('node1 is the DC', async () => /Current DC: node1/.test(await run('crm_mon -1 || true')));
  assert.match(await run('crm_mon -1'), /partition WITHOUT quorum.*node2: UNCLEAN/s);
  assert.equal(await cluster.findNodeOf('web'), undefined);
  const corosync = await run('pidof corosync');
  for (const command of readCommands('operating/fencing.md#two-nodes')) await run(command);
  await waitUntil('web runs on node1', async () => (await cluster.findNodeOf('web')) === 'node1');
  assert.equal(await run('pidof corosync'), corosync);

  await run('crm_attribute -n precious -v 1');
  await hosts.execute('node2', 'crm cluster start');
  await cluster.waitUntilOnline();
  assert.equal(await hosts.execute('node2', 'crm_attribute -n precious -G -q'), '1\n');
  assert.deepEqual(hosts.readFencedHosts(), []);
});
