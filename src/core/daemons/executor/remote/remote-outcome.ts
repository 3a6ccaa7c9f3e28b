/** Converts a result of `pacemaker-remoted`, which is outside input, to an outcome. */
import type { RemoteResult } from '../../../messages/remote.ts';
import { EXECUTION, type ExecutionStatus, OCF } from '../../../model/operation-status.ts';
import { hideInOutput, SECRET_MARK } from '../../../model/secrets.ts';
import { listLastLines, type Outcome } from '../outcome.ts';

/** The daemon gets no request to cancel, so `cancelled` must not pass for the answer to such a request. */
const isFinalStatus = (status: number): status is ExecutionStatus =>
  status >= EXECUTION.done && status <= EXECUTION.noSecrets && status !== EXECUTION.cancelled;

const REGULAR_EXITS: readonly number[] = [OCF.ok, OCF.runningPromoted];

/** Returns the outcome of a result, and the text that stands in for the agent's stderr. */
export function readOutcome(result: RemoteResult): {
  readonly outcome: Outcome;
  readonly errorOutput: string;
} {
  const { status, exitStatus } = result;

  // An unknown status in the history could show the action as pending for ever, or as not run.
  if (!isFinalStatus(status) || exitStatus < 0 || exitStatus > 255) {
    const exitReason = `pacemaker-remoted has reported the status ${status} with the exit status ${exitStatus}`;
    return {
      outcome: { status: EXECUTION.error, exitStatus: OCF.unknownError, exitReason },
      errorOutput: '',
    };
  }

  // The daemon sends one text: standard error if there is any, and otherwise standard output. After a failure it counts as the error.
  const output = restoreLines(result.output ?? '');
  const [exitReason = ''] = listLastLines(result.exitReason ?? '', 1);
  const isRegular = status === EXECUTION.done && REGULAR_EXITS.includes(exitStatus);
  return {
    outcome: {
      status,
      exitStatus,
      ...(exitReason === '' ? {} : { exitReason }),
      ...(result.unitTrait && { unitTrait: result.unitTrait }),
      ...(output === '' || !isRegular ? {} : { output }),
    },
    errorOutput: isRegular ? '' : output,
  };
}

/** The agent is missing or not executable. An agent that has run and returns these exit statuses has the status `done`. */
export const isSpawnFailure = ({ status, exitStatus }: Outcome): boolean =>
  status === EXECUTION.notInstalled ||
  (status === EXECUTION.error && exitStatus === OCF.insufficientPrivileges);

/** Pacemaker's daemon hides no secret. Only the remote node has the values of `cibsecret`, so an output that can have one is dropped. */
export function hideForeignSecrets(output: string, parameters: Readonly<Record<string, string>>): string {
  const entries = Object.entries(parameters).filter(([name]) => !name.startsWith('CRM_meta_'));
  return output === '' || entries.some(([, value]) => value === SECRET_MARK)
    ? ''
    : hideInOutput(output, entries);
}

/** Pacemaker 2.1 writes a line break as `\n`, up to the first character outside ASCII. */
const restoreLines = (text: string): string =>
  text.replace(/^\p{ASCII}*/u, start => (start.includes('\n') ? start : start.replaceAll('\\n', '\n')));
