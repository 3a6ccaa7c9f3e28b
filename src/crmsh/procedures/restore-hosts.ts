/** Checks the hosts on which a restore creates the cluster of a backup, and plans their installation. */

import { ObservationError } from '../../client/procedure-runner.ts';
import { expectDefined } from '../../core/base/assert.ts';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { isIpAddress } from '../../core/cluster/node-identity.ts';
import { type CorosyncNode, readNodes } from '../../core/corosync/configuration.ts';
import { findValue, parseDocument, type Section } from '../../core/corosync/document.ts';
import { hasQuorumDevice } from '../../core/corosync/quorum-device.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { observeHosts } from '../../observation/observe.ts';
import { selectProbes } from '../../observation/probes.ts';
import type { RestoredHost } from '../../planning/procedures/setup/install-steps.ts';
import { type ClusterHost, findClusterHosts } from '../hosts/cluster-hosts.ts';
import { printOutcome } from '../hosts/outcome.ts';
import type { Session } from '../session/session.ts';
import { type CandidateHost, checkHosts, inspectHosts } from '../setup/candidates.ts';
import { selectLinks } from '../setup/links.ts';
import { readDiskHeader } from '../setup/sbd/hosts.ts';
import { checkUnusedDisks } from '../setup/sbd/tasks.ts';
import { ensureAccess } from '../setup/ssh-access.ts';
import { type Backup, selectHost } from './backup-file.ts';

export interface Installation {
  readonly backup: Backup;
  /** The hosts in the order of corosync.conf. */
  readonly hosts: readonly CandidateHost[];
  readonly corosync: Section;
  /** The new address for each old one that its host does not have. */
  readonly addresses: ReadonlyMap<string, string>;
  /** The hosts with the resources of a cluster on their disks. */
  readonly usedHosts: readonly string[];
  /** By the host: the units that start at boot. If the backup does not have that, a host that was a node keeps its setting. */
  readonly enabledUnits: ReadonlyMap<string, readonly string[]>;
  /** The disks of sbd without a header. */
  readonly newDisks: Backup['sbdDisks'];
}

/** Throws `ObservationError`: a host that does not answer may run services. */
export async function readHostStates(
  session: Session,
  hosts: readonly ClusterHost[],
): Promise<readonly RestoredHost[]> {
  const observations = await observeHosts(session, hosts, selectProbes('hasResources', 'units'), {
    required: ['units'],
  });
  return observations.map(({ host: { name }, facts: { hasResources, units }, failure }) => {
    if (failure !== undefined) throw new ObservationError(`cannot inspect ${name}: ${failure}`);
    return {
      name,
      isUsed: hasResources,
      isActive: units.activeUnits.includes('pacemaker'),
      enabledUnits: units.enabledUnits,
    };
  });
}

/** Checks the hosts, and prints the errors. Changes nothing, except for the access over ssh unless it is a plan. */
export async function prepareHosts(
  session: Session,
  { backup, corosync, isPlan }: Pick<Installation, 'backup' | 'corosync'> & { readonly isPlan: boolean },
): Promise<Installation | false> {
  const nodes = readNodes(corosync);
  const hosts = await findHosts(session, nodes, isPlan);
  if (!hosts) return false;
  const states = await readHostStates(session, hosts);
  const member = hosts.find((_, i) => states[i]?.isUsed && states[i].isActive);
  if (member !== undefined) {
    const name = findValue(parseDocument(member.facts.configuration).document, 'totem.cluster_name');
    const advice =
      name === findValue(corosync, 'totem.cluster_name')
        ? `restore the backup there, or add this host with "crm cluster join -c ${member.name}"`
        : 'stop it first with "crm cluster stop --all", and add --erase';
    return session.error(`${member.name} runs the cluster ${name} with resources; ${advice}`);
  }
  const addresses = findNewAddresses(nodes, hosts);
  if (isExpectedFailure(addresses)) return session.error(addresses.message);
  const newDisks: Backup['sbdDisks'][number][] = [];
  for (const disk of backup.sbdDisks) {
    const first = expectDefined(hosts[0], 'a host');
    if ((await readDiskHeader(session, first, disk.path)) !== undefined) continue;
    if (!printOutcome(session, await checkUnusedDisks(session, hosts, [disk.path]))) return false;
    newDisks.push(disk);
  }
  const usedHosts = states.filter(({ isUsed }) => isUsed).map(({ name }) => name);
  const allUnits = ['corosync', 'pacemaker', ...(hasQuorumDevice(corosync) ? ['corosync-qdevice'] : [])];
  const enabledUnits = new Map(
    states.map(({ name, isUsed, enabledUnits }) => [
      name,
      selectHost(backup, name).enabledUnits ?? (isUsed ? enabledUnits : allUnits),
    ]),
  );
  return { backup, hosts, corosync, addresses, usedHosts, newDisks, enabledUnits };
}

async function findHosts(session: Session, nodes: readonly CorosyncNode[], isPlan: boolean) {
  const places = await findClusterHosts(session, nodes);
  if (places.every(({ host }) => host !== undefined))
    return session.error(
      `this host is not a node of the backup (${nodes.map(({ name }) => name).join(', ')}); "hostnamectl hostname NAME" renames it`,
    );
  for (const { host } of isPlan ? [] : places)
    if (host !== undefined && !(await ensureAccess(session, host))) return false;
  const hosts = session.accept(
    await inspectHosts(
      session,
      places.map(({ host }) => host),
    ),
  );
  if (hosts === undefined || !checkHosts(session, hosts)) return false;
  const shorten = (name: string) => name.split('.')[0];
  const i = nodes.findIndex(
    ({ name }, position) =>
      !isIpAddress(name) && !isSameNodeName(shorten(name), shorten(hosts[position]?.name ?? '')),
  );
  if (i >= 0)
    return session.error(
      `${places[i]?.host} has the name ${hosts[i]?.name}, and needs the name ${nodes[i]?.name}`,
    );
  return hosts.map((host, position) => ({
    ...host,
    name: isIpAddress(nodes[position]?.name ?? '') ? host.name : (nodes[position]?.name ?? ''),
  }));
}

/** Fails if the hosts have too few networks. */
function findNewAddresses(
  nodes: readonly CorosyncNode[],
  hosts: readonly CandidateHost[],
): ReadonlyMap<string, string> | Failure {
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
  if (isExpectedFailure(links)) return links;
  const count = old[0]?.length ?? 0;
  if (links.length < count)
    return failWith(
      `the backup has ${count} links between the nodes, and the hosts share only ${links.length} networks`,
    );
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
  enabledUnits,
}: Installation): readonly string[] {
  const names = hosts.map(({ name }) => name).join(', ');
  const enabled = [...enabledUnits].flatMap(([name, units]) => (units.includes('pacemaker') ? name : []));
  const isGuessed = backup.hosts[0]?.enabledUnits === undefined && enabled.length > 0;
  const changes = [...addresses].map(([before, after]) => `${before} becomes ${after}`);
  return [
    ...(usedHosts.length > 0
      ? [`move the files of the stopped cluster on ${usedHosts.join(', ')} to /var/lib/pacemaker/old-DATE`]
      : []),
    ...(changes.length > 0 ? [`change the addresses in corosync.conf: ${changes.join(', ')}`] : []),
    `write the keys, the secrets and the settings on ${names}`,
    ...newDisks.map(({ path }) => `initialize ${path} for sbd`),
    ...(isGuessed
      ? [`enable the start at boot on ${enabled.join(', ')}; this backup does not have that setting`]
      : []),
    `start the cluster${backup.hosts.some(({ usesSbd }) => usesSbd) ? ' with sbd' : ''}, and wait for all nodes`,
  ];
}
