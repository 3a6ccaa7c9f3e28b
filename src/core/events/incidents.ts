/** Groups events into incidents. An incident has the faults and requests that disturbed the cluster, and all that followed. */

import type { Instant } from '../base/time.ts';
import { DRAIN_PREFIX, SWITCHOVER_PREFIX } from '../model/command-ids.ts';
import { listAbsences, type RecordedAbsence } from './absences.ts';
import { type ClusterEvent, type EventOfKind, listSubjects } from './event.ts';
import { followLosses, type NodeLoss } from './node-losses.ts';
import { deferToQuorum, isProvenEnd, listSuspectedEnds, type UnseenEnd } from './unseen-ends.ts';
import { groupWeaknesses, identifyNotServing, listWeaknessPeriods } from './weaknesses.ts';

export interface RecordedIncident {
  readonly begin: Instant;
  readonly end: Instant;
  readonly events: readonly ClusterEvent[];
  /** The absences that began in this incident. They can end in a later one. */
  readonly absences: readonly RecordedAbsence[];
  readonly unseenEnds: readonly UnseenEnd[];
  /** The primitives that keep failing, and have not run for a minute yet. Without those that another incident has ended. */
  readonly unstable: readonly string[];
  /** The cluster has nothing more to do. */
  readonly isComplete: boolean;
}

/** An agent has changed a promotion score. That is a cause only of an incident without another one. */
export const isScore = (event: ClusterEvent): boolean =>
  (event.kind === 'configuration' && event.isScore === true) ||
  (event.kind === 'attribute' && event.name.startsWith('master-'));

/** Whether the event comes from outside: a fault, a request, or a change of the members. */
export function isCause(event: ClusterEvent): boolean {
  switch (event.kind) {
    case 'result':
      return event.outcome === 'failed' && event.operation === 'monitor';
    case 'near-miss':
      return event.operation === 'monitor';
    case 'configuration':
      return event.isByCluster !== true && !isScore(event);
    case 'attribute':
      return !isScore(event);
    case 'lost':
      return event.isBeingFenced !== true;
    case 'weakness':
      return event.isOver !== true;
    case 'joined':
    case 'quorum':
    case 'request':
    case 'ticket':
    case 'clock':
    case 'pause':
      return true;
    default:
      return false;
  }
}

/** A DC of an earlier release records no decisions, and some requests lead to none. */
const MAX_PAUSE_MS = 30_000;
/** An agent can set a promotion score, for example, a while after the cluster has settled. */
const MAX_SEQUEL_DELAY_MS = 60_000;
/** The last writes of an incident can arrive just after the scheduler has found nothing to do. */
const MAX_ECHO_MS = 2000;
/** A request without an event after this time has had no effect, such as the cleanup of a sound service. */
const MAX_EFFECT_DELAY_MS = 5000;
const MAX_REBOOT_MS = 10 * 60_000;
/** A switchover waits up to a minute for promotion scores before its last write. */
const MAX_STEP_DELAY_MS = 90_000;

interface Group {
  readonly events: ClusterEvent[];
  losses: readonly NodeLoss[];
  /** The constraints that a switchover or a drain has added and not yet deleted, each with its write. */
  readonly holds: Map<string, EventOfKind<'configuration'>>;
  phase: 'waiting' | 'acting' | 'settled';
}

const hasLost = ({ losses }: Group, name: string): boolean => losses.some(({ node }) => node === name);

/** A procedure lets the cluster settle between its writes, but is one request. */
const isNextStep = ({ holds }: Group, event: ClusterEvent): boolean =>
  event.kind === 'configuration' &&
  [...holds.values()].some(
    ({ user, client, node }) => user === event.user && client === event.client && node === event.node,
  );

function followHolds({ holds }: Group, write: EventOfKind<'configuration'>): void {
  for (const { id, after } of write.differences) {
    if (after === '') holds.delete(id);
    else if (id.startsWith(SWITCHOVER_PREFIX) || id.startsWith(DRAIN_PREFIX)) holds.set(id, write);
  }
}

/** The web server records a request before its writes, and booth or a fence device can be slow. */
function mayBeLateEffect(event: ClusterEvent): boolean {
  if (event.kind === 'request') return event.hasFailed === true;
  if (event.kind === 'configuration') return event.client === 'pacemaker-web';
  return event.kind === 'ticket' || event.kind === 'quorum';
}

function findMaxPause({ events, phase }: Group, cause: ClusterEvent): number {
  if (phase === 'acting') return MAX_REBOOT_MS;
  const hasNoEffect = events.every(({ kind }) => kind === 'request') && !mayBeLateEffect(cause);
  return hasNoEffect ? MAX_EFFECT_DELAY_MS : MAX_PAUSE_MS;
}

function continues(group: Group, event: ClusterEvent): boolean {
  const { events, phase } = group;
  const pause = event.time - (events.at(-1)?.time ?? event.time);
  if (event.kind === 'joined' && hasLost(group, event.node)) return pause < MAX_REBOOT_MS;
  // A fenced node starts, or reports how it saw the incident.
  if (hasLost(group, event.author) && (event.kind === 'quorum' || event.kind === 'lost'))
    return pause < MAX_REBOOT_MS;
  if (isNextStep(group, event) && pause < MAX_STEP_DELAY_MS) return true;
  if (isCause(event)) return phase !== 'settled' && pause < findMaxPause(group, event);
  if (phase === 'acting') return true;
  return pause < (phase === 'waiting' || mayFollow(events, event) ? MAX_SEQUEL_DELAY_MS : MAX_ECHO_MS);
}

/**
 * Whether an event can be a late effect of an incident that has settled. A decision then needs an event before it: otherwise its
 * cause is one without an event, such as a date or an attribute in a rule.
 */
function mayFollow(events: readonly ClusterEvent[], event: ClusterEvent): boolean {
  if (event.kind === 'decision') return events.findLast(({ kind }) => kind !== 'input')?.kind !== 'settled';
  if (!isScore(event)) return true;
  const subjects = listSubjects(event);
  return events.some(earlier => earlier.kind === 'result' && subjects.includes(earlier.resource));
}

function addEvent(group: Group, event: ClusterEvent): void {
  group.events.push(event);
  group.losses = followLosses(group.losses, event);
  if (event.kind === 'configuration') followHolds(group, event);
  if (event.kind === 'decision') group.phase = 'acting';
  // The DC of a minority has nothing to do while the majority is still busy.
  else if (event.kind === 'settled' && !hasLost(group, event.author)) group.phase = 'settled';
  else if (group.phase === 'settled' && isCause(event)) group.phase = 'waiting';
}

/** These events are no part of the work of the cluster, and can come at any time. */
export const isAside = ({ kind }: ClusterEvent): boolean =>
  kind === 'weakness' ||
  kind === 'check' ||
  kind === 'job' ||
  kind === 'alert' ||
  kind === 'requested-state' ||
  kind === 'pause';

/** The failures of an unstable service are one incident. Its group becomes the last one again, so that it gets the recovery, too. */
function resumeGroup(groups: Group[], event: ClusterEvent): Group | undefined {
  if (event.kind !== 'result' || event.relapseOf === undefined) return undefined;
  const isEarlierFailure = (other: ClusterEvent): boolean =>
    other.kind === 'result' && other.outcome === 'failed' && other.resource === event.relapseOf;
  const position = groups.findLastIndex(({ events }) => events.findLast(isEarlierFailure));
  if (position < 0) return undefined;
  groups.push(...groups.splice(position, 1));
  return groups.at(-1);
}

/** The relapses after which the DC has not found the primitive stable yet. Without quorum it cannot. */
function listOpenRelapses(events: readonly ClusterEvent[]): ReadonlySet<ClusterEvent> {
  const open = new Map<string, ClusterEvent>();
  for (const event of events) {
    if (event.kind === 'result' && event.relapseOf !== undefined) open.set(event.resource, event);
    if (event.kind !== 'settled' || !event.hasQuorum) continue;
    for (const resource of open.keys()) if (!event.unstable?.includes(resource)) open.delete(resource);
  }
  return new Set(open.values());
}

function groupEvents(events: readonly ClusterEvent[]): readonly Group[] {
  const groups: Group[] = [];
  const outages = new Map<string | undefined, Group>();
  let losses: readonly NodeLoss[] = [];
  for (const event of events) {
    losses = followLosses(losses, event);
    // All attempts belong to the incident in which their outage began, whatever has happened since.
    const origin = 'outage' in event ? outages.get(event.outage) : undefined;
    origin?.events.push(event);
    if (origin !== undefined) continue;
    const resumed = resumeGroup(groups, event);
    // Its lost nodes can have returned in the incidents between. Otherwise their events would never settle it.
    if (resumed !== undefined) resumed.losses = resumed.losses.filter(loss => losses.includes(loss));
    let group = groups.at(-1);
    if (group === undefined || (group !== resumed && !continues(group, event))) {
      if (event.kind === 'settled' || event.kind === 'input') continue;
      group = { events: [], losses: [], holds: new Map(), phase: 'waiting' };
      groups.push(group);
    }
    addEvent(group, event);
    if (event.kind === 'healing') outages.set(event.outage, group);
  }
  // A later incident can begin before the work for an earlier one has ended.
  for (const group of groups.slice(0, groups.findLastIndex(({ phase }) => phase === 'settled') + 1))
    group.phase = 'settled';
  return groups;
}

/** The peers report a loss only with the next membership, and by another clock. */
const MAX_LOSS_DELAY_MS = 30_000;

/** A pause explains the loss of its node. One without a loss is no incident. */
function addPause(groups: readonly Group[], pause: EventOfKind<'pause'>): void {
  const isEffect = (event: ClusterEvent): boolean =>
    event.kind === 'lost' &&
    event.node === pause.node &&
    event.time > pause.time - pause.durationMs &&
    event.time < pause.time + MAX_LOSS_DELAY_MS;
  const events = groups.find(group => group.events.some(isEffect))?.events;
  events?.splice(events.findIndex(isEffect) + 1, 0, pause);
}

/** A busy DC reports a failed check only after the move that the check has caused. */
const MAX_REPORT_DELAY_MS = 30_000;

/** Whether an address has left a copy of a clone while the problem of its check was open. */
function followsFailedCheck(move: Group, problems: Group): boolean {
  const stops = move.events.flatMap(event =>
    event.kind === 'result' && event.operation === 'stop' ? event : [],
  );
  const isDuringProblem = (copy: string, time: Instant): boolean =>
    listWeaknessPeriods(problems.events).some(
      ({ begin, end }) =>
        begin.weakness === identifyNotServing(copy) &&
        begin.time - MAX_REPORT_DELAY_MS <= time &&
        time <= (end?.time ?? time),
    );
  return stops.some(stop => stop.servedBy?.some(id => isDuringProblem(id, stop.time)));
}

/** A failed check and the moves of its address are one incident. Adds those moves to `weaknesses`, and returns the other groups. */
function mergeMovesByChecks(groups: readonly Group[], weaknesses: readonly Group[]): readonly Group[] {
  return groups.filter(group => {
    const isUnexplained = group.events.some(event => 'servedBy' in event) && !group.events.some(isCause);
    const problems = isUnexplained ? weaknesses.find(other => followsFailedCheck(group, other)) : undefined;
    if (problems === undefined) return true;

    problems.events.push(...group.events);
    problems.events.sort((left, right) => left.order - right.order);
    problems.phase = group.phase;
    return false;
  });
}

export function listRecordedIncidents(events: readonly ClusterEvent[]): readonly RecordedIncident[] {
  const weaknesses = groupWeaknesses(events).map(
    (own): Group => ({ events: own, losses: [], holds: new Map(), phase: 'settled' }),
  );
  const others = mergeMovesByChecks(groupEvents(events.filter(event => !isAside(event))), weaknesses);
  const groups = [...others, ...weaknesses].sort(
    (left, right) => (left.events[0]?.order ?? 0) - (right.events[0]?.order ?? 0),
  );
  for (const event of events) if (event.kind === 'pause') addPause(groups, event);
  const allAbsences = listAbsences(events);
  const absences = Map.groupBy(allAbsences, ({ cause }) => cause);
  const ends = listSuspectedEnds(events).map(end => deferToQuorum(end, events));
  const suspected = Map.groupBy(ends, ({ join }) => join);
  const relapses = listOpenRelapses(events);
  const isBackground = (event: ClusterEvent): boolean =>
    isScore(event) ||
    event.kind === 'settled' ||
    (event.kind === 'configuration' && event.isByCluster === true && event.isDrop !== true);
  return groups
    .filter(({ events }) => !events.every(isBackground))
    .map(({ events, phase }) => {
      const own = events
        .flatMap(event => absences.get(event) ?? [])
        .sort((left, right) => left.from - right.from);
      const isEndedLater = (id: string): boolean =>
        allAbsences.some(
          absence => absence.resource === id && absence.to === undefined && !own.includes(absence),
        );
      const lastAction = events.findLastIndex(event => !isBackground(event) && event.kind !== 'input');
      const times = events.slice(0, lastAction + 1).map(({ time }) => time);
      const [begin = 0, end = 0] = [times[0], times.at(-1)];
      return {
        begin: begin as Instant,
        end: Math.max(begin, end) as Instant,
        events,
        absences: own,
        unseenEnds: events
          .flatMap(event => suspected.get(event) ?? [])
          .filter(end => isProvenEnd(end, events, own)),
        unstable: events.flatMap(event =>
          event.kind === 'result' && relapses.has(event) && !isEndedLater(event.resource)
            ? event.resource
            : [],
        ),
        isComplete: phase !== 'acting',
      };
    });
}
