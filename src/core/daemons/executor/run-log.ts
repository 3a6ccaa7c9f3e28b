/** Log entries for the end of an agent's run: its outcome and duration, then its output. */
import { durationBetween } from '../../base/time.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import { formatExecutionStatus, formatExitStatus } from '../../model/operation-status-text.ts';
import { parseExpectedExitStatus } from '../../operation-history/transition-key.ts';
import type { FlightRecord, LogLevel } from '../contract.ts';
import { findErrorLine, listLastLines, type Outcome } from './outcome.ts';
import type { ActionRun, Run, Turn } from './state.ts';

/** Earlier lines of each output of a run are left out of the log. */
const MAX_LINES = 100;
const MAX_RESULT_CHARACTERS = 4096;

interface RunReport {
  readonly level: LogLevel;
  /** The run, for example `start of web`. */
  readonly subject: string;
  readonly outcome: string;
  readonly errorOutput: string;
  readonly output?: string | undefined;
}

export const formatList = (items: readonly string[], limit: number): string =>
  [...items.slice(0, limit), ...(items.length > limit ? [`and ${items.length - limit} more`] : [])].join(
    ', ',
  );

export function logRun({ effects, env: { now } }: Turn, { startedAt }: Run, report: RunReport): void {
  const { level, subject, outcome } = report;
  const duration = durationBetween(startedAt, now);
  effects.push({ kind: 'log', level, text: `${subject}: ${outcome} after ${duration} ms` });

  for (const output of [report.output ?? '', report.errorOutput]) {
    const lines = listLastLines(output, Number.POSITIVE_INFINITY);
    if (lines.length > MAX_LINES) {
      const text = `${subject} printed ${lines.length - MAX_LINES} lines before these, which are not logged`;
      effects.push({ kind: 'log', level: 'info', text });
    }
    for (const line of lines.slice(-MAX_LINES))
      effects.push({ kind: 'log', level: 'info', text: `${subject} printed: ${line}` });
  }
}

/** Standard output is logged only after an unexpected result. */
export function logActionRun(turn: Turn, run: ActionRun, outcome: Outcome, errorOutput: string): void {
  const { operation, resource } = run.action;
  const { status, exitStatus, exitReason } = outcome;
  const text =
    status === EXECUTION.done
      ? `${formatExitStatus(exitStatus)} (exit status ${exitStatus})`
      : formatExecutionStatus(status);
  logRun(turn, run, {
    level: selectLevel(run.action, outcome),
    subject: `${operation} of ${resource}`,
    outcome: exitReason === undefined ? text : `${text}: ${exitReason}`,
    errorOutput,
    output: isExpected(run.action, outcome) ? undefined : outcome.output,
  });
}

export function logFlightRecord({ effects }: Turn, { action }: ActionRun, record: FlightRecord): void {
  const subject = `${action.operation} of ${action.resource} at its timeout`;
  for (const line of [...record.details, ...describeFile(record)])
    effects.push({ kind: 'log', level: 'info', text: `${subject}: ${line}` });
}

const describeFile = (record: FlightRecord | undefined): readonly string[] =>
  record?.file === undefined ? [] : [`the flight record is in ${record.file}`];

/** `pacemakerd` logs the output of a failed agent, too. */
export function addErrorOutput(run: ActionRun, outcome: Outcome, stderr: string): Outcome {
  if (isExpected(run.action, outcome)) return outcome;
  const lines = [...listLastLines(stderr, MAX_LINES), ...describeFile(run.flightRecord)];
  const errorOutput = lines.join('\n').slice(-MAX_RESULT_CHARACTERS);
  const errorLine = findErrorLine(outcome, stderr);
  return errorOutput === '' ? outcome : { ...outcome, errorOutput, ...(errorLine && { errorLine }) };
}

const READ_ONLY_OPERATIONS: ReadonlySet<string> = new Set(['monitor', 'notify', 'list', 'status']);

/** Whether the outcome is the one that the DC has planned with. `userData` is the transition key, which has that exit status. */
export function isExpected({ userData }: ExecutorAction, { status, exitStatus }: Outcome): boolean {
  const expected = parseExpectedExitStatus(userData ?? '') ?? OCF.ok;
  return status === EXECUTION.cancelled || (status === EXECUTION.done && exitStatus === expected);
}

function selectLevel(action: ExecutorAction, outcome: Outcome): LogLevel {
  if (!isExpected(action, outcome)) return 'warning';
  // Our holder orders each run of a recurring monitor separately, which would fill the log of `pacemaker-remoted`.
  if (action.interval === 0 && Number(action.parameters.CRM_meta_interval) > 0) return 'debug';
  return READ_ONLY_OPERATIONS.has(action.operation) ? 'info' : 'notice';
}
