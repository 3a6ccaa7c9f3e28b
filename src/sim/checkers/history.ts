/**
 * The record of events does not contradict what has happened:
 *
 * 1. In the end, all nodes have the same record, and no recorder has failed.
 * 2. Each result is one that an executor has reported, and a fenced node has lost its power or its storage.
 * 3. A service that was away has really been unavailable, or an agent has reported that.
 * 4. An outage that a recorded start or promotion ends lies within an absence.
 * 5. A service that is available in the end is not away.
 */
import type { EffectOf, EventOf } from '../../core/daemons/daemon-messages.ts';
import { FAILURE_TEXT } from '../../core/daemons/recorder/recorder.ts';
import { listAbsences, type RecordedAbsence } from '../../core/events/absences.ts';
import type { ClusterEvent, EventOfKind } from '../../core/events/event.ts';
import { describeEvent } from '../../core/events/sentences.ts';
import type { ExecutorResult } from '../../core/messages/executor.ts';
import type { PeerMessage } from '../../core/messages/peer.ts';
import type { NodeName } from '../../core/model/names.ts';
import type { FaultKind } from '../settings.ts';
import { Checker } from '../world/checker.ts';
import type { CopyLimit } from '../world/ground-truth.ts';
import type { World } from '../world/world.ts';
import { QuorumLosses } from './quorum-losses.ts';

/** Between the end of an agent and the arrival of its result in the CIB, unless a fault delays it. */
const TOLERANCE_MS = 2000;
/** How long a fault can hold messages back. */
const MAX_FAULT_MS = 60_000;

/** In virtual time. */
interface Outage {
  readonly begin: number;
  end?: number;
}

/** An outage or an absence in virtual time, with the event for its begin. */
interface Span {
  readonly begin: number;
  readonly end: number;
  readonly cause: ClusterEvent;
}

interface ReportedResult {
  readonly time: number;
  readonly node: string;
  readonly result: ExecutorResult;
}

export class HistoryChecker extends Checker {
  readonly #world: World;
  readonly #limits: ReadonlyMap<string, CopyLimit>;
  readonly #outages = new Map<string, Outage[]>();
  readonly #results = new Map<string, ReportedResult[]>();
  readonly #faults: { readonly kind: FaultKind; readonly time: number }[] = [];
  readonly #stoppedNodes = new Set<string>();
  /** When each node first had an active service. */
  readonly #firstUses = new Map<string, number>();
  readonly #departures: number[] = [];
  readonly #quorumLosses = new QuorumLosses();
  readonly #switchTimes = new Map<string, number>();
  readonly #unreportedCuts = new Set<number | undefined>();
  /** By author and id: how far the clock of the author was ahead of the virtual time. */
  readonly #offsets = new Map<string, number>();

  constructor(world: World, limits: ReadonlyMap<string, CopyLimit>) {
    super();
    this.#world = world;
    this.#limits = limits;
  }

  override serviceChanged(service: string): void {
    const active = this.#world.truth.activeOn(service);
    for (const node of active.keys())
      if (!this.#firstUses.has(node)) this.#firstUses.set(node, this.#world.now);
    const roles = [...active.values()];
    const needsPromotion = (this.#limits.get(service)?.promoted ?? 0) > 0;
    const isAvailable = needsPromotion ? roles.includes('promoted') : roles.length > 0;
    const outages = this.#listOutages(service);
    const last = outages.at(-1);
    if (last !== undefined && last.end === undefined) {
      if (isAvailable) last.end = this.#world.now;
    } else if (!isAvailable) outages.push({ begin: this.#world.now });
  }

  override faultInjected(kind: FaultKind): void {
    this.#faults.push({ kind, time: this.#world.now });
  }

  override hostChanged(): void {
    for (const service of this.#outages.keys()) this.serviceChanged(service);
  }

  override membershipReported({ quorate }: EventOf<'membership'>, node: NodeName): void {
    this.#quorumLosses.report(node, quorate, this.#world.now);
  }

  override nodeLeft(node: NodeName): void {
    this.#departures.push(this.#world.now);
    this.#stoppedNodes.add(node);
  }

  override powerSwitchedOff(node: NodeName): void {
    this.#stoppedNodes.add(node);
    this.#switchTimes.set(node, this.#world.now);
  }

  /** A request for a node that is cut off already shows that the success of the agent has not arrived. */
  override messageSent(_from: NodeName, { to, body }: PeerMessage): void {
    if (to !== 'fencer' || body.kind !== 'request' || body.action === 'on') return;
    if (this.#world.findNode(body.target)?.isCutOff)
      this.#unreportedCuts.add(this.#switchTimes.get(body.target));
  }

  override resultReported(node: NodeName, result: ExecutorResult): void {
    const { resource } = result.action;
    if (!this.#results.has(resource)) this.#results.set(resource, []);
    this.#results.get(resource)?.push({ time: this.#world.now, node, result });
  }

  /** A recorder logs each event in the step that creates it. */
  override logged(name: NodeName, { text }: EffectOf<'log'>): void {
    if (text.startsWith(FAILURE_TEXT)) this.#world.fail('history', `${name}: ${text}`);
    const node = this.#world.findNode(name);
    const { outbox, record } = node?.supervisor?.process.state.recorder ?? {};
    for (const events of [outbox?.events ?? [], record?.events ?? []])
      for (let i = events.length - 1; i >= 0 && node !== undefined; i -= 1) {
        const { author, id } = events[i] as ClusterEvent;
        if (author !== name || this.#offsets.has(`${author} ${id}`)) break;
        this.#offsets.set(`${author} ${id}`, node.clock() - this.#world.now);
      }
  }

  findProblems(): readonly string[] {
    const records = this.#world.nodes.flatMap(
      ({ supervisor }) => supervisor?.process.state.recorder.record ?? [],
    );
    const [{ events } = { events: [] }] = records;
    if (new Set(records.map(record => JSON.stringify(record.events))).size > 1)
      return [`the nodes have different records, of ${records.map(record => record.events.length)} events`];
    const absences = listAbsences(events);
    return [
      ...events.flatMap(event =>
        this.#isTrue(event) ? [] : `this has not happened: ${describeEvent(event)}`,
      ),
      ...absences.flatMap(absence => this.#checkAbsence(absence)),
      ...events.flatMap((event, i) =>
        event.kind === 'result' && event.isAvailable
          ? this.#checkOutage(
              event,
              events.slice(0, i),
              absences.find(({ end }) => end === event),
            )
          : [],
      ),
    ];
  }

  #listOutages(resource: string): Outage[] {
    const service = this.#world.serviceOf(resource);
    const outages = this.#outages.get(service) ?? [{ begin: 0 }];
    this.#outages.set(service, outages);
    return outages;
  }

  #toVirtualTime(time: number, { author, id }: ClusterEvent): number {
    // An event without a line in the log has no offset of its own.
    const offset =
      this.#offsets.get(`${author} ${id}`) ??
      [...this.#offsets].find(([key]) => key.startsWith(`${author} `))?.[1];
    return time - (offset ?? Number.NaN);
  }

  #findResult(event: EventOfKind<'result'>): ReportedResult | undefined {
    const operation = event.operation === 'probe' ? 'monitor' : event.operation;
    return this.#results
      .get(event.resource)
      ?.find(
        ({ node, result: { action, status, exitStatus, startedAt, endedAt } }) =>
          node === event.node &&
          (action.operation === operation || action.operation.startsWith('reload')) &&
          status === event.executionStatus &&
          exitStatus === event.exitStatus &&
          endedAt - startedAt === event.durationMs,
      );
  }

  #isTrue(event: ClusterEvent): boolean {
    if (event.kind !== 'result' && event.kind !== 'fencing') return true;
    this.#world.verdicts.judge('history');
    if (event.kind === 'result') return this.#findResult(event) !== undefined;
    if (event.failure !== undefined || event.action === 'on' || event.isManual === true) return true;
    return (
      this.#stoppedNodes.has(event.node) || (event.delegate === event.node && this.#isTimeoutTrue(event))
    );
  }

  /** The timeout of a watchdog also passes for a host that was never on, or never had quorum. It has run nothing. */
  #isTimeoutTrue(event: EventOfKind<'fencing'>): boolean {
    const { settings, verdicts } = this.#world;
    if (!settings.watchdogs) return false;
    const firstUse = this.#firstUses.get(event.node) ?? Number.POSITIVE_INFINITY;
    const time = this.#toVirtualTime(event.time, event);
    if (firstUse > time) return true;
    const isExcused =
      settings.noQuorumPolicy === 'ignore' &&
      this.#quorumLosses.hasLossBetween(event.origin, time - MAX_FAULT_MS, time);
    if (isExcused) verdicts.revoke('watchdog-without-quorum');
    return isExcused;
  }

  #checkAbsence({
    resource,
    from,
    to,
    cause,
    end,
    isMigration,
    hasUnknownBegin,
  }: RecordedAbsence): readonly string[] {
    if (isMigration) return [];
    this.#world.verdicts.judge('history');
    const outages = this.#listOutages(resource);
    const begin = hasUnknownBegin ? 0 : this.#toVirtualTime(from, cause);
    const text = `${resource} is recorded as away since ${begin} (${describeEvent(cause)})`;
    if (to === undefined || end === undefined)
      return outages.at(-1)?.end === undefined ? [] : [`${text}, but is available`];
    const last = this.#toVirtualTime(to, end);
    const isReal = outages.some(
      outage => outage.begin <= last + TOLERANCE_MS && (outage.end ?? last) >= begin - TOLERANCE_MS,
    );
    const isReported = cause.kind === 'slow' || (cause.kind === 'result' && cause.outcome === 'failed');
    if (isReal || isReported || this.#excuse({ begin, end: last, cause })) return [];
    if (!this.#hasIncompleteMigration(cause, begin)) return [`${text} until ${last}, but was available`];
    this.#world.verdicts.revoke('incomplete-migration');
    return [];
  }

  /** The event is the stop on the source of a migration for which no `migrate_from` has run. */
  #hasIncompleteMigration(event: ClusterEvent, time: number): boolean {
    if (event.kind !== 'result' || event.operation !== 'stop') return false;
    const last = this.#results
      .get(event.resource)
      ?.findLast(other => other.time <= time && /^(?:start|migrate_)/.test(other.result.action.operation));
    return last?.node === event.node && last.result.action.operation === 'migrate_to';
  }

  /** A start ends an outage of a service that the record has had as available. */
  #checkOutage(
    result: EventOfKind<'result'>,
    earlier: readonly ClusterEvent[],
    absence: RecordedAbsence | undefined,
  ): readonly string[] {
    const { resource, durationMs, outcome } = result;
    const time = this.#toVirtualTime(result.time, result);
    const outage = this.#listOutages(resource).find(
      ({ begin, end = -1 }) => begin > 0 && end <= time && end >= time - durationMs,
    );
    if (outage?.end === undefined || outcome !== 'ok' || absence?.hasUnknownBegin) return [];
    const { begin, end } = outage;
    // Of instances that start together, the first result ends the absence.
    const lastReturn = earlier.findLast(
      event => event.kind === 'result' && event.resource === resource && event.isAvailable,
    );
    if (lastReturn === undefined || (absence === undefined && !result.isAlone)) return [];
    this.#world.verdicts.judge('history');
    const from = absence === undefined ? time : this.#toVirtualTime(absence.from, absence.cause);
    if (from <= begin + TOLERANCE_MS || this.#excuse({ begin, end, cause: absence?.cause ?? result }))
      return [];
    return [`${resource} was unavailable from ${begin} to ${end}, but is recorded as away since ${from}`];
  }

  /** Whether an agent has later reported the success of a start that was running at this time. */
  #wasStarting(resource: string, time: number): boolean {
    return (this.#results.get(resource) ?? []).some(
      ({ time: end, result: { action, exitStatus, startedAt, endedAt } }) =>
        action.operation === 'start' &&
        exitStatus === 0 &&
        end >= time &&
        end - (endedAt - startedAt) <= time,
    );
  }

  /** Returns whether a fault has kept the true times from the cluster. */
  #excuse({ begin, end, cause }: Span): boolean {
    const faults = this.#faults.filter(({ time }) => time >= begin - MAX_FAULT_MS && time <= end);
    const hasEndedUnnoticed =
      this.#unreportedCuts.has(begin) ||
      (faults.some(({ kind, time }) => kind === 'end-service' && time === begin) &&
        (!(cause.kind === 'result' && cause.operation === 'monitor') ||
          this.#wasStarting(cause.resource, begin)));
    const hasTwoClocks = new Set(this.#offsets.values()).size > 1;
    // The loss of another node while the ring is formed starts that again.
    const isRingDelayed =
      cause.kind === 'lost' &&
      this.#departures.some(time => time > begin && time <= begin + this.#world.settings.times.detectionTime);
    const isDisturbed =
      isRingDelayed || faults.some(({ kind, time }) => kind !== 'end-service' && time !== begin);
    if (!hasEndedUnnoticed && !hasTwoClocks && !isDisturbed) return false;
    this.#world.verdicts.revoke(
      hasEndedUnnoticed ? 'unnoticed-end' : hasTwoClocks ? 'two-clocks' : 'delayed-report',
    );
    return true;
  }
}
