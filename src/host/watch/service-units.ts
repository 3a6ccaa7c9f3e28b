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
import { hasUnitCrashed } from './process-end.ts';
import { waitForKilled } from './process-handle.ts';

const UNIT_FOLDER = '/run/systemd/units';
const QUERY_TIMEOUT_MS = 5000;

export class ServiceUnits {
  readonly #connection: SystemdConnection | undefined;
  /** By the name of a link. */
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

  /** All in the unit's control group, also those that `KillMode=` lets systemd leave. */
  async listProcesses(name: string): Promise<readonly ProcessEntry[]> {
    const connection = this.#connection;
    if (connection === undefined) return [];
    const signal = AbortSignal.timeout(QUERY_TIMEOUT_MS);
    const listing = connection.use(() => listUnitProcesses(new Unit(connection, name, signal)));
    return (await rejectOnAbort(listing, signal)).flatMap(pid => readProcess(pid) ?? []);
  }
}

/** systemd unloads a stopped unit when its last process has ended. */
const listUnitProcesses = (unit: Unit): Promise<readonly number[]> =>
  unit.listProcesses().catch((error: unknown) => {
    if (error instanceof Refusal && ['NoSuchUnit', 'InvalidArgs'].includes(error.code)) return [];
    throw error;
  });

/** With `KillMode=process`, the other processes of a unit are meant to stay: they can be containers of other resources. */
async function killUnit(
  systemd: SystemdConnection,
  name: string,
  signal: AbortSignal,
): Promise<readonly ProcessEntry[]> {
  const unit = new Unit(systemd, name, signal);
  const state = await unit.readState();
  if (state === undefined) return [];
  const mode = name.endsWith('.service') ? await unit.readProperty(state, 'Service.KillMode') : undefined;
  const isWhole = mode !== 'process' && mode !== 'none';
  const pids = isWhole
    ? await listUnitProcesses(unit)
    : [
        await unit.readProperty(state, 'Service.MainPID'),
        await unit.readProperty(state, 'Service.ControlPID'),
      ];
  const processes = pids.flatMap(pid => readProcess(Number(pid)) ?? []);
  for (const whom of isWhole ? ['all'] : ['main', 'control']) {
    const call = { member: 'KillUnit', signature: 'ssi', body: [name, whom, constants.signals.SIGKILL] };
    await systemd.call(call, signal).catch((error: unknown) => {
      // The unit has no such process.
      if (!(error instanceof Refusal)) throw error;
    });
  }
  return processes;
}
