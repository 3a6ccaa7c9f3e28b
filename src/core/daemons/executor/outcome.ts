/**
 * Converts the end of an agent's run to an OCF exit status. Init scripts, and systemd units, which the host presents
 * like them, have their own exit statuses for `status`. Fence agents distinguish only success and failure.
 */

import type { Duration } from '../../base/time.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import { readAgentAction } from '../../model/fence-parameters.ts';
import type { UnitTrait } from '../../model/known-agents.ts';
import { EXECUTION, type ExecutionStatus, OCF } from '../../model/operation-status.ts';
import { JOURNAL_PREFIX } from '../../model/operation-status-text.ts';
import { findSystemError } from '../../model/system-errors.ts';
import type { SpawnFailure } from '../contract.ts';
import { nameMistake } from './mistakes.ts';

export interface Outcome {
  readonly status: ExecutionStatus;
  readonly exitStatus: number;
  readonly exitReason?: string;
  readonly output?: string;
  readonly errorOutput?: string;
  readonly errorLine?: string;
  readonly unitTrait?: UnitTrait;
}

type AgentOperation = Pick<ExecutorAction, 'agent' | 'operation' | 'asker'>;

export interface AgentExit {
  readonly status?: number;
  readonly signal?: string;
  readonly stdout: string;
  readonly stderr: string;
  readonly unitTrait?: UnitTrait;
}

/** Standards with the exit statuses of init scripts. */
export const isService = (standard: string): boolean =>
  standard === 'lsb' || standard === 'service' || standard === 'systemd';

/**
 * The action to pass to the agent: init scripts have `status` for `monitor`, fence agents `monitor` for `start`. The fencer
 * has translated its operations already.
 */
export function translateOperation({ agent, operation, asker, parameters }: ExecutorAction): string {
  if (isService(agent.standard) && operation === 'monitor') return 'status';
  if (agent.standard !== 'stonith' || asker === 'fencer') return operation;
  return operation === 'start' || operation === 'monitor'
    ? readAgentAction(parameters, 'monitor')
    : operation;
}

/** Converts the end of an agent's process to an outcome with an OCF exit status and an exit reason. */
export function interpretExit(action: AgentOperation, exit: AgentExit): Outcome {
  const output = exit.stdout === '' ? {} : { output: exit.stdout };

  // An agent that a signal has ended has not finished its work, so the action must not count as done.
  if (exit.status === undefined) {
    return {
      status: EXECUTION.error,
      exitStatus: OCF.unknownError,
      exitReason: `Agent was ended by signal ${exit.signal ?? 'unknown'}`,
      ...output,
    };
  }

  const exitStatus = convertExitStatus(action, exit.status);
  const reason = readExitReason(action, exit, exitStatus);
  const exitReason = reason === undefined ? {} : { exitReason: reason };
  return {
    status: EXECUTION.done,
    exitStatus,
    ...exitReason,
    ...output,
    ...(exit.unitTrait && { unitTrait: exit.unitTrait }),
  };
}

/** `cause` names the last activity of the agent. */
export const createTimeout = (timeout: Duration, cause?: string): Outcome => ({
  status: EXECUTION.timeout,
  exitStatus: OCF.unknownError,
  exitReason: `Agent did not complete within ${formatTimeout(timeout)}${cause === undefined ? '' : `: ${cleanLine(cause)}`}`,
});

/** A failure, because the agent may have done a part of its work. */
export const INTERRUPTED_START: Outcome = {
  status: EXECUTION.error,
  exitStatus: OCF.unknownError,
  exitReason: 'The attempt was cancelled, because other work was waiting for it',
};

export const CANCELLED: Outcome = { status: EXECUTION.cancelled, exitStatus: OCF.unknown };

/** Returns the outcome for an agent that could not be started. */
export function createSpawnFailure(
  { agent }: ExecutorAction,
  { reason, error }: { readonly reason: SpawnFailure; readonly error: string },
): Outcome {
  switch (reason) {
    case 'not-installed':
      return { status: EXECUTION.notInstalled, exitStatus: OCF.notInstalled, exitReason: error };
    case 'denied':
      return { status: EXECUTION.error, exitStatus: OCF.insufficientPrivileges, exitReason: error };
    case 'failed':
      return { status: EXECUTION.error, exitStatus: OCF.unknownError, exitReason: error };
    case 'no-secrets':
      // As in Pacemaker, a resource is not configured on this node. For a fence agent, that status would mean "off".
      return agent.standard === 'stonith'
        ? { status: EXECUTION.noSecrets, exitStatus: OCF.unknownError, exitReason: error }
        : { status: EXECUTION.done, exitStatus: OCF.invalidParameter, exitReason: error };
  }
}

function convertExitStatus({ agent, operation, asker }: AgentOperation, status: number): number {
  if (isService(agent.standard)) return convertServiceStatus(operation, status);
  // The fencer needs the agent's own exit status: 2 means that the node is off.
  if (agent.standard === 'stonith' && asker !== 'fencer' && status !== OCF.ok) return OCF.unknownError;
  return status;
}

export const convertServiceStatus = (operation: string, status: number): number =>
  operation === 'monitor' ? convertServiceState(status) : convertServiceExit(status);

/** The action `status` exits with 1 or 2 for a dead service with leftovers, and with 3 for a stopped one; 150 and 151 are added by Pacemaker. */
function convertServiceState(status: number): number {
  switch (status) {
    case 0:
      return OCF.ok;
    case 1:
    case 2:
    case 3:
      return OCF.notRunning;
    case 150:
      return OCF.notInstalled;
    case 151:
      return OCF.insufficientPrivileges;
    default:
      return OCF.unknownError;
  }
}

/** The exit statuses 0 to 7 of other actions are the same as in OCF. */
const convertServiceExit = (status: number): number => (status <= OCF.notRunning ? status : OCF.unknownError);

const UNDEFINED_STATUS = 'which OCF does not define';

/** An exit status that OCF does not define counts as 1. Otherwise the history could show the agent as not run (193). */
export function replaceUndefinedStatus({ agent }: AgentOperation, outcome: Outcome): Outcome {
  const { status, exitStatus } = outcome;
  const isDefined = exitStatus <= OCF.failedPromoted || REGULAR_STATUSES.includes(exitStatus);
  if (agent.standard !== 'ocf' || status !== EXECUTION.done || isDefined) return outcome;
  return {
    exitReason: `exit status ${exitStatus}, ${UNDEFINED_STATUS}`,
    ...outcome,
    exitStatus: OCF.unknownError,
  };
}

/** The prefix can follow the output of a command that has not ended its line. */
const OCF_EXIT_REASON = /^.*ocf-exit-reason:(.*)$/gm;
/** An exit reason is stored in the CIB, and shown in one line. */
const MAX_LINE_LENGTH = 500;
const EXAMINED_LINES = 20;

/** Removes the sequences that set colors, and the characters that XML forbids. */
const cleanLine = (line: string): string =>
  line
    .slice(0, MAX_LINE_LENGTH)
    .replace(/\p{Cc}\[[\d;]*m/gu, '')
    .replace(/[\p{Cc}\p{Cs}\u{FFFE}\u{FFFF}]/gu, ' ')
    .trimEnd();

/** The last lines of an agent's output that are not empty. */
export const listLastLines = (output: string, count: number): readonly string[] =>
  output
    .split('\n')
    .filter(line => line.trim() !== '')
    .slice(-count)
    .map(cleanLine);

/** The last `ocf-exit-reason` that the agent printed. */
export const findPrintedReason = (stderr: string): string | undefined =>
  cleanLine([...stderr.matchAll(OCF_EXIT_REASON)].at(-1)?.[1] ?? '').trim() || undefined;

/** A monitor with one of these exit statuses has found the service active. */
export const REGULAR_STATUSES: readonly number[] = [
  OCF.ok,
  OCF.runningPromoted,
  OCF.degraded,
  OCF.degradedPromoted,
];

export const isActive = ({ status, exitStatus }: Outcome): boolean =>
  status === EXECUTION.done && REGULAR_STATUSES.includes(exitStatus);

/** The library of the fence agents prints this line after most errors. */
const USAGE_HINT = "Please use '-h' for usage";

/** The errors of MariaDB's client for a wrong password, a locked or expired account, and too many connections. */
const REFUSED_LOGIN = /^ERROR (?:1040|1045|1698|1820|1862|4150|4151)\b[^:]*: (.+)/m;

/** After a refused login, the agent of Galera prints only that its server is "not in primary mode". */
function findRefusedLogin({ type }: AgentOperation['agent'], stderr: string): string | undefined {
  const error = type === 'galera' ? REFUSED_LOGIN.exec(stderr)?.[1] : undefined;
  return error && cleanLine(`the agent cannot log in to MariaDB: ${error}`);
}

/** The reason that the agent printed, or else its mistake; for a fence agent that failed, the last line of its errors. */
function readExitReason(
  { agent, operation }: AgentOperation,
  { stderr, status = 0 }: AgentExit,
  exitStatus: number,
): string | undefined {
  const printed = findPrintedReason(stderr);
  if (REGULAR_STATUSES.includes(exitStatus)) return printed;
  const reason = findRefusedLogin(agent, stderr) ?? printed;
  if (reason !== undefined) return reason;

  const { standard } = agent;
  const errorLines = listLastLines(stderr, EXAMINED_LINES);
  return standard === 'stonith'
    ? errorLines.findLast(line => !line.includes(USAGE_HINT))?.trim()
    : nameMistake({ standard, operation, status, errorLines });
}

/** `ocf_log` puts the level before a message, and can put a time or the name of the agent before that. */
const LOGGED_ERROR = /^(?:.*?(?:\d\d:\d\d:\d\d|\]:)\s*)?(?:ERROR|CRIT|CRITICAL): +(\S.*)/;
/** Messages of lower levels, the trace of a shell, and an empty exit reason. */
const NO_ERROR = /\b(?:INFO|DEBUG|NOTICE):|^\++ |ocf-exit-reason:/;

const STORAGE_COMMAND = /^(?:u?mount|fsck)(?:\.\w+)?: /;

/** An exit reason such as "Couldn't mount device" names the step. The command of that step has printed why it has failed. */
function findCommandError(exitReason: string, lines: readonly string[]): string | undefined {
  const journalLine = lines.findLast(line => line.startsWith(JOURNAL_PREFIX));
  if (journalLine !== undefined) return journalLine.slice(JOURNAL_PREFIX.length);

  // An exit reason with an error of the system names its cause already.
  if (findSystemError(exitReason) !== undefined) return undefined;
  return lines
    .filter(line => !NO_ERROR.test(line))
    .map(line => LOGGED_ERROR.exec(line)?.[1] ?? line.trim())
    .findLast(line => !exitReason.includes(line) && (STORAGE_COMMAND.test(line) || findSystemError(line)));
}

/**
 * Returns the line of stderr that explains a failure. Without an exit reason, that is the last line that is marked as an error, or else the
 * last line that can be one.
 */
export function findErrorLine({ exitStatus, exitReason }: Outcome, stderr: string): string | undefined {
  const isExplained = exitReason !== undefined && !exitReason.endsWith(UNDEFINED_STATUS);
  if (REGULAR_STATUSES.includes(exitStatus)) return undefined;
  const lines = listLastLines(stderr, EXAMINED_LINES);
  if (isExplained) return findCommandError(exitReason, lines);

  const marked = lines.map(line => LOGGED_ERROR.exec(line)?.[1]).findLast(Boolean);
  return marked ?? lines.findLast(line => /\p{L}/u.test(line) && !NO_ERROR.test(line))?.trim();
}

export function explainFailedMetadata({ status, signal, stderr }: AgentExit): string {
  if (status === undefined) return `the action meta-data was ended by signal ${signal}`;
  const errorLines = listLastLines(stderr, EXAMINED_LINES);
  const reason =
    findPrintedReason(stderr) ??
    nameMistake({ standard: 'ocf', operation: 'meta-data', status, errorLines }) ??
    errorLines.at(-1);
  return `the action meta-data failed with exit status ${status}${reason === undefined ? '' : ` (${reason})`}`;
}

function formatTimeout(length: Duration): string {
  if (length % 60_000 === 0) return `${length / 60_000}m`;
  return length % 1000 === 0 ? `${length / 1000}s` : `${length}ms`;
}
