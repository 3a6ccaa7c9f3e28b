/** The commands of a service unit, and whether those of its stop have failed. systemd calls the stop job done in either case. */
import { constants } from 'node:os';
import type { CommandSetting, UnitCommand } from '../../system/systemd/unit-properties.ts';
import { readServiceProperties, type Unit, type UnitState } from './systemd-unit.ts';

export const START_SETTINGS = ['ExecStartPre', 'ExecStart', 'ExecStartPost'] as const;
export const STOP_SETTINGS = ['ExecStop', 'ExecStopPost'] as const;

export const UNMOUNT_PROGRAM = /\b(?:umount|fusermount3?)\b/;

/** As the code of a process's end. With another code above 0, the status is a signal. */
export const CLD_EXITED = 1;
/** For systemd, a main process that one of these has ended has not failed. */
const CLEAN_SIGNALS: readonly number[] = (['SIGHUP', 'SIGINT', 'SIGTERM', 'SIGPIPE'] as const).map(
  name => constants.signals[name],
);
/** The results of a unit that a command can cause. */
const COMMAND_RESULTS = ['exit-code', 'signal', 'core-dump', 'timeout'];

export interface CommandRun extends UnitCommand {
  /** It can contain a password. */
  readonly line: string;
  /** It has not run since the unit's start, or a reload of systemd has deleted its result. */
  readonly lacksResult: boolean;
  /** `has failed with exit status 1` */
  readonly failure: string | undefined;
}

export async function readCommands(
  unit: Unit,
  state: UnitState,
  settings: readonly CommandSetting[],
): Promise<readonly CommandRun[]> {
  const properties = await readServiceProperties(unit, state, settings);
  return properties.listCommands(...settings).map(command => {
    const { words, flags, end } = command;
    const mayFail = flags.includes('ignore-failure');
    return {
      ...command,
      line: words.join(' '),
      lacksResult: !mayFail && end.pid === 0,
      failure: mayFail || end.pid === 0 ? undefined : describeFailedEnd(end),
    };
  });
}

function describeFailedEnd({
  code,
  status,
}: Readonly<Record<'code' | 'status', number>>): string | undefined {
  if (code === 0) return 'has not ended';
  if (code !== CLD_EXITED) return `was ended by signal ${status}`;
  return status === 0 ? undefined : `has failed with exit status ${status}`;
}

/** A sentence, if a stop command of the unit's last run has failed. */
export async function describeStopFailure(unit: Unit, state: UnitState): Promise<string | undefined> {
  const result = await unit.readFailure(state);
  if (result === undefined) return undefined;
  const commands = await readCommands(unit, state, STOP_SETTINGS);
  const failed = commands.find(({ failure }) => failure !== undefined);
  if (failed !== undefined) {
    const timeout = result === 'timeout' ? ', and the unit has timed out' : '';
    return `the stop command of ${unit.name} (${failed.setting}=${failed.program}) ${failed.failure}${timeout}`;
  }
  const mayBeCause = COMMAND_RESULTS.includes(result) && commands.some(({ lacksResult }) => lacksResult);
  if (!mayBeCause || (await hasOtherCause(unit, state))) return undefined;
  return `${unit.name} has failed (${result}) during or after its stop command`;
}

/** Whether a stop command that has no result was to remove a mount. */
export const isSkippedUnmount = ({ lacksResult, line }: CommandRun): boolean =>
  lacksResult && UNMOUNT_PROGRAM.test(line);

/** Whether a stopped unit is `failed`, and the verification of its stop does not need that state to find a mount that it has left. */
export async function isFailureSpent(unit: Unit, state: UnitState): Promise<boolean> {
  if (state.activeState !== 'failed') return false;
  if ((await unit.readFailure(state)) === undefined) return true;
  if ((await describeStopFailure(unit, state)) !== undefined) return false;
  return !(await readCommands(unit, state, STOP_SETTINGS)).some(isSkippedUnmount);
}

/** Whether the start or the main process explains why the unit has failed. */
async function hasOtherCause(unit: Unit, state: UnitState): Promise<boolean> {
  const [startedAt, activeAt, code, status] = await Promise.all([
    unit.readNumber(state, 'Unit.InactiveExitTimestampMonotonic'),
    unit.readNumber(state, 'Unit.ActiveEnterTimestampMonotonic'),
    unit.readNumber(state, 'Service.ExecMainCode'),
    unit.readNumber(state, 'Service.ExecMainStatus'),
  ]);
  return activeAt < startedAt || (status !== 0 && (code === CLD_EXITED || !CLEAN_SIGNALS.includes(status)));
}
