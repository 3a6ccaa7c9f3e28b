/** The tasks that a client requests from systemd through the executor: the reload of a unit, and the check of this node. */

import { describeError } from '../../core/base/failure.ts';
import {
  refuseTask,
  TASK_TIMEOUTS_MS,
  type TaskAnswer,
  type TaskKind,
} from '../../core/messages/node-tasks.ts';
import { CANNOT_RELOAD, formatReloadScript, RELOAD_REJECTED } from '../../system/reload-unit.ts';
import { AgentProcess, type ExitResult, type Program } from './agent-process.ts';

const ENVIRONMENT = { PATH: '/usr/bin:/bin' };

const toProgram = (script: string, environment: Program['environment']): Program => ({
  path: '/bin/sh',
  arguments: ['-c', script],
  environment,
});

/** Its script gives the same result as `crm resource reload`. */
export const reloadUnit = (unit: string, environment = ENVIRONMENT): Promise<TaskAnswer> =>
  runTask('reload', toProgram(formatReloadScript(unit), environment), {
    describeFailure: ({ status, stderr }) =>
      status === CANNOT_RELOAD
        ? `the unit ${unit} has no ExecReload=, so it needs a restart`
        : `the reload of ${unit} has failed: ${findFirstLine(stderr)}`,
    refusals: { [CANNOT_RELOAD]: 'unsupported', [RELOAD_REJECTED]: 'invalid' },
  });

/** A restart, because a check that is running may have begun before the repair. It ends when the result is stored. */
export const checkNode = (environment = ENVIRONMENT): Promise<TaskAnswer> =>
  runTask('check', toProgram('exec systemctl restart pacemaker-check.service', environment), {
    describeFailure: ({ stderr }) => `the check has not run: ${findFirstLine(stderr)}`,
  });

/** These are lines of `systemctl`, never of the service, which may print secrets. */
export const findFirstLine = (text: string): string => text.trim().split('\n')[0] ?? '';

interface Readers {
  /** Gets the output of a success. Default: the task is done. */
  readonly readAnswer?: (stdout: string) => TaskAnswer;
  readonly describeFailure: (result: ExitResult) => string;
  /** By the exit status. Default: `failed`. */
  readonly refusals?: Readonly<Record<number, Parameters<typeof refuseTask>[0]>>;
}

/** Never rejects. After the time limit, a job continues in systemd. */
export function runTask(
  kind: Exclude<TaskKind, 'log'>,
  program: Program,
  { readAnswer = () => ({ kind: 'done' }), describeFailure, refusals }: Readers,
): Promise<TaskAnswer> {
  const { promise, resolve, reject } = Promise.withResolvers<TaskAnswer>();
  const judge = (result: ExitResult): TaskAnswer =>
    result.status === 0
      ? readAnswer(result.stdout)
      : refuseTask(refusals?.[result.status ?? 1] ?? 'failed', describeFailure(result));
  const child = new AgentProcess(program, {
    exited: result => resolve(Promise.try(judge, result)),
    failed: reject,
  });

  const timeoutMs = TASK_TIMEOUTS_MS[kind].host;
  const timer = setTimeout(() => {
    resolve(
      refuseTask('timeout', `the ${kind} has not ended within ${timeoutMs / 1000} s, and may continue`),
    );
    child.kill('KILL');
  }, timeoutMs);
  return promise
    .catch(error => refuseTask('failed', describeError(error)))
    .finally(() => clearTimeout(timer));
}
