/** The options that apply to an action; see `model/executor-options.ts`. */
import { memoize } from '../../base/memoize.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import {
  type ExecutorOptions,
  type ExecutorOptionTable,
  findExecutorOptions,
  holdsData,
  NO_OPTIONS,
} from '../../model/executor-options.ts';
import type { ExecutorEffect } from '../contract.ts';
import { type ExecutorState, isConnectionAction } from './state.ts';

const OF_REMOVED_DATA: ExecutorOptions = { verifiesStop: true };

/** `cibadmin` deletes a resource before its stop. A container could then keep the disk of a file system, and no resource would show that. */
function findConfiguredOptions(
  table: ExecutorOptionTable,
  { resource, agent, operation }: ExecutorAction,
): ExecutorOptions {
  const options = findExecutorOptions(table, resource);
  const isRemovedData = options === NO_OPTIONS && operation === 'stop' && holdsData(agent);
  return isRemovedData ? OF_REMOVED_DATA : options;
}

/** A connection has no options, because its loss counts at once. A fence device has no processes, so only `monitor-retries` applies. */
export function getOptions(state: ExecutorState, action: ExecutorAction): ExecutorOptions {
  // `pacemaker-remoted` has no table, and gets the options with each action.
  const options = action.options ?? findConfiguredOptions(state.options, action);
  if (options === NO_OPTIONS || action.asker !== 'controller' || isConnectionAction(action))
    return NO_OPTIONS;

  // A remote daemon that ignores the options would leave their promises unkept.
  const isSupported =
    action.node === undefined || state.remoteNodes.get(action.node)?.daemon?.supportsOptions;
  if (!isSupported) return NO_OPTIONS;

  return action.agent.standard === 'stonith' ? { monitorRetries: options.monitorRetries ?? 0 } : options;
}

/** Operations after which processes may stay that belong to the service. */
export const STARTING: ReadonlySet<string> = new Set([
  'start',
  'promote',
  'demote',
  'migrate_from',
  'reload',
  'reload-agent',
]);

const hasKills = memoize((table: ExecutorOptionTable): boolean =>
  Object.values(table).some(({ killsService }) => killsService),
);

type Tracking = Pick<
  Extract<ExecutorEffect, { readonly kind: 'spawn' }>,
  'startsService' | 'stopsService' | 'listsParts'
>;

/** The tracking of an operation with `verify-stop`. */
export function trackOperation(operation: string): Tracking {
  if (operation === 'stop') return { stopsService: true, listsParts: true };
  if (STARTING.has(operation)) return { startsService: true, listsParts: true };
  return operation === 'monitor' ? { listsParts: true } : {};
}

/** Selects the facts that the host records about the processes of the service during an action. Only an option needs that work. */
export function selectTracking(state: ExecutorState, action: ExecutorAction): Tracking {
  const { operation, agent } = action;
  const { monitorsEarly, killsService, verifiesStop } = getOptions(state, action);
  if (verifiesStop) return trackOperation(operation);
  if (operation === 'stop' && killsService) return { stopsService: true };

  if (!STARTING.has(operation) || agent.standard === 'stonith') return {};
  // The kill of another resource must be able to spare the processes of this one.
  return monitorsEarly || killsService || hasKills(state.options) ? { startsService: true } : {};
}
