/**
 * The rules for a timer that is a resource. Its *job* is the unit that it starts. A due time belongs to the node that had the timer then:
 *
 * 1. The timer makes up no run. With `Persistent=true`, it would repeat the run that another node has performed meanwhile.
 * 2. The job ends with the stop of its timer, or it would overlap with the next run on another node.
 */

import { setTimeout as wait } from 'node:timers/promises';
import { Refusal, type SystemdConnection } from './systemd-connection.ts';
import {
  getDropInPath,
  hasOverride,
  isSettled,
  removeDropIn,
  type Unit,
  type UnitState,
  writeDropIn,
} from './systemd-unit.ts';

/** systemd reads the files in the order of their names, and `systemctl edit` creates `override.conf`. */
const DROP_IN_NAME = 'zz-pacemaker-timer.conf';
const POLL_MS = 100;
const SIGKILL = 9;
/** The rest of the stop's timeout is for the kill. */
const SHARE_BEFORE_KILL = 2 / 3;
const DEFAULT_TIMEOUT_MS = 20_000;

export const isTimerUnit = (name: string): boolean => name.endsWith('.timer');

export const writeTimerDropIn = (folder: string, unit: string): void =>
  writeDropIn(getDropInPath(folder, unit, DROP_IN_NAME), ['[Timer]', 'Persistent=false']);

export const removeTimerDropIn = (folder: string, unit: string): void =>
  removeDropIn(getDropInPath(folder, unit, DROP_IN_NAME));

/** Whether the unit is a timer whose start would make up a run, by the files that systemd has loaded. */
export const isPersistent = async (timer: Unit, state: UnitState): Promise<boolean> =>
  isTimerUnit(timer.name) && (await timer.readProperty(state, 'Timer.Persistent')) === true;

/** Absent for a timer without a file, and for any other unit. */
export async function findJobUnit(timer: Unit, state: UnitState | undefined): Promise<Unit | undefined> {
  if (state === undefined || !isTimerUnit(timer.name)) return undefined;
  const name = String(await timer.readProperty(state, 'Timer.Unit'));
  return name === '' ? undefined : timer.selectOther(name);
}

/** A service with `RemainAfterExit=yes` stays active after its run. */
export async function isInRun(job: Unit, state: UnitState): Promise<boolean> {
  if (state.activeState === 'inactive' || state.activeState === 'failed') return false;
  if (state.activeState !== 'active') return true;
  return job.name.endsWith('.service') && (await job.readProperty(state, 'Unit.SubState')) !== 'exited';
}

interface JobStop {
  readonly overrideFolder: string;
  /** The begin of the timer's stop, by `performance.now()`, and its timeout. */
  readonly beganAtMs: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Resolves when the job has no process. It is killed before the timeout, because a failed stop gets the node fenced. */
export async function stopJob(systemd: SystemdConnection, job: Unit, stop: JobStop): Promise<void> {
  const { overrideFolder, beganAtMs, timeoutMs, signal } = stop;
  // A unit that is a resource itself has its own stop.
  if (hasOverride(overrideFolder, job.name)) return;

  const first = await job.readState();
  const isIdle = (state: UnitState): boolean => isSettled(state) && state.activeState !== 'active';
  if (first === undefined || isIdle(first)) return;

  // A unit can refuse a manual stop, and the kill of a unit fails if its last process has just ended.
  const request = (member: string, signature: string, ...values: readonly unknown[]): Promise<unknown> =>
    systemd.call({ member, signature, body: [job.name, ...values] }, signal).catch(ignoreRefusal);
  // With `KillMode=process` or `SendSIGKILL=no`, processes outlast the stop of their unit.
  const hasEnded = async (): Promise<boolean> =>
    isIdle((await job.readState()) ?? first) && !(await job.listProcesses().catch(ignoreRefusal))?.length;

  await request('StopUnit', 'ss', 'replace');
  const killAtMs = beganAtMs + (timeoutMs || DEFAULT_TIMEOUT_MS) * SHARE_BEFORE_KILL;
  while (!(await hasEnded())) {
    // The kill is repeated, because systemd then runs the next stop command of the unit.
    if (performance.now() >= killAtMs) await request('KillUnit', 'ssi', 'all', SIGKILL);
    await wait(POLL_MS);
  }
}

function ignoreRefusal(error: unknown): undefined {
  if (!(error instanceof Refusal)) throw error;
  return undefined;
}
