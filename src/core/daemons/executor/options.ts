/** The options that apply to an action; see `model/executor-options.ts`. */
import type { ExecutorAction } from '../../messages/executor.ts';
import { type ExecutorOptions, findExecutorOptions, NO_OPTIONS } from '../../model/executor-options.ts';
import { type ExecutorState, isConnectionAction } from './state.ts';

/** The loss of a connection counts at once. A fence device has no processes. */
export function getOptions(state: ExecutorState, action: ExecutorAction): ExecutorOptions {
  const options = action.options ?? findExecutorOptions(state.options, action.resource);
  if (options === NO_OPTIONS || action.asker !== 'controller' || isConnectionAction(action))
    return NO_OPTIONS;
  if (action.node !== undefined && !state.remoteNodes.get(action.node)?.daemon?.supportsOptions)
    return NO_OPTIONS;
  return action.agent.standard === 'stonith' ? { monitorRetries: options.monitorRetries ?? 0 } : options;
}

/** Operations after which processes may stay that belong to the service. */
const STARTING: ReadonlySet<string> = new Set([
  'start',
  'promote',
  'demote',
  'migrate_from',
  'reload',
  'reload-agent',
]);

export function startsService(state: ExecutorState, action: ExecutorAction): boolean {
  const { monitorsEarly, killsService } = getOptions(state, action);
  return (monitorsEarly ?? killsService ?? false) && STARTING.has(action.operation);
}
