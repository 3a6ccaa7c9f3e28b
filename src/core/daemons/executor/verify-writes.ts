/**
 * `verify-writes`: the agent `Filesystem` only looks for the mount, which stays when the volume turns read-only or shuts down. Invariants:
 *
 * 1. A test follows each successful start and recurring monitor: see `host/watch/write-tests.ts`. A probe has none, because its mount
 *    can be a stray one.
 * 2. Only a fault that a new mount can cure fails the action. A restart would repeat for ever on a full or frozen volume.
 * 3. Any other fault is the exit reason of the success, from which the health warns.
 * 4. Without a setting, only a local disk is tested, and only a mount that has passed a test can fail. So no start fails, and neither
 *    an upgrade nor an adoption restarts a service that runs on a read-only mount.
 */
import type { ExecutorAction } from '../../messages/executor.ts';
import { UNVERIFIED_WRITES_REASON } from '../../model/executor-options.ts';
import { isBindMount, isMeantToBeWritable } from '../../model/mount-parameters.ts';
import { OCF } from '../../model/operation-status.ts';
import type { ExecutorEvent } from '../contract.ts';
import { getOptions } from './options.ts';
import type { Outcome } from './outcome.ts';
import { type ExecutorState, isProbeAction } from './state.ts';

const FAILURES: ReadonlyMap<string, string> = new Map([
  ['EROFS', 'Read-only file system'],
  ['EIO', 'Input/output error'],
]);

type Exit = Pick<Extract<ExecutorEvent, { readonly kind: 'exited' }>, 'writeFault' | 'tookWrites'>;

/** The start is tested, too. Its failure moves the service, while that of a monitor would mount the volume on the same node again. */
export function selectWriteTest(
  state: ExecutorState,
  action: ExecutorAction,
): { readonly onlyLocalDisk?: true } | undefined {
  const { operation, parameters } = action;
  const isTested = operation === 'start' || (operation === 'monitor' && !isProbeAction(action));
  if (!isTested || !isMeantToBeWritable(parameters)) return undefined;

  const { verifiesWrites, watchesWrites } = getOptions(state, action);
  if (verifiesWrites) return {};
  return watchesWrites && { onlyLocalDisk: true };
}

/** Returns the outcome that counts. */
export function judgeWrites(
  state: ExecutorState,
  action: ExecutorAction,
  outcome: Outcome,
  { writeFault: fault, tookWrites }: Exit,
): Outcome {
  if (fault === undefined) return outcome;

  // Invariant 4. A bind mount inherits the mode of its folder, so it can be read-only on purpose without `ro`.
  const mayFail = getOptions(state, action).verifiesWrites || tookWrites;
  if (!mayFail && fault === 'EROFS' && isBindMount(action.parameters)) return outcome;

  const failure = mayFail ? FAILURES.get(fault) : undefined;
  if (failure === undefined) return { ...outcome, exitReason: `${UNVERIFIED_WRITES_REASON}${fault}` };

  const exitReason = `${action.parameters.directory} takes no writes (verify-writes): ${failure}`;
  return { ...outcome, exitStatus: OCF.unknownError, exitReason };
}
