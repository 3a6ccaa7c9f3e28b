/**
 * Suppose node1 has a bad release, whose program ends just after each start. No start fails, so the service would be restarted there for
 * ever. After a few such failures in a row it moves. Invariants:
 *
 * 1. Beyond the recovery that is due anyway, the move interrupts only fence devices, and addresses and storage of the service.
 * 2. Each node has at most one turn. When no harmless move to a further node is left, the service returns to the first one, if that is
 *    harmless. A run of a minute gives each node a new turn.
 * 3. No service is down because it avoids a node: `schedule` drops that ban if no other node is left, and a start that reports
 *    "not configured" on the new node bars only that one.
 * 4. No service avoids a node for one that has lost a connection of its family: it would run out of reach of its clients.
 * 5. As a default, only a unit moves whose start Pacemaker would count as failed, and a file system with `verify-writes`. Any other
 *    service works between its crashes, and the spare node may be worse.
 *
 * The note of a resource has the nodes that have had their `turns`, and the `avoided` ones, which it takes only if no other is left.
 * `moved`, `spares` and `failedStarts` belong to `spare-nodes.ts`.
 */

import { withEntry } from '../base/map-edits.ts';
import { type CrashLoop, readHealingNotes, withHealingNotes } from '../cib/healing-notes.ts';
import type { Place } from '../cib/note-fields.ts';
import { isTrue } from '../model/boolean.ts';
import { readExecutorOptions } from '../model/executor-options.ts';
import { classifyAgent } from '../model/known-agents.ts';
import { INFINITY } from '../model/score.ts';
import { isFailure, isPending, type OperationRecord } from '../operation-history/operation-record.ts';
import { getTopResource } from '../report/status/resource-properties.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import { hasFailureOn, listAvoidedNodes } from '../status/avoided-nodes.ts';
import type { ClusterStatus, FailedOperation, ResourceStatus } from '../status/cluster-status.ts';
import { readParameters } from '../status/configuration/attribute-sets.ts';
import { findPlacedResource, getServiceId, hasOwnSetting, healsItself } from '../status/healing-settings.ts';
import { readOnFail } from '../status/history/apply-record.ts';
import { findLastRecord } from '../status/place-records.ts';
import { findClusterHold } from './holds.ts';
import { isWorseConnected } from './lost-connections.ts';
import { rehearse } from './rehearse.ts';
import { countCopies, findFamily, listPrimitives } from './services.ts';
import { followSpares, listUntouchedNodes } from './spare-nodes.ts';

/** A crash within this time after a start counts towards the move. */
const EARLY_CRASH_MS = 60_000;
const MAX_CRASHES = 3;
/** The limit for a unit that ends at once. A single such end may be chance, but each further one can cost an interval of the monitor. */
const MAX_SHORT_LIVES = 2;

/** The next notes: they count the new crashes, and have the nodes that a service must avoid for its move. */
export function followCrashLoops(plan: Schedule): readonly CrashLoop[] {
  const { status } = plan;
  const noted = readHealingNotes(status.cib).loops.flatMap(loop => dropClearedNodes(plan, loop) ?? []);
  const loops = new Map(noted.map(loop => [loop.resource, followSpares(plan, loop)]));

  const newCrashes = status.failures.flatMap(failure => readCrash(status, failure) ?? []);
  for (const crash of newCrashes) loops.set(crash.resource.id, countCrash(plan, crash, loops));

  return [...loops.values()].filter(
    ({ crashes, turns, avoided, failedStarts }) =>
      crashes + turns.length + avoided.length + failedStarts.length > 0,
  );
}

/** The note of a resource after a crash. `loops` has the notes so far, by resource. */
function countCrash(plan: Schedule, crash: Crash, loops: ReadonlyMap<string, CrashLoop>): CrashLoop {
  const { resource, node, call, isEarly, limit } = crash;
  const previous = loops.get(resource.id);

  // Several scheduler runs can read one crash before its recovery begins.
  if (previous?.node === node && previous.call === call) return previous;

  const uncounted = {
    resource: resource.id,
    node,
    call,
    crashes: 0,
    turns: [],
    avoided: previous?.avoided ?? [],
    moved: previous?.moved ?? [],
    spares: [],
    failedStarts: previous?.failedStarts ?? [],
  };
  // A good run has ended the loop. The service does not return to the nodes that it has left, but each gets a new turn.
  if (!isEarly) return uncounted;

  // An early crash that cannot move the service (invariant 5) ends the row of crashes, but gives no node a new turn.
  const turns = previous?.turns ?? [];
  if (limit === undefined) return { ...uncounted, turns };

  const earlierCrashes = previous?.node === node ? previous.crashes : 0;
  const counted = { ...uncounted, crashes: earlierCrashes + 1, turns };

  // A move that was ruled out is rehearsed again after as many failures.
  if (counted.crashes % limit !== 0) return counted;
  return chooseMove(plan, resource, counted, loops) ?? counted;
}

/** A cleanup gives its nodes a new turn. The whole note ends with the resource, or with its `self-heal`. */
function dropClearedNodes(plan: Schedule, loop: CrashLoop): CrashLoop | undefined {
  const { status } = plan;
  const resource = status.resourceById.get(loop.resource);
  if (resource === undefined || !healsItself(resource)) return undefined;

  // The service may return to a node with a better connection (invariant 4).
  const isBetterConnected = (node: string): boolean =>
    resource.activeOn.some(({ name }) => isWorseConnected(plan, { resource: resource.id, node: name }, node));
  return {
    ...loop,
    crashes: hasFailureOn(status, resource, loop.node) ? loop.crashes : 0,
    turns: loop.turns.filter(node => hasFailureOn(status, resource, node)),
    avoided: listAvoidedNodes(status, resource).filter(node => !isBetterConnected(node)),
  };
}

interface Crash {
  readonly resource: ResourceStatus;
  readonly node: string;
  /** The call id of the start. It identifies the run that has crashed. */
  readonly call: number;
  readonly isEarly: boolean;
  /** So many early crashes in a row move the service. Absent if this one does not count. */
  readonly limit: number | undefined;
}

/** Reads a failure as a crash, if it is a failed recurring monitor of a movable resource whose recovery has not begun. */
function readCrash(
  status: ClusterStatus,
  { resource: id, node, record }: FailedOperation,
): Crash | undefined {
  const resource = status.resourceById.get(id);

  // The status still lists a failure after its recovery, but the resource is no longer `failed` then. A failed start, stop or probe is no crash.
  if (resource === undefined || !resource.flags.failed || record.interval === 0) return undefined;
  if (!isMovable(resource) || isInitScript(resource, record)) return undefined;

  // A later stop or start belongs to the recovery. And without a good start, the length of the run is unknown.
  const start = findLastRecord(status, { resource: id, node: node.name });
  const isGoodStart = start?.operation === 'start' && !isPending(start) && !isFailure(start);
  if (!isGoodStart || start.call > record.call) return undefined;

  // The node has measured that the unit ended at once, however late the monitor was.
  const run = { resource, node: node.name, call: start.call };
  if (record.unitTrait === 'short-lived') return { ...run, isEarly: true, limit: MAX_SHORT_LIVES };

  // Both times are from the clock of that node.
  const lifeMs = ((record.lastChange ?? 0) - (start.lastChange ?? 0)) * 1000 - (start.executionTime ?? 0);
  // A volume that fails soon after each mount stores nothing, and another node has its own path to the disk. Any other service moves
  // only with its own setting (invariant 5).
  const { verifiesWrites } = readExecutorOptions(resource.meta, { agent: resource.agent });
  const limit = verifiesWrites || hasOwnSetting(status, resource) ? MAX_CRASHES : undefined;
  return { ...run, isEarly: lifeMs <= EARLY_CRASH_MS, limit };
}

/** Many init scripts skip their stop after a crash, and their workers would run beside the moved service. In the class `service`, only a unit has a trait. */
const isInitScript = ({ agent }: ResourceStatus, { unitTrait }: OperationRecord): boolean =>
  unitTrait === undefined && !['ocf', 'stonith', 'systemd'].includes(agent?.standard ?? '');

/** An instance of a clone has its peers on the other nodes. With a threshold, a person has decided when failures move the resource. */
const isMovable = (resource: ResourceStatus): boolean =>
  healsItself(resource) &&
  resource.migrationThreshold === INFINITY &&
  !resource.flags.remoteConnection &&
  !resource.flags.bundled &&
  getTopResource(resource).kind !== 'clone';

/** The note after a move, if one is harmless. */
function chooseMove(
  plan: Schedule,
  resource: ResourceStatus,
  loop: CrashLoop,
  all: ReadonlyMap<string, CrashLoop>,
): CrashLoop | undefined {
  const { status } = plan;
  if (findClusterHold(status, resource.id) !== undefined) return undefined;

  // A rehearsal shows no interruption of an unmanaged resource, although it loses its file system or its address.
  if (hasRelative(status, resource.id, ({ flags }) => !flags.managed)) return undefined;

  // The service moves on to a node that has not had its turn (invariant 2).
  const turns = [...new Set([...loop.turns, loop.node])];
  const onward = rehearseMove(plan, resource, { ...loop, turns, avoided: turns }, all);

  // If no such move is harmless, a service on its first node stays there.
  if (onward !== undefined || loop.node === turns[0]) return onward;

  // On any other node, it returns to the first one: all nodes have had their turn, or the onward move is useless or harmful.
  // The fault of the first node may pass, while the spare nodes have never been able to run the service.
  return rehearseMove(plan, resource, { ...loop, turns, avoided: turns.slice(1) }, all);
}

const hasRelative = (
  status: ClusterStatus,
  id: string,
  matches: (other: ResourceStatus) => boolean,
): boolean =>
  status.resources
    .flatMap(listPrimitives)
    .some(other => matches(other) && findFamily(status, other.id) === findFamily(status, id));

/** Rehearses the schedule with the note `next`. Returns that note with the moved resources, or `undefined` if the move is useless or harmful. */
function rehearseMove(
  plan: Schedule,
  resource: ResourceStatus,
  next: CrashLoop,
  all: ReadonlyMap<string, CrashLoop>,
): CrashLoop | undefined {
  const { status } = plan;
  const cib = withHealingNotes(status.cib, { loops: [...withEntry(all, resource.id, next).values()] });

  // Only fence devices, and the addresses and storage of the service, may be interrupted (invariant 1).
  const mayMove = (other: ResourceStatus): boolean =>
    other.flags.fenceDevice || isAccessory(status, other, resource);
  const { interrupted, started, end } = rehearse(plan, cib, mayMove);
  if (interrupted.length > 0) return undefined;

  // The scheduler takes an avoided node if no other is left. A node with a worse connection is no gain either (invariants 3 and 4).
  const isGoodTarget = (node: string): boolean =>
    !next.avoided.includes(node) && !isWorseConnected(plan, { resource: resource.id, node }, next.node);
  const targets = end.resourceById.get(resource.id)?.activeOn ?? [];
  if (!targets.some(({ name }) => isGoodTarget(name))) return undefined;

  // A later member of the group is stopped for each recovery, but may be unable to follow. So all that works now must work
  // after the move, and the crashed resource, too.
  const countExpected = (id: string): number =>
    countCopies(status, id) + (id === getServiceId(resource) ? 1 : 0);
  const isComplete = status.resources.every(({ id }) => countCopies(end, id) >= countExpected(id));
  if (!isComplete) return undefined;

  if (!started.every(place => leavesAfterFailedStart(status, place))) return undefined;
  const moved = [...new Set(started.map(place => place.resource))];
  return { ...next, moved, spares: listUntouchedNodes(status, moved) };
}

/**
 * Whether a failed start moves the resource on.
 * Otherwise a broken target would keep the service down, although the node that it has left may be well again.
 */
function leavesAfterFailedStart(status: ClusterStatus, place: Place): boolean {
  const resource = findPlacedResource(status, place.resource);
  if (resource === undefined || !status.options.startFailureIsFatal || resource.migrationThreshold === 0)
    return false;

  const node = status.nodeByName.get(place.node);
  return readOnFail(status, resource, node, { name: 'start', interval: 0 }) === 'restart';
}

/** An address or a storage in the group of the resource, or one that constraints tie to it, such as DRBD. */
function isAccessory(status: ClusterStatus, other: ResourceStatus, resource: ResourceStatus): boolean {
  const kind = other.agent && classifyAgent(other.agent);
  if (kind !== 'address' && kind !== 'route' && kind !== 'storage') return false;

  // Without `force_unmount`, any backup or shell in the file system fails its stop, and the node would be fenced.
  const force = readParameters(status, other, other.activeOn[0]).get('force_unmount');
  if (force !== undefined && force !== 'safe' && !isTrue(force)) return false;

  if (other.parent?.kind === 'group') return getServiceId(other) === getServiceId(resource);
  return findFamily(status, other.id) === findFamily(status, resource.id);
}
