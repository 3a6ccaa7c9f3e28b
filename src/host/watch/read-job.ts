/** A timer and the last run of its job, as systemd has them. Times are milliseconds since 1970. */

import type { ReportedRun } from '../../core/events/job-report.ts';
import { findJobUnit, isInRun } from '../agents/systemd-timer.ts';
import { isRunning, type Unit, type UnitState } from '../agents/systemd-unit.ts';

export interface TimerFacts {
  readonly activeSince: number;
  /** When the timer has last started its job, since `activeSince`. */
  readonly triggeredAt: number | undefined;
  /** The values of `OnCalendar=`. */
  readonly expressions: readonly string[];
  /** The next due time, without `RandomizedDelaySec=`. The timer has none during a run that it has started. */
  readonly dueAt: number | undefined;
  readonly job: Unit;
  readonly jobState: UnitState;
  /** Absent before the first run under this timer. */
  readonly run: ReportedRun | undefined;
}

type CalendarRow = readonly [setting: string, expression: string, dueAtUs: bigint];

const toMilliseconds = (microseconds: unknown): number => Math.floor(Number(microseconds) / 1000);

const readTime = async (unit: Unit, state: UnitState, name: Parameters<Unit['readProperty']>[1]) =>
  toMilliseconds(await unit.readProperty(state, name));

/** Absent unless the timer is active. Also absent while its job waits for another unit, or has changed between the queries. */
export async function readTimer(timer: Unit): Promise<TimerFacts | undefined> {
  const state = await timer.readState();
  const job = state && isRunning(state) ? await findJobUnit(timer, state) : undefined;
  if (state === undefined || job === undefined) return undefined;

  const readTrigger = () => readTime(timer, state, 'Timer.LastTriggerUSec');
  const [activeSince, triggeredAt, jobState] = await Promise.all([
    readTime(timer, state, 'Unit.ActiveEnterTimestamp'),
    readTrigger(),
    job.readState(),
  ]);
  if (jobState === undefined) return undefined;

  const calendar = (await timer.readProperty(state, 'Timer.TimersCalendar')) as readonly CalendarRow[];
  const isWaiting = (await timer.readProperty(state, 'Unit.SubState')) === 'waiting';
  const run = await readRun(job, jobState, { activeSince, triggeredAt });
  const isQueued = jobState.job !== undefined && !(await isInRun(job, jobState));
  const hasChanged =
    (await job.readState())?.activeState !== jobState.activeState || (await readTrigger()) !== triggeredAt;
  if (isQueued || hasChanged) return undefined;

  // An expression keeps its last due time when no other follows.
  const dueTimes = calendar
    .map(([, , dueAtUs]) => toMilliseconds(dueAtUs))
    .filter(time => isWaiting && time > Math.max(activeSince, triggeredAt));
  return {
    activeSince,
    triggeredAt: triggeredAt > activeSince ? triggeredAt : undefined,
    expressions: calendar.map(([, expression]) => expression),
    dueAt: dueTimes.length === 0 ? undefined : Math.floor(Math.min(...dueTimes) / 1000) * 1000,
    job,
    jobState,
    run,
  };
}

async function readRun(
  job: Unit,
  state: UnitState,
  { activeSince, triggeredAt }: Readonly<Record<'activeSince' | 'triggeredAt', number>>,
): Promise<ReportedRun | undefined> {
  const [startedAt, inactiveSince] = await Promise.all([
    readTime(job, state, 'Unit.InactiveExitTimestamp'),
    readTime(job, state, 'Unit.InactiveEnterTimestamp'),
  ]);
  if (await isInRun(job, state)) return { state: 'running', startedAt };

  const endedAt = Math.max(startedAt, inactiveSince);
  // systemd gives a unit no new times if it has not begun to start it.
  if (triggeredAt > Math.max(activeSince, endedAt))
    return { state: 'failed', startedAt: triggeredAt, endedAt: triggeredAt, reason: describeSkip(job) };
  if (endedAt < activeSince) return undefined;

  if (state.activeState !== 'failed') return { state: 'succeeded', startedAt, endedAt };
  const reason = (await job.describeFailure(state)) ?? `${job.name} has failed`;
  return { state: 'failed', startedAt, endedAt, reason };
}

export const describeSkip = ({ name }: Unit): string =>
  `systemd has not started ${name}, because of a condition, a required unit or its start limit`;
