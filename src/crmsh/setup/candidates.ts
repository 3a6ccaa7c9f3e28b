/** Hosts that may become nodes: their facts, and whether they can form a cluster. */

import { type Failure, failWithAny } from '../../core/base/failure.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { parseDocument } from '../../core/corosync/document.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { isLoopback } from '../../observation/addresses.ts';
import { type ClockOffset, findClockDifference } from '../../observation/clock-offset.ts';
import { type FactsOf, observeHost } from '../../observation/observe.ts';
import { selectProbes } from '../../observation/probes.ts';
import { type Facts, isOnline, listNames } from '../../planning/procedures/setup/facts.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import type { Session } from '../session/session.ts';

const PROBES = selectProbes(
  'name',
  'connection',
  'addresses',
  'programs',
  'units',
  'version',
  'platform',
  'configuration',
);

export type HostFacts = FactsOf<typeof PROBES>;

/** A host that may become a node. */
export interface CandidateHost extends ClusterHost {
  readonly facts: HostFacts;
  readonly clockOffset: ClockOffset;
}

/** Reads the facts of this host (`undefined`) and others. */
export async function inspectHosts(
  session: Session,
  targets: readonly (string | undefined)[],
): Promise<readonly CandidateHost[] | Failure> {
  const problems: string[] = [];
  const hosts = await Promise.all(
    targets.map(async target => {
      const node = { name: target ?? 'this host', ...(target === undefined ? {} : { host: target }) };
      const { facts, failure, clockOffset } = await observeHost(session, node, PROBES, {
        timeoutSeconds: 30,
      });
      if (failure !== undefined) problems.push(`${node.name}: ${failure}`);
      return { ...node, name: facts.name, facts, clockOffset };
    }),
  );
  return failWithAny(problems) ?? hosts;
}

/** Checks that the hosts can form a cluster. Prints everything that prevents it. */
export function checkHosts(session: Session, hosts: readonly CandidateHost[]): boolean {
  let ok = true;
  const [first] = hosts;
  for (const [index, { name, facts, clockOffset }] of hosts.entries()) {
    const missing = ['systemctl', 'corosync', 'pacemakerd'].filter(
      program => !facts.programs.includes(program),
    );
    if (missing.length > 0) ok = session.error(`${name}: not installed: ${missing.join(', ')}`);
    if (hosts.findIndex(host => isSameNodeName(host.name, name)) < index) {
      ok = session.error(`two hosts have the name ${name}; change one with "hostnamectl hostname NAME"`);
    }
    if (first === undefined || missing.length > 0) continue;
    if (facts.version !== first.facts.version) {
      session.warn(`${name} has ${facts.version}, ${first.name} has ${first.facts.version}`);
    }
    const difference = findClockDifference(clockOffset, first.clockOffset);
    if (difference !== undefined) {
      session.warn(`the clocks of ${name} and ${first.name} differ by ${difference} s; use NTP`);
    }
  }
  return ok;
}

/** The packages of some distributions contain a configuration for one node that only uses loopback. */
export const isConfigured = ({ configuration }: Pick<HostFacts, 'configuration'>): boolean =>
  readNodes(parseDocument(configuration).document).some(
    ({ addresses }) => ![...addresses.values()].every(isLoopback),
  );

export function printOnlineNodes(session: Session, facts: Facts): void {
  const nodes = facts.status?.nodes.filter(node => isOnline(facts, node)) ?? [];
  session.writeLine(`The cluster runs. Online: ${listNames(nodes)}`);
}

/** Asks before hosts leave a cluster that somebody has configured. */
export async function confirmReplacement(
  session: Session,
  hosts: readonly CandidateHost[],
): Promise<boolean> {
  for (const { name, facts } of hosts) {
    const nodes = readNodes(parseDocument(facts.configuration).document);
    if (!isConfigured(facts)) continue;
    const names = nodes.map(node => node.name).join(', ');
    session.warn(`${name} is already part of a cluster (${names})`);
    if (
      !(await session.confirm(`Stop the services of the cluster on ${name} and use the host for the new one`))
    ) {
      return session.error(`${name} stays in its cluster; nothing was changed`);
    }
  }
  return true;
}
