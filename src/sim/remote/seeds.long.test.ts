import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run } from '../run.ts';

const SEEDS = 20;

test('random clusters with remote nodes have no violation', () => {
  for (let seed = 1; seed <= SEEDS; seed += 1)
    assert.equal(run({ seed, hasRemotes: true }).violation, undefined, `--remotes --seed ${seed}`);
});
