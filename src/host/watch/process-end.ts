/** Whether the end of a process or of a systemd unit is a proven crash. After any other end, a script may be about to start it again. */
import { constants } from 'node:os';
import { CLD_EXITED } from '../agents/systemd-commands.ts';
import type { Unit } from '../agents/systemd-unit.ts';

/**
 * `crash`: by a signal that is no request to stop. `stop`: by any other signal. `unknown`: the status is lost, or the program
 * has chosen it; many exit with 0 or 1 both after an error and after SIGTERM.
 */
export type ProcessEnd = 'crash' | 'stop' | 'unknown';

const CRASH_SIGNALS: readonly number[] = (
  [
    'SIGKILL',
    'SIGSEGV',
    'SIGABRT',
    'SIGBUS',
    'SIGILL',
    'SIGFPE',
    'SIGTRAP',
    'SIGSYS',
    'SIGXCPU',
    'SIGXFSZ',
  ] as const
).map(name => constants.signals[name]);
const LAST_SIGNAL = 31;

/** `status`: as `waitpid` returns it. */
export function judgeEnd(status: number | undefined): ProcessEnd {
  if (status === undefined) return 'unknown';
  // A shell, `su` and Java turn the signal into an exit status.
  const signal = status & 0x7f || (status >> 8) - 128;
  if (signal <= 0 || signal > LAST_SIGNAL) return 'unknown';
  return CRASH_SIGNALS.includes(signal) ? 'crash' : 'stop';
}

/** systemd shows whether a stop was requested, so an exit with an error is a crash here, too. */
export async function hasUnitCrashed(unit: Unit): Promise<boolean> {
  const state = await unit.readState();
  if (state === undefined || state.job !== undefined) return false;
  const failure = await unit.readFailure(state);
  if (failure === undefined) return false;
  // systemd has ended the main process for this fault.
  if (failure === 'watchdog' || failure === 'oom-kill') return true;
  const [code, status, processEnd, unitEnd, remainsAfterExit] = await Promise.all([
    unit.readNumber(state, 'Service.ExecMainCode'),
    unit.readNumber(state, 'Service.ExecMainStatus'),
    unit.readNumber(state, 'Service.ExecMainExitTimestampMonotonic'),
    unit.readNumber(state, 'Unit.ActiveExitTimestampMonotonic'),
    unit.readNumber(state, 'Service.RemainAfterExit'),
  ]);
  // At a stop job, the unit leaves the state `active` before its main process ends, unless it was active without one.
  if (processEnd > unitEnd || remainsAfterExit) return false;
  return status !== 0 && judgeEnd(code === CLD_EXITED ? status << 8 : status) !== 'stop';
}
