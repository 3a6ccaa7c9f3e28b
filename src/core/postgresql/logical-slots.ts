/** The logical slots of a primary, as its node attribute lists them: `held: audit, orders (copies on: node2 node3)`. */
import { parseState } from '../cib/copy-attributes.ts';

export interface HeldSlot {
  readonly name: string;
  /** The standbys whose copy of the slot would outlast their promotion. Absent unless PostgreSQL synchronizes the slot. */
  readonly copies?: readonly string[];
}

const formatSlot = ({ name, copies }: HeldSlot): string =>
  copies === undefined ? name : `${name} (copies on: ${copies.join(' ') || '-'})`;

export const formatHeldSlots = (slots: readonly HeldSlot[]): string | undefined =>
  slots.length === 0 ? undefined : `held: ${slots.map(formatSlot).join(', ')}`;

const SLOT = /(\w+)(?: \(copies on: ([^)]*)\))?/g;

export function parseHeldSlots(value: string): readonly HeldSlot[] {
  const { condition, details } = parseState(value);
  if (condition !== 'held') return [];

  return [...details.matchAll(SLOT)].map(([, name = '', nodes]) =>
    nodes === undefined ? { name } : { name, copies: nodes.split(' ').filter(node => node !== '-') },
  );
}
