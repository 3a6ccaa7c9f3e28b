/** A host that is back before the cluster gives it up is not fenced. The pauses are only exact on an idle machine. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

/** Three nodes give a host up after 8 s. */
const PAUSES_MS = Array.from({ length: Number(process.env.TRIALS ?? 10) }, () => [5000, 7000]).flat();
const RECOVERY_MS = 10_000;

const DROP_SOME_PACKETS = `nft 'add table inet lossy; add chain inet lossy input { type filter hook input priority 0; }
add rule inet lossy input ip saddr 10.77.0.0/24 udp dport 5405 numgen random mod 100 < 30 drop'`;
const LOSS_MS = 30_000;

testOnHosts('neither a pause of a host nor a lossy link gets a node fenced', 3, async (hosts, context) => {
  const run = (command: string) => hosts.execute('node1', command);
  const readPings = async () =>
    (await run('corosync-cmapctl runtime.config.totem.interface')).match(/(?<=knet_ping_\w+ \(u32\) = )\d+/g);

  await hosts.allowSsh();
  await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
  await run('crm cluster init -y -N node1 -N node2 && crm_attribute -n load-threshold -v 10000%');
  assert.deepEqual(await readPings(), ['200', '1500']);

  await hosts.execute('node3', 'crm cluster join -y -c node1');
  await hosts.executeOnAll('ip address add 10.78.0.$(hostname | tr -dc 0-9)/24 dev eth0');
  await run('crm corosync link add node1=10.78.0.1 node2=10.78.0.2 node3=10.78.0.3');
  assert.deepEqual(await readPings(), ['200', '1825', '200', '1825']);
  await new Cluster(hosts).enableFencing();
  await run('crm_resource --wait');

  for (const pauseMs of PAUSES_MS) {
    const begin = Date.now();
    await hosts.control('freeze', 'node3');
    await wait(pauseMs);
    await hosts.control('thaw', 'node3');
    context.diagnostic(`a pause of ${pauseMs} to ${Date.now() - begin} ms`);
    await wait(RECOVERY_MS);
    assert.deepEqual(hosts.readFencedHosts(), []);
  }

  await hosts.execute('node3', DROP_SOME_PACKETS);
  await wait(LOSS_MS);
  assert.deepEqual(hosts.readFencedHosts(), []);
});
