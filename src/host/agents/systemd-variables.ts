/**
 * Gives the parameters `env-NAME` of a resource to its unit. They are in a file that only root reads: each account can see an
 * `Environment=` with `systemctl show`. A drop-in names that file. Both stay until the unit has stopped, because its stop commands
 * need the variables. The drop-in of `systemd-unit.ts` must go earlier, so this is a second one.
 */

import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { findVariableFault, isVariableParameter, VARIABLE_PREFIX } from '../../core/model/unit-variables.ts';
import { formatEnvironmentFile } from '../../system/systemd/environment-file.ts';
import { getVariableFile } from '../../system/systemd/variable-files.ts';
import { findJobUnit, isTimerUnit } from './systemd-timer.ts';
import { getDropInPath, removeDropIn, type Unit, type UnitState, writeDropIn } from './systemd-unit.ts';

/** The last drop-in wins, and `systemctl edit` writes `override.conf`. */
const DROP_IN_NAME = 'zz-pacemaker-variables.conf';

export class UnitVariables {
  readonly #unit: Unit;
  readonly #folder: string;
  readonly #file: string;
  readonly #parameters: readonly (readonly [name: string, value: string])[];

  constructor(unit: Unit, folder: string, parameters: Readonly<Record<string, string>>) {
    this.#unit = unit;
    this.#folder = folder;
    this.#file = getVariableFile(folder, unit.name);
    this.#parameters = Object.entries(parameters).filter(([name]) => isVariableParameter(name));
  }

  /** Why the unit cannot get them. The text has no value. */
  findFault(): string | undefined {
    return this.#parameters.flatMap(([name, value]) => findVariableFault(name, value) ?? [])[0];
  }

  /** Replaces the variables of the last start. Returns whether either start has any. */
  async write(state: UnitState, signal: AbortSignal): Promise<boolean> {
    if (this.#parameters.length === 0) return this.remove(state, signal);
    const service = await this.#findService(state);
    signal.throwIfAborted();

    const variables = this.#parameters.map(
      ([name, value]) => [name.slice(VARIABLE_PREFIX.length), value] as const,
    );
    mkdirSync(dirname(this.#file), { recursive: true, mode: 0o700 });
    writeFileSync(this.#file, formatEnvironmentFile(variables), { mode: 0o600 });
    writeDropIn(this.#getDropIn(service), ['[Service]', `EnvironmentFile=${this.#file}`]);
    return true;
  }

  /** Returns whether the unit had variables. systemd then needs a reload. */
  async remove(state: UnitState, signal: AbortSignal): Promise<boolean> {
    if (!existsSync(this.#file)) return false;
    const service = await this.#findService(state);
    // The next start may have written its own variables by now.
    signal.throwIfAborted();

    removeDropIn(this.#getDropIn(service));
    rmSync(this.#file, { force: true });
    return true;
  }

  /** Whether systemd would start the program with these variables. */
  async areLoaded(state: UnitState): Promise<boolean> {
    const service = await this.#findService(state);
    const serviceState = await service.readState();
    const isLoaded = serviceState !== undefined && (await service.usesDropIn(serviceState, DROP_IN_NAME));
    return isLoaded === this.#parameters.length > 0;
  }

  /** The unit with the program: for a timer, that of its job. */
  async #findService(state: UnitState): Promise<Unit> {
    const unit = this.#unit;
    if (!isTimerUnit(unit.name)) return unit;
    return (await findJobUnit(unit, state)) ?? unit.selectOther(unit.name.replace(/timer$/, 'service'));
  }

  #getDropIn({ name }: Unit): string {
    return getDropInPath(this.#folder, name, DROP_IN_NAME);
  }
}
