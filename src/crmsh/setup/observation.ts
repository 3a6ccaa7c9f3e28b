/** The facts from which the commands of the set-up choose their next step. */

import type { Votes } from '../../core/corosync/votes.ts';
import { findNodeByName } from '../../core/model/names.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { parseXml } from '../../core/xml/parse.ts';
import type { Unit } from '../../planning/procedures/setup/operations.ts';
import { hostTime } from '../../system/clock.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { type FactsOf, observeHost } from '../hosts/observe.ts';
import { runOperation } from '../hosts/operations.ts';
import { selectProbes, type UnitStates } from '../hosts/probes.ts';
import type { Session } from '../shell/session.ts';

const PROBES = selectProbes('units', 'hasDlm', 'hasResources', 'votes', 'loadedAddresses', 'configuration');

export type HostState = ClusterHost & UnitStates & Omit<FactsOf<typeof PROBES>, 'units'>;

export interface SilentHost extends ClusterHost {
  readonly reason: string;
}

export interface Facts {
  readonly hosts: readonly HostState[];
  readonly silentHosts: readonly SilentHost[];
  /** Both are from the first host that has them, preferably one with quorum. */
  readonly votes: Votes | undefined;
  readonly status: ClusterStatus | undefined;
}

async function readState(session: Session, { name, host }: ClusterHost): Promise<HostState | SilentHost> {
  const place = { name, ...(host !== undefined && { host }) };
  const { facts, failure } = await observeHost(session, place, PROBES, {
    required: ['units', 'configuration'],
    timeoutSeconds: 40,
  });
  const { units, ...others } = facts;
  return failure === undefined ? { ...place, ...units, ...others } : { ...place, reason: failure };
}

/** `outsider`: the name of a host that joins or leaves. Its view may be that of another cluster. */
export async function observeCluster(
  session: Session,
  places: readonly ClusterHost[],
  outsider?: string,
): Promise<Facts> {
  const states = await Promise.all(places.map(place => readState(session, place)));
  const hosts = states.filter(state => 'votes' in state);
  const sources = hosts
    .filter(({ name }) => name !== outsider)
    .toSorted((left, right) => Number(hasQuorum(right)) - Number(hasQuorum(left)));
  const source = sources.find(host => isActive(host, 'pacemaker'));
  const query = source && (await runOperation(session, source, { kind: 'read-cib' }, { timeoutSeconds: 30 }));
  const parsed = query?.status === 0 ? parseXml(query.output) : undefined;
  return {
    hosts,
    silentHosts: states.filter(state => 'reason' in state),
    votes: sources.find(({ votes }) => votes !== undefined)?.votes,
    status: parsed?.ok ? readClusterStatus({ cib: parsed.root, ...hostTime() }) : undefined,
  };
}

/** For a command that continues without a silent host, and judges it by the CIB. One lost answer must not decide that. */
export async function observeWithRetry(
  session: Session,
  places: readonly ClusterHost[],
  outsider?: string,
): Promise<Facts> {
  const first = await observeCluster(session, places, outsider);
  if (first.silentHosts.length === 0) return first;
  const second = await observeCluster(session, places, outsider);
  const countAnswers = ({ hosts, status }: Facts): number => hosts.length + Number(status !== undefined);
  return countAnswers(second) < countAnswers(first) ? first : second;
}

export const isActive = (host: HostState, unit: Unit): boolean => host.activeUnits.includes(unit);
export const isStopped = (host: HostState, unit: Unit): boolean => host.stoppedUnits.includes(unit);
export const hasQuorum = ({ votes }: Pick<Facts, 'votes'>): boolean => votes?.isQuorate === true;

export const listNames = (hosts: readonly { readonly name: string }[]): string =>
  hosts.map(({ name }) => name).join(', ');

/** The present states of these hosts, if they have answered. */
export const selectStates = ({ hosts }: Facts, places: readonly ClusterHost[]): readonly HostState[] =>
  hosts.filter(({ name }) => findNodeByName(places, name) !== undefined);

export const describeSilence = ({ name, reason }: SilentHost): string => `${name} does not answer: ${reason}`;

export function isOnline({ status }: Facts, { name }: ClusterHost): boolean {
  const node = status?.dc && findNodeByName(status.nodes, name);
  return node?.online === true && !node.pending && !node.unclean;
}

/** The active resources of these nodes, or of all, without the fence devices. */
export const listServices = ({ status }: Facts, hosts?: readonly ClusterHost[]): readonly ResourceStatus[] =>
  (status?.nodes ?? [])
    .filter(({ name }) => hosts === undefined || findNodeByName(hosts, name) !== undefined)
    .flatMap(({ activeResources }) => activeResources.filter(({ flags }) => !flags.fenceDevice));

/** The services that continue when Pacemaker stops. */
export const listUnmanaged = (facts: Facts, hosts: readonly ClusterHost[]): readonly ResourceStatus[] =>
  listServices(facts, hosts).filter(({ flags }) => !flags.managed || flags.blocked);

/** Without the numbers of instances. */
export const listIds = (resources: readonly ResourceStatus[]): readonly string[] => [
  ...new Set(resources.map(({ id }) => id.replace(/:\d+$/, ''))),
];
