import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { SparseArray } from './sparse-array.ts';

for (const length of [1, 16, 17, 256, 257, 4097]) {
  test(`each version of a sparse array of length ${length} agrees with a plain array`, () => {
    const edits = fc.array(fc.tuple(fc.nat(length - 1), fc.option(fc.nat(3), { nil: undefined })));
    fc.assert(
      fc.property(edits, drawn => {
        let [sparse, plain] = [SparseArray.ofLength<number>(length), Array(length).fill(undefined)];
        const versions = [...drawn, ...drawn.map(([index]) => [index, undefined])].map(([index, value]) => {
          [sparse, plain] = [sparse.with(index, value), plain.with(index, value)];
          return { sparse, plain, index };
        });
        assert.equal(sparse.root, undefined, 'no empty branch remains');
        for (const { sparse, plain, index } of versions) {
          assert.equal(sparse.get(index), plain[index]);
          assert.deepEqual(
            sparse.listValues(),
            plain.filter(value => value !== undefined),
          );
          for (const start of [0, index, index + 1])
            assert.equal(
              sparse.findNext(start) ?? -1,
              plain.findIndex((value, i) => i >= start && value !== undefined),
            );
        }
      }),
      { numRuns: 20 },
    );
  });
}
