/**
 * Suppose node1 has a bad release, whose program ends just after each start. No start fails, so the service would be restarted there for
 * ever. After a few such failures in a row it moves. Invariants:
 *
 * 1. Beyond the recovery that is due anyway, the move interrupts only addresses and storage of the service.
 * 2. Each node has one turn. Then the service returns to the first one, and stays until it has run for a minute.
 * 3. No service is down because it avoids a node: `schedule` drops that ban if no other node is left, and a start that reports
 *    "not configured" on the new node bars only that one.
 * 4. No service avoids a node for one that has lost a connection of its family: it would run out of reach of its clients.
 * 5. As a default, only a unit moves whose start Pacemaker would count as failed. Any other service works between its crashes, and the
 *    spare node may be worse.
 */

import { type CrashLoop, readHealingNotes, withHealingNotes } from '../cib/healing-notes.ts';
import type { Place } from '../cib/note-fields.ts';
import { isTrue } from '../model/boolean.ts';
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
/** Each can take an interval of the monitor. A single one may be chance. */
const MAX_SHORT_LIVES = 2;

export function followCrashLoops(plan: Schedule): readonly CrashLoop[] {
  const { status } = plan;
  const known = readHealingNotes(status.cib).loops.flatMap(loop => dropClearedNodes(plan, loop) ?? []);
  const loops = new Map(known.map(loop => [loop.resource, followSpares(plan, loop)]));
  for (const { resource, node, call, isEarly, limit } of status.failures.flatMap(
    failure => readCrash(status, failure) ?? [],
  )) {
    const old = loops.get(resource.id);
    if (old?.node === node && old.call === call) continue;
    const loop = {
      resource: resource.id,
      node,
      call,
      crashes: 0,
      turns: [],
      avoided: old?.avoided ?? [],
      moved: old?.moved ?? [],
      spares: [],
      failedStarts: old?.failedStarts ?? [],
    };
    // A good run has ended the loop. The service does not return to the nodes that it has left, but each gets a new turn.
    if (!isEarly) {
      loops.set(resource.id, loop);
      continue;
    }
    const turns = old?.turns ?? [];
    if (limit === undefined) {
      loops.set(resource.id, { ...loop, turns });
      continue;
    }
    const counted = { ...loop, crashes: (old?.node === node ? old.crashes : 0) + 1, turns };
    // A move that was ruled out is rehearsed again after as many failures.
    const moved = counted.crashes % limit === 0 ? chooseMove(plan, resource, counted, loops) : undefined;
    loops.set(resource.id, moved ?? counted);
  }
  return [...loops.values()].filter(
    ({ crashes, turns, avoided, failedStarts }) =>
      crashes + turns.length + avoided.length + failedStarts.length > 0,
  );
}

function dropClearedNodes(plan: Schedule, loop: CrashLoop): CrashLoop | undefined {
  const { status } = plan;
  const resource = status.resourceById.get(loop.resource);
  if (resource === undefined || !healsItself(resource)) return undefined;
  return {
    ...loop,
    crashes: hasFailureOn(status, resource, loop.node) ? loop.crashes : 0,
    turns: loop.turns.filter(node => hasFailureOn(status, resource, node)),
    avoided: listAvoidedNodes(status, resource).filter(
      node =>
        !resource.activeOn.some(({ name }) =>
          isWorseConnected(plan, { resource: resource.id, node: name }, node),
        ),
    ),
  };
}

interface Crash {
  readonly resource: ResourceStatus;
  readonly node: string;
  /** Of the start. */
  readonly call: number;
  readonly isEarly: boolean;
  /** So many early crashes in a row move the service. Absent if this one does not count. */
  readonly limit: number | undefined;
}

/** A failed monitor whose recovery has not begun. */
function readCrash(
  status: ClusterStatus,
  { resource: id, node, record }: FailedOperation,
): Crash | undefined {
  const resource = status.resourceById.get(id);
  if (resource === undefined || !resource.flags.failed || record.interval === 0 || !isMovable(resource))
    return undefined;
  if (isInitScript(resource, record)) return undefined;
  const start = findLastRecord(status, { resource: id, node: node.name });
  if (start?.operation !== 'start' || isPending(start) || isFailure(start) || start.call > record.call)
    return undefined;
  const run = { resource, node: node.name, call: start.call };
  // The node has measured that life, however late the monitor was.
  if (record.unitTrait === 'short-lived') return { ...run, isEarly: true, limit: MAX_SHORT_LIVES };
  // Both times are from the clock of that node.
  const lifeMs = ((record.lastChange ?? 0) - (start.lastChange ?? 0)) * 1000 - (start.executionTime ?? 0);
  const limit = hasOwnSetting(status, resource) ? MAX_CRASHES : undefined;
  return { ...run, isEarly: lifeMs <= EARLY_CRASH_MS, limit };
}

/** Many init scripts skip their stop after a crash, and so leave their workers. In the class `service`, only a unit has a trait. */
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
  // A rehearsal shows no interruption of such a resource, although it loses its file system or its address.
  if (hasRelative(status, resource.id, ({ flags }) => !flags.managed)) return undefined;
  const turns = [...new Set([...loop.turns, loop.node])];
  const onward = rehearseMove(plan, resource, { ...loop, turns, avoided: turns }, all);
  if (onward !== undefined || loop.node === turns[0]) return onward;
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

function rehearseMove(
  plan: Schedule,
  resource: ResourceStatus,
  next: CrashLoop,
  all: ReadonlyMap<string, CrashLoop>,
): CrashLoop | undefined {
  const { status } = plan;
  const cib = withHealingNotes(status.cib, { loops: [...new Map(all).set(resource.id, next).values()] });
  const { interrupted, started, end } = rehearse(
    plan,
    cib,
    other => other.flags.fenceDevice || isAccessory(status, other, resource),
  );
  const hasArrived =
    end.resourceById
      .get(resource.id)
      ?.activeOn.some(
        ({ name }) =>
          !next.avoided.includes(name) &&
          !isWorseConnected(plan, { resource: resource.id, node: name }, next.node),
      ) === true;
  // A later member of the group is stopped for each recovery, but may be unable to follow.
  const isComplete = status.resources.every(
    ({ id }) => countCopies(end, id) >= countCopies(status, id) + (id === getServiceId(resource) ? 1 : 0),
  );
  if (interrupted.length > 0 || !hasArrived || !isComplete) return undefined;
  if (!started.every(place => leavesAfterFailedStart(status, place))) return undefined;
  const moved = [...new Set(started.map(place => place.resource))];
  return { ...next, moved, spares: listUntouchedNodes(status, moved) };
}

/** Otherwise a broken target would keep the service down, although the node that it has left may be well again. */
function leavesAfterFailedStart(status: ClusterStatus, place: Place): boolean {
  const resource = findPlacedResource(status, place.resource);
  if (resource === undefined || !status.options.startFailureIsFatal || resource.migrationThreshold === 0)
    return false;
  return (
    readOnFail(status, resource, status.nodeByName.get(place.node), { name: 'start', interval: 0 }) ===
    'restart'
  );
}

/** An address or a storage in the group of the resource, or one that constraints tie to it, such as DRBD. */
function isAccessory(status: ClusterStatus, other: ResourceStatus, resource: ResourceStatus): boolean {
  const kind = other.agent && classifyAgent(other.agent);
  if (kind !== 'address' && kind !== 'route' && kind !== 'storage') return false;
  // Any backup or shell in such a file system fails its stop, and the node would be fenced.
  const force = readParameters(status, other, other.activeOn[0]).get('force_unmount');
  if (force !== undefined && force !== 'safe' && !isTrue(force)) return false;
  if (other.parent?.kind === 'group') return getServiceId(other) === getServiceId(resource);
  return findFamily(status, other.id) === findFamily(status, resource.id);
}
