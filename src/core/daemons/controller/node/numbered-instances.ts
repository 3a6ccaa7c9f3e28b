/**
 * An instance of a unique clone keeps its number until it stops, also if the clone becomes anonymous or is deleted. The orders then lack
 * that number. An action without it would miss the history, so the DC would repeat it for ever. It would also miss the service: agents
 * derive an address or the name of a container from the number.
 */

import { findResourcePart } from '../../../cib/resource-index.ts';
import type { ResourceOrder } from '../../../messages/controller.ts';
import { stripInstanceNumber } from '../../../model/names.ts';
import { isUnique } from '../../../model/unique-clone.ts';
import { mayBeActive } from '../../../operation-history/operation-record.ts';
import { attribute, childrenNamed, type XmlElement } from '../../../xml/element.ts';
import type { ControllerState } from '../state.ts';
import { listRecords } from './history.ts';

const isRunning = (state: ControllerState, name: string): boolean =>
  state.local.history?.has(name) === true && mayBeActive(listRecords(state, name));

/** The DC no longer probes such an instance by its name. A setting from `rsc_defaults` is not read, which only costs one more probe. */
export function isFormerlyUnique(cib: XmlElement | undefined, name: string): boolean {
  const id = stripInstanceNumber(name);
  const top = id === name ? undefined : findResourcePart(cib, id)?.top;
  if (top === undefined || top.name === 'bundle') return false;

  const pairs = childrenNamed(top, 'meta_attributes').flatMap(({ children }) => children);
  return !isUnique(new Map(pairs.map(pair => [attribute(pair, 'name'), attribute(pair, 'value')])));
}

/** After a cleanup, the DC has no history of the active instance. An order without its number would start a second copy. */
function findCleanedInstance(state: ControllerState, id: string): string | undefined {
  const { local } = state;
  // The executor's report is exact, but can arrive after the order.
  const names = [...local.unrecordedResources.keys(), ...local.runningParameters.keys()];
  return names.find(name => stripInstanceNumber(name) === id && mayBeActive(listRecords(state, name)));
}

function findActiveName(
  state: ControllerState,
  { id, longId }: ResourceOrder['resource'],
): string | undefined {
  // Among several instances on one node, all but the first count as deleted, and have their number in the id.
  if (isRunning(state, id)) return id;
  if (!longId?.startsWith(`${id}:`)) return undefined;
  return isRunning(state, longId) ? longId : findCleanedInstance(state, id);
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
