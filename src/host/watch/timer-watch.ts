/** Follows one active timer, and reports each change of its next due time or of the run of its job. */

import { setTimeout as wait } from 'node:timers/promises';
import { describeError } from '../../core/base/failure.ts';
import type { JobReport, ReportedRun } from '../../core/events/job-report.ts';
import { refuseTask, type TaskAnswer } from '../../core/messages/node-tasks.ts';
import type { SystemdConnection } from '../agents/systemd-connection.ts';
import { Unit } from '../agents/systemd-unit.ts';
import { findDueTimeAfter } from './due-times.ts';
import { describeSkip, readTimer, type TimerFacts } from './read-job.ts';

/** While a run is due or has begun. */
const BUSY_POLL_MS = 1000;
/** For a run that somebody starts by hand, and for a changed file of the timer. */
const IDLE_POLL_MS = 10_000;
/** systemd starts the job a moment after the due time. */
const TRIGGER_DELAY_MS = 100;
const START_POLL_MS = 100;
const READ_TIMEOUT_MS = 10_000;

interface TimerWatchOptions {
  readonly systemd: SystemdConnection;
  readonly resource: string;
  readonly unit: string;
  readonly report: (report: JobReport) => void;
  readonly warn: (text: string) => void;
}

export class TimerWatch {
  readonly #options: TimerWatchOptions;
  readonly #end = new AbortController();
  #wake = new AbortController();
  #report: JobReport | undefined;
  /** systemd's job for the start of the present run. */
  #startJob: string | undefined;
  #calendar: string | undefined;
  #reading: Promise<unknown> = Promise.resolve();
  #problem: string | undefined;

  constructor(options: TimerWatchOptions) {
    this.#options = options;
    void this.#follow();
  }

  get lastReport(): JobReport | undefined {
    return this.#report;
  }

  /** For the stop of the timer, which cuts off a run. It waits for systemd only until `limitMs`. */
  async end(limitMs: number): Promise<void> {
    this.#end.abort();
    this.#wake.abort();
    await Promise.race([this.#update(), wait(limitMs, undefined, { ref: false })]);

    const report = this.#report;
    if (report?.run?.state !== 'running') return;
    const time = Date.now();
    this.#send({ ...report, time, run: { ...report.run, state: 'cut-off', endedAt: time } });
  }

  /** Answers when the run has begun. No start follows `end`, because the stop of the timer would miss that run. */
  async startRun(timeLimit: AbortSignal): Promise<TaskAnswer> {
    const { systemd, unit } = this.#options;
    const signal = AbortSignal.any([timeLimit, this.#end.signal]);
    const before = await this.#update();
    if (before === undefined)
      return refuseTask('failed', `${unit} is not active, or its job is just starting or ending`);
    if (before.run?.state === 'running') return refuseTask('exists', `${before.job.name} is running already`);

    await systemd.call({ member: 'StartUnit', signature: 'ss', body: [before.job.name, 'replace'] }, signal);
    let after = await this.#update();
    while (after === undefined) {
      await wait(START_POLL_MS, undefined, { signal });
      after = await this.#update();
    }
    this.#wake.abort();
    const hasBegun = after.run?.startedAt !== before.run?.startedAt;
    return hasBegun ? { kind: 'done' } : refuseTask('failed', describeSkip(before.job));
  }

  async #follow(): Promise<void> {
    const { systemd } = this.#options;
    while (!this.#end.signal.aborted) {
      // The connection stays open during a run, because only its signal has the result of a run that the next one follows at once.
      const pauseMs = await systemd.use(async () => {
        let facts = await this.#update();
        while (this.#report?.run?.state === 'running' && !this.#end.signal.aborted) {
          const job = facts?.jobState.job;
          await (job === undefined ? this.#pause(BUSY_POLL_MS) : systemd.waitForJob(job, BUSY_POLL_MS));
          facts = await this.#update();
        }
        return choosePause(facts);
      });
      await this.#pause(pauseMs);
    }
  }

  async #pause(durationMs: number): Promise<void> {
    await wait(durationMs, undefined, { signal: this.#wake.signal, ref: false }).catch(() => undefined);
    this.#wake = new AbortController();
  }

  /** Never rejects. One reading follows the other, so that no report is older than the one before it. */
  #update(): Promise<TimerFacts | undefined> {
    const reading = this.#reading
      .then(() => this.#options.systemd.use(() => this.#read()))
      .catch((error: unknown) => this.#warn(describeError(error)));
    this.#reading = reading;
    return reading;
  }

  #warn(problem: string): undefined {
    if (problem !== this.#problem) this.#options.warn(`cannot follow ${this.#options.unit}: ${problem}`);
    this.#problem = problem;
    return undefined;
  }

  async #read(): Promise<TimerFacts | undefined> {
    const { systemd, resource, unit } = this.#options;
    const time = Date.now();
    const facts = await readTimer(new Unit(systemd, unit, AbortSignal.timeout(READ_TIMEOUT_MS)));
    if (facts === undefined) return undefined;

    const { activeSince, triggeredAt, run } = facts;
    const old = this.#report;
    const isNewRun = run?.startedAt !== old?.run?.startedAt;
    const next = await this.#findNext(facts);
    const skippedSince = await this.#findSkipped(facts);
    if (isNewRun && old?.run?.state === 'running')
      this.#send({ ...old, time, run: this.#guessEnd(old.run, run?.startedAt ?? time) });
    this.#startJob = facts.jobState.job ?? (isNewRun ? undefined : this.#startJob);

    const calendar = facts.expressions.join('\n');
    const hasNewCalendar = calendar !== (this.#calendar ?? calendar);
    this.#calendar = calendar;

    const isSame = old !== undefined && !isNewRun && old.run?.state === run?.state && old.next === next;
    if (!isSame)
      this.#send({ resource, time, activeSince, triggeredAt, next, run, skippedSince, hasNewCalendar });
    return facts;
  }

  async #findNext({ dueAt, expressions, triggeredAt }: TimerFacts): Promise<number | undefined> {
    if (dueAt !== undefined || triggeredAt === undefined) return dueAt;
    const old = this.#report;
    return triggeredAt === old?.triggeredAt ? old.next : this.#findDueTime(expressions, triggeredAt);
  }

  /** systemd makes up one due time that has passed during a run. Returns the second one, with which the lost ones begin. */
  async #findSkipped({ triggeredAt, expressions }: TimerFacts): Promise<number | undefined> {
    const old = this.#report;
    if (old?.run === undefined || old.next === undefined) return undefined;
    const busyUntil = old.run.endedAt ?? Number.POSITIVE_INFINITY;
    if (triggeredAt === undefined || triggeredAt === old.triggeredAt || busyUntil < old.next)
      return undefined;

    const second = await this.#findDueTime(expressions, old.next);
    return second !== undefined && second <= triggeredAt ? second : undefined;
  }

  /** The result of a run is reported even without the next time. */
  #findDueTime(expressions: readonly string[], after: number): Promise<number | undefined> {
    return findDueTimeAfter(expressions, after).catch((error: unknown) => this.#warn(describeError(error)));
  }

  /** The unit has lost the result of its earlier run. For `Type=oneshot`, the result of the start is that of the run. */
  #guessEnd(run: ReportedRun, endedAt: number): ReportedRun {
    const result = this.#startJob && this.#options.systemd.getJobResult(this.#startJob);
    if (result === 'done') return { ...run, endedAt, state: 'succeeded' };
    return { ...run, endedAt, state: result === 'failed' ? 'failed' : 'ended' };
  }

  #send(report: JobReport): void {
    this.#report = report;
    this.#options.report(report);
  }
}

function choosePause(facts: TimerFacts | undefined): number {
  if (facts === undefined) return BUSY_POLL_MS;
  const untilDueMs = (facts.dueAt ?? Number.POSITIVE_INFINITY) - Date.now();
  return untilDueMs < 0 ? BUSY_POLL_MS : Math.min(untilDueMs + TRIGGER_DELAY_MS, IDLE_POLL_MS);
}
