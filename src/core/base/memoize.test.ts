import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoize, memoizeFilter } from './memoize.ts';

test('the result is computed once for each key', () => {
  const calls: string[] = [];
  const formatName = memoize(({ name }: { readonly name: string }) => {
    calls.push(name);
    return `<${name}>`;
  });
  const [first, second] = [{ name: 'a' }, { name: 'a' }];
  assert.deepEqual([first, first, second].map(formatName), ['<a>', '<a>', '<a>']);
  assert.equal(calls.length, 2);
});

test('false and null are cached, too', () => {
  let calls = 0;
  const compute = memoize(({ result }: { readonly result: false | null }) => {
    calls += 1;
    return result;
  });
  for (const key of [{ result: false }, { result: null }] as const) {
    assert.equal(compute(key), key.result);
    assert.equal(compute(key), key.result);
  }
  assert.equal(calls, 2);
});

test('a memoized filter tests only the items that are new at their index', () => {
  const items = Array.from({ length: 9 }, (_, value) => ({ value }));
  const tested: number[] = [];
  const filter = memoizeFilter<{ value: number }>(({ value }) => tested.push(value) > 0 && value % 2 === 0);
  const run = (...values: number[]) => ({
    even: filter(values.map(value => items[value])).map(({ value }) => value),
    tested: tested.splice(0),
  });
  assert.deepEqual(run(1, 2, 3), { even: [2], tested: [1, 2, 3] });
  assert.deepEqual(run(1, 2, 4, 5), { even: [2, 4], tested: [4, 5] });
  assert.deepEqual(run(1, 7, 4), { even: [4], tested: [7] });
  assert.deepEqual(run(1, 4), { even: [4], tested: [4] });
  assert.deepEqual(run(), { even: [], tested: [] });
});
