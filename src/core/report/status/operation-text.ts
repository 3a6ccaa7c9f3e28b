import { type Instant, instant } from '../../base/time.ts';
import type { TimeZone } from '../../model/calendar.ts';
import { formatDate, formatTimestamp, formatZonedTime } from '../../model/iso8601.ts';
import { EXECUTION } from '../../model/operation-status.ts';
import {
  type AgentWords,
  formatAgentWords,
  formatExecutionStatus,
  formatExitStatus,
} from '../../model/operation-status-text.ts';
import type { OperationRecord } from '../../operation-history/operation-record.ts';

/** The result of an operation: `returned 'error' (no such file)`, `could not be executed (Timed Out)`. */
export function formatOutcome(
  outcome: Pick<OperationRecord, 'executionStatus' | 'exitStatus'> & AgentWords,
): string {
  const { executionStatus, exitStatus } = outcome;
  const words = formatAgentWords(outcome);
  if (executionStatus === EXECUTION.pending) return 'is pending';
  if (executionStatus === EXECUTION.done) {
    return `returned '${formatExitStatus(exitStatus)}'${words && ` (${words})`}`;
  }
  const details = words && `: ${words}`;
  return `could not be executed (${formatExecutionStatus(executionStatus)}${details})`;
}

/** When the result of the operation changed last. */
export const getChangeTime = ({ lastChange }: OperationRecord): Instant | undefined =>
  lastChange === undefined ? undefined : instant(lastChange * 1000);

/** A local time in Pacemaker's format, `Sun Jan  1 00:30:00 2006`. */
export const formatTime = (time: Instant, timeZone: TimeZone): string =>
  formatTimestamp(time, timeZone(time));

/** A local time with its zone, `2006-01-01 00:30:00 +01:00`. */
export const formatDateTime = (time: Instant, timeZone: TimeZone): string =>
  formatZonedTime({ time, zoneOffset: timeZone(time) });

export const formatIsoTime = (time: Instant | undefined): string | null =>
  time === undefined ? null : formatDate(time).replace(' ', 'T');
