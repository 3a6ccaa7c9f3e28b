/**
 * The hash of all effects of a simulation, each with its time and its whole content. It shows that a rework has left the
 * behaviour of the daemons unchanged. The trace cannot show that: it omits the content of messages, and all saves.
 */
import { assert } from '../../core/base/assert.ts';
import { memoize } from '../../core/base/memoize.ts';
import type { Instant } from '../../core/base/time.ts';
import { isElement, type XmlElement } from '../../core/xml/element.ts';
import { Hash } from './hash.ts';

/** Present only within `hashEffects`, so that other simulations do not pay for it. */
let activeHash: Hash | undefined;

/** Runs a synchronous simulation. The hash covers each process that it creates, in all its clusters. */
export function hashEffects<Result>(simulate: () => Result): { result: Result; hash: string } {
  assert(activeHash === undefined, 'one simulation is hashed at a time');
  const hash = new Hash();
  activeHash = hash;
  try {
    const result = simulate();
    return { result, hash: hash.digest() };
  } finally {
    activeHash = undefined;
  }
}

/** Called by each process before it performs an effect. */
export function recordEffect(now: Instant, effect: unknown): void {
  if (activeHash === undefined) return;
  activeHash.add(String(now));
  addValue(activeHash, effect);
}

function addValue(hash: Hash, value: unknown): void {
  if (typeof value === 'function') hash.add('function');
  else if (typeof value !== 'object' || value === null) hash.add(`${typeof value} ${value}`);
  else if (isElement(value)) hash.add(digestElement(value));
  else if (Symbol.iterator in value) addList(hash, value as Iterable<unknown>);
  else addRecord(hash, value);
}

/** An array, a set or a map. The order of its items counts. */
function addList(hash: Hash, items: Iterable<unknown>): void {
  hash.add('[');
  for (const item of items) addValue(hash, item);
  hash.add(']');
}

/** The order of the fields does not count, and a field with `undefined` counts as absent. */
function addRecord(hash: Hash, record: object): void {
  const fields = Object.entries(record).filter(([, value]) => value !== undefined);
  fields.sort(([left], [right]) => (left < right ? -1 : 1));

  hash.add('{');
  for (const [name, value] of fields) {
    hash.add(name);
    addValue(hash, value);
  }
  hash.add('}');
}

/** Many effects carry the whole CIB, which shares most of its elements with the one before. */
const digestElement = memoize((xml: XmlElement): string => {
  const hash = new Hash();
  addRecord(hash, xml);
  return hash.digest();
});
