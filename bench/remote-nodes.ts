/**
 * `node bench/remote-nodes.ts ours|pacemaker [REMOTES] [RESOURCES]`: three cluster nodes and many remote nodes on lab hosts, all
 * with Debian's `pacemaker-remoted`. Each resource may run on one remote node, and is probed only there. Needs root.
 */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, formatCorosyncConfiguration } from '../test/lab/cluster.ts';
import { Hosts, waitUntil } from '../test/lab/hosts.ts';
import { buildPresentPackage } from '../test/lab/lab-test.ts';
import { extractDaemon, installKey } from '../test/lab/remote-daemons.ts';

const MEMBERS = 3;
const LIMIT_MS = 400_000;
const [manager, remoteCount = '50', resourceCount = '500'] = process.argv.slice(2);
if (manager !== 'ours' && manager !== 'pacemaker') throw new Error('the first argument is ours or pacemaker');

const formatAgent = (folder: string): string => `#!/bin/sh
file=${folder}/active/$OCF_RESOURCE_INSTANCE
case $1 in
  start) : >"$file" ;;
  stop) rm -f "$file"; : >"${folder}/stopped/$OCF_RESOURCE_INSTANCE" ;;
  monitor) [ -e "$file" ] || exit 7; : >"${folder}/monitored/$OCF_RESOURCE_INSTANCE" ;;
  meta-data) echo '<resource-agent name="Marker"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
esac
`;

/** `homes`: the remote node of each resource. */
function formatConfiguration(homes: ReadonlyMap<string, string>): string {
  const primitive = (id: string, agent: string, interval: string) =>
    `<primitive id="${id}" class="ocf" ${agent}><operations>
      <op id="${id}-monitor" name="monitor" interval="${interval}" timeout="120s"/></operations></primitive>`;
  const resources = [
    ...[...new Set(homes.values())].map(id => primitive(id, 'provider="pacemaker" type="remote"', '60s')),
    ...[...homes.keys()].map(id => primitive(id, 'provider="lab" type="Marker"', '1h')),
  ];
  const constraints = [...homes].map(
    ([id, node]) =>
      `<rsc_location id="${id}-home" rsc="${id}" node="${node}" score="100" resource-discovery="exclusive"/>`,
  );
  return `<configuration><resources>${resources.join('')}</resources><constraints>${constraints.join('')}</constraints></configuration>`;
}

async function startHosts(hosts: Hosts): Promise<void> {
  const members = hosts.selectFirst(MEMBERS);
  const daemon = join(extractDaemon(hosts, 'debian'), 'usr/sbin/pacemaker-remoted');
  await installKey(hosts);
  await hosts.writeFile('/usr/lib/ocf/resource.d/lab/Marker', formatAgent(hosts.sharedFolder));
  await hosts.executeOnAll('chmod +x /usr/lib/ocf/resource.d/lab/Marker');
  for (const host of hosts.names.slice(MEMBERS)) await hosts.execute(host, `systemd-run ${daemon}`);
  if (manager === 'ours') await members.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
  const configuration = formatCorosyncConfiguration(members.names).replace('token: 1000', 'token: 3000');
  await members.writeFile('/etc/corosync/corosync.conf', configuration);
  await members.executeOnAll('systemctl restart corosync pacemaker');
  const cluster = new Cluster(members);
  await cluster.waitUntilOnline();
  await cluster.enableFencing();
  await hosts.execute(
    'node1',
    `crm_attribute -n load-threshold -v 10000% && crm_attribute -n cluster-ipc-limit -v 100000 &&
     crm_attribute -t rsc_defaults -n resource-stickiness -v 100 && crm_attribute -t op_defaults -n timeout -v 120s`,
  );
}

async function measure(title: string, action: Promise<unknown>, isDone: () => boolean): Promise<void> {
  const start = performance.now();
  await action;
  await waitUntil(title, async () => isDone(), LIMIT_MS);
  console.log(`${title}: ${((performance.now() - start) / 1000).toFixed(1)} s`);
}

const hosts = await Hosts.start(MEMBERS + Number(remoteCount));
try {
  const folder = hosts.sharedFolder;
  const list = (name: string) => new Set(readdirSync(join(folder, name)));
  for (const name of ['active', 'stopped', 'monitored']) mkdirSync(join(folder, name));
  await startHosts(hosts);
  const remotes = hosts.names.slice(MEMBERS);
  const homes = new Map(
    Array.from({ length: Number(resourceCount) }, (_, i) => [`r${i + 1}`, remotes[i % remotes.length] ?? '']),
  );
  writeFileSync(join(folder, 'new.xml'), formatConfiguration(homes));
  const creation = hosts.execute('node1', `cibadmin -M -c -o configuration -x ${folder}/new.xml`);
  await measure(
    'all resources are started and monitored',
    creation,
    () => list('monitored').size === homes.size,
  );

  const dc = (await hosts.execute('node1', 'sleep 5; crmadmin -qD 2>&1')).trim();
  const holder = dc === 'node3' ? 'node2' : 'node3';
  const status = await hosts.execute('node1', 'crm_mon -1');
  const held = remotes.filter(name => new RegExp(`${name}\\s.*remote\\):\\s+Started ${holder}`).test(status));
  const affected = [...homes].filter(([, node]) => held.includes(node)).map(([id]) => id);
  for (const id of affected) rmSync(join(folder, 'monitored', id));
  await measure(
    `the ${affected.length} resources behind a lost holder are monitored again`,
    hosts.control('kill', holder),
    () => list('monitored').size === homes.size,
  );
  console.log(`stopped resources: ${list('stopped').size}; fenced: ${hosts.readFencedHosts().join(' ')}`);
} catch (error) {
  console.log(`${error}; ${readdirSync(join(hosts.sharedFolder, 'active')).length} resources are active`);
  process.exitCode = 1;
} finally {
  await hosts.stop();
}
