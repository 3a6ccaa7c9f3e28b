/** Simulates seeds that come from the id of the commit. Prints each violation, and fails only for a broken promise. */
import { run } from '../../src/sim/run.ts';
import { readCommitNumber } from '../../test/support/data/commit-number.ts';

const COUNT = 30;
/** The checkers of the four promises in docs/concepts/safety.md. */
const PROMISE_CHECKERS = [
  'exclusivity',
  'single-holder',
  'durability',
  'unjustified-fencing',
  'unjustified-stop',
  'remote-outage',
  'recovery',
  'settling',
];

const first = readCommitNumber();
console.log(`Seeds ${first}..${first + COUNT - 1}; multiples of 3 have remote nodes`);
for (let seed = first; seed < first + COUNT; seed += 1) {
  const hasRemotes = seed % 3 === 0;
  const { violation } = run({ seed, hasRemotes });
  if (violation === undefined) continue;
  const breaksPromise = PROMISE_CHECKERS.includes(violation.checker);
  console.log(`${breaksPromise ? 'FAILED' : 'Warning'}: ${violation.checker}: ${violation.text}`);
  console.log(`  npm run sim -- --seed ${seed}${hasRemotes ? ' --remotes' : ''}`);
  if (breaksPromise) process.exitCode = 1;
}
