import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findChangedKeys, findLowestValue, hasValue, withEntry, withoutEntry } from './map-edits.ts';
import { Random } from './random.ts';

const sort = entries => [...entries].sort(([left], [right]) => left - right);

test('random edits give the entries of a Map, and leave all earlier versions unchanged', () => {
  const random = new Random(1);
  const versions = [{ map: new Map(), expected: new Map() }];
  for (let i = 0; i < 1500; i += 1) {
    const previous = versions.at(-1);
    const key = random.below(200);
    const isDeletion = random.chance(i < 700 ? 0.2 : 0.9);
    const expected = new Map(previous.expected);
    if (isDeletion) expected.delete(key);
    else expected.set(key, i);
    const map = isDeletion ? withoutEntry(previous.map, key) : withEntry(previous.map, key, i);
    assert.deepEqual([map.has(key), map.get(key)], [expected.has(key), expected.get(key)]);
    const earlier = versions[Math.max(0, versions.length - 1 - random.below(20))];
    const changed = [...Array(200).keys()].filter(key => earlier.expected.get(key) !== expected.get(key));
    assert.deepEqual(new Set(findChangedKeys(earlier.map, map)), new Set(changed));
    versions.push({ map, expected });
  }
  assert.ok(versions.some(({ map }) => !(map instanceof Map)));
  for (const { map, expected } of versions) {
    assert.equal(map.size, expected.size);
    assert.deepEqual(sort(map), sort(expected));
  }
});

test('a large map keeps the order in which its keys were added', () => {
  const keys = Array.from({ length: 300 }, (_, i) => `key ${(i * 7) % 300}`);
  const map = [...keys, ...keys.toReversed()].reduce((map, key) => withEntry(map, key, key), new Map());
  assert.deepEqual([...map.keys()], keys);
  assert.deepEqual([...map.values()], keys);
});

test('hasValue finds the present values of small and large maps, and no deleted or replaced one', () => {
  for (const length of [5, 500]) {
    const map = withEntry(withoutEntry(new Map(Array.from({ length }, (_, i) => [i, i])), 1), 2, -2);
    assert.deepEqual(
      [0, 1, 2, -2].filter(wanted => hasValue(map, value => value === wanted)),
      [0, -2],
    );
  }
});

test('the lowest value of a large map follows its edits', () => {
  const map = new Map(Array.from({ length: 200 }, (_, i) => [i, 300 - i]));
  assert.equal(findLowestValue(map), 101);
  assert.equal(findLowestValue(withEntry(withoutEntry(map, 199), 198, 999)), 103);
  assert.equal(findLowestValue(withEntry(map, 7, 0)), 0);
  assert.equal(findLowestValue(new Map()), undefined);
});
