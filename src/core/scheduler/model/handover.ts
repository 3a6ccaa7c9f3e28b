/**
 * A connection with a holder moves by a handover. It has the actions of a live migration, but its node can be reached before and
 * after each of them, and the DC sends each action to the present holder. So only the monitors of the node wait for it.
 */
import { findConnectedNode } from '../../status/connection-state.ts';
import type { Action } from './action.ts';
import { findActions } from './action-index.ts';
import { is, isRecurring } from './action-state.ts';
import { ACTION } from './flags.ts';
import type { Relation } from './relation.ts';
import type { Resource } from './resource.ts';

export const hasHolder = (resource: Resource | undefined): resource is Resource =>
  resource !== undefined && findConnectedNode(resource.cluster.status, resource.status)?.holder !== undefined;

/** Requires that the orderings are applied: they can turn a handover into a stop and a start. */
export const isHandedOver = (resource: Resource | undefined): boolean =>
  hasHolder(resource) && findActions(resource, 'migrate_from').some(willRun);

const willRun = (action: Action): boolean => is(action, ACTION.runnable) && !is(action, ACTION.optional);

export function isOrderedAgainstHandover({ first, second, origin }: Relation): boolean {
  if (origin === 'connection-last') return isHandedOver(second.resource);
  return origin === 'connection-first' && !isRecurring(second) && isHandedOver(first.resource);
}
