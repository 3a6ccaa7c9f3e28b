import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run } from '../run.ts';

const SEEDS = 20;

test('random clusters with remote nodes have no violation', () => {
  for (let seed = 1; seed <= SEEDS; seed += 1)
    assert.equal(run({ seed, hasRemotes: true }).violation, undefined, `--remotes --seed ${seed}`);
});

test('the tools of a remote node stop waiting for a holder that has lost its power and has booted again', () => {
  assert.equal(run({ seed: 8000129, hasRemotes: true }).violation, undefined);
});
