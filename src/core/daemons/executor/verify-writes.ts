/**
 * `verify-writes`: the agent `Filesystem` only looks for the mount, which stays when the volume turns read-only or shuts down. Invariants:
 *
 * 1. A test follows each successful start and recurring monitor: see `host/watch/write-tests.ts`. A probe has none, because its mount
 *    can be a stray one.
 * 2. Only a fault that a new mount can cure fails the action. A restart would repeat for ever on a full or frozen volume.
 * 3. Any other fault is the exit reason of the success, from which the health warns.
 */
import type { ExecutorAction } from '../../messages/executor.ts';
import { UNVERIFIED_WRITES_REASON } from '../../model/executor-options.ts';
import { OCF } from '../../model/operation-status.ts';
import { getOptions } from './options.ts';
import type { Outcome } from './outcome.ts';
import { type ExecutorState, isProbeAction } from './state.ts';

const FAILURES: ReadonlyMap<string, string> = new Map([
  ['EROFS', 'Read-only file system'],
  ['EIO', 'Input/output error'],
]);

const READ_ONLY_TYPES: ReadonlySet<string | undefined> = new Set(['cramfs', 'erofs', 'iso9660', 'squashfs']);

/** The configuration decides, and not the mount: `mount` falls back to read-only on a disk that refuses writes. */
function isMeantToBeWritable({ options = '', fstype }: ExecutorAction['parameters']): boolean {
  const mode = options.split(/[\s,]+/).findLast(option => option === 'ro' || option === 'rw');
  return mode !== 'ro' && !READ_ONLY_TYPES.has(fstype);
}

/** The start is tested, too. Its failure moves the service, while that of a monitor would mount the volume on the same node again. */
export function needsWriteTest(state: ExecutorState, action: ExecutorAction): boolean {
  const { operation, parameters } = action;
  const isTested = operation === 'start' || (operation === 'monitor' && !isProbeAction(action));
  return isTested && getOptions(state, action).verifiesWrites === true && isMeantToBeWritable(parameters);
}

/** Returns the outcome that counts. `fault` is the result of the test, if that has found one. */
export function judgeWrites(action: ExecutorAction, outcome: Outcome, fault: string | undefined): Outcome {
  if (fault === undefined) return outcome;

  const failure = FAILURES.get(fault);
  if (failure === undefined) return { ...outcome, exitReason: `${UNVERIFIED_WRITES_REASON}${fault}` };

  const exitReason = `${action.parameters.directory} takes no writes (verify-writes): ${failure}`;
  return { ...outcome, exitStatus: OCF.unknownError, exitReason };
}
