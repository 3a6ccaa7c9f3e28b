/** The commands of the set-up in awkward states, with the real Corosync; and the rest of `docs/operating/nodes.md`. */
import assert from 'node:assert/strict';
import { readFile } from '../manual/pages.ts';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const STATE = '/run/resource-agents/Dummy-shop.state';
const SHOP = `crm configure primitive power stonith:fence_lab
crm configure primitive shop ocf:heartbeat:Dummy op monitor interval=10s`;

/** Types the indented commands of a section on the hosts that their comments name. */
async function runSection(hosts: Hosts, title: string): Promise<void> {
  const section = readFile('docs/operating/nodes.md')
    .split('\n## ')
    .find(text => text.startsWith(title));
  for (const [, command, host] of section.matchAll(/^ {4}(.*?) +# on (node\d)/gm))
    await hosts.execute(host, command.replace('hostnamectl ', ''));
}

async function prepare(hosts: Hosts): Promise<(command: string) => Promise<string>> {
  await hosts.allowSsh();
  await hosts.executeOnAll(
    `dpkg -i ${buildPresentPackage(hosts)}; sed -i /pam_systemd/d /etc/pam.d/common-session`,
  );
  return command => hosts.execute('node1', `set -e\n${command}`);
}

testOnHosts(
  'init can be repeated, and a node joins over IPv6 and with a quorum device',
  4,
  async hosts => {
    const run = await prepare(hosts);
    await hosts.executeOnAll(
      'sysctl -qw net.ipv6.conf.eth0.disable_ipv6=0; ip addr add fd00::$(hostname | tr -dc 0-9)/64 dev eth0 nodad',
    );
    const init = 'crm cluster init -y -I -N node2 --qnetd-hostname node4';
    const readState = () => run('pidof corosync corosync-qdevice; cat /etc/corosync/corosync.conf');
    await run(init);
    const state = await readState();
    await run(`${init}\n${SHOP}`);
    await run(init);
    await assert.rejects(run(`${init} --force -n other`), /only --erase deletes it/);
    assert.equal(await readState(), state);

    // The firewall of the new host blocks Corosync.
    const join = () => hosts.execute('node3', 'crm cluster join -y -c node1 -i eth0');
    await hosts.execute(
      'node3',
      `nft 'add table inet wall; add chain inet wall in { type filter hook input priority 0; }; add rule inet wall in udp dport 5405-5412 drop'`,
    );
    await assert.rejects(join(), /a firewall may block/);
    assert.equal(await readState(), state);
    await hosts.execute('node3', 'nft delete table inet wall');
    await join();
    await join();
    assert.match(await readState(), /ring0_addr: fd00::3/);
    assert.match(await hosts.execute('node3', 'corosync-quorumtool -s'), /Total votes: +4/);
    await run(
      'crm cluster restart --all; corosync-quorumtool -s | grep "Total votes: *4"; crm cluster remove -y --qdevice',
    );
    await run(
      'crm corosync link add node1=10.77.0.1 node2=10.77.0.2 node3=10.77.0.3; crm corosync link remove 1',
    );
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  ['/usr/bin/corosync-qnetd'],
);

testOnHosts('the cluster stops, starts with a dead host, and renames a node', 3, async hosts => {
  const run = await prepare(hosts);
  await run(`crm cluster init -y -N node2,node3\n${SHOP}`);
  await run('crm -w resource move shop node3; crm -w maintenance on; crm cluster stop node3');
  await assert.rejects(run('crm cluster remove -y node3'), /shop would continue on node3/);
  await run('crm cluster start node3; crm -w maintenance off; crm resource clear shop');
  assert.doesNotMatch(await run('cibadmin --query'), /<procedure /);

  // The stop reaches this host first. The agent would create its file on another one.
  await run('crm -w resource move shop node1; crm -w resource clear shop');
  const readFolders = () =>
    run('for host in node2 node3; do ssh $host stat -c %y /run/resource-agents; done');
  const folders = await readFolders();
  await run('crm cluster stop --all');
  assert.equal(await readFolders(), folders);
  assert.doesNotMatch(await run('crm cluster start --all; crm_mon -1'), /standby/);

  await runSection(hosts, 'Stop everything');
  assert.deepEqual(hosts.readFencedHosts(), []);
  await run(
    'crm configure delete --force power; crm configure primitive power stonith:fence_lab params pcmk_host_list="node1 node2"; crm cluster stop --all',
  );
  const readFiles = () => run('cat /etc/corosync/corosync.conf /var/lib/pacemaker/cib/cib.xml');
  const files = await readFiles();
  await run('crm --force cluster init -y -N node2,node3; crm cluster join -y -c node2; ! pidof corosync');
  await assert.rejects(run('crm cluster init -y -N node2'), /also has node3/);
  assert.equal(await readFiles(), files);

  await runSection(hosts, 'Start with a dead host');
  await waitUntil('shop runs', async () => (await new Cluster(hosts).findNodeOf('shop')) !== undefined);

  await run('crm cluster start node3; crm node attribute node3 set rack 7');
  await runSection(hosts, 'Rename a host');
  await new Cluster(hosts, 3).waitUntilOnline();
  assert.match(await run('crm_mon -1'), /3 nodes configured.*Online: \[ db3 node1 node2 \]/s);
  assert.match(await run('crm node attribute db3 show rack'), /7/);
});

testOnHosts(
  'a service that needs a ticket outlasts the changes of sbd',
  3,
  async hosts => {
    const run = await prepare(hosts);
    await run(`crm cluster init -y -N node2,node3\n${SHOP}
crm_ticket --ticket site --grant --force; crm configure rsc_ticket shop-site site: shop; crm -w resource move shop node1; echo first >${STATE}`);
    const init = 'crm cluster init sbd -y -S -w /dev/null';
    await run(`${init}; crm --yes sbd configure watchdog-timeout=20`);
    const pid = await run('pidof corosync');
    await run(`${init}; crm_attribute --name stonith-watchdog-timeout --quiet | grep 40s`);
    assert.equal(await run('pidof corosync'), pid);
    await run('crm --yes sbd purge');
    assert.equal(await run(`cat ${STATE}`), 'first\n');
    assert.doesNotMatch(await run('cibadmin --query'), /procedure|maintenance-mode/);
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  ['/usr/sbin/sbd'],
);
