/**
 * Changes one entry of an immutable map. A small map is copied. A large one shares its entries with the previous version
 * and has the latest changes in a second, small map.
 */

/** Up to this size a copy is faster. */
const MAX_COPIED = 64;

const DELETED = Symbol('deleted');

/** Iterates like a `Map`, except that a key which is deleted and set again can keep its place. */
class LayeredMap<Key, Value> implements ReadonlyMap<Key, Value> {
  readonly shared: ReadonlyMap<Key, Value>;
  readonly changes: ReadonlyMap<Key, Value | typeof DELETED>;
  readonly size: number;

  constructor(
    shared: ReadonlyMap<Key, Value>,
    changes: ReadonlyMap<Key, Value | typeof DELETED>,
    size: number,
  ) {
    this.shared = shared;
    this.changes = changes;
    this.size = size;
  }

  get(key: Key): Value | undefined {
    if (!this.changes.has(key)) return this.shared.get(key);
    const value = this.changes.get(key);
    return value === DELETED ? undefined : value;
  }

  has(key: Key): boolean {
    return this.changes.has(key) ? this.changes.get(key) !== DELETED : this.shared.has(key);
  }

  toMap(): Map<Key, Value> {
    const map = new Map(this.shared);
    for (const [key, value] of this.changes) {
      if (value === DELETED) map.delete(key);
      else map.set(key, value);
    }
    return map;
  }

  entries(): MapIterator<[Key, Value]> {
    return this.toMap().entries();
  }

  keys(): MapIterator<Key> {
    return this.toMap().keys();
  }

  values(): MapIterator<Value> {
    return this.toMap().values();
  }

  [Symbol.iterator](): MapIterator<[Key, Value]> {
    return this.entries();
  }

  forEach(visit: (value: Value, key: Key, map: ReadonlyMap<Key, Value>) => void): void {
    for (const [key, value] of this) visit(value, key, this);
  }
}

export function withEntry<Key, Value>(
  map: ReadonlyMap<Key, Value>,
  key: Key,
  value: Value,
): ReadonlyMap<Key, Value> {
  if (map.size < MAX_COPIED) return new Map(map).set(key, value);
  return addChange(map, key, value, map.has(key) ? map.size : map.size + 1);
}

/** Returns the same object if it has no such key. */
export function withoutEntry<Key, Value>(map: ReadonlyMap<Key, Value>, key: Key): ReadonlyMap<Key, Value> {
  if (!map.has(key)) return map;
  if (map.size > MAX_COPIED) return addChange(map, key, DELETED, map.size - 1);
  const copy = new Map(map);
  copy.delete(key);
  return copy;
}

function addChange<Key, Value>(
  map: ReadonlyMap<Key, Value>,
  key: Key,
  value: Value | typeof DELETED,
  size: number,
): ReadonlyMap<Key, Value> {
  const layered: LayeredMap<Key, Value> =
    map instanceof LayeredMap ? map : new LayeredMap(map, new Map(), map.size);
  // At the square root of the size, the copies of the changes cost as much as the copies of the whole map.
  if (layered.changes.size ** 2 > size) return new LayeredMap(layered.toMap(), new Map([[key, value]]), size);
  return new LayeredMap(layered.shared, new Map(layered.changes).set(key, value), size);
}

/** The keys whose values differ by reference, or that only one map has. Quick if `after` results from few edits of `before`. */
export function findChangedKeys<Key, Value>(
  before: ReadonlyMap<Key, Value>,
  after: ReadonlyMap<Key, Value>,
): readonly Key[] {
  const keys: readonly Key[] =
    before instanceof LayeredMap && after instanceof LayeredMap && before.shared === after.shared
      ? [...after.changes.keys(), ...before.changes.keys()]
      : [...after.keys(), ...before.keys()];
  return [...new Set(keys.filter(key => before.get(key) !== after.get(key)))];
}

/** Unlike an iteration, it does not copy a large map. */
export function hasValue<Key, Value>(
  map: ReadonlyMap<Key, Value>,
  isWanted: (value: Value) => boolean,
): boolean {
  if (!(map instanceof LayeredMap)) {
    for (const value of map.values()) if (isWanted(value)) return true;
    return false;
  }
  for (const value of map.changes.values()) if (value !== DELETED && isWanted(value)) return true;
  for (const [key, value] of map.shared) if (isWanted(value) && !map.changes.has(key)) return true;
  return false;
}

export function findLowestValue<Value extends number>(map: ReadonlyMap<unknown, Value>): Value | undefined {
  const { shared, changes } = map instanceof LayeredMap ? map : new LayeredMap(map, new Map(), map.size);
  let lowest: Value | undefined;
  const isLower = (value: Value): boolean => lowest === undefined || value < lowest;
  for (const value of changes.values()) if (value !== DELETED && isLower(value)) lowest = value;
  shared.forEach((value, key) => {
    if (isLower(value) && !changes.has(key)) lowest = value;
  });
  return lowest;
}
