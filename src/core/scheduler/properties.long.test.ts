import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkPlan } from '../../../test/support/data/random-cib/properties.ts';
import { generateCib } from '../../../test/support/data/random-cib/random-cib.ts';

/** `bench/properties.ts` checks any number of seeds. */
const SEEDS = 150;
/** Seeds for which the scheduler once ran forever: a guest node that runs on itself, a resource colocated with its bundle. */
const REGRESSIONS = [105, 512];

test('plans for random configurations satisfy the general properties of a plan', () => {
  const violations: string[] = [];
  let settled = 0;
  for (const seed of [...Array(SEEDS).keys(), ...REGRESSIONS]) {
    const result = checkPlan(generateCib(seed));
    violations.push(...result.violations.map(violation => `seed ${seed}: ${violation}`));
    if (result.ending.startsWith('nothing left to do')) settled += 1;
  }
  assert.deepEqual(violations, []);
  assert.ok(settled > SEEDS / 3, `only ${settled} of ${SEEDS} clusters reach a stable state`);
});
