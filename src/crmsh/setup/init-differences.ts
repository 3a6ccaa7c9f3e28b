/** The differences between the options of `crm cluster init` and an existing cluster. Each names the command that removes it. */

import { isDeepStrictEqual } from 'node:util';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { findValue, formatDocument, parseDocument, type Section } from '../../core/corosync/document.ts';
import { formatQuorumDevice, setQuorumDevice } from '../../core/corosync/quorum-device.ts';
import { applyTiming } from '../../core/corosync/timing.ts';
import { attribute, walk, type XmlElement } from '../../core/xml/element.ts';
import { getWatchdog } from '../../observation/settings-file.ts';
import { listNames } from '../../planning/procedures/setup/facts.ts';
import { splitDestination } from '../../system/ssh/logins.ts';
import type { Session } from '../session/session.ts';
import type { CandidateHost } from './candidates.ts';
import { findEntry, listStrangers } from './existing-cluster.ts';
import type { InitOptions } from './init-options.ts';
import type { Link } from './links.ts';
import { isDriverName } from './sbd/changes.ts';
import { readSbdConfiguration, usesSbd } from './sbd/cluster.ts';
import { inspectSbdHosts, type SbdHost } from './sbd/hosts.ts';

export interface Comparison {
  readonly options: InitOptions;
  /** The named hosts, in the order of `links`. */
  readonly hosts: readonly CandidateHost[];
  readonly links: readonly Link[];
  /** One of these hosts, which has the cluster, and its CIB. */
  readonly member: CandidateHost;
  readonly cib: XmlElement;
}

/** A part that the command does not name may have been added later, and is no difference. */
export async function listDifferences(session: Session, comparison: Comparison): Promise<readonly string[]> {
  const { member, hosts } = comparison;
  const { document } = parseDocument(member.facts.configuration);

  const strangers = await listStrangers(session, member, hosts);
  if (strangers.includes(member)) return [`${member.name} is not in its corosync.conf`];

  return [
    strangers.length > 0 &&
      `the cluster of ${member.name} lacks ${listNames(strangers)}; there, "crm cluster join -c ${member.name}" adds a host`,
    compareNodes(document, comparison),
    compareName(document, comparison),
    compareLinks(document, comparison),
    compareQuorumDevice(document, comparison),
    compareTimes(document, comparison.options),
    await compareSbdSettings(session, comparison),
  ].filter(text => typeof text === 'string');
}

/** The last steps of `init` change the CIB. */
export const listMissingSteps = (comparison: Comparison): readonly string[] =>
  [compareFencing(comparison), compareAdminAddress(comparison)].filter(text => text !== undefined);

function compareNodes(document: Section, { hosts }: Comparison): string | undefined {
  // Without -N, the other hosts join by commands of their own.
  if (hosts.length === 1) return undefined;

  const namedNodes = hosts.map(host => findEntry(document, host)?.name);
  const others = readNodes(document).filter(({ name }) => !namedNodes.includes(name));
  if (others.length === 0) return undefined;
  return `the cluster also has ${listNames(others)}; name each node with -N, or take one out with "crm cluster remove NODE"`;
}

function compareName(document: Section, { options }: Comparison): string | undefined {
  const name = findValue(document, 'totem.cluster_name');
  if (name === options.clusterName) return undefined;
  return `the cluster has the name ${name}, not ${options.clusterName}; give that name with -n`;
}

function compareLinks(document: Section, { options, hosts, links }: Comparison): string | undefined {
  const isChosen = options.interfaces.length > 0 || options.usesIpv6;
  const hasLinks = hosts.every((host, i) => {
    const addresses = [...(findEntry(document, host)?.addresses.values() ?? [])];
    return addresses.length === 0 || links.every(link => addresses.includes(link[i] ?? ''));
  });
  if (!isChosen || hasLinks) return undefined;
  return 'the cluster uses other networks; "crm corosync link add" adds one';
}

function compareQuorumDevice(document: Section, { options }: Comparison): string | undefined {
  const device = options.quorumDevice;
  if (device === undefined) return undefined;

  const wanted = setQuorumDevice(document, { ...device, host: splitDestination(device.host).host });
  if (formatQuorumDevice(wanted) === formatQuorumDevice(document)) return undefined;
  return `the cluster lacks this quorum device; "crm cluster init qdevice --qnetd-hostname ${device.host}" sets it up`;
}

export function compareTimes(document: Section, { timing }: InitOptions): string | undefined {
  const isFast = formatDocument(applyTiming(document, 'fast')) === formatDocument(document);
  if (timing !== 'fast' || isFast) return undefined;
  return '--fast does not change the times of an existing cluster; "crm cluster timing fast" does';
}

const OTHER_SBD = 'the cluster does not fence with these devices of sbd; "crm cluster init sbd" sets them up';

async function compareSbdSettings(
  session: Session,
  { options: { sbd }, member }: Comparison,
): Promise<string | undefined> {
  if (sbd === undefined) return undefined;
  const hosts = await inspectSbdHosts(session, [member]);
  if (isExpectedFailure(hosts)) return hosts.message;

  const { watchdog, disks } = sbd;
  const hasWatchdog = (host: SbdHost): boolean =>
    watchdog === undefined || getWatchdog(host) === (isDriverName(watchdog) ? '/dev/watchdog' : watchdog);
  const isSame = hosts.every(
    host => host.isEnabled && hasWatchdog(host) && isDeepStrictEqual(host.settings.disks, disks),
  );
  return isSame ? undefined : OTHER_SBD;
}

function compareFencing({ options: { sbd }, cib }: Comparison): string | undefined {
  return sbd === undefined || usesSbd(readSbdConfiguration(cib), sbd.disks) ? undefined : OTHER_SBD;
}

function compareAdminAddress({ options: { adminAddress }, cib }: Comparison): string | undefined {
  if (adminAddress === undefined) return undefined;

  const primitive = readSbdConfiguration(cib).primitives.find(other => attribute(other, 'id') === 'admin-ip');
  if (primitive === undefined)
    return `the cluster has no admin-ip; "crm configure primitive admin-ip IPaddr2 ip=${adminAddress}" creates it`;

  const hasAddress = [...walk(primitive)].some(
    pair => attribute(pair, 'name') === 'ip' && attribute(pair, 'value') === adminAddress,
  );
  if (hasAddress) return undefined;
  return `admin-ip has another address; "crm resource param admin-ip set ip ${adminAddress}" changes it`;
}
