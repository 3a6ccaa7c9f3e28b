/**
 * An instance of a unique clone keeps its number until it stops, also if the clone becomes anonymous or is deleted. The orders then lack
 * that number. An action without it would miss the history, so the DC would repeat it for ever. It would also miss the service: agents
 * derive an address or the name of a container from the number.
 */

import type { ResourceOrder } from '../../../messages/controller.ts';
import { stripInstanceNumber } from '../../../model/names.ts';
import { mayBeActive } from '../../../operation-history/operation-record.ts';
import type { ControllerState } from '../state.ts';
import { listRecords } from './history.ts';

const isRunning = (state: ControllerState, name: string): boolean =>
  state.local.history?.has(name) === true && mayBeActive(listRecords(state, name));

/** A cleanup has deleted its history while it was active. A probe without its number would miss it, and a second copy would start. */
function findUnrecordedInstance({ local }: ControllerState, id: string): string | undefined {
  // The executor's report is exact, but can arrive after the order.
  const names = [...local.unrecordedResources.keys(), ...local.runningParameters.keys()];
  return names.find(name => stripInstanceNumber(name) === id && !local.history?.has(name));
}

function findActiveName(
  state: ControllerState,
  { id, longId }: ResourceOrder['resource'],
): string | undefined {
  // Of several instances on one node, all but the first count as deleted, and have their number in the id.
  if (isRunning(state, id)) return id;
  if (!longId?.startsWith(`${id}:`)) return undefined;
  return isRunning(state, longId) ? longId : findUnrecordedInstance(state, id);
}

/** Returns the same order unless it is for such an instance. */
export function restoreInstanceNumber(state: ControllerState, order: ResourceOrder): ResourceOrder {
  const { resource, attributes, operation } = order;
  if (attributes.CRM_meta_globally_unique === 'true' || operation === 'delete') return order;
  const id = findActiveName(state, resource) ?? '';
  const [, number] = /:(\d+)$/.exec(id) ?? [];
  if (number === undefined) return order;
  return {
    ...order,
    resource: { ...resource, id },
    attributes: { ...attributes, CRM_meta_globally_unique: 'true', CRM_meta_clone: number },
  };
}
