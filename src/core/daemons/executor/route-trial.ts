/**
 * A route without its device fails its start, and then its stop, for which its node would be fenced. So with `self-heal`, the query with
 * which that stop begins is tried before the start. If it fails, the start has executed nothing, and needs no stop: see `stopped-resources.ts`.
 */
import type { ExecutorAction } from '../../messages/executor.ts';
import { findExecutorOptions } from '../../model/executor-options.ts';
import { classifyAgent } from '../../model/known-agents.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import type { Outcome } from './outcome.ts';
import type { ExecutorState } from './state.ts';

/** The trial also runs on a remote node with Pacemaker's daemon. The agent is checked, because the options can be those of a new agent. */
export const triesStop = ({ options }: ExecutorState, { resource, agent }: ExecutorAction): boolean =>
  findExecutorOptions(options, resource).triesStop === true && classifyAgent(agent) === 'route';

/** Only a route that is known to be stopped can do without its stop. */
export const needsRouteTrial = (state: ExecutorState, action: ExecutorAction): boolean =>
  action.operation === 'start' && triesStop(state, action) && state.stoppedResources.has(action.resource);

/**
 * Unlike a probe, `status` reports the error of the query. A routing table does not exist before its first route, and until then each
 * query fails. The validation only looks for the device and the gateway.
 */
export const chooseTrialOperation = ({ parameters }: ExecutorAction): string =>
  parameters.table ? 'validate-all' : 'status';

/** OCF does not demand the action `status`. */
const PASSED: readonly number[] = [OCF.ok, OCF.notRunning, OCF.unimplemented];

export const hasPassedTrial = ({ status, exitStatus }: Outcome): boolean =>
  status === EXECUTION.done && PASSED.includes(exitStatus);

/** The agent prints nothing for a missing device. */
export function describeFailedTrial({ parameters: { device } }: ExecutorAction, outcome: Outcome): Outcome {
  const cause =
    outcome.exitReason ?? (device ? `check that the device ${device} exists` : 'check its parameters');
  return { ...outcome, exitReason: `The route was not added, because its stop would fail: ${cause}` };
}
