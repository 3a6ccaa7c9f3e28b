/** Which incidents an administrator must hear of, and when they are over. */

import { formatElapsed } from '../base/duration-text.ts';
import { memoize } from '../base/memoize.ts';
import { formatList, listFirst } from '../base/text.ts';
import { POWER_ON_CLIENT } from '../model/fence-parameters.ts';
import { combinePrecisions, listAllAbsences, type Precision, type RecordedAbsence } from './absences.ts';
import type { ClusterEvent, Decision, EventOfKind } from './event.ts';
import { isCause, isScore, type RecordedIncident } from './incidents.ts';
import { endsLoss, isNodeLoss } from './node-losses.ts';
import { describeEvent, formatPrecision, isProblem } from './sentences.ts';
import { listSettledWithQuorum } from './unseen-ends.ts';
import { listOpenBegins } from './weaknesses.ts';

/** A cluster that starts has no quorum at first. If it loses the quorum by a fault, it also loses a node. */
export function isFault(event: ClusterEvent): boolean {
  if (event.kind === 'fencing') return event.action !== 'on' || isProblem(event);
  if (event.kind === 'result' && event.outage !== undefined) return false;
  if (event.kind === 'configuration') return event.isDrop === true;
  return /^(?:lost|result|weakness)$/.test(event.kind) && isProblem(event);
}

/** An administrator has changed the configuration, given a command, or started or stopped a node. */
function isIntended(event: ClusterEvent): boolean {
  if (event.kind === 'attribute') return /^(?:shutdown$|standby$|maintenance$|fail-count-)/.test(event.name);
  return (
    event.kind === 'left' || (/^(?:configuration|request|ticket|joined)$/.test(event.kind) && isCause(event))
  );
}

/** A join or a refresh only reveals a second copy: nobody has asked for the restart that follows. */
export function describeSecondCopy(events: readonly ClusterEvent[]): string | undefined {
  // A live migration that a request cuts short is active on two nodes, too, but no probe finds that.
  if (!events.some(event => event.kind === 'result' && event.outcome === 'active')) return undefined;
  const decisions = events.flatMap(event => (event.kind === 'decision' ? event.decisions : []));
  return decisions.find(isAboutSecondCopy)?.reasons[0];
}

/** A withdrawn decision has no reasons, and neither have the last ones of a large transition. */
const isAboutSecondCopy = ({ isSecondCopy, reasons: [reason = ''] }: Decision): boolean =>
  isSecondCopy === true && reason !== '';

const listInterruptions = ({ absences }: RecordedIncident): readonly RecordedAbsence[] =>
  absences.filter(({ isMigration, hasUnknownBegin }) => !isMigration && !hasUnknownBegin);

/**
 * The faults of an incident. Without any, the events that have ended a service although nobody has asked for that: after the
 * loss of a gateway, for example. Empty for routine work.
 */
export function listTroubles(incident: RecordedIncident): readonly ClusterEvent[] {
  const joins = new Set(incident.unseenEnds.map(({ join }) => join));
  const faults = incident.events.filter(event => isFault(event) || joins.has(event));
  const ends = listInterruptions(incident).map(({ cause }) => cause);
  // The move of an address can have had its alert before the problem of its check. That alert must continue, and be resolved once.
  if (faults.length > 0 && faults.every(({ kind }) => kind === 'weakness'))
    return incident.events.filter(event => faults.includes(event) || ends.includes(event));
  if (faults.length > 0) return faults;
  if (incident.events.some(isIntended) && describeSecondCopy(incident.events) === undefined) return [];
  return ends;
}

/** The services and nodes that an incident has taken away, and that have not returned. */
export interface Losses {
  readonly services: readonly string[];
  readonly nodes: readonly string[];
  readonly weaknesses: readonly string[];
}

/** `events` is the whole record. */
export function findLosses(incident: RecordedIncident, events: readonly ClusterEvent[]): Losses {
  const nodes = incident.events
    .filter(isNodeLoss)
    .filter(loss => !events.some(event => event.order > loss.order && endsLoss(event, loss)));
  return {
    services: [...listAwaitedServices(listOwnAndInherited(incident, events), events), ...incident.unstable],
    nodes: [...new Set(nodes.map(({ node }) => node))],
    weaknesses: listOpenBegins(incident.events).map(({ text }) => text),
  };
}

const listClosings = memoize((events: readonly ClusterEvent[]): readonly EventOfKind<'settled'>[] =>
  events.flatMap(event => (event.kind === 'settled' && event.closed !== undefined ? event : [])),
);

const findDeletion = (
  { resource, cause }: RecordedAbsence,
  events: readonly ClusterEvent[],
): ClusterEvent | undefined =>
  listClosings(events).find(({ order, closed }) => order > cause.order && closed?.includes(resource));

/** The services that have neither returned nor been deleted. */
export const listAwaitedServices = (
  absences: readonly RecordedAbsence[],
  events: readonly ClusterEvent[],
): readonly string[] =>
  absences.flatMap(absence =>
    absence.to === undefined && findDeletion(absence, events) === undefined ? absence.resource : [],
  );

/** The primitives that have failed or ended in the incident. */
export const listAffected = (incident: RecordedIncident): readonly string[] => [
  ...[...incident.absences, ...incident.unseenEnds].map(({ resource }) => resource),
  ...listTroubles(incident).flatMap(listPrimitives),
];

export function listPrimitives(event: ClusterEvent): readonly string[] {
  if (event.kind === 'lost' || event.kind === 'fencing')
    return event.services.map(({ resource }) => resource);
  return 'resource' in event ? [event.resource] : [];
}

/** Since the incident, the DC has never found all of its services well. A fence device, for example, has no absence that shows that. */
function isStillTroubled(incident: RecordedIncident, events: readonly ClusterEvent[]): boolean {
  const affected = new Set(listAffected(incident));
  const own = new Set(incident.events.flatMap(event => (event.kind === 'healing' ? event.outage : [])));
  const ends = listSettledWithQuorum(events);
  const lastGood = ends.findLast(
    ({ troubled, outages }) =>
      !troubled?.some(id => affected.has(id)) && !outages?.some(name => own.has(name)),
  );
  const lastOwn = incident.events.findLast(event => event.kind === 'settled' || isFault(event));
  return lastGood !== ends.at(-1) && (lastGood?.order ?? 0) < (lastOwn?.order ?? 0);
}

/**
 * Whether an incident is resolved, for the alerts, the page and the API:
 * the cluster has nothing more to do for the incident, and all that it has taken away is back.
 */
export const isResolved = (
  incident: RecordedIncident,
  events: readonly ClusterEvent[],
  losses?: Losses,
): boolean =>
  incident.isComplete &&
  Object.values(losses ?? findLosses(incident, events)).flat().length === 0 &&
  !isStillTroubled(incident, events);

/** After a split, the record has both views. The side with the quorum decides which node was lost; if both have it, the fencing does. */
export function findFirstFault(events: readonly ClusterEvent[]): ClusterEvent | undefined {
  const first = events.find(isFault);
  if (first?.kind !== 'lost') return first;
  const loser = events.filter(isNodeLoss).find(({ kind }) => kind === 'fencing')?.node;
  const isWinningView = (event: ClusterEvent): boolean =>
    event.kind === 'lost' &&
    event.hasQuorum &&
    first.observers.includes(event.node) &&
    (!first.hasQuorum || (event.node === loser && event.observers.includes(first.node)));
  return events.find(isWinningView) ?? first;
}

/** The first fault and the unseen ends, or else the first cause. */
export function describeCause({ events, unseenEnds }: RecordedIncident): string {
  const ended = [...new Set(unseenEnds.map(({ resource }) => resource))];
  if (ended.length === 0) return describeFirstCause(events);
  const unseen = `${formatList(ended)} went down without a recorded stop, as in a power cut`;
  return events.some(isFault) ? `${describeFirstCause(events)}; ${unseen}` : unseen;
}

const MAX_NAMED_WEAKNESSES = 3;

function describeFirstCause(events: readonly ClusterEvent[]): string {
  const weaknesses = events.flatMap(event => (event.kind === 'weakness' && !event.isOver ? event.text : []));
  if (weaknesses.length > 0) return listFirst(weaknesses, MAX_NAMED_WEAKNESSES).join('; ');

  const secondCopy = describeSecondCopy(events);
  if (secondCopy !== undefined && !events.some(isFault)) return secondCopy;
  const tests = [isCause, isScore, (event: ClusterEvent) => describeEvent(event).length > 0];
  const first = findFirstFault(events) ?? tests.map(test => events.find(test)).find(Boolean);
  const short = first?.kind === 'request' && !first.hasFailed ? { ...first, details: '' } : first;
  return (short && describeEvent(short)[0]) ?? '';
}

/** The last failure of another resource: a later alert of an incident must not blame only its first cause. */
export function describeLaterFailure({ events }: RecordedIncident): string {
  const [first, ...later] = events.filter(isFault);
  const last = later.filter(event => event.kind === 'result').at(-1);
  if (last === undefined || (first?.kind === 'result' && first.resource === last.resource)) return '';
  return `then ${last.operation} of ${last.resource} on ${last.node} failed`;
}

/** A start that fails after a cleanup is a new incident within an older outage, which is its cost, too. */
function listOwnAndInherited(
  incident: RecordedIncident,
  events: readonly ClusterEvent[],
): readonly RecordedAbsence[] {
  const failures = incident.events.filter(isFault).filter(event => event.kind === 'result');
  const inherited = listAllAbsences(events).filter(
    ({ resource, cause, end }) =>
      failures.some(
        failure =>
          failure.resource === resource &&
          cause.order < failure.order &&
          (end === undefined || failure.order < end.order),
      ) && !incident.events.includes(cause),
  );
  return [...inherited, ...incident.absences];
}

/** The absences for the cost of an incident. That of a deleted service ends with the deletion, and counts only after a fault. */
export function listCountedAbsences(
  incident: RecordedIncident,
  events: readonly ClusterEvent[],
): readonly RecordedAbsence[] {
  return listOwnAndInherited(incident, events).flatMap((absence): RecordedAbsence | readonly [] => {
    const end = absence.to === undefined ? findDeletion(absence, events) : undefined;
    if (end === undefined) return absence;
    return incident.events.some(isFault) ? { ...absence, to: end.time, end, precision: 'estimate' } : [];
  });
}

/** The outcome of the last fencing of each node. A lost node is fenced as a matter of course. */
export function describeFencings({ events }: RecordedIncident): readonly string[] {
  const cause = findFirstFault(events);
  return listLastFencings(events).flatMap(event => {
    if (event === cause) return [];
    if (event.failure !== undefined) return `fencing of ${event.node} failed`;
    return event.isManual || (cause?.kind === 'lost' && cause.node === event.node)
      ? []
      : `${event.node} was fenced`;
  });
}

export function listLastFencings(events: readonly ClusterEvent[]): readonly EventOfKind<'fencing'>[] {
  const fencings = events.flatMap(event => (event.kind === 'fencing' && event.action !== 'on' ? event : []));
  return [...new Map(fencings.map(event => [event.node, event])).values()];
}

/** The nodes whose last event of the fencer is a failed power-on. */
export function listUnpoweredNodes(events: readonly ClusterEvent[]): readonly string[] {
  const fencings = events.filter(event => event.kind === 'fencing');
  const lastClients = new Map(fencings.map(({ node, client }) => [node, client]));
  return [...lastClients].flatMap(([node, client]) => (client === POWER_ON_CLIENT ? node : []));
}

/** A requested move that was over before the first fault is no cost of that fault. */
function listCosts(incident: RecordedIncident): readonly RecordedAbsence[] {
  const [request, fault] = [incident.events.find(isIntended), incident.events.find(isFault)];
  if (request === undefined || fault === undefined) return listInterruptions(incident);
  return listInterruptions(incident).filter(
    ({ cause, end }) => cause.order < request.order || end === undefined || end.order > fault.order,
  );
}

const isRelapseOfInstance = (event: ClusterEvent, resource: string): boolean =>
  event.kind === 'result' &&
  event.resource === resource &&
  event.relapseOf !== undefined &&
  event.awaySince === undefined;

interface IncidentDowntime {
  readonly resource: string;
  readonly durationMs: number;
  readonly precision: Precision | undefined;
  /** Present for a crash loop, which counts from its first absence to its last return. */
  readonly loop?: { readonly from: number; readonly to: number };
}

/** The ended downtime of each service. A run that crashes within the incident of its start may have served nobody, so it counts, too. */
export function sumDowntimes(incident: RecordedIncident): readonly IncidentDowntime[] {
  const ended = listCosts(incident).flatMap(({ to, ...absence }) =>
    to === undefined ? [] : { ...absence, to },
  );
  const byResource = [...Map.groupBy(ended, ({ resource }) => resource)];
  const isLoop = incident.events.some(event => event.kind === 'result' && event.relapseOf !== undefined);
  return byResource.map(([resource, absences]) => {
    const precisions = absences.map(({ precision }) => precision);
    // Between the absences of such a clone, its instances may or may not have served.
    if (incident.events.some(event => isRelapseOfInstance(event, resource))) precisions.push('lower-limit');
    else if (
      absences
        .slice(1)
        .some(({ cause }) => isLoop || (cause.kind === 'result' && cause.operation === 'monitor'))
    ) {
      const from = Math.min(...absences.map(absence => absence.from));
      const to = Math.max(...absences.map(absence => absence.to));
      const precision = combinePrecisions([precisions[0], precisions.at(-1), 'upper-limit']);
      return { resource, durationMs: to - from, precision, loop: { from, to } };
    }
    const durationMs = absences.reduce((sum, { from, to }) => sum + to - from, 0);
    return { resource, durationMs, precision: combinePrecisions(precisions) };
  });
}

/** The absence began with a stop, and neither a good stop nor a fencing has followed. */
export function isStopUnproven(
  { events }: Pick<RecordedIncident, 'events'>,
  { cause, resource }: RecordedAbsence,
): boolean {
  if (!('operation' in cause) || cause.operation !== 'stop') return false;
  return !events
    .slice(Math.max(0, events.indexOf(cause)))
    .some(event =>
      event.kind === 'result'
        ? event.resource === resource && event.outcome === 'ok'
        : event.kind === 'fencing' && event.node === cause.node && event.failure === undefined,
    );
}

/** `web is down; db was away for 4.2 s`. Empty if no service was interrupted. */
export function describeCost(incident: RecordedIncident, maxNames?: number): string {
  const interruptions = listInterruptions(incident);
  const down = interruptions.filter(({ to }) => to === undefined);
  // The earlier part of an outage that continues is no downtime yet.
  const ended = sumDowntimes(incident).filter(
    ({ resource }) => !down.some(absence => absence.resource === resource),
  );
  const [longest, ...shorter] = ended.toSorted((left, right) => right.durationMs - left.durationMs);
  const name = (absences: readonly { readonly resource: string }[], singular: string, plural: string) => {
    const names = [...new Set(absences.map(({ resource }) => resource))];
    return `${formatList(names, maxNames)} ${names.length === 1 ? singular : plural}`;
  };
  const unstable = incident.unstable.flatMap(resource =>
    down.some(absence => absence.resource === resource) ? [] : { resource },
  );
  const { certain, uncertain } = Object.groupBy(down, absence =>
    absence.isUncertain || isStopUnproven(incident, absence) ? 'uncertain' : 'certain',
  );
  // After a power cut of all hosts, the record has no begin for most services.
  const unmeasured = incident.absences.filter(
    ({ resource, hasUnknownBegin }) =>
      hasUnknownBegin && !interruptions.some(other => other.resource === resource),
  );
  const others = [...shorter, ...unmeasured];
  const length = longest && `${formatElapsed(longest.durationMs)}${formatPrecision(longest.precision)}`;
  return [
    certain && `${name(certain, 'is', 'are')} down`,
    uncertain && `${name(uncertain, 'may be', 'may be')} down`,
    unstable.length > 0 && `${name(unstable, 'is', 'are')} unstable`,
    longest && `${longest.resource} was away for ${length}`,
    others.length > 0 && `${name(others, 'was', 'were')} away${longest ? ', too' : ' for an unknown time'}`,
  ]
    .filter(Boolean)
    .join('; ');
}
