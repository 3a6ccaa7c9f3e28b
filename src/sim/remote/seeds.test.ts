import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { run } from '../run.ts';

const lines = readFileSync(new URL('seeds.txt', import.meta.url), 'utf8').split('\n');

for (const line of lines.filter(line => /^\d/.test(line))) {
  const [seed, nodes] = line.split(' ');
  test(`seed ${seed} with remote nodes does not fail again`, () => {
    const size = nodes === '-' ? {} : { nodes: Number(nodes) };
    assert.equal(run({ seed: Number(seed), ...size, hasRemotes: true }).violation, undefined);
  });
}
