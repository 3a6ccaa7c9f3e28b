/**
 * commit-seeds.ts [FIRST COUNT]: simulates seeds, by default some that come from the id of the commit. Prints each violation, and fails
 * only for a broken promise.
 */
import { run } from '../../src/sim/run.ts';
import { readCommitNumber } from '../../test/support/data/commit-number.ts';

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

const [first = readCommitNumber(), count = 30] = process.argv.slice(2).map(Number);
console.log(`Seeds ${first}..${first + count - 1}; a third has remote nodes, and another third self-heal`);
for (let seed = first; seed < first + count; seed += 1) {
  const hasRemotes = seed % 3 === 0;
  const hasSelfHeal = seed % 3 === 1;
  const { violation } = run({ seed, hasRemotes, hasSelfHeal });
  if (violation === undefined) continue;
  const breaksPromise = PROMISE_CHECKERS.includes(violation.checker);
  console.log(`${breaksPromise ? 'FAILED' : 'Warning'}: ${violation.checker}: ${violation.text}`);
  console.log(
    `  npm run sim -- --seed ${seed}${hasRemotes ? ' --remotes' : ''}${hasSelfHeal ? ' --self-heal' : ''}`,
  );
  if (breaksPromise) process.exitCode = 1;
}
