/**
 * Caches the results of `compute`, which is called once for each key object. The result must depend only on the key,
 * and the key must not change. A result is released together with its key.
 */
export function memoize<Key extends object, Result extends object | string | boolean | null>(
  compute: (key: Key) => Result,
): (key: Key) => Result {
  const results = new WeakMap<Key, Result>();
  return key => {
    const cached = results.get(key);
    if (cached !== undefined) return cached;
    const result = compute(key);
    results.set(key, result);
    return result;
  };
}

/**
 * Filters the successive versions of a long immutable list. An item at its previous index costs only a comparison, which is
 * much cheaper than a lookup. `isWanted` must depend only on the item.
 */
export function memoizeFilter<Item extends object>(
  isWanted: (item: Item) => boolean,
): (items: readonly Item[]) => readonly Item[] {
  // The first item identifies a list. If it changes, all items are tested again.
  const versions = new WeakMap<Item, { readonly items: readonly Item[]; readonly results: Uint8Array }>();
  return items => {
    const [first] = items;
    if (first === undefined) return [];
    const previous = versions.get(first);
    const results = new Uint8Array(items.length);
    const wanted: Item[] = [];
    for (let i = 0; i < items.length; i += 1) {
      const item = items[i] as Item;
      const matches = previous?.items[i] === item ? previous.results[i] === 1 : isWanted(item);
      if (!matches) continue;
      results[i] = 1;
      wanted.push(item);
    }
    versions.set(first, { items, results });
    return wanted;
  };
}
