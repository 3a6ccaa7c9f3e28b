/**
 * The times during which services were away: from the last moment at which a service is known to have worked to the end of
 * its next start, or promotion. A service with a `check-url` is away until its first good answer. The recorder has judged each
 * event against the status of its time, so that any part of the record can be read by itself.
 */
import { memoize } from '../base/memoize.ts';
import { type Instant, instant } from '../base/time.ts';
import type { ClusterEvent, EventOfKind } from './event.ts';
import {
  covers,
  isAnswered,
  listUnansweredPeriods,
  precedesStop,
  type UnansweredPeriod,
} from './unanswered.ts';
import { identifyNotServing, listWeaknessPeriods } from './weaknesses.ts';

/**
 * How well the record has the length of an absence. `upper-limit`: a monitor has found the failure, and the service has ended at some
 * time since the monitor before. `estimate`: the node was lost or fenced, and has not reported the end. `lower-limit`: the node
 * had lost a connection for some time before the stop, or the service has not answered its check since its start.
 */
export type Precision = 'exact' | 'upper-limit' | 'lower-limit' | 'estimate';

/** A sum of an upper and a lower limit is neither. */
export function combinePrecisions(precisions: readonly (Precision | undefined)[]): Precision | undefined {
  const [first, second] = new Set(precisions.filter(precision => precision !== 'exact'));
  return second === undefined ? first : 'estimate';
}

export interface Absence {
  readonly resource: string;
  readonly from: Instant;
  /** Absent if the service has not returned. */
  readonly to?: Instant;
  /** Present if the record has both the begin and the end. */
  readonly precision?: Precision;
  /** The node of the service is lost and not fenced, or has no quorum: the service may run where the author cannot see it. */
  readonly isUncertain?: boolean;
  /** The record has no end of the service, as after a power failure of all nodes. `from` is its previous start. */
  readonly hasUnknownBegin?: boolean;
  /** A live migration, without any time away. */
  readonly isMigration?: boolean;
}

export interface RecordedAbsence extends Absence {
  readonly cause: ClusterEvent;
  readonly end?: ClusterEvent;
}

interface OpenAbsence {
  readonly from: Instant;
  readonly cause: ClusterEvent;
  /** Present until it is certain that the service has ended. */
  loss?: EventOfKind<'lost'> | undefined;
  hasRejoined?: boolean;
  /** Any event of the absence can set this: a slow stop begins the absence before its result. */
  readonly isCutOff: boolean;
  /** A node without quorum has ended its own copy, and could not see the others. */
  readonly isOfMinority: boolean;
  readonly hasClockStep?: boolean;
  /** The cluster has settled without the service, so no other node had a copy. */
  readonly isConfirmed?: boolean;
}

/** Nodes without quorum cannot distinguish the loss of others from their own isolation. */
function isDoubtful({ loss }: OpenAbsence): boolean {
  return loss?.hasQuorum === false;
}

/** Either the lost node joins, or a node that has lost it joins another partition. */
const endsSeparation = (
  { node, author }: EventOfKind<'joined'>,
  loss: EventOfKind<'lost'> | undefined,
): boolean =>
  loss !== undefined &&
  (loss.node === node ||
    (loss.observers.some(name => name === node) && !loss.observers.some(name => name === author)));

function judgePrecision(
  { cause, isCutOff, hasClockStep }: OpenAbsence,
  end: EventOfKind<'result'>,
): Precision {
  if (hasClockStep) return 'estimate';
  const begin = isCutOff ? 'lower-limit' : judgeBegin(cause);
  if (end.outcome !== 'active') return begin;
  // A probe or monitor has found the service, which has returned at some time before.
  return begin === 'exact' || begin === 'upper-limit' ? 'upper-limit' : 'estimate';
}

function judgeBegin(cause: ClusterEvent): Precision {
  if (cause.kind === 'lost' || cause.kind === 'fencing') return 'estimate';
  if (cause.kind === 'result' && cause.isHinted) return 'exact';
  // A service can serve until just before a failed monitor, and for as long as its stop hangs.
  if (cause.kind === 'slow' || (cause.kind === 'result' && cause.outcome === 'failed')) return 'upper-limit';
  return 'exact';
}

class AbsenceReader {
  readonly #ended: RecordedAbsence[] = [];
  readonly #open = new Map<string, OpenAbsence>();
  readonly #lastReturns = new Map<string, EventOfKind<'result'>>();
  /** The one node on which a service has returned, until another event of the service or the node. */
  readonly #providers = new Map<string, string>();
  /** The nodes that have lost the quorum, and have not regained it. */
  readonly #minority = new Set<string>();

  get absences(): readonly RecordedAbsence[] {
    const open = [...this.#open]
      .filter(([, absence]) => !isDoubtful(absence))
      .map(([resource, { from, cause, loss }]) => ({
        resource,
        from,
        cause,
        ...((loss || this.#minority.has(cause.author)) && { isUncertain: true }),
      }));
    return [...this.#ended, ...open].sort((left, right) => left.from - right.from);
  }

  read(event: ClusterEvent): void {
    this.#followQuorum(event);
    if (event.kind === 'result' && this.#isSurplusStop(event)) return;
    if ('awaySince' in event && event.awaySince !== undefined)
      this.#begin(event.resource, event.awaySince, event);
    else if (event.kind === 'result' && event.isAvailable) this.#end(event);
    else if (event.kind === 'lost' || event.kind === 'fencing') this.#readLoss(event);
    else if (event.kind === 'joined' || event.kind === 'settled') this.#withdrawLosses(event);
    else if (event.kind === 'clock') this.#followClock(event);
  }

  #followQuorum(event: ClusterEvent): void {
    if (event.kind === 'lost' && !event.hasQuorum)
      for (const node of event.observers) this.#minority.add(node);
    if (event.kind === 'joined') this.#minority.delete(event.node);
    if (event.kind === 'settled' && event.hasQuorum && this.#minority.has(event.author))
      this.#minority.clear();
  }

  /** The step of a clock is no downtime. */
  #followClock({ author, stepMs }: EventOfKind<'clock'>): void {
    for (const [resource, absence] of this.#open)
      if (absence.cause.author === author)
        this.#open.set(resource, { ...absence, from: instant(absence.from + stepMs), hasClockStep: true });
  }

  /** A stop on another node than that of the service: after a failed probe, or sorted too late by the clock of its partition. */
  #isSurplusStop({ resource, node, operation, isAvailable, isAlone }: EventOfKind<'result'>): boolean {
    const provider = this.#providers.get(resource);
    if (isAlone) this.#providers.set(resource, node);
    else if (isAvailable || provider === node) this.#providers.delete(resource);
    return operation === 'stop' && provider !== undefined && provider !== node;
  }

  #begin(resource: string, since: Instant, cause: ClusterEvent): void {
    const loss = cause.kind === 'lost' ? cause : undefined;
    const known = this.#open.get(resource);
    // The first monitor after a start can fail at once.
    const lastReturn = this.#lastReturns.get(resource);
    const isBounded =
      lastReturn?.author === cause.author && lastReturn.time > since && lastReturn.time <= cause.time;
    const from = isBounded ? lastReturn.time : since;
    const isCutOff = known?.isCutOff === true || (cause.kind === 'result' && cause.isCutOff === true);
    if (known === undefined || (isDoubtful(known) && loss?.hasQuorum !== false))
      this.#open.set(resource, {
        from,
        cause,
        loss,
        isCutOff,
        isOfMinority: this.#minority.has(cause.author),
      });
    else if (loss === undefined) {
      // The author of a second loss can have missed the first one. The node has not joined between them.
      const isEarlier = cause.kind === 'fencing' && known.loss?.node === cause.node && from < known.from;
      this.#open.set(resource, { ...known, ...(isEarlier && { from }), loss: undefined, isCutOff });
    } else if (loss.hasQuorum && loss.node === known.loss?.node) known.hasRejoined = false;
  }

  #end(end: EventOfKind<'result'>): void {
    const { resource, time, operation, outcome } = end;
    const open = this.#open.get(resource);
    const lastReturn = this.#lastReturns.get(resource);
    this.#open.delete(resource);
    this.#lastReturns.set(resource, end);
    // After a refresh, the copies on other nodes are unknown until their probes.
    const isFoundElsewhere =
      operation === 'probe' &&
      open !== undefined &&
      !open.isConfirmed &&
      'node' in open.cause &&
      open.cause.node !== end.node;
    // Another instance runs, and has not been started since: the majority has kept it.
    const isKeptByMajority = open?.isOfMinority === true && !end.isAlone;
    const hasSurvived =
      isFoundElsewhere ||
      isKeptByMajority ||
      (open?.loss !== undefined && (outcome === 'active' || (isDoubtful(open) && !open.hasRejoined)));
    if (open !== undefined && !hasSurvived)
      this.#ended.push({
        resource,
        from: instant(Math.min(open.from, time)),
        to: time,
        precision: judgePrecision(open, end),
        cause: open.cause,
        end,
      });
    else if (operation === 'migrate_from')
      this.#ended.push({ resource, from: time, to: time, isMigration: true, cause: end, end });
    else if (lastReturn !== undefined && outcome === 'ok' && end.isAlone)
      this.#ended.push({
        resource,
        from: instant(Math.min(lastReturn.time, time)),
        to: time,
        hasUnknownBegin: true,
        cause: end,
        end,
      });
  }

  #readLoss(event: EventOfKind<'lost' | 'fencing'>): void {
    for (const { resource, since } of event.services) this.#begin(resource, since, event);
    // Without its `pacemakerd`, the services of a node continue.
    if (event.kind === 'lost' && event.part === 'pacemakerd') return;
    for (const [resource, node] of this.#providers) {
      if (node !== event.node) continue;
      this.#providers.delete(resource);
      // The CIB lacks the results that the node could not write before its fencing.
      if (event.kind === 'fencing' && event.lastSeen !== undefined)
        this.#begin(resource, event.lastSeen, event);
    }
    if (event.kind === 'lost' || event.failure !== undefined || event.action === 'on') return;
    for (const absence of this.#open.values())
      if (absence.loss?.node === event.node && absence.loss.hasQuorum) absence.loss = undefined;
  }

  /** If a lost node returns and the cluster has nothing to start, its services have continued, unless the DC lists them as down. */
  #withdrawLosses(event: EventOfKind<'joined' | 'settled'>): void {
    if (event.kind === 'settled') for (const resource of event.running ?? []) this.#open.delete(resource);
    for (const [resource, absence] of this.#open) {
      if (event.kind === 'joined') absence.hasRejoined ||= endsSeparation(event, absence.loss);
      else if (event.hasQuorum) this.#settle(resource, absence, event);
    }
  }

  #settle(resource: string, absence: OpenAbsence, { troubled }: EventOfKind<'settled'>): void {
    if (isDoubtful(absence)) this.#open.delete(resource);
    else if (absence.loss !== undefined && !absence.hasRejoined) return;
    else if (troubled?.includes(resource))
      this.#open.set(resource, { ...absence, loss: undefined, isConfirmed: true });
    else if (absence.loss !== undefined) this.#open.delete(resource);
  }
}

/** The absences by the results of the agents alone. */
export function listAgentAbsences(events: readonly ClusterEvent[]): readonly RecordedAbsence[] {
  const reader = new AbsenceReader();
  for (const event of events) reader.read(event);
  return reader.absences;
}

/** The periods of the programs that the clients of a resource reach on the node of this event. */
function selectPeriods(
  periods: readonly UnansweredPeriod[],
  resource: string,
  event: ClusterEvent | undefined,
): readonly UnansweredPeriod[] {
  if (event === undefined || !('node' in event)) return [];
  const programs = [resource, ...((event.kind === 'result' && event.servedBy) || [])];
  return periods.filter(period => period.node === event.node && programs.includes(period.resource));
}

/** Extends an absence to the first good answer, but not into the `next` one. */
function extendEnd(
  absence: RecordedAbsence,
  periods: readonly UnansweredPeriod[],
  next: RecordedAbsence | undefined,
): RecordedAbsence {
  const { resource, to: startEnd, end, precision, hasUnknownBegin } = absence;
  if (startEnd === undefined) return absence;
  const waits = selectPeriods(periods, resource, end).filter(period => covers(period, startEnd));
  if (waits.length === 0) return absence;

  const answerTime = Math.min(Math.max(...waits.map(({ to }) => to)), next?.from ?? Number.POSITIVE_INFINITY);
  const to = instant(Math.max(startEnd, answerTime));
  const isKnown = waits.every(isAnswered) || hasUnknownBegin;
  return {
    ...absence,
    to,
    ...(!isKnown && { precision: combinePrecisions([precision, 'lower-limit']) ?? 'exact' }),
  };
}

/** Extends an absence back to the last good answer, but not into the `previous` one. */
function extendBegin(
  absence: RecordedAbsence,
  periods: readonly UnansweredPeriod[],
  previous: RecordedAbsence | undefined,
): RecordedAbsence {
  const { resource, cause, precision } = absence;
  const failures = selectPeriods(periods, resource, cause).filter(period =>
    precedesStop(period, absence.from),
  );
  const from = instant(Math.max(Math.min(...failures.map(period => period.from)), previous?.to ?? 0));
  if (from >= absence.from || absence.hasUnknownBegin || absence.isMigration) return absence;

  // The service has failed at some time between two requests.
  return {
    ...absence,
    from,
    ...(precision && { precision: combinePrecisions([precision, 'upper-limit']) ?? 'exact' }),
  };
}

/** The failures of a check that have ended without a restart. Each belongs to the incident of its problem. */
function listPassedFailures(
  events: readonly ClusterEvent[],
  periods: readonly UnansweredPeriod[],
): readonly RecordedAbsence[] {
  const problems = listWeaknessPeriods(events);
  return periods.flatMap(({ resource, from, to, end, isWarmUp }): RecordedAbsence | readonly [] => {
    if (isWarmUp || end?.state !== 'serves' || end.isCopy) return [];
    const problem = problems.findLast(
      ({ begin, end }) =>
        begin.weakness === identifyNotServing(resource) && begin.time <= to && (end?.time ?? to) >= from,
    );
    return problem ? { resource, from, to, precision: 'upper-limit', cause: problem.begin, end } : [];
  });
}

/** The absences as the clients have had them. */
export function listAbsences(events: readonly ClusterEvent[]): readonly RecordedAbsence[] {
  const absences = listAgentAbsences(events);
  const periods = listUnansweredPeriods(events);
  if (periods.length === 0) return absences;

  const extended = [...Map.groupBy(absences, ({ resource }) => resource).values()].flatMap(own =>
    own
      .map((absence, i) => extendEnd(absence, periods, own[i + 1]))
      .map((absence, i, ended) => extendBegin(absence, periods, ended[i - 1])),
  );
  return [...extended, ...listPassedFailures(events, periods)].sort((left, right) => left.from - right.from);
}

export const listAllAbsences = memoize(listAbsences);

/** Positions of the events that the absences depend on: those of each resource, and without a name those of all. */
const indexEvents = memoize((events: readonly ClusterEvent[]) => {
  const positions = new Map<string, number[]>();
  for (const [i, event] of events.entries()) {
    const key = 'resource' in event ? event.resource : '';
    if (!positions.has(key)) positions.set(key, []);
    if (key !== '' || /^(?:lost|fencing|joined|settled|clock)$/.test(event.kind)) positions.get(key)?.push(i);
  }
  return positions;
});

/** The absences that the `newest` events end. Unlike `listAbsences`, it does not read a whole record for each start. */
export function findEndedAbsences(
  recorded: readonly ClusterEvent[],
  { waiting, newest }: Readonly<Record<'waiting' | 'newest', readonly ClusterEvent[]>>,
): ReadonlyMap<ClusterEvent | undefined, RecordedAbsence> {
  const resources = new Set(
    newest.flatMap(event =>
      event.kind === 'result' && event.isAvailable ? [event.resource, ...(event.servedBy ?? [])] : [],
    ),
  );
  if (resources.size === 0) return new Map();
  const index = indexEvents(recorded);
  const positions = ['', ...resources]
    .flatMap(key => index.get(key) ?? [])
    .sort((left, right) => left - right);
  const events = [
    ...positions.flatMap(i => recorded[i] ?? []),
    ...waiting.filter(event => event.kind !== 'result' || resources.has(event.resource)),
    ...newest,
  ];
  return new Map(listAbsences(events).map(absence => [absence.end, absence]));
}
