/** Simulates the loss of nodes and tickets, and nodes in standby. */

import { countVotesWithout } from '../health/quorum.ts';
import { listRows } from '../health/rows.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { NO_INJECTIONS } from '../injection/inject.ts';
import { OCF } from '../model/operation-status.ts';
import { applyEdit } from '../scheduler/explain/edit.ts';
import type { ScheduleInput } from '../scheduler/schedule.ts';
import type { ClusterStatus, NodeStatus } from '../status/cluster-status.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import type { XmlElement } from '../xml/element.ts';
import { type SettledCluster, settle } from './settle.ts';
import { injectChanges } from './simulate.ts';
import { assumeFailingStarts } from './unready-nodes.ts';

export interface Assumptions {
  /** These nodes fail at the same time. */
  readonly lostNodes: readonly string[];
  readonly standbyNodes: readonly string[];
  readonly revokedTickets: readonly string[];
  /** These primitives fail on each node where they are active; `db@node1` only on that one. */
  readonly failedResources: readonly string[];
}

const NO_ASSUMPTIONS: Assumptions = {
  lostNodes: [],
  standbyNodes: [],
  revokedTickets: [],
  failedResources: [],
};

/** Simulates the recovery until the cluster has nothing more to do. */
export function simulateAssumptions(input: ScheduleInput, assumptions: Partial<Assumptions>): SettledCluster {
  const status = readClusterStatus(input);
  return settle({ ...input, cib: assumeFailingStarts(status, applyAssumptions(status, assumptions)) });
}

/** The CIB after the assumed events, before the recovery. */
export function applyAssumptions(status: ClusterStatus, assumptions: Partial<Assumptions>): XmlElement {
  const { revokedTickets, failedResources, ...nodes } = { ...NO_ASSUMPTIONS, ...assumptions };
  const findNode = (name: string) => status.nodeByName.get(name) ?? [];
  const {
    cluster = [],
    remote = [],
    guest = [],
  } = Object.groupBy(nodes.lostNodes.flatMap(findNode), ({ kind }) => kind);
  const lostNodes = cluster.map(({ name }) => name);
  // A lost remote node shows as a failed connection, which cannot start again. A guest is restarted.
  const draft = new CibDraft(remote.reduce(stopConnection, status.cib));
  for (const { name } of nodes.standbyNodes.flatMap(findNode))
    draft.setTransientAttribute(name, 'standby', 'on');
  const injections = {
    ...NO_INJECTIONS,
    ...(lostNodes.length > 0 && !countVotesWithout(status, lostNodes).isQuorate && { quorum: false }),
    [status.options.fencingEnabled ? 'nodesFailed' : 'nodesDown']: lostNodes,
    ticketsRevoked: revokedTickets,
    operations: [
      ...failedResources.flatMap(id => listFailedMonitors(status, id)),
      ...[...remote, ...guest].flatMap(({ name, connection }) =>
        (connection?.activeOn ?? []).map(holder => formatFailedMonitor(status, name, holder.name)),
      ),
    ],
  };
  return injectChanges(status, {
    cib: draft.toCib(),
    injections,
    currentTime: status.now,
    hasParameters: true,
  }).cib;
}

const stopConnection = (cib: XmlElement, { name }: NodeStatus): XmlElement =>
  applyEdit(cib, { kind: 'set-meta', resource: name, name: 'target-role', value: 'Stopped' }) ?? cib;

/** A misspelt name would give the answer that nothing happens. */
export function checkAssumptions(
  status: ClusterStatus,
  assumptions: Partial<Assumptions>,
): readonly { readonly object: string; readonly message: string }[] {
  const { lostNodes, standbyNodes, revokedTickets, failedResources } = { ...NO_ASSUMPTIONS, ...assumptions };
  const findUnknown = (term: string, names: readonly string[], knownNames: readonly string[]) =>
    names
      .filter(name => !knownNames.includes(name))
      .map(object => ({ object, message: `there is no ${term} ${object}` }));
  return [
    ...findUnknown('node', [...lostNodes, ...standbyNodes], [...status.nodeByName.keys()]),
    ...findUnknown(
      'ticket',
      revokedTickets,
      status.tickets.map(({ id }) => id),
    ),
    ...findUnknown(
      'resource',
      failedResources,
      listRows(status).map(({ id }) => id),
    ),
  ];
}

/** The configured monitor fails, so that its `on-fail` applies. */
function listFailedMonitors(status: ClusterStatus, failure: string): readonly string[] {
  const [id = '', onlyNode] = failure.split('@');
  const nodes = onlyNode ? [onlyNode] : Object.keys(listRows(status).find(row => row.id === id)?.cells ?? {});
  return nodes.map(node => formatFailedMonitor(status, id, node));
}

function formatFailedMonitor(status: ClusterStatus, id: string, node: string): string {
  const history = status.nodeHistories.get(node)?.resources.find(resource => resource.id === id);
  const interval = history?.records.findLast(record => record.interval > 0)?.interval ?? 0;
  return `${id}_monitor_${interval}@${node}=${OCF.unknownError}`;
}

export interface NodeLoss {
  readonly nodes: readonly string[];
  /** Resources that should run and do not, after the cluster has recovered. */
  readonly inactive: readonly string[];
  /** The services and primaries that work now, would stay down, and are not pinned; absent if there is none. */
  readonly exposed?: readonly string[];
  /** The clones whose primary is one of them; absent if there is none. */
  readonly primaries?: readonly string[];
  /** The exposed services for which the checks of the other nodes have found an obstacle. */
  readonly unready?: readonly { readonly name: string; readonly reason: string }[];
  /** Why the first of the others would stay down, else the first of all. */
  readonly causes?: readonly string[];
  /** The services that would stay down, too, but have `accept-no-failover`; absent if there is none. */
  readonly accepted?: readonly { readonly name: string; readonly reason: string }[];
  /** Sentences on missing quorum and impossible fencing; absent if there is neither. */
  readonly obstacles?: readonly string[];
  /** Services that depend on an attempt of `self-heal` on a node where they have failed; absent if there is none. */
  readonly retried?: readonly string[];
  /** Promotable clones that have yet to start. The result holds if their agents let each instance become the primary. */
  readonly unscored?: readonly string[];
  /** No service is exposed once the instances that are just starting have had their first monitors. */
  readonly isTemporary?: true;
}
