/**
 * The record of events does not contradict what has happened:
 *
 * 1. In the end, all nodes have the same record, and no recorder has failed.
 * 2. Each result is one that an executor has reported, or stands for one that a fault has destroyed. A fenced node has
 *    lost its power or its storage.
 * 3. No absence is invented: the service has been unavailable since its last start, or an agent has reported a failure.
 * 4. No absence is lost: a recorded start or promotion that ends an outage also ends an absence.
 * 5. A service that is available in the end is not away.
 *
 * The times in the record are not checked. They come from several clocks, and the record marks those that are not exact.
 */

import type { EffectOf } from '../../core/daemons/daemon-messages.ts';
import { FAILURE_TEXT } from '../../core/daemons/recorder/recorder.ts';
import { listAgentAbsences, type RecordedAbsence } from '../../core/events/absences.ts';
import type { ClusterEvent, EventOfKind } from '../../core/events/event.ts';
import { describeEvent } from '../../core/events/sentences.ts';
import type { ExecutorResult } from '../../core/messages/executor.ts';
import type { NodeName } from '../../core/model/names.ts';
import { INTERRUPTION_REASON } from '../../core/operation-history/interruption.ts';
import { LOST_MIGRATION_REASON } from '../../core/operation-history/migration.ts';
import { Checker, type ComputedPlan } from '../world/checker.ts';
import type { CopyLimit } from '../world/ground-truth.ts';
import type { World } from '../world/world.ts';
import { LostMigrations } from './lost-migrations.ts';
import { isFailedResult } from './operations.ts';

/** How long a fault can hold messages back. */
const MAX_FAULT_MS = 60_000;

/** An outage, in virtual time. */
interface Outage {
  readonly begin: number;
  end?: number;
}

interface ReportedResult {
  readonly time: number;
  readonly node: string;
  readonly result: ExecutorResult;
}

/** The begin of an operation, in virtual time. */
function findBegin({ time, result }: ReportedResult): number {
  return time - (result.endedAt - result.startedAt);
}

export class HistoryChecker extends Checker {
  readonly #world: World;
  readonly #limits: ReadonlyMap<string, CopyLimit>;
  readonly #outages = new Map<string, Outage[]>();
  readonly #results = new Map<string, ReportedResult[]>();
  readonly #faultTimes: number[] = [];
  readonly #stoppedNodes = new Set<string>();
  /** When each node first had an active service. */
  readonly #firstUses = new Map<string, number>();
  readonly #lostMigrations: LostMigrations;
  /** By author and id: how far the clock of the author was ahead of the virtual time. */
  readonly #offsets = new Map<string, number>();

  constructor(world: World, limits: ReadonlyMap<string, CopyLimit>) {
    super();
    this.#world = world;
    this.#limits = limits;
    this.#lostMigrations = new LostMigrations(world);
  }

  override transitionComputed(plan: ComputedPlan): void {
    this.#lostMigrations.addPlanned(plan);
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

  override faultInjected(): void {
    this.#faultTimes.push(this.#world.now);
  }

  override hostChanged(): void {
    for (const service of this.#outages.keys()) this.serviceChanged(service);
  }

  override nodeLeft(node: NodeName): void {
    this.#stoppedNodes.add(node);
  }

  override powerSwitchedOff(node: NodeName): void {
    this.#stoppedNodes.add(node);
  }

  override resultReported(node: NodeName, result: ExecutorResult): void {
    const { resource, operation } = result.action;
    if (operation === 'stop' && !isFailedResult(result)) this.#lostMigrations.end(resource, node);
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

  #listRecords(): readonly (readonly ClusterEvent[])[] {
    return this.#world.nodes.flatMap(({ supervisor }) =>
      supervisor === undefined ? [] : [supervisor.process.state.recorder.record.events],
    );
  }

  hasEqualRecords(): boolean {
    return new Set(this.#listRecords().map(events => JSON.stringify(events))).size <= 1;
  }

  findProblems(): readonly string[] {
    const records = this.#listRecords();
    if (!this.hasEqualRecords())
      return [`the nodes have different records, of ${records.map(({ length }) => length)} events`];

    const [events = []] = records;
    const absences = listAgentAbsences(events);
    return [
      ...events.flatMap(event =>
        this.#isTrue(event) ? [] : `this has not happened: ${describeEvent(event)}`,
      ),
      ...absences.flatMap(absence => this.#checkAbsence(absence)),
      ...events.flatMap((event, i) =>
        event.kind === 'result' && !absences.some(({ end }) => end === event)
          ? this.#checkReturn(event, events.slice(0, i))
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

  /** The reports of executors that the event can stand for. */
  #findResults(event: EventOfKind<'result'>): readonly ReportedResult[] {
    const operation = event.operation === 'probe' ? 'monitor' : event.operation;
    return (this.#results.get(event.resource) ?? []).filter(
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
    if (event.kind === 'result') return this.#findResults(event).length > 0 || this.#isInterruption(event);
    if (event.failure !== undefined || event.action === 'on' || event.isManual === true) return true;
    return (
      this.#stoppedNodes.has(event.node) || (event.delegate === event.node && this.#isTimeoutTrue(event))
    );
  }

  /** The next holder records an operation on a remote node that has no result as a failed probe. */
  #isInterruption({ resource, node, operation, exitReason }: EventOfKind<'result'>): boolean {
    if (operation === 'migrate_to')
      return exitReason === LOST_MIGRATION_REASON && this.#lostMigrations.has(resource, node);
    return (
      operation === 'probe' &&
      exitReason === INTERRUPTION_REASON &&
      this.#world.findRemoteHost(node) !== undefined
    );
  }

  /** The timeout of a watchdog also passes for a host that was never on, or never had quorum. It has run nothing. */
  #isTimeoutTrue(event: EventOfKind<'fencing'>): boolean {
    const firstUse = this.#firstUses.get(event.node) ?? Number.POSITIVE_INFINITY;
    return this.#world.settings.watchdogs && firstUse > this.#toVirtualTime(event.time, event);
  }

  #checkAbsence({ resource, cause, end, isMigration, hasUnknownBegin }: RecordedAbsence): readonly string[] {
    if (isMigration || hasUnknownBegin) return [];
    this.#world.verdicts.judge('history');
    const text = `${resource} is recorded as away (${describeEvent(cause)})`;
    if (end?.kind !== 'result')
      return this.#listOutages(resource).at(-1)?.end === undefined ? [] : [`${text}, but is available`];
    // The record of a lost node or of a failure is true, also if the service has continued.
    if (cause.kind !== 'result' || cause.outcome === 'failed') return [];
    const results = [...this.#findResults(cause), ...this.#findResults(end)];
    const from = Math.min(...results.map(findBegin));
    const to = Math.max(...results.map(({ time }) => time));
    if (this.#listOutages(resource).some(outage => outage.begin <= to && (outage.end ?? to) >= from))
      return [];
    if (this.#hasIncompleteMigration(cause)) this.#world.verdicts.revoke('incomplete-migration');
    else if (this.#faultTimes.some(time => time >= from - MAX_FAULT_MS && time <= to))
      this.#world.verdicts.revoke('delayed-report');
    else return [`${text} until "${describeEvent(end)}", but was available`];
    return [];
  }

  /** The event is the stop on the source of a migration for which no `migrate_from` has run. */
  #hasIncompleteMigration(event: EventOfKind<'result'>): boolean {
    const results = this.#results.get(event.resource) ?? [];
    return this.#findResults(event).some(stop => {
      const last = results.findLast(
        other => other.time <= findBegin(stop) && /^(?:start|migrate_)/.test(other.result.action.operation),
      );
      return (
        event.operation === 'stop' &&
        last?.node === event.node &&
        last.result.action.operation === 'migrate_to'
      );
    });
  }

  /** Checks a result that ends no absence. Of instances that start together, only the first has to end one. */
  #checkReturn(event: EventOfKind<'result'>, earlier: readonly ClusterEvent[]): readonly string[] {
    const { resource, outcome, isAvailable, isAlone } = event;
    const wasAvailable = earlier.some(
      other => other.kind === 'result' && other.resource === resource && other.isAvailable,
    );
    if (!isAvailable || !isAlone || outcome !== 'ok' || !wasAvailable) return [];
    this.#world.verdicts.judge('history');
    const hasEndedOutage = this.#findResults(event).every(start =>
      this.#listOutages(resource).some(
        ({ begin, end = -1 }) => begin > 0 && end >= findBegin(start) && end <= start.time,
      ),
    );
    return hasEndedOutage
      ? [`${resource} was unavailable until "${describeEvent(event)}", but is not recorded as away`]
      : [];
  }
}
