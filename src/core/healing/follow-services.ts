/** The service notes for the next transition, with or without `self-heal`. `health/service-states.ts` reads them, and `coverage.ts` the begin of an outage. */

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
  /** With a planned or pending action that is no monitor. */
  readonly busy: ReadonlySet<string>;
  /** New or refreshed: they are probed although no node has just booted. */
  readonly fresh: ReadonlySet<string>;
}

function readWork(plan: Schedule): Work {
  const { status } = plan;
  const busy = new Set(
    listSupplies(status)
      .filter(hasPendingChange)
      .map(({ top }) => top.id),
  );
  const fresh = new Set<string>();
  const stuck = new Set<string>();
  const stalled = new Set(plan.cluster.actions.filter(isStalled).map(({ id }) => id));
  for (const action of listExecutedActions(plan)) {
    const resource = action.resource && findPlacedResource(status, action.resource.id);
    if (resource === undefined) continue;
    if (action.operation !== 'monitor' && stalled.has(action.id)) stuck.add(getServiceId(resource));
    else if (action.operation !== 'monitor') busy.add(getServiceId(resource));
    else if (!Number(getActionAttribute(action, 'CRM_meta_interval')) && !hasNewBoot(status))
      fresh.add(getServiceId(resource));
  }
  // An action in a loop of orders never begins.
  for (const id of stuck) busy.delete(id);
  return { busy, fresh };
}

/** `deadline`: when the notes change without an event. */
export function followServices(plan: Schedule): {
  readonly notes: ServiceNotes;
  readonly deadline: Instant | undefined;
} {
  const { status } = plan;
  const known = readServiceNotes(status.cib);
  const work = readWork(plan);
  const off = new Set(listSupplies(status).flatMap(listOffParts));
  const supplies = listSupplies(status).filter(({ top }) => !off.has(top.id));
  const interrupted = new Set(
    supplies.flatMap(supply => (findGap(supply, isWorkingCopy) ? supply.top.id : [])),
  );
  const changing = new Map(
    listChanging(plan, supplies, { ...work, interrupted }).map(id => [
      id,
      known.changing.get(id) ?? status.now,
    ]),
  );
  // A cluster that starts, or regains the quorum, has not seen the begin of an outage.
  const begin = known.dc === '' || !status.quorate ? 0 : status.now;
  // A missing result proves no end, even while a tied service is recovered or a node awaits its fencing.
  const mayRun = (supply: Supply): boolean =>
    isUnprobed(status, supply) || (work.fresh.has(supply.top.id) && awaitsProbe(status, supply));
  const down = new Map(
    supplies
      .filter(({ top }) => interrupted.has(top.id) && !changing.has(top.id))
      .filter(supply => known.down.has(supply.top.id) || hasFault(status, supply) || !mayRun(supply))
      .map(({ top: { id } }) => [id, known.down.get(id) ?? begin]),
  );
  // An instance that a serving clone has given up never ends its probation.
  const isAwaited = (probation: Probation): boolean =>
    interrupted.has(probation.service) ||
    work.busy.has(probation.service) ||
    listCopiesOn(status, probation).length > 0;
  // A restart turns a service off for a moment. A probation without an end would last as long as the service is off.
  const probations = moveProbations(plan, followProbations(status)).filter(probation =>
    off.has(probation.service) ? probation.until !== 0 : isAwaited(probation),
  );
  const times = [
    ...probations.flatMap(({ isUnstable, until }) => (isUnstable ? until : [])),
    ...[...changing].flatMap(([id, since]) => (work.busy.has(id) ? [] : since + ELECTION_MS)),
  ];
  return {
    notes: { dc: status.dc?.name ?? '', boots: identifyBoots(status), down, changing, off, probations },
    deadline: earliest(...[...new Set(times)].filter(time => time > status.now).map(instant)),
  };
}

/** Services leave such a node although none of them has failed. */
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

/** The services whose interruption is intended. */
function listChanging(
  plan: Schedule,
  supplies: readonly Supply[],
  { busy, fresh, interrupted }: Work & { readonly interrupted: ReadonlySet<string> },
): readonly string[] {
  const { status } = plan;
  // Any start may wait for the fencing.
  if (status.nodes.some(({ unclean }) => unclean)) return [];
  const known = readServiceNotes(status.cib);
  const faulty = listFaultyNodes(status);
  const isRecovering = (supply: Supply): boolean => {
    const { id } = supply.top;
    if (hasFault(status, supply) || hasSecondCopy(status, supply)) return true;
    if (supply.copies.some(({ node }) => faulty.has(node.name))) return true;
    if (lacksConnection(plan, supply)) return true;
    if (!interrupted.has(id)) return judgeStability(status, supply) !== undefined;
    // An attempt or a cleanup does not end an outage. A service that has ended without any note was on a fenced node.
    return known.down.has(id) || !(known.changing.has(id) || wasOff(status, supply) || fresh.has(id));
  };
  const active = supplies.filter(
    supply =>
      busy.has(supply.top.id) ||
      (fresh.has(supply.top.id) && interrupted.has(supply.top.id)) ||
      awaitsElection(status, supply),
  );
  // A web server that is restarted for its failed database is down, too.
  const recovering = active.filter(isRecovering);
  if (recovering.length === 0) return active.map(({ top }) => top.id);
  const families = Map.groupBy(recovering, ({ top }) => findFamily(status, top.id));
  const trace = traceDependents(listTies(status));
  // The requested start of a database is no outage just because its address has waited for it.
  const isAwaitedStart = (supply: Supply, others: readonly Supply[]): boolean => {
    if (others.includes(supply) || !(wasOff(status, supply) || known.changing.has(supply.top.id)))
      return false;
    const dependents = trace(listPrimitiveIds(status, supply.top.id));
    return others.every(
      other =>
        known.down.has(other.top.id) &&
        !hasFault(status, other) &&
        listPrimitiveIds(status, other.top.id).some(id => dependents.has(id)),
    );
  };
  return active
    .filter(supply => {
      const others = families.get(findFamily(status, supply.top.id));
      return others === undefined || isAwaitedStart(supply, others);
    })
    .map(({ top }) => top.id);
}

/** A person has taken the primary from its node, and this service of the same family waits for the next one. */
function awaitsElection(status: ClusterStatus, supply: Supply): boolean {
  const { cib, now, nodes } = status;
  const since = readServiceNotes(cib).changing.get(supply.top.id);
  if (since === undefined || Math.abs(now - since) >= ELECTION_MS || !findGap(supply, isWorkingCopy))
    return false;
  const isRequested =
    nodes.some(({ standby, shutdown }) => standby || shutdown) ||
    listProcedures(cib, now).some(({ state }) => state === 'running');
  const family = findFamily(status, supply.top.id);
  return (
    isRequested &&
    listSupplies(status).some(
      other =>
        other.needsPrimary &&
        findFamily(status, other.top.id) === family &&
        findGap(other, isWorkingCopy)?.lacksPrimary,
    )
  );
}
