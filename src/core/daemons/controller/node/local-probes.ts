/**
 * Probes that this node starts by itself. The DC probes only configured resources. A resource that is neither configured
 * nor in the history would stay active unnoticed.
 */
import { withEntry, withoutEntry } from '../../../base/map-edits.ts';
import { milliseconds } from '../../../base/time.ts';
import { isConfigured } from '../../../cib/resource-index.ts';
import type { ResourceOrder } from '../../../messages/controller.ts';
import type { ExecutorAction } from '../../../messages/executor.ts';
import { formatOperationKey } from '../../../model/operation-key.ts';
import { OCF } from '../../../model/operation-status.ts';
import { formatTransitionKey, LOCAL_TRANSITION, NO_DC } from '../../../operation-history/transition-key.ts';
import { type Turn, updateLocal } from '../turn.ts';
import { isFormerlyUnique } from './numbered-instances.ts';
import { acceptOrder } from './waiting-orders.ts';

/** Handles the executor's report that a resource without a history may be active. */
export function addUnrecordedResource(turn: Turn, action: ExecutorAction): void {
  const unrecordedResources = withEntry(turn.state.local.unrecordedResources, action.resource, action);
  updateLocal(turn, { unrecordedResources });
}

/** Probes the unrecorded resources that are not configured under their name. While one is configured, it waits for the DC's probe. */
export function probeUnrecordedResources(turn: Turn): void {
  const { cib, local } = turn.state;
  if (local.executor !== 'ready') return;

  for (const [resource, action] of local.unrecordedResources) {
    const hasHistory = local.history?.has(resource);
    if (!hasHistory && isConfigured(cib, resource) && !isFormerlyUnique(cib, resource)) continue;
    updateLocal(turn, { unrecordedResources: withoutEntry(turn.state.local.unrecordedResources, resource) });
    if (!hasHistory) runLocally(turn, 'monitor', action);
  }
}

/** The order that has caused an action. */
export const restoreOrder = (
  turn: Turn,
  { resource, agent: { standard, ...agent }, operation, interval, parameters, userData = '' }: ExecutorAction,
): ResourceOrder => ({
  node: turn.env.node,
  resource: { id: resource, class: standard, ...agent },
  operation,
  operationKey: formatOperationKey(resource, operation, interval),
  attributes: parameters,
  transitionKey: userData,
});

/** The key of a probe or a stop that no DC has ordered. The call makes it unique. */
export function formatLocalKey(operation: 'monitor' | 'stop', call: number): string {
  const expectedExitStatus = operation === 'stop' ? OCF.ok : OCF.notRunning;
  return formatTransitionKey({ action: call, transition: LOCAL_TRANSITION, expectedExitStatus, run: NO_DC });
}

/** Probes or stops a resource with the parameters of an earlier action. */
export function runLocally(turn: Turn, operation: 'monitor' | 'stop', action: ExecutorAction): void {
  acceptOrder(turn, {
    ...restoreOrder(turn, { ...action, operation, interval: milliseconds(0) }),
    attributes: { ...action.parameters, CRM_meta_interval: '0', CRM_meta_timeout: String(action.timeout) },
    transitionKey: formatLocalKey(operation, turn.state.local.nextCall),
  });
}
