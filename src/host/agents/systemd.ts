/**
 * Starts, stops and monitors systemd units. Invariants:
 *
 * 1. The state of the unit decides each result. The result of a job only explains a failure: systemd also reports `done`
 *    for a unit that it has skipped, and the signal is lost while systemd restarts.
 * 2. A unit counts as stopped only if it is inactive, has no job, and systemd has not given up on its processes. Whether
 *    it has a file does not matter.
 * 3. An error of the connection is no result. The call is repeated until the executor ends the action.
 * 4. An action that was ended sends no further call: a late start would follow the stop.
 *
 * Results use the exit statuses of init scripts.
 */

import { setTimeout as wait } from 'node:timers/promises';
import { refuseTask, type TaskAnswer } from '../../core/messages/node-tasks.ts';
import { SHORT_RUN_MS, type UnitTrait } from '../../core/model/known-agents.ts';
import { JOURNAL_PREFIX } from '../../core/model/operation-status-text.ts';
import { toUnitName } from '../../system/systemd/unit-name.ts';
import { formatServiceMetadata } from './lsb-metadata.ts';
import { describeCause, findFailedRequirement } from './systemd-cause.ts';
import { describeStopFailure, isFailureSpent } from './systemd-commands.ts';
import { findSystemdAddress, Refusal, SystemdConnection } from './systemd-connection.ts';
import { findJournalSource, type JournalLine, readJournal, selectJournal } from './systemd-journal.ts';
import { measureRunMs } from './systemd-runs.ts';
import {
  findJobUnit,
  isPersistent,
  isTimerUnit,
  removeTimerDropIn,
  stopJob,
  writeTimerDropIn,
} from './systemd-timer.ts';
import {
  hasOverride,
  isRunning,
  isSettled,
  removeOverride,
  Unit,
  type UnitState,
  writeOverride,
} from './systemd-unit.ts';
import { UnitVariables } from './systemd-variables.ts';
import { UnitLogReader } from './unit-log.ts';

export interface SystemdResult {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly unitTrait?: UnitTrait;
}

interface UnitCall {
  readonly agent: string;
  readonly action: string;
  /** With the values of `cibsecret`. */
  readonly parameters?: Readonly<Record<string, string>>;
}

/** `journal`: the lines since the unit's last start, if the action has read them. */
type ActionResult = SystemdResult & { readonly journal?: readonly JournalLine[] | undefined };

const STATUS = { running: 0, stopped: 3, unknown: 4, notInstalled: 150 };
const EXIT = { ok: 0, failed: 1, invalidArgument: 2, unimplemented: 3, notInstalled: 5 };
const POLL_MS = 250;
/** A job that has not begun after so many polls is held up by another one. */
const QUEUED_POLLS = 8;
/** The start of a recovery follows its stop within this time. */
const LATE_RELOAD_MS = 1000;
const LATE_RELOAD_TIMEOUT_MS = 30_000;
/** The result of a monitor waits this long at most for the length of the unit's run. */
const RUN_TIMEOUT_MS = 3000;
const DESCRIPTION_TIMEOUT_MS = 2000;
/** The recovery waits for the journal. After a crash, a restart usually helps; a failed start needs its cause. */
const JOURNAL_TIMEOUTS_MS = { monitor: 500, start: 2000 };

const toResult = (status: number, reason?: string): SystemdResult => ({
  status,
  stdout: '',
  stderr: reason === undefined ? '' : `ocf-exit-reason:${reason}\n`,
});

const isQuery = (action: string): boolean => action === 'status' || action === 'monitor';

export interface SystemdOptions {
  /** Absent if the host does not run systemd. */
  readonly address: string | undefined;
  /** Folder for temporary settings of units. */
  readonly overrideFolder: string;
}

export class Systemd {
  readonly #connection: SystemdConnection | undefined;
  readonly #overrideFolder: string;
  /** The times of the starts that no stop has followed, by unit. */
  readonly #startTimesMs = new Map<string, number>();
  readonly #logReader = new UnitLogReader();

  constructor(
    { address, overrideFolder }: SystemdOptions = {
      address: findSystemdAddress(),
      overrideFolder: '/run/systemd/system',
    },
  ) {
    this.#connection = address === undefined ? undefined : new SystemdConnection(address);
    this.#overrideFolder = overrideFolder;
  }

  /** Never rejects. Resolves at once when `signal` aborts; systemd then continues a job that it has begun. */
  async run({ agent, action, parameters = {} }: UnitCall, signal: AbortSignal): Promise<SystemdResult> {
    if (action === 'meta-data') return this.#readMetadata(agent);
    const connection = this.#connection;
    if (connection === undefined) return reportImpossibleUnit(action, 'this host does not run systemd');
    const name = toUnitName(agent);
    const run = new UnitAction(connection, {
      name,
      parameters,
      overrideFolder: this.#overrideFolder,
      signal,
    });
    if (action === 'stop') this.#startTimesMs.delete(name);
    try {
      return await rejectOnAbort(
        connection.use(async () => this.#addTrait(connection, { name, action }, await run.perform(action))),
        signal,
      );
    } catch (error) {
      const reason = signal.aborted ? run.describeDelay() : (error as Error).message;
      return toResult(isQuery(action) ? STATUS.unknown : EXIT.failed, reason);
    }
  }

  async #addTrait(
    connection: SystemdConnection,
    { name, action }: { readonly name: string; readonly action: string },
    { journal, ...result }: ActionResult,
  ): Promise<SystemdResult> {
    if (action === 'start' && result.status === EXIT.ok) this.#startTimesMs.set(name, Date.now());
    const hasStopped = action === 'stop' && result.status === EXIT.ok;
    const isInactive = hasStopped || (isQuery(action) && result.status === STATUS.stopped);
    if (!isInactive) return result;
    const startedAtMs = this.#startTimesMs.get(name);
    if (startedAtMs === undefined) return { ...result, unitTrait: 'plain' };
    const signal = AbortSignal.timeout(RUN_TIMEOUT_MS);
    const measuring = measureRunMs(new Unit(connection, name, signal), { startedAtMs, journal });
    const runMs = await rejectOnAbort(measuring, signal).catch(() => Number.POSITIVE_INFINITY);
    return { ...result, unitTrait: runMs <= SHORT_RUN_MS ? 'short-lived' : 'plain' };
  }

  /** Rejects if systemd refuses a query. The work ends when `signal` aborts. `variables` are hidden, each as `env-NAME=VALUE`. */
  async readLog(agent: string, signal: AbortSignal, variables: readonly string[] = []): Promise<TaskAnswer> {
    const connection = this.#connection;
    if (connection === undefined) return refuseTask('failed', 'the host does not run systemd');
    const unit = new Unit(connection, toUnitName(agent), signal);
    return connection.use(async () => {
      // A timer prints nothing.
      const job = isTimerUnit(unit.name) ? await findJobUnit(unit, await unit.readState()) : undefined;
      return this.#logReader.read(job ?? unit, signal, variables);
    });
  }

  async #readMetadata(agent: string): Promise<SystemdResult> {
    const summary = `systemd unit file for ${agent}`;
    const signal = AbortSignal.timeout(DESCRIPTION_TIMEOUT_MS);
    const connection = this.#connection;
    const name = toUnitName(agent.replace(/@$/, '@.service'));
    const reading = connection?.use(() => new Unit(connection, name, signal).readState());
    const state = reading && (await rejectOnAbort(reading, signal).catch(() => undefined));
    return {
      ...toResult(EXIT.ok),
      stdout: formatServiceMetadata(agent, summary, state?.description ?? summary),
    };
  }
}

export function rejectOnAbort<Value>(work: Promise<Value>, signal: AbortSignal): Promise<Value> {
  return new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
    work.then(resolve, reject);
  });
}

/** The result for a unit that can never run on this host. */
function reportImpossibleUnit(action: string, reason: string): SystemdResult {
  if (action === 'stop') return toResult(EXIT.ok);
  return toResult(isQuery(action) ? STATUS.notInstalled : EXIT.notInstalled, reason);
}

/** Only the error line leaves the journal, because each line can have a secret. It is no part of the exit reason, which alerts send out. */
async function addJournal(
  result: SystemdResult,
  unit: Unit,
  query: Parameters<typeof readJournal>[1],
): Promise<ActionResult> {
  const source = await findJournalSource(unit);
  const journal = await readJournal(source, query);
  // The result holds with or without its explanation.
  const cause = await describeCause(unit, journal ?? [], query.sinceMs).catch(() => undefined);
  const pointer = `see "journalctl ${selectJournal(source).join(' ')}"`;
  return {
    ...result,
    journal,
    stdout: cause === undefined ? `${pointer}\n` : `${cause} (${pointer})\n`,
    stderr: cause === undefined ? result.stderr : `${result.stderr}${JOURNAL_PREFIX}${cause}\n`,
  };
}

interface UnitActionOptions {
  readonly name: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly overrideFolder: string;
  readonly signal: AbortSignal;
}

/** The end of a request for a job: systemd has refused it, or the job has ended, with a result unless that was lost. */
interface JobEnd {
  readonly state: UnitState;
  readonly refusal?: Refusal;
  readonly result?: string | undefined;
}

class UnitAction {
  readonly #systemd: SystemdConnection;
  readonly #unit: Unit;
  readonly #variables: UnitVariables;
  readonly #options: UnitActionOptions;
  #delay = 'systemd has not answered';
  /** A reload was refused or put off. It follows if a job does not end. */
  #isReloadDue = false;

  constructor(systemd: SystemdConnection, options: UnitActionOptions) {
    this.#systemd = systemd;
    this.#unit = new Unit(systemd, options.name, options.signal);
    this.#variables = new UnitVariables(this.#unit, options.overrideFolder, options.parameters);
    this.#options = options;
  }

  describeDelay(): string {
    const { problem } = this.#systemd;
    return problem === undefined ? this.#delay : `no answer from systemd: ${problem}`;
  }

  async perform(action: string): Promise<ActionResult> {
    if (!isQuery(action) && !['start', 'stop', 'restart'].includes(action))
      return toResult(EXIT.unimplemented, `unsupported action ${action} for a systemd unit`);
    const state = await this.#unit.readState();
    if (state === undefined)
      return reportImpossibleUnit(action, `${this.#unit.name} is not a valid name of a systemd unit`);
    if (isQuery(action)) return this.#monitor(state);
    return action === 'stop'
      ? this.#stop(state)
      : this.#start(action === 'start' ? 'StartUnit' : 'RestartUnit', state);
  }

  async #monitor(first: UnitState): Promise<ActionResult> {
    const state = await this.#waitUntil(first, current => isRunning(current) || isSettled(current));
    if (isRunning(state)) return toResult(STATUS.running);
    if (await this.#unit.hasSurvivingProcesses(state))
      return toResult(STATUS.unknown, this.#describeSurvivors());
    const failure = await this.#unit.describeFailure(state);
    if (failure === undefined) return toResult(STATUS.stopped);
    const startedAtMs = Number(await this.#unit.readProperty(state, 'Unit.InactiveExitTimestamp')) / 1000;
    return addJournal(toResult(STATUS.stopped, failure), this.#unit, {
      sinceMs: startedAtMs,
      timeoutMs: JOURNAL_TIMEOUTS_MS.monitor,
    });
  }

  async #reportFailedStart(end: JobEnd, sinceMs: number): Promise<SystemdResult> {
    const required =
      end.result === 'dependency'
        ? await findFailedRequirement(this.#unit, end.state).catch(() => undefined)
        : undefined;
    const reason = `${await this.#explainFailedStart(end, sinceMs)}${required ? `: ${required.name} has failed` : ''}`;
    return addJournal(toResult(EXIT.failed, reason), required ?? this.#unit, {
      sinceMs,
      timeoutMs: JOURNAL_TIMEOUTS_MS.start,
    });
  }

  async #start(method: 'StartUnit' | 'RestartUnit', before: UnitState): Promise<SystemdResult> {
    const { name, overrideFolder, signal } = this.#options;
    const fault = this.#variables.findFault();
    if (fault !== undefined) return toResult(EXIT.invalidArgument, fault);
    const hasVariables = await this.#variables.write(before, signal);
    const lacksVariables = async (): Promise<boolean> =>
      hasVariables && !(await this.#variables.areLoaded(before));

    signal.throwIfAborted();
    writeOverride(overrideFolder, name);
    if (isTimerUnit(name)) writeTimerDropIn(overrideFolder, name);
    const startedAtMs = Date.now();
    // A reload takes longer than most jobs. It also finds a unit file that has appeared since the probe, for example on a
    // file system of the cluster: that can be the file of a required unit.
    const isLoaded =
      (await this.#isUpToDate()) && !(await lacksVariables()) && !(await isPersistent(this.#unit, before));
    let end = isLoaded ? await this.#runJob(method) : undefined;
    if (end === undefined || end.refusal !== undefined) {
      await this.#reload();
      // The program would run without its password, or with the defaults for a test.
      if (this.#isReloadDue && (await lacksVariables()))
        return toResult(EXIT.failed, `systemd has refused the reload for the variables of ${name}`);
      // The timer would repeat a run of another node.
      if (await isPersistent(this.#unit, before))
        return toResult(EXIT.failed, `systemd has not loaded Persistent=false for ${name}`);
      end = await this.#runJob(method);
    }
    if (isRunning(end.state)) return this.#resetUnit();
    if (end.refusal?.code !== 'NoSuchUnit') return this.#reportFailedStart(end, startedAtMs);
    // The missing unit can also be one that this unit requires.
    return toResult(EXIT.notInstalled, end.refusal.message);
  }

  /**
   * Clears the state `failed`, and the count of starts. The cluster limits its recoveries by `migration-threshold`, so they must
   * not use up the unit's `StartLimitBurst=`.
   */
  async #resetUnit(): Promise<SystemdResult> {
    const { name, signal } = this.#options;
    const call = { member: 'ResetFailedUnit', signature: 's', body: [name] };
    await this.#systemd.call(call, signal).catch((error: unknown) => {
      if (!(error instanceof Refusal)) throw error;
    });
    return toResult(EXIT.ok);
  }

  /** A unit that has failed before keeps that result when its start limit refuses a start. */
  async #hasHitStartLimit(state: UnitState, startedAtMs: number): Promise<boolean> {
    const failure = await this.#unit.readFailure(state);
    if (failure === 'start-limit-hit') return true;
    // With `resources`, systemd could not create the process.
    if (failure === undefined || failure === 'resources') return false;
    const lastStartMs = Number(await this.#unit.readProperty(state, 'Unit.InactiveExitTimestamp')) / 1000;
    return lastStartMs > 0 && lastStartMs < startedAtMs;
  }

  /** Whether systemd has loaded the present files of the unit, with the override. */
  async #isUpToDate(): Promise<boolean> {
    const state = await this.#readState();
    if (!(await this.#unit.usesOverride(state))) return false;
    return (await this.#unit.readProperty(state, 'Unit.NeedDaemonReload')) === false;
  }

  async #explainFailedStart({ state, refusal, result }: JobEnd, startedAtMs: number): Promise<string> {
    const { name } = this.#unit;
    if (refusal !== undefined) return refusal.message;
    if (result !== undefined && result !== 'done' && result !== 'failed')
      return `the start job of ${name} has ended with the result '${result}'`;
    if (result === 'failed' && (await this.#hasHitStartLimit(state, startedAtMs)))
      return `${name} has reached the start limit of systemd (StartLimitBurst=); "systemctl reset-failed ${name}" clears it`;
    const failure = await this.#unit.describeFailure(state);
    if (failure !== undefined) return failure;
    return result === 'failed' || state.activeState === 'failed'
      ? `${name} has failed`
      : `${name} is inactive after its start: a condition is not met, or it has ended without RemainAfterExit=yes`;
  }

  async #stop(before: UnitState): Promise<SystemdResult> {
    const { name, overrideFolder, signal } = this.#options;
    const beganAtMs = performance.now();
    const job = await findJobUnit(this.#unit, before);
    const needsReload = await this.#unit.usesOverride(before);
    signal.throwIfAborted();
    if (isTimerUnit(name)) removeTimerDropIn(overrideFolder, name);
    removeOverride(overrideFolder, name);
    // At a shutdown, the override makes the unit's stop wait for that of pacemaker.service, which waits for this action.
    // So the reload is due as soon as the job does not end.
    if (needsReload) this.#putOffReload();
    const { state, refusal, result = 'unknown' } = await this.#runJob('StopUnit');
    if (!isSettled(state) || isRunning(state)) {
      const reason = `${name} is ${state.activeState} after its stop job, which has the result '${result}'`;
      return toResult(EXIT.failed, refusal?.message ?? reason);
    }
    if (job !== undefined) {
      this.#delay = `processes of ${job.name} still run`;
      const timeoutMs = Number(this.#options.parameters.CRM_meta_timeout);
      await stopJob(this.#systemd, job, { overrideFolder, beganAtMs, timeoutMs, signal });
    }
    while (await this.#unit.hasSurvivingProcesses(state)) {
      this.#delay = this.#describeSurvivors();
      await wait(POLL_MS);
    }
    // The cluster has recorded the failure. Nothing else would clear it after a move, or after the removal of the service.
    if (await isFailureSpent(this.#unit, state).catch(() => false)) return this.#resetUnit();

    // The unit is stopped, with or without this explanation.
    const failure = await describeStopFailure(this.#unit, state).catch(() => undefined);
    // Files that stay are replaced by the next start.
    await this.#removeVariables(state).catch(() => undefined);
    return toResult(EXIT.ok, failure);
  }

  async #removeVariables(state: UnitState): Promise<void> {
    const { name, signal } = this.#options;
    if (!(await this.#variables.remove(state, signal))) return;
    // The next start of a timer would not notice that systemd has an outdated drop-in of its job.
    if (isTimerUnit(name)) await this.#reload();
    else this.#putOffReload();
  }

  /** A reload takes longer than most stops. If the unit starts here again at once, neither action needs one. */
  #putOffReload(): void {
    const { name, overrideFolder } = this.#options;
    const systemd = this.#systemd;
    this.#isReloadDue = true;
    setTimeout(() => {
      if (hasOverride(overrideFolder, name)) return;
      // Without it, the unit only keeps its settings until the next reload.
      systemd.use(() => systemd.reload(AbortSignal.timeout(LATE_RELOAD_TIMEOUT_MS))).catch(() => undefined);
    }, LATE_RELOAD_MS);
  }

  /** systemd refuses reloads above `ReloadLimitBurst=`, or if /run is almost full. Most jobs succeed without one. */
  async #reload(): Promise<void> {
    this.#isReloadDue = false;
    await this.#systemd.reload(this.#options.signal).catch((error: unknown) => {
      if (!(error instanceof Refusal)) throw error;
      this.#isReloadDue = true;
    });
  }

  /** Waits until the unit has settled. A start job that has failed ends the waiting, too: systemd may try again for ever. */
  async #runJob(member: 'StartUnit' | 'RestartUnit' | 'StopUnit'): Promise<JobEnd> {
    const { name, signal } = this.#options;
    let job: string;
    try {
      job = String(await this.#systemd.call({ member, signature: 'ss', body: [name, 'replace'] }, signal));
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      return { state: await this.#readState(), refusal: error };
    }
    const hasFailed = (): boolean =>
      member !== 'StopUnit' && !['done', 'canceled'].includes(this.#systemd.getJobResult(job) ?? 'done');
    const state = await this.#waitUntil(
      await this.#readState(),
      current => isSettled(current) || hasFailed(),
    );
    // The result of the job can arrive together with an older state, which lacks the cause of the failure.
    const lastState = state.job === job ? await this.#readState() : state;
    return { state: lastState, result: this.#systemd.getJobResult(job) };
  }

  async #waitUntil(first: UnitState, isFinal: (state: UnitState) => boolean): Promise<UnitState> {
    let state = first;
    let queue = '';
    for (let polls = 0; !isFinal(state); polls += 1) {
      if (polls === QUEUED_POLLS) queue = await this.#describeQueue(state);
      this.#delay = `${this.#unit.name} is ${state.activeState}${state.job === undefined ? '' : ' and has a job'}${queue}`;
      await (state.job === undefined ? wait(POLL_MS) : this.#systemd.waitForJob(state.job, POLL_MS));
      state = await this.#readState();
      if (this.#isReloadDue && !isFinal(state)) await this.#reload();
    }
    return state;
  }

  async #describeQueue(state: UnitState): Promise<string> {
    const hasBegun = state.activeState.endsWith('activating');
    // The action continues with or without this explanation.
    const units = hasBegun ? [] : await this.#unit.listAwaitedUnits(state).catch(() => []);
    return units.length === 0 ? '' : `, which has had to wait for ${units.join(', ')}`;
  }

  async #readState(): Promise<UnitState> {
    const state = await this.#unit.readState();
    if (state === undefined) throw new Error(`systemd has not reported the state of ${this.#unit.name}`);
    return state;
  }

  #describeSurvivors(): string {
    return `processes of ${this.#unit.name} still run after the timeout of systemd`;
  }
}
