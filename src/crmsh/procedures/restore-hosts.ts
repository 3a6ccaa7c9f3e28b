/** Makes new hosts the nodes of a backup's cluster. They start with an empty configuration, so that a slow host is not fenced. */
import { expectDefined } from '../../core/base/assert.ts';
import { isIpAddress } from '../../core/cluster/node-identity.ts';
import { type CorosyncNode, readNodes } from '../../core/corosync/configuration.ts';
import { findValue, formatDocument, parseDocument, type Section } from '../../core/corosync/document.ts';
import { hasQuorumDevice } from '../../core/corosync/quorum-device.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { readSbdSettings } from '../../core/model/sbd-settings.ts';
import { type ClusterHost, COROSYNC_CONF, findClusterHosts } from '../hosts/cluster-hosts.ts';
import { runOnHost, runOnHosts } from '../hosts/run-on-hosts.ts';
import {
  checkDevices,
  checkSharedDisks,
  checkUnusedDisk,
  createDisk,
  readDiskHeader,
  runEverywhere,
  skipStartDelay,
} from '../sbd/hosts.ts';
import { parseVariables } from '../sbd/settings-file.ts';
import { type CandidateHost, checkHosts, inspectHosts, waitForCluster } from '../setup/candidates.ts';
import { AUTHKEY, installNode } from '../setup/install-node.ts';
import { selectLinks } from '../setup/links.ts';
import { ensureAccess, exchangeKeys } from '../setup/ssh-access.ts';
import type { Session } from '../shell/session.ts';
import { type Backup, readContent, selectHost } from './backup-file.ts';
import { writeFiles } from './host-files.ts';

export interface Installation {
  readonly backup: Backup;
  /** In the order of corosync.conf. */
  readonly hosts: readonly CandidateHost[];
  readonly corosync: Section;
  /** The new address for each old one that its host does not have. */
  readonly addresses: ReadonlyMap<string, string>;
  /** The hosts with the resources of a cluster on their disks. */
  readonly usedHosts: readonly string[];
  /** The disks of sbd without a header. */
  readonly newDisks: Backup['sbdDisks'];
}

const INSPECT_SCRIPT = `# inspect the cluster
! grep -qs '<primitive ' /var/lib/pacemaker/cib/cib.xml || echo used
! systemctl --quiet is-active pacemaker || echo active`;

/** Checks the hosts, and prints the errors. Changes nothing, except for the access over ssh unless it is a plan. */
export async function prepareHosts(
  session: Session,
  { backup, corosync, isPlan }: Pick<Installation, 'backup' | 'corosync'> & { readonly isPlan: boolean },
): Promise<Installation | undefined> {
  const nodes = readNodes(corosync);
  const hosts = await findHosts(session, nodes, isPlan);
  if (hosts === undefined) return undefined;
  const states = (await runOnHosts(session, hosts, { script: INSPECT_SCRIPT })).map(({ output }) => output);
  const member = hosts.find((_, i) => states[i]?.includes('used\nactive'));
  if (member !== undefined) {
    const name = findValue(parseDocument(member.facts.configuration).document, 'totem.cluster_name');
    const advice =
      name === findValue(corosync, 'totem.cluster_name')
        ? `restore the backup there, or add this host with "crm cluster join -c ${member.name}"`
        : 'stop it first with "crm cluster stop --all"';
    return session.error(`${member.name} runs the cluster ${name} with resources; ${advice}`) || undefined;
  }
  const addresses = findNewAddresses(nodes, hosts);
  if (typeof addresses === 'string') return session.error(addresses) || undefined;
  const newDisks: Backup['sbdDisks'][number][] = [];
  for (const disk of backup.sbdDisks) {
    const first = expectDefined(hosts[0], 'a host');
    if ((await readDiskHeader(session, first, disk.path)) !== undefined) continue;
    if (!(await checkUnusedDisk(session, first, disk.path))) return undefined;
    newDisks.push(disk);
  }
  const usedHosts = hosts.filter((_, i) => states[i]?.includes('used')).map(({ name }) => name);
  return { backup, hosts, corosync, addresses, usedHosts, newDisks };
}

async function findHosts(session: Session, nodes: readonly CorosyncNode[], isPlan: boolean) {
  const places = await findClusterHosts(session, nodes);
  if (places.every(({ host }) => host !== undefined))
    return (
      session.error(
        `this host is not a node of the backup (${nodes.map(({ name }) => name).join(', ')}); "hostnamectl hostname NAME" renames it`,
      ) || undefined
    );
  for (const { host } of isPlan ? [] : places)
    if (host !== undefined && !(await ensureAccess(session, host))) return undefined;
  const hosts = await inspectHosts(
    session,
    places.map(({ host }) => host),
  );
  if (hosts === undefined || !checkHosts(session, hosts)) return undefined;
  const shorten = (name: string) => name.split('.')[0];
  const i = nodes.findIndex(
    ({ name }, position) =>
      !isIpAddress(name) && !isSameNodeName(shorten(name), shorten(hosts[position]?.name ?? '')),
  );
  if (i >= 0)
    return (
      session.error(
        `${places[i]?.host} has the name ${hosts[i]?.name}, and needs the name ${nodes[i]?.name}`,
      ) || undefined
    );
  return hosts.map((host, position) => ({
    ...host,
    name: isIpAddress(nodes[position]?.name ?? '') ? host.name : (nodes[position]?.name ?? ''),
  }));
}

/** Returns an error message if the hosts have too few networks. */
function findNewAddresses(
  nodes: readonly CorosyncNode[],
  hosts: readonly CandidateHost[],
): ReadonlyMap<string, string> | string {
  const old = nodes.map(({ addresses }) => [...addresses.values()]);
  const hasAddress = (i: number, text: string) =>
    !isIpAddress(text) || hosts[i]?.facts.addresses.some(({ address }) => address === text);
  if (old.every((addresses, i) => addresses.every(address => hasAddress(i, address)))) return new Map();
  const local = hosts.filter(({ host }) => host === undefined);
  const ordered = [...local, ...hosts.filter(host => !local.includes(host))];
  const links = selectLinks(
    ordered.map(({ facts }) => facts),
    { interfaces: [], usesIpv6: old[0]?.[0]?.includes(':') === true },
  );
  if (typeof links === 'string') return links;
  const count = old[0]?.length ?? 0;
  if (links.length < count)
    return `the backup has ${count} links between the nodes, and the hosts share only ${links.length} networks`;
  const pairs = hosts.flatMap((host, i) =>
    (old[i] ?? []).map(
      (address, link) => [address, links[link]?.[ordered.indexOf(host)] ?? address] as const,
    ),
  );
  return new Map(pairs.filter(([before, after]) => before !== after));
}

export function describeInstallation({
  backup,
  hosts,
  addresses,
  usedHosts,
  newDisks,
}: Installation): readonly string[] {
  const names = hosts.map(({ name }) => name).join(', ');
  const changes = [...addresses].map(([before, after]) => `${before} becomes ${after}`);
  return [
    ...(usedHosts.length > 0
      ? [`move the files of the stopped cluster on ${usedHosts.join(', ')} to /var/lib/pacemaker/old-DATE`]
      : []),
    ...(changes.length > 0 ? [`change the addresses in corosync.conf: ${changes.join(', ')}`] : []),
    `write the keys, the secrets and the settings on ${names}`,
    ...newDisks.map(({ path }) => `initialize ${path} for sbd`),
    `start the cluster${backup.hosts.some(({ usesSbd }) => usesSbd) ? ' with sbd' : ''}, and wait for all nodes`,
  ];
}

/** Prints the steps and the errors. Can be repeated. */
export async function installHosts(
  session: Session,
  installation: Installation,
  isInterrupted: () => boolean,
): Promise<boolean> {
  const { backup, hosts, corosync, addresses, usedHosts } = installation;
  const configuration = formatDocument(corosync).replace(
    /^(\s*ring\d_addr\s*:\s*)(\S+)/gm,
    (_, key: string, address: string) => `${key}${addresses.get(address) ?? address}`,
  );
  const nodes = readNodes(parseDocument(configuration).document);
  const connected = hosts.map((host, i) => ({
    ...host,
    addresses: [...(nodes[i]?.addresses.values() ?? [])],
  }));
  if (hosts.length > 1 && !(await exchangeKeys(session, connected))) return false;
  for (const host of hosts) {
    session.writeLine(`write the files on ${host.name}`);
    const files = selectHost(backup, host.name).files.filter(
      ({ path }) => path !== COROSYNC_CONF && path !== AUTHKEY,
    );
    if (isInterrupted() || !(await writeFiles(session, host, files))) return false;
  }
  if (!(await prepareSbd(session, installation)) || isInterrupted()) return false;
  session.writeLine('start the cluster');
  const authkey = backup.hosts[0]?.files.find(({ path }) => path === AUTHKEY)?.content ?? '';
  // An interrupted restore has started some hosts already.
  const isStarted = ({ name, facts }: CandidateHost) =>
    facts.configuration === configuration && facts.activeUnits.length === 2 && !usedHosts.includes(name);
  const starts = hosts
    .filter(host => !isStarted(host))
    .map(host => installNode(session, host, { configuration, authkey }));
  if ((await Promise.all(starts)).includes(false)) return false;
  if (hasQuorumDevice(corosync)) await startQuorumDevice(session, hosts);
  return waitForCluster(session, hosts);
}

async function prepareSbd(session: Session, { backup, hosts, newDisks }: Installation): Promise<boolean> {
  const users = hosts.filter(({ name }) => selectHost(backup, name).usesSbd);
  const [first] = users;
  if (first === undefined) return true;
  session.writeLine('prepare sbd');
  const loadDriver =
    '[ ! -e /etc/modules-load.d/sbd-watchdog.conf ] || modprobe -a $(cat /etc/modules-load.d/sbd-watchdog.conf)';
  if (!(await runEverywhere(session, users, loadDriver, 'load the driver of the watchdog'))) return false;
  for (const host of users) {
    const file = selectHost(backup, host.name).files.find(({ path }) =>
      /^\/etc\/(?:default|sysconfig)\/sbd$/.test(path),
    );
    const variables = parseVariables(readContent(file));
    if (
      !(await checkDevices(
        session,
        [host],
        variables.SBD_WATCHDOG_DEV || '/dev/watchdog',
        readSbdSettings(variables).disks,
      ))
    )
      return false;
  }
  for (const disk of newDisks) if (!(await createDisk(session, first, disk.path, disk))) return false;
  return (
    (await checkSharedDisks(
      session,
      users,
      backup.sbdDisks.map(({ path }) => path),
    )) &&
    (await skipStartDelay(session, users)) &&
    runEverywhere(session, users, 'systemctl daemon-reload && systemctl --quiet enable sbd', 'enable sbd')
  );
}

/** All nodes together have the quorum without the device. */
async function startQuorumDevice(session: Session, hosts: readonly ClusterHost[]): Promise<void> {
  for (const host of hosts) {
    const { status } = await runOnHost(session, host, {
      script: 'systemctl --quiet enable --now corosync-qdevice',
    });
    if (status !== 0)
      session.warn(
        `${host.name}: corosync-qdevice does not start; "crm cluster init qdevice" sets it up again`,
      );
  }
}
