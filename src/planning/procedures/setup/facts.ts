/** The facts from which the commands of the set-up choose their next step. */

import { isIpAddress } from '../../../core/cluster/node-identity.ts';
import type { Votes } from '../../../core/corosync/votes.ts';
import { findNodeByName } from '../../../core/model/names.ts';
import { isFencedByWatchdog } from '../../../core/scheduler/fence-coverage.ts';
import type { ClusterStatus, ResourceStatus } from '../../../core/status/cluster-status.ts';
import type { ClusterHost, Unit } from './operations.ts';

export interface UnitStates {
  /** A unit that starts or stops is neither active nor stopped. */
  readonly activeUnits: readonly string[];
  readonly stoppedUnits: readonly string[];
  readonly enabledUnits: readonly string[];
}

/** Each field is the result of the probe with its name. */
export interface HostState extends ClusterHost, UnitStates {
  readonly hasDlm: boolean;
  readonly hasResources: boolean;
  readonly votes: Votes | undefined;
  readonly loadedAddresses: readonly string[];
  readonly configuration: string;
}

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

export const isActive = (host: HostState, unit: Unit): boolean => host.activeUnits.includes(unit);

export const isStopped = (host: HostState, unit: Unit): boolean => host.stoppedUnits.includes(unit);

export const hasQuorum = ({ votes }: Pick<Facts, 'votes'>): boolean => votes?.isQuorate === true;

export const listNames = (hosts: readonly { readonly name: string }[]): string =>
  hosts.map(({ name }) => name).join(', ');

/** The present states of these hosts, if they have answered. */
export const selectStates = ({ hosts }: Facts, places: readonly ClusterHost[]): readonly HostState[] =>
  hosts.filter(({ name }) => findNodeByName(places, name) !== undefined);

export const describeSilence = ({ name, reason }: SilentHost): string => `${name} does not answer: ${reason}`;

/** Before its first start, a node without a name in corosync.conf is known only by its address. Its Corosync reports the id. */
export function isOnline({ status, hosts }: Facts, { name }: ClusterHost): boolean {
  if (status?.dc === undefined) return false;
  const ownId = isIpAddress(name) ? findNodeByName(hosts, name)?.votes?.ownId : undefined;
  const node = findNodeByName(status.nodes, name) ?? status.nodes.find(({ id }) => id === ownId?.toString());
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

/** The ids without the numbers of instances. */
export const listIds = (resources: readonly ResourceStatus[]): readonly string[] => [
  ...new Set(resources.map(({ id }) => id.replace(/:\d+$/, ''))),
];

/** Neither `-y` nor `--force` is enough: a provisioning script may run a second time, also while the cluster is stopped. */
export function findErasureProblem(hosts: readonly HostState[]): string | undefined {
  const used = hosts.filter(({ hasResources }) => hasResources);
  return used.length === 0
    ? undefined
    : `a cluster with resources exists on ${listNames(used)}, and only --erase deletes it`;
}

export const listRemoteResets = (status: ClusterStatus): readonly string[] =>
  status.nodes
    .filter(({ kind, online, name }) => kind === 'remote' && online && isFencedByWatchdog(status, name))
    .map(
      ({ name }) =>
        `sbd would reset the remote node ${name} without its connection; put it in standby, and stop pacemaker_remote there first`,
    );
