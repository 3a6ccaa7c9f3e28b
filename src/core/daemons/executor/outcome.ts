/**
 * Converts the end of an agent's run to an OCF exit status. Init scripts, and systemd units, which the host presents
 * like them, have their own exit statuses for `status`. Fence agents distinguish only success and failure.
 */
import type { Duration } from '../../base/time.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import { readAgentAction } from '../../model/fence-parameters.ts';
import { EXECUTION, type ExecutionStatus, OCF } from '../../model/operation-status.ts';
import type { SpawnFailure } from '../contract.ts';

export interface Outcome {
  readonly status: ExecutionStatus;
  readonly exitStatus: number;
  readonly exitReason?: string;
  readonly output?: string;
}

export interface AgentExit {
  readonly status?: number;
  readonly signal?: string;
  readonly stdout: string;
  readonly stderr: string;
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

export function interpretExit(action: ExecutorAction, exit: AgentExit): Outcome {
  const output = exit.stdout === '' ? {} : { output: exit.stdout };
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
  return { status: EXECUTION.done, exitStatus, ...exitReason, ...output };
}

export const createTimeout = (timeout: Duration): Outcome => ({
  status: EXECUTION.timeout,
  exitStatus: OCF.unknownError,
  exitReason: `Agent did not complete within ${formatTimeout(timeout)}`,
});

export const CANCELLED: Outcome = { status: EXECUTION.cancelled, exitStatus: OCF.unknown };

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

function convertExitStatus({ agent, operation, asker }: ExecutorAction, status: number): number {
  if (isService(agent.standard)) return convertServiceStatus(operation, status);
  // The fencer needs the agent's own exit status: 2 means that the node is off.
  if (agent.standard === 'stonith' && asker !== 'fencer' && status !== OCF.ok) return OCF.unknownError;
  return status;
}

export const convertServiceStatus = (operation: string, status: number): number =>
  operation === 'monitor' ? convertServiceState(status) : convertServiceExit(status);

/** For `status`, 1 and 2 mean a dead service with leftovers, 3 a stopped one; 150 and 151 are added by Pacemaker. */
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

/** For other actions the exit statuses 0 to 7 are the same as in OCF. */
const convertServiceExit = (status: number): number => (status <= OCF.notRunning ? status : OCF.unknownError);

const OCF_EXIT_REASON = /^ocf-exit-reason:(.*)$/gm;

/** The last `ocf-exit-reason` that the agent printed; for a fence agent that failed, the last line of its errors. */
function readExitReason(
  { agent }: ExecutorAction,
  { stderr }: AgentExit,
  exitStatus: number,
): string | undefined {
  const ocfReason = [...stderr.matchAll(OCF_EXIT_REASON)].at(-1)?.[1]?.trim();
  if (ocfReason !== undefined && ocfReason !== '') return ocfReason;
  if (agent.standard !== 'stonith' || exitStatus === OCF.ok) return undefined;
  const lastLine = stderr.trim().split('\n').at(-1)?.trim();
  return lastLine === undefined || lastLine === '' ? undefined : lastLine;
}

function formatTimeout(length: Duration): string {
  if (length % 60_000 === 0) return `${length / 60_000}m`;
  return length % 1000 === 0 ? `${length / 1000}s` : `${length}ms`;
}
