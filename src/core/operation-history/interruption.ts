import { lastRecordId } from './format-record.ts';
import { isLastFailure, isPending, type OperationRecord } from './operation-record.ts';

/** The exit reason of a probe after the executor has ended during an action: the service may appear at any time. */
const PREFIX = 'pacemaker-execd ended during';

export const describeInterruption = (operation: string): string =>
  `${PREFIX} ${operation}: the resource must be stopped`;

/** The same for a remote node. Its next holder writes that probe without running it. */
export const INTERRUPTION_REASON =
  'The connection to the node ended during an operation: the resource must be stopped';

export const reportsInterruption = (exitReason: string | undefined): boolean =>
  exitReason === INTERRUPTION_REASON || exitReason?.startsWith(PREFIX) === true;

/** The records that show such an interruption on a remote node, until its stop has ended. No executor would report it again. */
export function listUnresolvedInterruption(
  resource: string,
  records: readonly OperationRecord[],
): readonly OperationRecord[] {
  const last = records.find(({ id }) => id === lastRecordId(resource));
  const failures = records.filter(
    record => isLastFailure(record) && record.exitReason === INTERRUPTION_REASON,
  );
  const isStopping = last?.operation === 'stop' && isPending(last) && failures.length > 0;
  return isStopping || last?.exitReason === INTERRUPTION_REASON ? [last, ...failures] : [];
}
