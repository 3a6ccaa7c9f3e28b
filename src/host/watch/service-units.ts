/**
 * Watches and kills the services that are systemd units. systemd has a link in `UNIT_FOLDER` for each active unit. That
 * folder is watched in the place of D-Bus, which would send every change of every unit, and thousands of messages at a reload.
 */
import { type FSWatcher, watch } from 'node:fs';
import { constants } from 'node:os';
import type { Kill } from '../../core/daemons/executor/repetitions.ts';
import { type ProcessEntry, readProcess } from '../../system/process-table.ts';
import { rejectOnAbort } from '../agents/systemd.ts';
import { findSystemdAddress, Refusal, SystemdConnection } from '../agents/systemd-connection.ts';
import { Unit } from '../agents/systemd-unit.ts';
import type { UnitFacts } from './holder-stops.ts';
import { hasUnitCrashed } from './process-end.ts';
import { signalProcess, waitForKilled } from './process-handle.ts';
import { listLeftMounts } from './unit-mounts.ts';

const UNIT_FOLDER = '/run/systemd/units';
const QUERY_TIMEOUT_MS = 5000;

export class ServiceUnits {
  readonly #connection: SystemdConnection | undefined;
  /** The listeners by the name of a link. */
  readonly #listeners = new Map<string, Set<() => void>>();
  #folder: FSWatcher | undefined;

  constructor() {
    const address = findSystemdAddress();
    this.#connection = address === undefined ? undefined : new SystemdConnection(address);
  }

  /** Calls `ended` whenever the unit has crashed and is not being restarted, until `signal` aborts. */
  async watch(name: string, ended: (reason: string) => void, signal: AbortSignal): Promise<void> {
    const connection = this.#connection;
    if (connection === undefined) return;
    const unit = new Unit(connection, name, signal);
    // `name` can be an alias.
    const id = await connection.use(async () => {
      const state = await unit.readState();
      return state && String(await unit.readProperty(state, 'Unit.Id'));
    });
    if (id === undefined || signal.aborted) return;
    let [isChecking, hasChanged] = [false, false];
    const check = async (): Promise<void> => {
      hasChanged = true;
      if (isChecking) return;
      isChecking = true;
      while (hasChanged) {
        hasChanged = false;
        const hasCrashed = await connection.use(() => hasUnitCrashed(unit)).catch(() => false);
        if (hasCrashed && !hasChanged && !signal.aborted) ended(`${name} is failed`);
      }
      isChecking = false;
    };
    this.#listen(`invocation:${id}`, () => void check(), signal);
  }

  #listen(link: string, listener: () => void, signal: AbortSignal): void {
    this.#folder ??= watch(UNIT_FOLDER, { persistent: false }, (_, file) => {
      for (const notify of this.#listeners.get(file ?? '') ?? []) notify();
    }).on('error', () => undefined);
    const listeners = this.#listeners.get(link) ?? new Set();
    this.#listeners.set(link, listeners.add(listener));
    signal.addEventListener('abort', () => {
      listeners.delete(listener);
      if (listeners.size === 0) this.#listeners.delete(link);
      if (this.#listeners.size > 0) return;
      this.#folder?.close();
      this.#folder = undefined;
    });
  }

  async kill(name: string, signal: AbortSignal): Promise<Kill> {
    const connection = this.#connection;
    if (connection === undefined) return { processes: [] };
    const killing = connection.use(() => killUnit(connection, name, signal));
    return waitForKilled(await rejectOnAbort(killing, signal));
  }

  listProcesses(name: string): Promise<readonly ProcessEntry[]> {
    return this.#list(name, async unit => (await findOwnProcesses(unit)).processes);
  }

  /** See `unit-mounts.ts`. */
  listLeftMounts(name: string): Promise<readonly string[]> {
    return this.#list(name, listLeftMounts).catch(ignoreUnloadedUnit);
  }

  /** Returns nothing on a host without systemd. */
  async readFacts(name: string): Promise<UnitFacts | undefined> {
    const [facts] = await this.#list(name, readUnitFacts).catch(ignoreUnloadedUnit);
    return facts;
  }

  /** Resolves when systemd has the job. From then on, it does not restart the unit. */
  async requestStop(name: string): Promise<void> {
    const connection = this.#connection;
    if (connection === undefined) return;

    const signal = AbortSignal.timeout(QUERY_TIMEOUT_MS);
    const call = { member: 'StopUnit', signature: 'ss', body: [name, 'replace'] };
    const stopping = connection.use(() => connection.call(call, signal));
    await rejectOnAbort(stopping, signal).catch((error: unknown) => {
      // The unit has just ended, or has `RefuseManualStop=`. Then only signals are left.
      if (!(error instanceof Refusal)) throw error;
    });
  }

  async #list<Item>(name: string, query: (unit: Unit) => Promise<readonly Item[]>): Promise<readonly Item[]> {
    const connection = this.#connection;
    if (connection === undefined) return [];
    const signal = AbortSignal.timeout(QUERY_TIMEOUT_MS);
    const listing = connection.use(() => query(new Unit(connection, name, signal)));
    return rejectOnAbort(listing, signal);
  }
}

/** systemd unloads a stopped unit when its last process has ended. */
function ignoreUnloadedUnit(error: unknown): readonly never[] {
  if (error instanceof Refusal && ['NoSuchUnit', 'InvalidArgs'].includes(error.code)) return [];
  throw error;
}

const leavesJobs = (killMode: unknown): boolean => killMode === 'process' || killMode === 'none';

async function readUnitFacts(unit: Unit): Promise<readonly UnitFacts[]> {
  const state = await unit.readState();
  if (state === undefined) return [];

  const [mainPid, restart, killMode] = await Promise.all([
    unit.readNumber(state, 'Service.MainPID'),
    unit.readProperty(state, 'Service.Restart'),
    unit.readProperty(state, 'Service.KillMode'),
  ]);
  return [{ mainPid, restarts: restart !== 'no', runsJobs: leavesJobs(killMode) }];
}

interface UnitProcesses {
  readonly processes: readonly ProcessEntry[];
  /** Whether these are all of the control group. */
  readonly isWhole: boolean;
}

/** With `KillMode=process` or `none`, the other processes are meant to stay: jobs of cron, logins, or containers. */
async function findOwnProcesses(unit: Unit): Promise<UnitProcesses> {
  const members: readonly number[] = await unit.listProcesses().catch(ignoreUnloadedUnit);
  const processes = members.flatMap(pid => readProcess(pid) ?? []);
  const state = processes.length > 0 && unit.name.endsWith('.service') ? await unit.readState() : undefined;
  const mode = state && (await unit.readProperty(state, 'Service.KillMode'));
  if (state === undefined || !leavesJobs(mode)) return { processes, isWhole: processes.length > 0 };
  // Unlike `MainPID`, this still names a main process that the stop has left.
  const pids = [
    await unit.readProperty(state, 'Service.ExecMainPID'),
    await unit.readProperty(state, 'Service.ControlPID'),
  ];
  return { processes: processes.filter(({ pid }) => pids.includes(pid)), isWhole: false };
}

async function killUnit(
  systemd: SystemdConnection,
  name: string,
  signal: AbortSignal,
): Promise<readonly ProcessEntry[]> {
  const { processes, isWhole } = await findOwnProcesses(new Unit(systemd, name, signal));
  signal.throwIfAborted();
  if (isWhole) {
    const call = { member: 'KillUnit', signature: 'ssi', body: [name, 'all', constants.signals.SIGKILL] };
    await systemd.call(call, signal).catch((error: unknown) => {
      // The last process has just ended.
      if (!(error instanceof Refusal)) throw error;
    });
  } else for (const entry of processes) signalProcess(entry, 'SIGKILL');
  return processes;
}
