/** Whether systemd alone would restart a unit without end. Only then does the default of `self-heal` try that unit again. */
import type { SystemdConnection } from './systemd-connection.ts';
import { Unit, type UnitState } from './systemd-unit.ts';

export interface RestartPolicy {
  readonly restart: string;
  readonly pauseUs: number;
  /** systemd gives up after more than `burst` starts within this time. Either is 0 without a limit. */
  readonly intervalUs: number;
  readonly burst: number;
  /** `RestartPreventExitStatus=` is set. */
  readonly hasExceptions: boolean;
}

export function isEndless({ restart, pauseUs, intervalUs, burst, hasExceptions }: RestartPolicy): boolean {
  if (hasExceptions || (restart !== 'always' && restart !== 'on-failure')) return false;
  return burst === 0 || pauseUs * burst >= intervalUs;
}

async function readPolicy(unit: Unit, state: UnitState): Promise<RestartPolicy> {
  const [restart, pauseUs, intervalUs, burst, exceptions] = await Promise.all([
    unit.readProperty(state, 'Service.Restart'),
    unit.readNumber(state, 'Service.RestartUSec'),
    unit.readNumber(state, 'Unit.StartLimitIntervalUSec'),
    unit.readNumber(state, 'Unit.StartLimitBurst'),
    unit.readProperty(state, 'Service.RestartPreventExitStatus'),
  ]);
  return {
    restart: String(restart),
    pauseUs,
    intervalUs,
    burst,
    hasExceptions: [exceptions].flat(2).length > 0,
  };
}

/** The override of a resource hides `Restart=`. A reload without it would slow each recovery, so the last answer stands in. */
export class RestartPolicies {
  readonly #systemd: SystemdConnection;
  readonly #answers = new Map<string, boolean>();
  /** After a failed start, the answer decides on the attempts, and is worth a reload. */
  readonly #failedStarts = new Set<string>();

  constructor(systemd: SystemdConnection) {
    this.#systemd = systemd;
  }

  /** A start counts as failed until it has succeeded, because it can end by its timeout. */
  recordStart(name: string, { hasSucceeded }: { readonly hasSucceeded: boolean }): void {
    if (hasSucceeded) this.#failedStarts.delete(name);
    else this.#failedStarts.add(name);
  }

  /** For a stopped unit. `mayReload`: the file of its override is gone. */
  async restartsEndlessly(
    name: string,
    { mayReload }: { readonly mayReload: boolean },
    signal: AbortSignal,
  ): Promise<boolean> {
    const unit = new Unit(this.#systemd, name, signal);
    const state = name.endsWith('.service') ? await unit.readState() : undefined;
    if (state === undefined) return false;
    if (await unit.usesOverride(state)) {
      if (!mayReload || !this.#failedStarts.has(name)) return this.#answers.get(name) === true;
      await this.#systemd.reload(signal);
    }
    const answer = isEndless(await readPolicy(unit, state));
    this.#answers.set(name, answer);
    return answer;
  }
}
