/** The tasks that a client requests from systemd through the executor: the reload of a unit, and the check of this node. */

import { describeError } from '../../core/base/failure.ts';
import { refuseTask, TASK_TIMEOUTS_MS, type TaskAnswer } from '../../core/messages/node-tasks.ts';
import { CANNOT_RELOAD, formatReloadScript } from '../../system/reload-unit.ts';
import { AgentProcess, type ExitResult } from './agent-process.ts';

const ENVIRONMENT = { PATH: '/usr/bin:/bin' };

/** Its script gives the same result as `crm resource reload`. */
export const reloadUnit = (unit: string, environment = ENVIRONMENT): Promise<TaskAnswer> =>
  runTask('reload', { script: formatReloadScript(unit), environment }, ({ status, stderr }) =>
    status === CANNOT_RELOAD
      ? `the unit ${unit} has no ExecReload=, so it needs a restart`
      : `the reload of ${unit} has failed: ${findFirstLine(stderr)}`,
  );

/** A restart, because a check that is running may have begun before the repair. It ends when the result is stored. */
export const checkNode = (environment = ENVIRONMENT): Promise<TaskAnswer> =>
  runTask(
    'check',
    { script: 'exec systemctl restart pacemaker-check.service', environment },
    ({ stderr }) => `the check has not run: ${findFirstLine(stderr)}`,
  );

/** These are lines of `systemctl`, never of the service, which may print secrets. */
const findFirstLine = (text: string): string => text.trim().split('\n')[0] ?? '';

/** Never rejects. After the time limit, the job continues in systemd. */
function runTask(
  kind: 'reload' | 'check',
  {
    script,
    environment,
  }: { readonly script: string; readonly environment: Readonly<Record<string, string>> },
  describeFailure: (result: ExitResult) => string,
): Promise<TaskAnswer> {
  const { promise, resolve } = Promise.withResolvers<TaskAnswer>();
  const child = new AgentProcess(
    { path: '/bin/sh', arguments: ['-c', script], environment },
    {
      exited: result =>
        resolve(result.status === 0 ? { kind: 'done' } : refuseTask('failed', describeFailure(result))),
      failed: error => resolve(refuseTask('failed', describeError(error))),
    },
  );

  const timeoutMs = TASK_TIMEOUTS_MS[kind].host;
  const timer = setTimeout(() => {
    resolve(
      refuseTask('timeout', `the ${kind} has not ended within ${timeoutMs / 1000} s, and may continue`),
    );
    child.kill('KILL');
  }, timeoutMs);
  return promise.finally(() => clearTimeout(timer));
}
