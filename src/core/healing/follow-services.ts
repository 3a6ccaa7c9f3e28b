/**
 * The service notes for the next transition, with or without `self-heal`. `health/service-states.ts` reads them.
 *
 * A service that lacks a working part is *interrupted*. It counts as *changing* if that is intended, as in a move, and otherwise as *down*.
 * The operation history cannot tell these apart, so the notes carry the answer from one transition to the next.
 * A *supply* is a service with its present copies.
 */

import { earliest, type Instant, instant } from '../base/time.ts';
import { listProcedures } from '../cib/procedure-records.ts';
import { type Probation, readServiceNotes, type ServiceNotes } from '../cib/service-notes.ts';
import { listCutOffAddresses } from '../health/carriers.ts';
import { isWorkingCopy } from '../health/copies.ts';
import { hasSecondCopy } from '../health/held-services.ts';
import { followProbations, listCopiesOn } from '../health/probations.ts';
import {
  awaitsProbe,
  findGap,
  hasFault,
  hasNewBoot,
  hasPendingChange,
  identifyBoots,
  isUnprobed,
  judgeStability,
  listOffParts,
  listSupplies,
  type Supply,
  wasOff,
} from '../health/service-states.ts';
import { listPrimitiveIds, listTies, traceDependents } from '../health/ties.ts';
import { findUnhealthyNodes } from '../health/unhealthy-nodes.ts';
import { isStalled } from '../scheduler/explain/waits.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { findPlacedResource, getServiceId } from '../status/healing-settings.ts';
import { getActionAttribute } from '../transition/actions.ts';
import { listLostConnections } from './lost-connections.ts';
import { moveProbations } from './moving-probations.ts';
import { findFamily, listExecutedActions } from './services.ts';

/** After the demotion of a primary, the agents of its replicas need a monitor or two to name the next one. */
const ELECTION_MS = 30_000;

/** Sets of service ids. */
interface Work {
  /** The services with a planned or pending action that is no monitor. */
  readonly busy: ReadonlySet<string>;
  /** The new or refreshed services: they are probed although no node has just booted. */
  readonly fresh: ReadonlySet<string>;
}

function readWork(plan: Schedule): Work {
  const { status } = plan;
  const withPendingChange = listSupplies(status).filter(hasPendingChange);
  const busy = new Set(withPendingChange.map(({ top }) => top.id));
  const fresh = new Set<string>();
  const stuck = new Set<string>();

  const stalledActions = new Set(plan.cluster.actions.filter(isStalled).map(({ id }) => id));
  for (const action of listExecutedActions(plan)) {
    const resource = action.resource && findPlacedResource(status, action.resource.id);
    if (resource === undefined) continue;

    const service = getServiceId(resource);
    if (action.operation === 'monitor') {
      // After a boot, all services are probed, also those that were lost with that node, which must count as down.
      const isProbe = !Number(getActionAttribute(action, 'CRM_meta_interval'));
      if (isProbe && !hasNewBoot(status)) fresh.add(service);
    } else if (stalledActions.has(action.id)) {
      stuck.add(service);
    } else {
      busy.add(service);
    }
  }

  // An action in a loop of orders never begins, so its service would count as changing for ever.
  for (const id of stuck) busy.delete(id);
  return { busy, fresh };
}

interface Situation extends Work {
  /** The services that lack a working part. */
  readonly interrupted: ReadonlySet<string>;
}

/** Returns the next notes, and the time at which they change without an event. */
export function followServices(plan: Schedule): {
  readonly notes: ServiceNotes;
  readonly deadline: Instant | undefined;
} {
  const { status } = plan;
  const previous = readServiceNotes(status.cib);

  // A service that is stopped on purpose is neither down nor changing.
  const off = new Set(listSupplies(status).flatMap(listOffParts));
  const supplies = listSupplies(status).filter(({ top }) => !off.has(top.id));
  const interrupted = new Set(
    supplies.flatMap(supply => (findGap(supply, isWorkingCopy) ? supply.top.id : [])),
  );
  const situation = { ...readWork(plan), interrupted };

  const changingIds = listChanging(plan, supplies, situation);
  const changing = new Map(changingIds.map(id => [id, previous.changing.get(id) ?? status.now]));

  const unintended = supplies.filter(({ top }) => interrupted.has(top.id) && !changing.has(top.id));
  const down = followDowntimes(status, unintended, situation);
  const probations = keepProbations(plan, situation, off);

  // Two things end by time alone: an instability, and the wait of an idle service for the next primary.
  const probationEnds = probations.flatMap(({ isUnstable, until }) => (isUnstable ? until : []));
  const electionEnds = [...changing].flatMap(([id, since]) =>
    situation.busy.has(id) ? [] : since + ELECTION_MS,
  );
  const times = [...new Set([...probationEnds, ...electionEnds])];
  return {
    notes: { dc: status.dc?.name ?? '', boots: identifyBoots(status), down, changing, off, probations },
    deadline: earliest(...times.filter(time => time > status.now).map(instant)),
  };
}

/** Selects the services that are down from those with an unintended interruption. Each has the time of its begin, or 0 if that is unknown. */
function followDowntimes(
  status: ClusterStatus,
  supplies: readonly Supply[],
  { fresh }: Work,
): ServiceNotes['down'] {
  const previous = readServiceNotes(status.cib);

  // A missing result does not prove that a service has ended, even while a tied service is recovered or a node awaits its fencing.
  // But a service that was down before, or has a failed or lost copy, is down without that result.
  const mayRun = (supply: Supply): boolean =>
    isUnprobed(status, supply) || (fresh.has(supply.top.id) && awaitsProbe(status, supply));
  const down = supplies.filter(
    supply => previous.down.has(supply.top.id) || hasFault(status, supply) || !mayRun(supply),
  );

  // A cluster that starts, or regains the quorum, has no record of the begin of an outage.
  const begin = previous.dc === '' || !status.quorate ? 0 : status.now;
  return new Map(down.map(({ top: { id } }) => [id, previous.down.get(id) ?? begin]));
}

/** The probations that can still end. */
function keepProbations(
  plan: Schedule,
  { busy, interrupted }: Situation,
  off: ReadonlySet<string>,
): readonly Probation[] {
  const { status } = plan;
  return moveProbations(plan, followProbations(status)).filter(probation => {
    // A restart turns a service off for a moment. A probation without an end would last as long as the service is off.
    const { service } = probation;
    if (off.has(service)) return probation.until !== 0;

    // An instance that a serving clone has given up would never end its probation.
    return interrupted.has(service) || busy.has(service) || listCopiesOn(status, probation).length > 0;
  });
}

const listFaultyNodes = (status: ClusterStatus): ReadonlySet<string | undefined> =>
  new Set([
    ...findUnhealthyNodes(status).map(({ subject }) => subject),
    ...status.nodes.flatMap(({ name, failStandby }) => (failStandby ? name : [])),
  ]);

const lacksConnection = (plan: Schedule, { top, copies }: Supply): boolean =>
  copies.some(
    ({ resource, node }) =>
      listCutOffAddresses(plan.status).has(resource) ||
      listLostConnections(plan, { resource: top.id, node: node.name }).length > 0,
  );

/** The services whose interruption is intended: the cluster works on them, and no fault is the reason. */
function listChanging(plan: Schedule, supplies: readonly Supply[], situation: Situation): readonly string[] {
  const { status } = plan;
  const { busy, fresh, interrupted } = situation;

  // Any start may wait for the fencing, so no interruption counts as intended.
  if (status.nodes.some(({ unclean }) => unclean)) return [];

  // A new or refreshed service has only probes, and seems to be stopped until their results. If it works, they are no change.
  const inWork = supplies.filter(
    supply =>
      busy.has(supply.top.id) ||
      (fresh.has(supply.top.id) && interrupted.has(supply.top.id)) ||
      awaitsElection(status, supply),
  );
  const faultyNodes = listFaultyNodes(status);
  const recovering = inWork.filter(supply => isRecovering(plan, supply, situation, faultyNodes));
  // Without a recovery, the families and their ties need not be read.
  if (recovering.length === 0) return inWork.map(({ top }) => top.id);

  // A recovery concerns its whole family: a web server that is restarted for its failed database is down, too.
  const recoveringByFamily = Map.groupBy(recovering, ({ top }) => findFamily(status, top.id));
  const trace = traceDependents(listTies(status));
  const changing = inWork.filter(supply => {
    const relatives = recoveringByFamily.get(findFamily(status, supply.top.id));
    return relatives === undefined || isAwaitedStart(status, supply, relatives, trace);
  });
  return changing.map(({ top }) => top.id);
}

/** Whether a fault is the reason of the work on this service. */
function isRecovering(
  plan: Schedule,
  supply: Supply,
  { fresh, interrupted }: Situation,
  faultyNodes: ReadonlySet<string | undefined>,
): boolean {
  const { status } = plan;
  const { id } = supply.top;

  // A copy has failed or is lost with its node, or a resource runs twice.
  if (hasFault(status, supply) || hasSecondCopy(status, supply)) return true;
  // The move from a faulty node, or from one that has lost a connection, has no failed copy, but is not intended either.
  if (supply.copies.some(({ node }) => faultyNodes.has(node.name))) return true;
  if (lacksConnection(plan, supply)) return true;

  // The work on a service that lacks no part is a recovery only while the service is unstable.
  if (!interrupted.has(id)) return judgeStability(status, supply) !== undefined;

  // An attempt or a cleanup does not end an outage.
  const previous = readServiceNotes(status.cib);
  if (previous.down.has(id)) return true;

  // An interruption is explained if it was intended before, if the service was stopped on purpose, or if its probes are due.
  // A service that has ended without any such note was on a fenced node.
  const isExplained = previous.changing.has(id) || wasOff(status, supply) || fresh.has(id);
  return !isExplained;
}

/**
 * Whether the recovering relatives are down only because they depend on this service, whose start is intended. The requested start of a
 * database is no outage just because its address has waited for it.
 */
function isAwaitedStart(
  status: ClusterStatus,
  supply: Supply,
  relatives: readonly Supply[],
  trace: ReturnType<typeof traceDependents>,
): boolean {
  if (relatives.includes(supply)) return false;

  const previous = readServiceNotes(status.cib);
  const isIntended = wasOff(status, supply) || previous.changing.has(supply.top.id);
  if (!isIntended) return false;

  const dependents = trace(listPrimitiveIds(status, supply.top.id));
  return relatives.every(
    relative =>
      previous.down.has(relative.top.id) &&
      !hasFault(status, relative) &&
      listPrimitiveIds(status, relative.top.id).some(id => dependents.has(id)),
  );
}

/** Whether a person has taken a primary from its node, and this service of the same family waits for the next one. No action is planned meanwhile. */
function awaitsElection(status: ClusterStatus, supply: Supply): boolean {
  const { cib, now, nodes } = status;
  const since = readServiceNotes(cib).changing.get(supply.top.id);
  const isRecentChange = since !== undefined && Math.abs(now - since) < ELECTION_MS;
  if (!isRecentChange || !findGap(supply, isWorkingCopy)) return false;

  const isRequested =
    nodes.some(({ standby, shutdown }) => standby || shutdown) ||
    listProcedures(cib, now).some(({ state }) => state === 'running');
  if (!isRequested) return false;

  const family = findFamily(status, supply.top.id);
  return listSupplies(status).some(
    other =>
      other.needsPrimary &&
      findFamily(status, other.top.id) === family &&
      findGap(other, isWorkingCopy)?.lacksPrimary,
  );
}
