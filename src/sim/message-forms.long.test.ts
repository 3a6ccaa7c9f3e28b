import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeNameAt } from './configuration.ts';
import { type RunOptions, run } from './run.ts';

const RUNS: readonly RunOptions[] = [
  { seed: 1, nodes: 3 },
  { seed: 2, nodes: 2 },
  { seed: 3, nodes: 3, hasRemotes: true },
  { seed: 4, nodes: 3, hasSelfHeal: true },
];

/** Each seed has other senders of JSON, so that both forms come from a DC. */
for (const options of RUNS) {
  test(`seed ${options.seed} passes while some nodes send JSON, and the others XML`, () => {
    const jsonSenders = (options.seed % 2 === 0 ? [2] : [1, 3]).map(nodeNameAt);
    const { violation } = run({
      ...options,
      adjust: settings => ({ ...settings, encodeMessages: true, jsonSenders }),
    });
    assert.equal(violation, undefined);
  });
}
