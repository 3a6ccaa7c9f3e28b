/**
 * The mounts that the failed stop command of a unit has left. With `verify-stop` they fail the stop, or the next node would
 * mount the volume a second time. Many units have a sloppy stop command, so a mount counts only if all of this holds:
 *
 * 1. A command of the unit names its mount point.
 * 2. It comes from the unit's start. The times are those of systemd, so the start may be older than the executor or the option.
 * 3. It is no automount, which any access brings, and which ends by itself.
 */
import {
  type CommandRun,
  describeStopFailure,
  isSkippedUnmount,
  readCommands,
  START_SETTINGS,
  STOP_SETTINGS,
  UNMOUNT_PROGRAM,
} from '../agents/systemd-commands.ts';
import type { Unit, UnitState } from '../agents/systemd-unit.ts';
import { type HostObject, readMounts } from './host-objects.ts';
import { hasUnitCrashed } from './process-end.ts';

/** systemd can notice a mount a second late, and a simple service is active before its command has done anything. */
const START_MARGIN_MICROSECONDS = 3_000_000;
const WORD_BORDER = /[\s'"=;&|()]+/;

/** Returns their keys. */
export async function listLeftMounts(unit: Unit): Promise<readonly string[]> {
  const state = await unit.readState();
  if (state === undefined || (await unit.readFailure(state)) === undefined) return [];
  const commands = await selectCommands(unit, state);
  if (commands.length === 0) return [];
  const variables = (await unit.readProperty(state, 'Service.Environment')) as readonly string[];
  const lines = commands.map(({ line }) => separateWords(expandVariables(line, variables)));
  const mounts = readMounts();
  const keys = new Set<string>();
  for (const mount of mounts) {
    const naming = lines.filter(line => line.includes(separateWords(mount.name)));
    if (naming.length === 0 || isAutomount(mount, mounts)) continue;
    const isUnmountedByUnit = naming.some(line => UNMOUNT_PROGRAM.test(line));
    if (await isFromStart(unit, state, { mount, isUnmountedByUnit })) keys.add(mount.key);
  }
  return [...keys];
}

/** The commands of a failed unit whose mount points count. */
async function selectCommands(unit: Unit, state: UnitState): Promise<readonly CommandRun[]> {
  if ((await describeStopFailure(unit, state)) !== undefined)
    return readCommands(unit, state, [...START_SETTINGS, ...STOP_SETTINGS]);
  // An earlier failure can hide that of a stop command. Then the mount itself is the proof, if that command was to remove it.
  // After a crash, systemd does not run `ExecStop=`.
  const settings = (await hasUnitCrashed(unit)) ? (['ExecStopPost'] as const) : STOP_SETTINGS;
  const commands = await readCommands(unit, state, settings);
  return commands.filter(isSkippedUnmount);
}

/** `variables`: `NAME=VALUE`. */
const expandVariables = (line: string, variables: readonly string[]): string =>
  line.replace(
    /\$+\{?(\w+)\}?/g,
    (reference, name: string) =>
      variables.findLast(variable => variable.startsWith(`${name}=`))?.slice(name.length + 1) ?? reference,
  );

/** With one space around each word, and paths in the spelling of the kernel. */
function separateWords(text: string): string {
  const words = text.split(WORD_BORDER).map(word => word.replace(/\/+/g, '/').replace(/(?<=.)\/$/, ''));
  return ` ${words.join(' ')} `;
}

const isAutomount = ({ name }: HostObject, mounts: readonly HostObject[]): boolean =>
  mounts.some(other => other.isAutofs && `${name}/`.startsWith(`${other.name}/`));

interface NamedMount {
  readonly mount: HostObject;
  readonly isUnmountedByUnit: boolean;
}

async function isFromStart(
  unit: Unit,
  state: UnitState,
  { mount, isUnmountedByUnit }: NamedMount,
): Promise<boolean> {
  const mountUnit = unit.selectOther(toMountUnitName(mount.name));
  const dependencies = await Promise.all(
    ['Requires', 'Wants', 'BindsTo'].map(name => unit.readProperty(state, `Unit.${name}`)),
  );
  // systemd mounts a dependency for the start, and keeps it after each stop, unless the unit removes it.
  if (dependencies.flat().includes(mountUnit.name)) return isUnmountedByUnit;
  const mountState = await mountUnit.readState();
  if (mountState === undefined) return false;
  const [mountedAt, startedAt, activeAt, failedAt] = await Promise.all([
    mountUnit.readNumber(mountState, 'Unit.ActiveEnterTimestampMonotonic'),
    unit.readNumber(state, 'Unit.InactiveExitTimestampMonotonic'),
    unit.readNumber(state, 'Unit.ActiveEnterTimestampMonotonic'),
    unit.readNumber(state, 'Unit.InactiveEnterTimestampMonotonic'),
  ]);
  // An older mount belongs to the host, or to an earlier resource of the group.
  if (mountedAt < startedAt) return false;
  // The main command may have taken long to mount it, as after a check of the file system.
  if (isUnmountedByUnit) return true;
  const startEnd = activeAt < startedAt ? failedAt : activeAt;
  return mountedAt <= startEnd + START_MARGIN_MICROSECONDS;
}

/** The name of a mount unit, as `systemd-escape --path --suffix=mount` prints it. */
function toMountUnitName(path: string): string {
  const escaped = path
    .slice(1)
    .replace(/^\.|[^\w:./]/gu, character => Buffer.from(character).toString('hex').replace(/../g, '\\x$&'));
  return `${escaped.replaceAll('/', '-') || '-'}.mount`;
}
