/** The trait of a unit for `self-heal`: whether systemd alone would restart it without end, and whether it attaches a disk. */

import { isSafeToRetry, type UnitTrait } from '../../core/model/known-agents.ts';
import { hasCompanion, requiresOwnUnit, wouldChangeOthers } from './related-units.ts';
import { readCommands, START_SETTINGS, STOP_SETTINGS, type UnitCommand } from './systemd-commands.ts';
import type { SystemdConnection } from './systemd-connection.ts';
import { type JournalLine, readJournal } from './systemd-journal.ts';
import { Unit, type UnitState } from './systemd-unit.ts';
import { readUnitScripts, type UnitScripts } from './unit-scripts.ts';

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

/** The recovery of the service waits meanwhile. */
const JOURNAL_TIMEOUT_MS = 1000;

const SIGNAL_PROGRAM = /\b(?:kill|start-stop-daemon)\b/;
const STORAGE_PROGRAM =
  /(?:^|[\s/'";&|(])(?:(?:systemd-)?u?mount|fusermount3?|cryptsetup|(?:lv|vg)change|zpool|iscsiadm|drbdadm|mdadm)\b/;

export const attachesStorage = (commands: readonly UnitCommand[]): boolean =>
  commands.some(({ line }) => STORAGE_PROGRAM.test(line));

/** A script that includes another one can mount there, and unmount in a trap, which a crash skips. */
export const mayScriptMount = (script: string): boolean =>
  STORAGE_PROGRAM.test(script) || (/^\s*(?:\.|source)\s/m.test(script) && /\btrap\s/.test(script));

const mayScriptsMount = ({ texts, isComplete }: UnitScripts): boolean =>
  !isComplete || texts.some(mayScriptMount);

/** A script can call programs, which are not read. A pair of commands before and after the service may attach and release a disk. */
export const mayHoldClaim = (commands: readonly UnitCommand[]): boolean =>
  commands.some(({ setting }) => setting === 'ExecStartPre') &&
  commands.some(({ setting, line }) => setting.startsWith('ExecStop') && !SIGNAL_PROGRAM.test(line));

/** These programs can start a worker outside of the unit's control group. A login shell gets a session of its own. */
export const mayDetachWorker = (text: string): boolean =>
  /(?:^|[\s/'";&|(])(?:su\s|runuser\s+(?:-l?|--login)\s|systemd-run\s|systemctl\s.*\b(?:re)?start\b|(?:docker|podman)[\s-])/.test(
    text,
  );

/** systemd has no list of the services that such a command starts or stops. */
export const mayControlService = (text: string): boolean =>
  /(?:^|[\s/'";&|(])(?:systemctl|service|invoke-rc\.d|init\.d\/\S+|pg_ctl\w*)\s.*\b(?:(?:re)?start|stop)\b/.test(
    text,
  );

const isOwnStop = ({ setting, line }: UnitCommand): boolean =>
  setting === 'ExecStop' && !SIGNAL_PROGRAM.test(line);

const OUTER_PROGRAM =
  /(?:^|[\s/'";&|(])(?:virsh|lxc|incus|machinectl|nerdctl|ctr|runc|supervisorctl|ssh)[\s-]/;

/**
 * After a crash, systemd can skip the stop command that ends a container or another worker outside of the unit. A short-lived unit
 * serves nobody where it is, so there a command or a script must name such a worker.
 */
export function mayHaveOuterWorker(
  commands: readonly UnitCommand[],
  scripts: readonly string[],
  { isShortLived }: { readonly isShortLived: boolean },
): boolean {
  const texts = [...commands.map(({ line }) => line), ...scripts];
  if (texts.some(mayDetachWorker)) return true;
  if (!commands.some(isOwnStop)) return false;
  return !isShortLived || texts.some(text => mayControlService(text) || OUTER_PROGRAM.test(text));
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

/** Pacemaker 2.1 checks a unit this long after its start. */
const START_CHECK_MS = 2000;
const END_LINE = /: (?:Deactivated successfully|Succeeded|Failed with result)/;

/** How long the unit was active, at most. */
export async function measureLifeMs(
  unit: Unit,
  state: UnitState,
  { startedAtMs, lines }: { readonly startedAtMs: number; readonly lines: readonly JournalLine[] },
): Promise<number> {
  const [beganUs, endedUs] = await Promise.all([
    unit.readNumber(state, 'Unit.ActiveEnterTimestampMonotonic'),
    unit.readNumber(state, 'Unit.ActiveExitTimestampMonotonic'),
  ]);
  if (endedUs > beganUs) return (endedUs - beganUs) / 1000;
  // After a clean exit, systemd unloads the unit, and both times are 0.
  const end = lines.findLast(({ isFromSystemd, text }) => isFromSystemd && END_LINE.test(text));
  return (end?.timeMs ?? Date.now()) - startedAtMs;
}

interface LastStart {
  readonly timeMs: number;
  /** The restart policy then decides on the attempts, and is worth a reload. */
  readonly hasFailed: boolean;
  /** The cluster has stopped the unit since. */
  isEnded: boolean;
  /** The shell scripts of its commands, once they have been read. */
  scripts?: UnitScripts;
}

interface Inactivity {
  /** The cluster has stopped the unit, so the file of its override is gone. */
  readonly hasStopped: boolean;
  /** The lines of the unit's last run, if a monitor has read them. */
  readonly journal: readonly JournalLine[] | undefined;
}

/** Scripts are read only after a start here. On another node, that could trigger an automount of their disk. */
async function readScripts(
  start: LastStart | undefined,
  commands: readonly UnitCommand[],
  signal: AbortSignal,
): Promise<UnitScripts> {
  if (start === undefined) return { texts: [], isComplete: true };
  start.scripts ??= await readUnitScripts(commands, signal);
  return start.scripts;
}

/** The override of a resource hides `Restart=`. A reload without it would slow each recovery, so the last answer stands in. */
export class UnitTraits {
  readonly #systemd: SystemdConnection;
  readonly #answers = new Map<string, boolean>();
  readonly #starts = new Map<string, LastStart>();

  constructor(systemd: SystemdConnection) {
    this.#systemd = systemd;
  }

  /** A start counts as failed until it has succeeded, because it can end by its timeout. */
  recordStart(name: string, { hasSucceeded }: { readonly hasSucceeded: boolean }): void {
    this.#starts.set(name, { timeMs: Date.now(), hasFailed: !hasSucceeded, isEnded: false });
  }

  /** `undefined` if this executor has not started the unit. */
  hasFailedStart(name: string): boolean | undefined {
    return this.#starts.get(name)?.hasFailed;
  }

  /** For a stop on a busy host. It permits only the probes of an attempt, which read the trait again. */
  recallTrait(name: string): UnitTrait | undefined {
    return this.#answers.get(name) ? 'endless' : undefined;
  }

  /** For a stopped unit. */
  async readTrait(name: string, inactivity: Inactivity, signal: AbortSignal): Promise<UnitTrait | undefined> {
    const trait = await this.#readOwnTrait(name, inactivity, signal);
    // Each attempt begins with a probe. A recovery must not wait for the search of the other units.
    const isProbe = !inactivity.hasStopped && this.#starts.get(name)?.isEnded !== false;
    const isRetried =
      trait === 'endless' || (trait !== 'storage' && isSafeToRetry({ standard: 'systemd', type: name }));
    if (!isProbe || !isRetried) return trait;
    const unit = new Unit(this.#systemd, name, signal);
    return (await wouldChangeOthers(unit)) || (await this.#controlsService(unit, signal))
      ? 'disruptive'
      : trait;
  }

  async #controlsService(unit: Unit, signal: AbortSignal): Promise<boolean> {
    const state = await unit.readState();
    if (state === undefined) return false;
    const commands = await readCommands(unit, state, [...START_SETTINGS, ...STOP_SETTINGS]);
    if (commands.some(({ line }) => mayControlService(line))) return true;
    // Debian's apachectl starts its own unit if a person calls it.
    if (isSafeToRetry({ standard: 'systemd', type: unit.name })) return false;
    return (await readScripts(this.#starts.get(unit.name), commands, signal)).texts.some(mayControlService);
  }

  async #readOwnTrait(
    name: string,
    { hasStopped, journal }: Inactivity,
    signal: AbortSignal,
  ): Promise<UnitTrait | undefined> {
    const start = this.#starts.get(name);
    if (hasStopped && start !== undefined) start.isEnded = true;
    const unit = new Unit(this.#systemd, name, signal);
    const state = name.endsWith('.service') ? await unit.readState() : undefined;
    if (state === undefined) return undefined;
    const commands = await readCommands(unit, state, [...START_SETTINGS, ...STOP_SETTINGS]);
    if (attachesStorage(commands) || (await requiresOwnUnit(unit, state))) return 'storage';
    const scripts = await readScripts(start, commands, signal);
    if (mayScriptsMount(scripts)) return 'storage';
    // The commands of a web server only check its configuration, and end it.
    const isKnown = isSafeToRetry({ standard: 'systemd', type: name });
    if (mayHoldClaim(commands) && !isKnown) return 'storage';
    const killMode = await unit.readProperty(state, 'Service.KillMode');
    if (killMode === 'process' || killMode === 'none') return 'lingering';
    if (start?.isEnded === false) {
      if (await hasCompanion(unit, state)) return 'lingering';
      // Only the journal distinguishes `systemctl stop` from a program that has ended by itself.
      const lines =
        journal ?? (await readJournal(name, { sinceMs: start.timeMs, timeoutMs: JOURNAL_TIMEOUT_MS }));
      if (lines === undefined) return undefined;
      if (lines.some(({ jobType }) => jobType === 'stop')) return 'halted';
      const lifeMs = await measureLifeMs(unit, state, { startedAtMs: start.timeMs, lines });
      const isShortLived = lifeMs <= START_CHECK_MS;
      if (mayHaveOuterWorker(commands, scripts.texts, { isShortLived }) && !isKnown) return 'lingering';
      if (isShortLived) return 'short-lived';
    }
    return (await this.#restartsEndlessly(unit, state, { mayReload: hasStopped, signal }))
      ? 'endless'
      : this.#getDefaultTrait(name);
  }

  /** The override from a start by the previous executor can still hide the policy. That of a web server does not matter. */
  #getDefaultTrait(name: string): UnitTrait {
    if (this.#starts.has(name) || this.#answers.has(name)) return 'plain';
    return isSafeToRetry({ standard: 'systemd', type: name }) ? 'plain' : 'unanswered';
  }

  async #restartsEndlessly(
    unit: Unit,
    state: UnitState,
    { mayReload, signal }: { readonly mayReload: boolean; readonly signal: AbortSignal },
  ): Promise<boolean> {
    const { name } = unit;
    if (await unit.usesOverride(state)) {
      if (!mayReload || !this.#starts.get(name)?.hasFailed) return this.#answers.get(name) === true;
      await this.#systemd.reload(signal);
    }
    const answer = isEndless(await readPolicy(unit, state));
    this.#answers.set(name, answer);
    return answer;
  }
}
