/**
 * Sends the values of a `check-attribute`, each with its own dampening. An attribute has one dampening for all nodes, and a change of
 * that writes the waiting values at once (`table.ts`). So the dampening changes only when that write can move no address by mistake.
 */
import { milliseconds } from '../../base/time.ts';
import type { CheckValue } from '../daemon-messages.ts';
import { findNodeIds, readTransientAttributes } from './cib-writes.ts';
import { type AttributesState, multicast, type Turn } from './state.ts';

export function sendCheckValue(turn: Turn, checkValue: CheckValue): void {
  const { node, name, value, dampeningMs } = checkValue;
  const common = { kind: 'update', names: { name }, node, dampening: milliseconds(dampeningMs) } as const;

  if (needsOwnDampening(turn.state, checkValue)) multicast(turn, { ...common, operation: 'update-delay' });
  multicast(
    turn,
    value === undefined ? { ...common, operation: 'delete' } : { ...common, operation: 'update', value },
  );
}

function needsOwnDampening(
  { cib, members, table }: AttributesState,
  { node, name, value }: CheckValue,
): boolean {
  const id = findNodeIds(cib, members).get(node);
  const valueInCib = cib && id && readTransientAttributes(cib, id).get(name)?.value;
  const changesCib = (valueInCib === '1') !== (value === '1');
  if (changesCib) return true;

  // The value only confirms the CIB, as when node1 takes its 0 back after a short fault of all nodes. That 0 must not be written beside
  // the 1 of node2. But if all nodes have a 0, they are equal, and the others need the longer dampening for their return.
  const values = [...(table.get(name)?.values.values() ?? [])];
  return value === '1' && !values.includes('1');
}
