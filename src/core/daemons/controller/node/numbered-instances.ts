/**
 * An instance of a unique clone keeps its number until it stops, also if the clone becomes anonymous or is deleted. The orders then lack
 * that number. An action without it would miss the history, so the DC would repeat it for ever. It would also miss the service: agents
 * derive an address or the name of a container from the number.
 */

import type { ResourceOrder } from '../../../messages/controller.ts';
import { mayBeActive } from '../../../operation-history/operation-record.ts';
import type { ControllerState } from '../state.ts';
import { listRecords } from './history.ts';

const isRunning = (state: ControllerState, name: string): boolean =>
  state.local.history?.has(name) === true && mayBeActive(listRecords(state, name));

/** Returns the same order unless it is for such an instance. */
export function restoreInstanceNumber(state: ControllerState, order: ResourceOrder): ResourceOrder {
  const { resource, attributes, operation } = order;
  if (attributes.CRM_meta_globally_unique === 'true' || operation === 'delete') return order;
  // Of several instances on one node, all but the first count as deleted, and have their number in the id.
  const id = resource.longId?.startsWith(`${resource.id}:`) ? resource.longId : resource.id;
  const [, number] = /:(\d+)$/.exec(id) ?? [];
  if (number === undefined || !isRunning(state, id) || (id !== resource.id && isRunning(state, resource.id)))
    return order;
  return {
    ...order,
    resource: { ...resource, id },
    attributes: { ...attributes, CRM_meta_globally_unique: 'true', CRM_meta_clone: number },
  };
}
