/** Selects the units whose stray copies the executor stops before a start: see `executor/stray-copies.ts`. */

import { listUnitsToStop, type UnitOnDisk } from '../../../cib/units-on-disks.ts';
import type { ResourceOrder } from '../../../messages/controller.ts';
import { OCF } from '../../../model/operation-status.ts';
import { isPending, isProbe, mayBeActive } from '../../../operation-history/operation-record.ts';
import { parseTransitionKey } from '../../../operation-history/transition-key.ts';
import { ruleTime } from '../../host-clock.ts';
import type { Turn } from '../turn.ts';
import { listRecords } from './history.ts';
import { isOperationRunning } from './migration-protocol.ts';

/** The units that the configuration puts before this action. */
export function listPrecedingStops(
  { state: { cib }, env }: Turn,
  operation: string,
  resource: string,
): readonly UnitOnDisk[] {
  return operation === 'start' && cib !== undefined ? listUnitsToStop(cib, resource, ruleTime(env)) : [];
}

const listLaterUnits = (turn: Turn, { operation, resource: { id } }: ResourceOrder): readonly string[] =>
  listPrecedingStops(turn, operation, id)
    .map(({ resource }) => resource)
    .filter(resource => resource !== id);

/** The DC decides about a unit that the history has as active. The history of the order's own resource has its pending start. */
export const selectStoppedUnits = (
  turn: Turn,
  { operation, resource: { id } }: ResourceOrder,
): readonly UnitOnDisk[] =>
  listPrecedingStops(turn, operation, id).filter(({ resource }) => {
    // An operation with `role=Stopped` recurs for a stopped resource.
    const records = listRecords(turn.state, resource).filter(({ interval }) => interval === 0);
    return resource === id || records.length === 0 || !mayBeActive(records);
  });

/** No ordering makes the start of a file system wait for the probe of a later unit. That probe would adopt a copy without the disk. */
export const awaitsLaterUnit = (turn: Turn, order: ResourceOrder): boolean =>
  listLaterUnits(turn, order).some(resource => isOperationRunning(turn.state.local, resource));

/** Whether the DC has planned the start without the result of such a probe. Its next transition stops the unit first. */
export function hasFoundLaterUnit(turn: Turn, order: ResourceOrder): boolean {
  const planned = parseTransitionKey(order.transitionKey);
  const isOfSameTransition = (transitionKey: string): boolean => {
    const key = parseTransitionKey(transitionKey);
    return key?.run === planned?.run && key?.transition === planned?.transition;
  };

  return listLaterUnits(turn, order)
    .flatMap(resource => listRecords(turn.state, resource))
    .filter(record => isProbe(record) && !isPending(record) && record.exitStatus !== OCF.notRunning)
    .some(({ transitionKey }) => isOfSameTransition(transitionKey));
}
