/**
 * Checks the properties that every plan must have, for random configurations. Prints violations and how plans end.
 *
 *   node bench/properties.ts [--seeds 0..1000]
 */
import { parseArgs } from 'node:util';
import { checkPlan } from '../test/support/data/random-cib/properties.ts';
import { generateCib } from '../test/support/data/random-cib/random-cib.ts';

const { values } = parseArgs({ options: { seeds: { type: 'string', default: '0..1000' } } });
const [first = 0, end = first + 1] = values.seeds.split('..').map(Number);
const endings = new Map<string, number>();
let violations = 0;
for (let seed = first; seed < end; seed += 1) {
  const check = checkPlan(generateCib(seed));
  endings.set(check.ending, (endings.get(check.ending) ?? 0) + 1);
  violations += check.violations.length;
  for (const violation of check.violations) console.log(`seed ${seed}: ${violation}`);
}
console.log(`${end - first} configurations, ${violations} violations`);
for (const [ending, count] of endings) console.log(`${String(count).padStart(6)} ${ending}`);
if (violations > 0) process.exitCode = 1;
