/** A unit as systemd reports it, and the settings that it has while it is a resource. */

import { chmodSync, existsSync, mkdirSync, rmdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UnitProperties } from '../../system/systemd/unit-properties.ts';
import { Refusal, type SystemdConnection } from './systemd-connection.ts';

const OVERRIDE_NAME = '50-pacemaker.conf';

export interface UnitState {
  readonly description: string;
  readonly activeState: string;
  /** Path of the unit's object. */
  readonly path: string;
  /** Path of the job that is queued or running. */
  readonly job: string | undefined;
}

const RUNNING_STATES = ['active', 'reloading', 'refreshing'];
/** All other states, also those of later versions of systemd, are changes whose end is awaited. */
const STOPPED_STATES = ['inactive', 'failed', 'maintenance'];

export function isRunning({ activeState }: UnitState): boolean {
  return RUNNING_STATES.includes(activeState);
}

export function isSettled(state: UnitState): boolean {
  return state.job === undefined && (isRunning(state) || STOPPED_STATES.includes(state.activeState));
}

/** Name, description, load state, active state, sub-state, followed unit, path, and number, type and path of the job. */
type UnitRow = readonly [string, string, string, string, string, string, string, number, string, string];

type JobRow = readonly [id: number, unit: string, type: string, state: string];

type PropertyName = `${'Unit' | 'Service' | 'Timer'}.${string}`;

/** Queries about one unit. They reject after `signal` has aborted. */
export class Unit {
  readonly name: string;
  readonly #systemd: SystemdConnection;
  readonly #signal: AbortSignal;

  constructor(systemd: SystemdConnection, name: string, signal: AbortSignal) {
    this.name = name;
    this.#systemd = systemd;
    this.#signal = signal;
  }

  /** Another unit, with the same connection and signal. */
  selectOther(name: string): Unit {
    return new Unit(this.#systemd, name, this.#signal);
  }

  /** Reads the state and the job at one moment. A unit without a file has a state, too; an invalid name has none. */
  async readState(): Promise<UnitState | undefined> {
    const [rows] = await this.#systemd
      .call({ member: 'ListUnitsByNames', signature: 'as', body: [[this.name]] }, this.#signal)
      .catch((error: unknown) => {
        if (error instanceof Refusal && error.code === 'InvalidArgs') return [[]];
        throw error;
      });
    const [row] = rows as readonly UnitRow[];
    if (row === undefined) return undefined;
    const [, description, , activeState, , , path, jobNumber, , job] = row;
    return { description, activeState, path, job: jobNumber === 0 ? undefined : job };
  }

  async readProperty({ path }: UnitState, name: PropertyName): Promise<unknown> {
    const body = `org.freedesktop.systemd1.${name}`.split(/\.(?=\w+$)/);
    const [variant] = await this.#systemd.call(
      { path, interface: 'org.freedesktop.DBus.Properties', member: 'Get', signature: 'ss', body },
      this.#signal,
    );
    return (variant as { readonly value: unknown }).value;
  }

  async readNumber(state: UnitState, name: PropertyName): Promise<number> {
    return Number(await this.readProperty(state, name));
  }

  /** Why a failed service has failed, such as `exit-code`. */
  async readFailure(state: UnitState): Promise<string | undefined> {
    if (state.activeState !== 'failed' || !this.name.endsWith('.service')) return undefined;
    return String(await this.readProperty(state, 'Service.Result'));
  }

  /** A sentence about a failed service, with the end of its main process. */
  async describeFailure(state: UnitState): Promise<string | undefined> {
    const failure = await this.readFailure(state);
    if (failure === undefined) return undefined;
    const text = `${this.name} has failed (${failure})`;
    if (!['exit-code', 'signal', 'core-dump'].includes(failure)) return text;
    const status = Number(await this.readProperty(state, 'Service.ExecMainStatus'));
    // Another command has failed, such as that of ExecStartPre=.
    if (status === 0) return text;
    return `${text} with ${failure === 'exit-code' ? 'exit status' : 'signal'} ${status}`;
  }

  /** The units with a running job that this unit's job can be waiting for. A stop reverses the order of the starts. */
  async listAwaitedUnits(state: UnitState): Promise<readonly string[]> {
    const ordered = (await this.readProperty(
      state,
      isRunning(state) ? 'Unit.Before' : 'Unit.After',
    )) as readonly string[];
    const [jobs] = await this.#systemd.call({ member: 'ListJobs' }, this.#signal);
    return (jobs as readonly JobRow[]).flatMap(([, unit, , phase]) =>
      phase === 'running' && ordered.includes(unit) ? unit : [],
    );
  }

  /** The ids of the processes in the unit's control group. */
  async listProcesses(): Promise<readonly number[]> {
    const call = { member: 'GetUnitProcesses', signature: 's', body: [this.name] };
    const [processes] = await this.#systemd.call(call, this.#signal);
    return (processes as readonly (readonly [group: string, pid: number])[]).map(([, pid]) => pid);
  }

  /** systemd gives up on processes that it must not kill (`SendSIGKILL=no`) or cannot kill, and calls the unit failed. */
  async hasSurvivingProcesses(state: UnitState): Promise<boolean> {
    if ((await this.readFailure(state)) !== 'timeout') return false;
    if ((await this.listProcesses()).length === 0) return false;
    // With these settings the main process was killed, and the others are meant to stay.
    return !(
      (await this.readProperty(state, 'Service.KillMode')) === 'process' &&
      (await this.readProperty(state, 'Service.SendSIGKILL')) === true
    );
  }

  /** Whether systemd has loaded the override. Its file may be gone: an earlier stop can have ended before the reload. */
  usesOverride(state: UnitState): Promise<boolean> {
    return this.usesDropIn(state, OVERRIDE_NAME);
  }

  async usesDropIn(state: UnitState, name: string): Promise<boolean> {
    const paths = (await this.readProperty(state, 'Unit.DropInPaths')) as readonly string[];
    return paths.some(path => path.endsWith(`/${name}`));
  }
}

/** Only these properties: all of them would take systemd much longer. */
export async function readServiceProperties(
  unit: Unit,
  state: UnitState,
  names: readonly string[],
): Promise<UnitProperties> {
  const values = names.map(async name => [name, await unit.readProperty(state, `Service.${name}`)] as const);
  return new UnitProperties(await Promise.all(values));
}

export const getDropInPath = (folder: string, unit: string, name: string): string =>
  join(folder, `${unit}.d`, name);

const overridePath = (folder: string, unit: string): string => getDropInPath(folder, unit, OVERRIDE_NAME);

/** With these settings, systemd does not restart the unit, and leaves its stop at a shutdown to the cluster. */
export function writeOverride(folder: string, unit: string): void {
  const lines = [
    '[Unit]',
    `Description=Cluster Controlled ${unit}`,
    'Before=pacemaker.service pacemaker_remote.service',
    ...(unit.endsWith('.service') ? ['', '[Service]', 'Restart=no'] : []),
  ];
  writeDropIn(overridePath(folder, unit), lines);
}

/** The lines must be the same at each call for this file. */
export function writeDropIn(file: string, lines: readonly string[]): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `# Written by Pacemaker while it runs this unit\n${lines.join('\n')}\n`);
  // The executor's umask hides new files from other users, and systemd warns about such files at each reload.
  chmodSync(dirname(file), 0o755);
  chmodSync(file, 0o644);
  // The content never changes. With an old time, systemd needs no reload if it has loaded an earlier copy.
  utimesSync(file, 1, 1);
}

export const hasOverride = (folder: string, unit: string): boolean => existsSync(overridePath(folder, unit));

export const removeOverride = (folder: string, unit: string): void =>
  removeDropIn(overridePath(folder, unit));

/** Never throws: a unit is stopped even if its drop-in stays. */
export function removeDropIn(file: string): void {
  try {
    rmSync(file);
    // Fails if the folder has files of others.
    rmdirSync(dirname(file));
  } catch {}
}
