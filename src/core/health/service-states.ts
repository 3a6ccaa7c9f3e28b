/**
 * The one state of each top-level resource, for all tools, the page, the metrics and the procedures. The main resource and each
 * separate address of a service have their own: `whole-service.ts` lists them.
 * `cib/service-notes.ts` has the facts that the operation history lacks. Invariants:
 *
 * 1. A service runs only by results: a start or a promotion that is planned or pending counts for nothing.
 * 2. A service that does not run is down, unless the configuration or a note of the DC shows that this is intended.
 */

import { memoize } from '../base/memoize.ts';
import { type Instant, instant } from '../base/time.ts';
import { getBoot, readIncarnation } from '../cib/incarnations.ts';
import { hasLeftCleanly, isDownWithoutHistory } from '../cib/node-state.ts';
import { isRunOn, listDeletedCrashes, type Probation, readServiceNotes } from '../cib/service-notes.ts';
import { hashText } from '../events/record.ts';
import { findResourceHistory } from '../operation-history/node-history.ts';
import { isPending, isProbe, type OperationRecord } from '../operation-history/operation-record.ts';
import { listFoundCopies } from '../report/status/found-copies.ts';
import { getDisplayId, isImplicitConnection } from '../report/status/resource-properties.ts';
import { listOutages } from '../report/status/retries.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { findPlacedResource, getPlaceId, getServiceId } from '../status/healing-settings.ts';
import { endsWithFailure, listUnprobedNodes } from '../status/history/doubts.ts';
import { listUnreachableNodes } from '../status/unreachable-nodes.ts';
import { listCutOffAddresses } from './carriers.ts';
import {
  type Copy,
  findStartTime,
  isBlockedByStop,
  isWorkingCopy,
  listCopies,
  listLeaves,
} from './copies.ts';
import { isIdleDevice, isMeantToBeStopped, needsPrimary } from './expectations.ts';
import { hasCurrentNotes, indexUnstable, isCopyAt } from './probations.ts';
import { findAwaitedTicket } from './tickets.ts';
import { toPrimary } from './ties.ts';

export const SERVICE_STATES = ['running', 'changing', 'unstable', 'down', 'unknown', 'off'] as const;

export interface ServiceState {
  readonly id: string;
  /**
   * `changing`: the cluster moves, restarts, starts or probes it, and no fault is the reason. `unstable`: it is started, but has failed again
   * soon after a start. `unknown`: it may run on a node that is lost or has left in maintenance, or in another partition. `off`: it is not meant to run here.
   */
  readonly state: (typeof SERVICE_STATES)[number];
  readonly since: Instant | undefined;
  /** The primitives that do not serve, or are unstable. */
  readonly parts: readonly string[];
  /** The `parts` that have started, while others are missing. */
  readonly unstableParts: readonly string[];
  /** Its replicas work, and only a primary is missing. */
  readonly lacksPrimary: boolean;
  /** No client depends on it. */
  readonly isFenceDevice: boolean;
}

/** The copies of a service, and the primitives of which it needs one each. */
export interface Supply {
  readonly top: ResourceStatus;
  readonly copies: readonly Copy[];
  readonly needed: readonly ResourceStatus[];
  readonly needsPrimary: boolean;
}

const listServingLeaves = (top: ResourceStatus): readonly ResourceStatus[] =>
  top.bundle?.replicas.map(({ container, child = container }) => child) ?? listLeaves(top);

export const listSupplies = memoize((status: ClusterStatus): readonly Supply[] =>
  status.resources
    .filter(top => !top.flags.removed && !isImplicitConnection(top))
    .map(top => {
      const needed = listServingLeaves(top).filter(
        leaf =>
          !status.options.stopAll &&
          !isMeantToBeStopped(status, leaf) &&
          !findAwaitedTicket(status, leaf) &&
          !isIdleDevice(status, leaf),
      );
      return {
        top,
        needed,
        copies: needed.flatMap(leaf => listCopies(status, leaf)),
        needsPrimary: needsPrimary(status, top),
      };
    }),
);

type Gap = Pick<ServiceState, 'parts' | 'lacksPrimary'>;

/** The missing parts of the service if it has only the copies that pass the test. */
export function findGap(
  { top, needed, copies, needsPrimary }: Supply,
  counts: (copy: Copy) => boolean,
): Gap | undefined {
  const counted = copies.filter(counts);
  const present = new Set(counted.map(({ resource }) => getDisplayId(resource)));
  const ids = [...new Set(needed.map(getDisplayId))];
  // Each replica of a bundle has its own ids, and one replica is enough.
  const parts = top.bundle !== undefined && present.size > 0 ? [] : ids.filter(id => !present.has(id));
  if (parts.length > 0) return { parts, lacksPrimary: false };
  if (!needsPrimary) return undefined;
  const primaries = new Set(
    counted.flatMap(({ resource, isPrimary }) => (isPrimary ? getDisplayId(resource) : [])),
  );
  // All members of a group are promoted. The instances of a unique clone have several ids, too, but need only one primary.
  const hasPrimary = needed.some(({ flags }) => flags.unique)
    ? primaries.size > 0
    : primaries.size === ids.length;
  return hasPrimary ? undefined : { parts: ids.filter(id => !primaries.has(id)), lacksPrimary: true };
}

/** Without management, the scheduler takes "not running" for a stop. */
const wasFoundDead = (status: ClusterStatus, leaf: ResourceStatus): boolean =>
  !leaf.flags.managed &&
  leaf.activeOn.length === 0 &&
  status.nodes.some(node => endsWithFailure(status, leaf, node));

export const hasFault = (status: ClusterStatus, { top, needed, copies }: Supply): boolean =>
  needed.some(leaf => wasFoundDead(status, leaf)) ||
  copies.some(({ condition }) => condition === 'failed' || condition === 'lost') ||
  listDeletedCrashes(status.cib)
    .flatMap(({ resource }) => findPlacedResource(status, resource) ?? [])
    .some(resource => getServiceId(resource) === top.id);

/** `isSimulated`: the status is the end of a simulation, which has no other partition and no DC that keeps the notes. */
export function judgeServices(
  status: ClusterStatus,
  { isSimulated = false } = {},
): ReadonlyMap<string, ServiceState> {
  return new Map(
    listSupplies(status).map(supply => {
      const { id } = supply.top;
      const {
        state,
        since,
        parts = [],
        unstableParts = [],
        lacksPrimary = false,
      } = judgeService(status, supply, { isSimulated });
      const isFenceDevice = listLeaves(supply.top).every(({ flags }) => flags.fenceDevice);
      return [
        id,
        {
          id,
          state,
          since: since ? instant(since) : undefined,
          parts,
          unstableParts,
          lacksPrimary,
          isFenceDevice,
        },
      ];
    }),
  );
}

type Verdict = Pick<ServiceState, 'state'> &
  Partial<Gap & Pick<ServiceState, 'unstableParts'>> & { readonly since?: number | undefined };

function judgeService(
  status: ClusterStatus,
  supply: Supply,
  { isSimulated }: { readonly isSimulated: boolean },
): Verdict {
  if (supply.needed.length === 0) return { state: outlastsRequest(status, supply) ? 'running' : 'off' };
  const missing = findGap(supply, isWorkingCopy);
  const instability = isSimulated ? undefined : judgeStability(status, supply);
  const doubt = isSimulated || missing !== undefined ? undefined : judgeReach(status, supply);
  if (missing === undefined)
    return doubt ?? instability ?? { state: 'running', since: findRunTime(status, supply) };
  // An unstable member does not count as well while the next one starts.
  const unstableParts = instability?.parts?.filter(part => !missing.parts.includes(part)) ?? [];
  const gap = { ...missing, parts: [...missing.parts, ...unstableParts], unstableParts };
  const since = findDownTime(status, supply.top.id);
  const mayRunOnLostNode =
    findGap(supply, copy => isWorkingCopy(copy) || copy.condition === 'lost') === undefined;
  if (mayRunOnLostNode) return { ...gap, state: 'unknown', since };
  if (isSimulated) return { ...gap, state: 'down' };
  if (listUnreachableNodes(status).length > 0 || isBeforeJoin(status)) return { ...gap, state: 'unknown' };
  if (hasOnlyFailedToStop(status, supply)) return { ...gap, state: 'unknown', since };
  if (hasFault(status, supply)) return { ...gap, state: 'down', since };
  return judgeFaultlessGap(status, supply, gap);
}

/** A part is missing, and no result shows a fault: the service is being changed, has no node, or only lacks its operation history. */
function judgeFaultlessGap(status: ClusterStatus, supply: Supply, gap: Gap): Verdict {
  const { id } = supply.top;
  const since = findDownTime(status, id);
  if (awaitsProbeAfterStop(status, id)) return { ...gap, state: 'unknown', since };
  const isUnreported = findUnreportedNode(status, supply.needed) !== undefined;
  const looping = listLoopingParts(status, id);
  if (looping.length > 0 && !isUnreported)
    return lacksOnlyHistory(status, supply)
      ? { state: 'unstable', parts: looping, since: judgeStability(status, supply)?.since }
      : { ...gap, state: 'down', since };
  if (isUnprobed(status, supply) || isUnreported)
    // No probe follows the cleanup of an unmanaged clone, so its outage stays the last fact.
    return hasNotedOutage(status, id) ? { ...gap, state: 'down', since } : { ...gap, state: 'unknown' };
  const state = awaitsFirstReport(status, supply) ? 'unknown' : 'down';
  return { ...gap, ...(findIntendedChange(status, supply) ?? { state, since }) };
}

function findIntendedChange(status: ClusterStatus, supply: Supply): Verdict | undefined {
  if (isClusterStopping(status)) return undefined;
  const { id } = supply.top;
  if (!hasCurrentNotes(status) && !isHandedOver(status, id))
    return looksIntended(status, supply) ? { state: 'changing' } : undefined;
  const { changing, down } = readServiceNotes(status.cib);
  // The DC notes a cleanup a moment later. During a fault, the service can also have been stopped since the last notes.
  const isCalm = down.size === 0 && !status.nodes.some(({ unclean }) => unclean);
  const isIntended =
    changing.has(id) ||
    (!down.has(id) && (wasOff(status, supply) || (isCalm && awaitsProbe(status, supply))));
  return isIntended ? { state: 'changing', since: changing.get(id) } : undefined;
}

/** The notes count only for this time: without a successor that runs its scheduler, they would hide the outage for ever. */
const HANDOVER_MS = 60_000;

/** A DC that shuts down stops its services, and can leave their starts to its successor. */
function isHandedOver({ cib, nodes, now }: ClusterStatus, id: string): boolean {
  const { dc, changing } = readServiceNotes(cib);
  const since = changing.get(id);
  if (since === undefined || Math.abs(now - since) >= HANDOVER_MS) return false;
  if (nodes.some(({ unclean }) => unclean)) return false;
  const { shutdown = false, nodeState } = nodes.find(({ name }) => name === dc) ?? {};
  return shutdown || (nodeState !== undefined && hasLeftCleanly(nodeState));
}

/** The cluster stops no unmanaged service, even with `target-role=Stopped`. */
function outlastsRequest(status: ClusterStatus, supply: Supply): boolean {
  const needed = listServingLeaves(supply.top);
  const copies = needed.flatMap(leaf => (leaf.flags.managed ? [] : listCopies(status, leaf)));
  return (
    copies.length > 0 &&
    findGap({ ...supply, needed, copies }, copy => isWorkingCopy(copy) && !isLeftBehind(copy)) === undefined
  );
}

/** No node is left to start a service again. One whose `pacemakerd` has exited is pending while its Corosync runs. */
const isClusterStopping = ({ nodes }: ClusterStatus): boolean =>
  nodes.every(({ kind, online, pending, shutdown }) => kind !== 'cluster' || !online || pending || shutdown);

/** A node keeps its unmanaged services over a restart of the cluster software, and its join deletes their operation history. */
export const findUnreportedNode = (
  status: ClusterStatus,
  leaves: readonly ResourceStatus[],
): NodeStatus | undefined =>
  leaves.every(({ flags }) => flags.managed)
    ? undefined
    : status.nodes.find(({ kind, pending }) => kind === 'cluster' && pending);

/** The ids of the parts that are not meant to run: the whole service, some of its members, or its primary. */
export function listOffParts({ top, needed, needsPrimary }: Supply): readonly string[] {
  if (needed.length === 0) return [top.id];
  const neededIds = new Set(needed.map(getDisplayId));
  const members = top.bundle
    ? []
    : listLeaves(top)
        .map(getDisplayId)
        .filter(id => !neededIds.has(id));
  const isDemoted = !needsPrimary && (top.flags.promotable || (top.bundle?.promotedMax ?? 0) > 0);
  return isDemoted ? [...members, toPrimary(top.id)] : members;
}

/** Each missing part of the service was not meant to run at the last transition. */
export function wasOff({ cib }: ClusterStatus, supply: Supply): boolean {
  const { off } = readServiceNotes(cib);
  if (off.has(supply.top.id)) return true;
  const gap = findGap(supply, isWorkingCopy);
  if (gap === undefined) return false;
  return gap.lacksPrimary ? off.has(toPrimary(supply.top.id)) : gap.parts.every(id => off.has(id));
}

/** A node that leaves during a maintenance keeps its services. The cluster cannot tell whether they still run. */
export function isLeftBehind({ node, resource: { flags } }: Copy): boolean {
  if (flags.managed || flags.fenceDevice || node.kind !== 'cluster' || node.unclean) return false;
  // A transition need not follow its exit, so the request counts already.
  if (node.shutdown && !flags.blocked) return true;
  // While its Corosync runs, it counts as online.
  return !node.online || (node.nodeState !== undefined && hasLeftCleanly(node.nodeState));
}

/** Until its join, a returning node has the operation history from before its loss. That history ends no outage. */
export const awaitsJoin = ({ cib }: ClusterStatus, { node, resource }: Copy): boolean =>
  node.pending && readServiceNotes(cib).down.has(getServiceId(resource));

/** The doubts about a service whose last results are all good. */
function judgeReach(status: ClusterStatus, supply: Supply): Verdict | undefined {
  const findGapWithout = (test: (copy: Copy) => boolean) =>
    supply.copies.some(test) ? findGap(supply, copy => isWorkingCopy(copy) && !test(copy)) : undefined;
  if (findGapWithout(({ resource }) => listCutOffAddresses(status).has(resource)))
    return { state: 'down', parts: [...new Set(supply.needed.map(getDisplayId))] };
  // A member that a person has started apart from its group does not serve the clients of that group.
  const isSplit = supply.top.kind === 'group' && new Set(supply.copies.map(({ node }) => node)).size > 1;
  const apart =
    isSplit &&
    findGapWithout(({ resource }) => listFoundCopies(status).some(({ part }) => part === resource));
  if (apart)
    return {
      state: 'down',
      parts: [...new Set(supply.needed.map(getDisplayId))],
      since: findDownTime(status, supply.top.id),
    };
  const unwatched = findGapWithout(copy => isLeftBehind(copy) || awaitsJoin(status, copy));
  return unwatched && { ...unwatched, state: 'unknown' };
}

/** A node that has just started has the quorum of its last run in its CIB, and no facts about any node. */
export const isBeforeJoin = ({ quorate, nodes }: ClusterStatus): boolean =>
  quorate && !nodes.some(({ online }) => online);

/** A service that worked until its stop can still serve. The notes show whether it had crashed before. */
function hasOnlyFailedToStop(status: ClusterStatus, supply: Supply): boolean {
  const { down, probations } = readServiceNotes(status.cib);
  const own = probations.filter(({ service }) => service === supply.top.id);
  const isFirstFailure = own.length > 0 && own.every(({ since, at }) => since === at);
  // The DC notes the failed stop a moment after its result, and a probation can stem from a crash that is over.
  const downSince = down.get(supply.top.id) ?? Number.POSITIVE_INFINITY;
  const beginsOutage =
    hasCurrentNotes(status) && hasFault(status, supply) && own.every(({ at }) => at <= downSince);
  if (!isFirstFailure && !beginsOutage) return false;
  return findGap(supply, copy => isWorkingCopy(copy) || isBlockedByStop(status, copy)) === undefined;
}

/** A cleanup has deleted its failed stop, and no probe has shown yet whether it still runs on that node. */
export function awaitsProbeAfterStop(status: ClusterStatus, id: string): boolean {
  return readServiceNotes(status.cib).probations.some(
    ({ service, resource, run, wasBlocked, until }) =>
      service === id &&
      wasBlocked &&
      until === 0 &&
      !hasNewBoot(status) &&
      status.nodes.some(
        node => node.online && isRunOn(run, node.name) && lacksResult(status, node, resource),
      ),
  );
}

/** An unmanaged clone without an operation history may run. */
export const isUnprobed = (status: ClusterStatus, { needed }: Supply): boolean =>
  needed.some(leaf => listUnprobedNodes(status, leaf).length > 0);

const hasNotedOutage = ({ cib }: ClusterStatus, id: string): boolean =>
  readServiceNotes(cib).down.has(id) ||
  readServiceNotes(cib).probations.some(({ service, until }) => service === id && until === 0);

/** Neither a move nor a cleanup ends a crash loop. A single instance of a clone does not count. */
function listLoopingParts(status: ClusterStatus, id: string): readonly string[] {
  const byPart = Map.groupBy(indexUnstable(status).get(id) ?? [], ({ resource }) => resource);
  const maxInstances = status.resourceById.get(id)?.clone?.max ?? Number.POSITIVE_INFINITY;
  const coversAll = (places: readonly Probation[]): boolean =>
    places.length >= maxInstances ||
    status.nodes.every(
      ({ name, online }) => !online || places.some(({ node }) => node === '' || node === name),
    );
  return [...byPart].flatMap(([part, places]) => (coversAll(places) ? part : []));
}

/** A cleanup or a join has deleted its results, and nothing shows that it has ended. */
const lacksOnlyHistory = (status: ClusterStatus, supply: Supply): boolean =>
  !hasNotedOutage(status, supply.top.id) && (isUnprobed(status, supply) || awaitsProbe(status, supply));

/** A fencing ends a boot, too, even if no other one follows. */
const identifyBoot = (cib: ClusterStatus['cib'], { name, nodeState }: NodeStatus): string =>
  isDownWithoutHistory(nodeState) ? '' : (getBoot(readIncarnation(cib, name)) ?? '');

export const identifyBoots = memoize(({ cib, nodes }: ClusterStatus): string =>
  hashText(nodes.flatMap(node => (node.kind === 'cluster' ? identifyBoot(cib, node) : [])).join()).toString(
    36,
  ),
);

/** A host can reboot or be fenced between two transitions. Its services then await their probes as after a cleanup, but have ended. */
export const hasNewBoot = (status: ClusterStatus): boolean =>
  readServiceNotes(status.cib).boots !== identifyBoots(status);

const isPendingProbe = (record: OperationRecord): boolean => isPending(record) && isProbe(record);

function lacksResult({ nodeHistories }: ClusterStatus, { name }: NodeStatus, id: string): boolean {
  const records = findResourceHistory(nodeHistories.get(name), id)?.records;
  return records === undefined || (records.length > 0 && records.every(isPendingProbe));
}

function listNodesWithoutResult(status: ClusterStatus, supply: Supply): readonly NodeStatus[] {
  if (hasPendingChange(supply)) return [];
  const ids = [...new Set(supply.needed.filter(({ flags }) => !flags.bundled).map(getPlaceId))];
  return status.nodes.filter(node => node.kind !== 'guest' && ids.some(id => lacksResult(status, node, id)));
}

/** A cleanup has deleted the operation history of a service that may run. */
export const awaitsProbe = (status: ClusterStatus, supply: Supply): boolean =>
  !hasNewBoot(status) &&
  // A node that joins replaces its history before the DC records its boot.
  listNodesWithoutResult(status, supply).some(({ online, pending }) => online && !pending);

/** A result can be missing for ever, as with `resource-discovery=never`. So it is awaited only while probes run, or before the first one. */
const isProbing = memoize((status: ClusterStatus): boolean => {
  const histories = [...status.nodeHistories.values()].flatMap(({ resources }) => resources);
  return histories.length === 0
    ? status.hasOwnStatus
    : histories.some(({ records }) => records.some(isPendingProbe));
});

/** No DC has seen its end. It can have outlasted a cleanup, or a restart of the cluster software on all nodes. */
export function awaitsFirstReport(status: ClusterStatus, supply: Supply): boolean {
  const { id } = supply.top;
  if (findDownTime(status, id) || isUnprobed(status, supply)) return false;
  // A DC that has not joined yet is new, even if the notes have its name.
  const hasOwnNotes = hasCurrentNotes(status) && !status.dc?.pending;
  if (hasOwnNotes && !hasNotedOutage(status, id)) return awaitsProbe(status, supply);
  return listNodesWithoutResult(status, supply).some(
    ({ online, pending }) => pending || (online && isProbing(status)),
  );
}

/** A clone is stable as long as it has enough stable instances. */
export function judgeStability(status: ClusterStatus, supply: Supply): Verdict | undefined {
  const unstable = indexUnstable(status).get(supply.top.id);
  if (unstable === undefined) return undefined;
  const gap = findGap(supply, copy => isWorkingCopy(copy) && !unstable.some(place => isCopyAt(copy, place)));
  return (
    gap && { state: 'unstable', parts: gap.parts, since: Math.min(...unstable.map(({ since }) => since)) }
  );
}

/** A group runs since the start of its last member, a clone since that of its oldest instance or the promotion of its primary. */
function findRunTime(status: ClusterStatus, { copies, needsPrimary }: Supply): number {
  const serving = copies.filter(copy => isWorkingCopy(copy) && (copy.isPrimary || !needsPrimary));
  const byPart = [...Map.groupBy(serving, ({ resource }) => getDisplayId(resource)).values()];
  return Math.max(...byPart.map(same => Math.min(...same.map(copy => findStartTime(status, [copy]) ?? 0))));
}

/** Until a new DC has written its notes, only the outages that `self-heal` works on have a time. */
function findDownTime(status: ClusterStatus, id: string): number | undefined {
  if (hasCurrentNotes(status)) return readServiceNotes(status.cib).down.get(id);
  return listOutages(status).find(outage => outage.id === id)?.since;
}

const listFailedIds = memoize(
  (status: ClusterStatus): ReadonlySet<string> =>
    new Set([
      ...listOutages(status).map(({ id }) => id),
      ...status.failures
        .flatMap(({ resource }) => findPlacedResource(status, resource) ?? [])
        .map(getServiceId),
    ]),
);

export const hasPendingChange = ({ top }: Supply): boolean =>
  listLeaves(top).some(({ pendingAction = 'monitor' }) => pendingAction !== 'monitor');

/** Without current notes: an action is running, and the CIB has no trace of a fault. An offline node may have been fenced. */
const looksIntended = (status: ClusterStatus, supply: Supply): boolean =>
  hasPendingChange(supply) &&
  !listFailedIds(status).has(supply.top.id) &&
  !readServiceNotes(status.cib).down.has(supply.top.id) &&
  status.nodes.every(({ online, kind }) => online || kind === 'guest');
