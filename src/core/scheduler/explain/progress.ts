/** The steps of a resource from its present state to its planned one, and the causes that delay or prevent them. */
import { hasLeftCleanly, isMarkedAsLeftOut } from '../../cib/node-state.ts';
import { isMigration, isPending } from '../../operation-history/operation-record.ts';
import {
  endsWithFailure,
  isFailureOld,
  listRecords,
  listUnprobedNodes,
} from '../../status/history/doubts.ts';
import { isMinority } from '../../status/unreachable-nodes.ts';
import { attribute } from '../../xml/element.ts';
import type { Action } from '../model/action.ts';
import { is } from '../model/action-state.ts';
import { ACTION } from '../model/flags.ts';
import type { Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import { getTopResource } from '../model/tree.ts';
import { findHolder, listProbingNodes } from './blocking-actions.ts';
import { explainDemand } from './demand.ts';
import { failedOperationReasons } from './failure-reasons.ts';
import { fencingObstacles } from './fencing-obstacles.ts';
import { startInquiry } from './inquiry.ts';
import { awaitedFencingReasons, nodeStateReasons } from './node-reasons.ts';
import { explainImpossible } from './obstacles.ts';
import { getActionRef } from './orders.ts';
import { getNames, getPlannedNode } from './plan-queries.ts';
import { unmanagedReason } from './policy-reasons.ts';
import { notPromotedReasons } from './promotion-reasons.ts';
import type { Reason } from './reason.ts';
import { isBusy, isChange, isFencing, isStalled, listAwaited, listNodesToUnfence } from './waits.ts';

/** A field is absent if it does not apply. */
export interface Progress {
  /** The cluster neither stops nor starts the resource until an administrator acts. */
  readonly isBlocked?: true;
  /** The resource is active, and stays where it is. */
  readonly isUnmanaged?: true;
  readonly hasFailed?: true;
  readonly pending?: { readonly operation: string; readonly node: string };
  /** The resource counts as active only because its failure is ignored. */
  readonly isFailureIgnored?: true;
  /** Or because its failure has expired. */
  readonly isFailureExpired?: true;
  /** The resource need not be active on all of its nodes. */
  readonly isUncertain?: true;
  /** The resource counts as stopped, but its probes are running on these nodes. */
  readonly probing?: readonly string[];
  /** An unmanaged instance counts as stopped, but these nodes have not probed it. */
  readonly unprobed?: readonly string[];
  /** The partition has no quorum, so nodes outside it may run the resource, also ones that its CIB lacks. */
  readonly isInMinority?: true;
  /** The partition starts resources nevertheless. */
  readonly ignoresQuorum?: true;
  /** The resource stops and starts again on its node. */
  readonly restarts?: true;
  /** The resource must stop, but its stop never begins. */
  readonly cannotStop?: true;
  /** The nodes whose fencing comes first. */
  readonly fencing?: { readonly nodes: readonly string[]; readonly isPossible: boolean };
  /** The nodes whose unfencing comes first. */
  readonly unfencing?: readonly string[];
  /** The nodes whose join comes first. */
  readonly joining?: readonly string[];
  /** The present and the next role, for an instance of a promotable clone. */
  readonly promotion?: { readonly isPromoted: boolean; readonly willBePromoted: boolean };
}

const isImpossible = (action: Action): boolean => !is(action, ACTION.runnable) || isStalled(action);

const listRequired = ({ actions }: Resource, task: string): readonly Action[] =>
  actions.filter(
    action => action.task === task && !is(action, ACTION.optional) && !is(action, ACTION.pseudo),
  );

const findRequired = (resource: Resource, task: string): Action | undefined =>
  listRequired(resource, task)[0];

const listFencedNodes = (actions: readonly Action[]): readonly Node[] =>
  actions.filter(isFencing).flatMap(({ node }) => node ?? []);

/** The fencing of a node that nothing can fence. */
const isHopeless = (action: Action): boolean =>
  listFencedNodes([action]).some(node => fencingObstacles(node).length > 0);

/** The nodes for whose join the controller delays a change into an exclusive role. Other changes wait some seconds at most. */
function listJoiningNodes(resource: Resource): readonly Node[] {
  const { actions, cluster } = resource;
  const changes = actions.filter(
    action => isChange(action) && is(action, ACTION.inGraph) && !is(action, ACTION.optional),
  );
  const isClone = getTopResource(resource).kind === 'clone';
  const isExclusive = changes.some(({ task }) => task === 'promote' || (task === 'start' && !isClone));
  if (!isExclusive) return [];
  return cluster.nodes.filter(({ pending, kind, status: { nodeState } }) => {
    if (!pending || kind !== 'cluster' || nodeState === undefined) return false;
    if (isMarkedAsLeftOut(nodeState)) return false;

    const isUnknown = attribute(nodeState, 'expected') === undefined && cluster.status.options.fencingEnabled;
    return attribute(nodeState, 'crmd') === 'online' || isUnknown;
  });
}

export function getProgress(resource: Resource): Progress {
  const { flags, status, activeOn } = resource;
  const { pendingAction: operation = '', pendingNode } = status;
  const stop = flags.managed ? findRequired(resource, 'stop') : undefined;
  const cannotStop = stop !== undefined && isImpossible(stop) && !activeOn.some(node => node.unclean);
  // Between the two steps of a migration, the resource counts as active on both nodes.
  const source = resource.partialMigration?.source;
  const planned = getPlannedNode(resource);
  const awaited = listAwaited(resource);
  const nodes = listFencedNodes(awaited).map(({ name }) => name);
  const joining = getNames(listJoiningNodes(resource));
  const unfencing = listNodesToUnfence(resource);
  return {
    ...(unfencing.length > 0 && { unfencing }),
    ...(joining.length > 0 && { joining }),
    ...(flags.blocked && activeOn.length > 0 && { isBlocked: true }),
    ...(!flags.managed && activeOn.length > 0 && { isUnmanaged: true }),
    ...(flags.failed &&
      activeOn.length > 0 &&
      !isFailureOld(resource.cluster.status, resource.status) && { hasFailed: true }),
    ...getDoubts(resource),
    ...(source?.online && { pending: { operation: 'migrate_to', node: source.name } }),
    ...(isBusy(resource) && pendingNode?.online && { pending: { operation, node: pendingNode.name } }),
    ...(stop !== undefined &&
      !cannotStop &&
      // The failure looks new only until this start has succeeded.
      !(flags.failed && operation === 'start') &&
      listRequired(resource, 'stop').some(({ node }) => node === planned) && { restarts: true }),
    ...(cannotStop && { cannotStop }),
    ...(nodes.length > 0 && { fencing: { nodes, isPossible: !awaited.some(isHopeless) } }),
    ...(getTopResource(resource).flags.promotable && { promotion: getPromotion(resource, planned) }),
  };
}

/** After an interrupted migration, the resource counts as active on both nodes without a proof. */
function hasOpenMigration(resource: Resource): boolean {
  const { activeOn } = resource;
  return (
    activeOn.length > 1 &&
    resource.cluster.nodes.some(node =>
      listRecords(resource.cluster.status, resource.status, node).some(isMigration),
    )
  );
}

/** A node that leaves during a maintenance keeps its last records, even if its host is off. */
const isOnAbsentNode = ({ flags, activeOn }: Resource): boolean =>
  !flags.managed &&
  activeOn.some(
    ({ kind, online, status: { nodeState } }) =>
      !online || (kind === 'cluster' && nodeState !== undefined && hasLeftCleanly(nodeState)),
  );

/** The doubts about the state in the CIB. */
function getDoubts(resource: Resource): Progress {
  const probing = resource.activeOn.length === 0 ? listProbingNodes(resource) : [];
  const { status } = resource.cluster;
  const unprobed = listUnprobedNodes(status, resource.status).map(({ name }) => name);
  const isInMinority = isMinority(status);
  const { failureIgnored, failed } = resource.flags;
  const hasHiddenFailure =
    (failureIgnored || (!failed && resource.activeOn.every(({ online }) => online))) &&
    resource.activeOn.some(node => endsWithFailure(status, resource.status, node.status));
  return {
    ...(hasHiddenFailure && (failureIgnored ? { isFailureIgnored: true } : { isFailureExpired: true })),
    ...((hasOpenMigration(resource) || isOnAbsentNode(resource)) && { isUncertain: true }),
    ...(probing.length > 0 && { probing }),
    ...(unprobed.length > 0 && { unprobed }),
    ...(isInMinority && { isInMinority }),
    ...(isInMinority && status.options.noQuorumPolicy === 'ignore' && { ignoresQuorum: true }),
  };
}

function getPromotion(resource: Resource, planned: Node | undefined): NonNullable<Progress['promotion']> {
  const promote = findRequired(resource, 'promote');
  const isPromoted = resource.role === 'Promoted';
  const isPossible = promote === undefined ? isPromoted : !isImpossible(promote);
  return {
    isPromoted,
    willBePromoted: planned !== undefined && resource.nextRole === 'Promoted' && isPossible,
  };
}

/** The reasons for each field of the progress, the most urgent first. */
export function explainProgress(resource: Resource, progress: Progress): readonly Reason[] {
  if (progress.isBlocked) return [unmanagedReason(resource)];
  const inquiry = startInquiry(resource.cluster);
  const stop = findRequired(resource, 'stop');
  const reasons = [...pendingReasons(resource)];
  if (stop !== undefined && progress.cannotStop) reasons.push(...explainImpossible(inquiry, stop));
  if (stop !== undefined && progress.restarts) reasons.push(...explainDemand(inquiry, stop));
  else if (progress.hasFailed)
    reasons.push(
      ...resource.activeOn.flatMap(node => (node.unclean ? [] : failedOperationReasons(resource, node))),
    );
  reasons.push(
    ...listAwaited(resource).flatMap(awaitedReasons),
    ...(progress.unfencing ?? []).map((node): Reason => ({ kind: 'unfencing-pending', node })),
    ...holderReasons(resource),
    ...listJoiningNodes(resource).flatMap(nodeStateReasons),
  );
  if (progress.promotion?.willBePromoted !== false || getPlannedNode(resource) === undefined) return reasons;
  const promote = resource.nextRole === 'Promoted' ? findRequired(resource, 'promote') : undefined;
  return [...reasons, ...(promote ? explainImpossible(inquiry, promote) : notPromotedReasons(resource))];
}

function awaitedReasons(action: Action): readonly Reason[] {
  const { resource, node } = action;
  if (resource !== undefined)
    return [{ kind: 'waiting', action: getActionRef(action), because: pendingReasons(resource) }];
  return node === undefined ? [] : awaitedFencingReasons(node);
}

/** A resource that is busy itself, or that waits by an ordering, follows the running transition. */
function holderReasons(resource: Resource): readonly Reason[] {
  const holder = isBusy(resource) || listAwaited(resource).length > 0 ? undefined : findHolder(resource);
  if (holder === undefined) return [];
  const { node, record } = holder;
  const { operation = '', operationKey: key, interval, lastChange } = record;
  const action = { key, task: operation, resource: holder.resource, node, interval };
  return [{ kind: 'held', resource: resource.id, action, seconds: getAge(resource, lastChange) }];
}

function pendingReasons(resource: Resource): readonly Reason[] {
  const { id, status } = resource;
  const { pendingAction: operation = '', pendingNode } = status;
  if (!isBusy(resource) || !pendingNode?.online) return [];
  const since = listRecords(resource.cluster.status, status, pendingNode).find(
    record => isPending(record) && record.operation === operation,
  )?.lastChange;
  const seconds = getAge(resource, since);
  return [{ kind: 'pending-operation', resource: id, node: pendingNode.name, operation, seconds }];
}

/** The clock of the node with the record can be ahead. */
const getAge = ({ cluster: { now } }: Resource, since: number | undefined): number | undefined =>
  since === undefined || since > now ? undefined : Math.floor(now - since);
