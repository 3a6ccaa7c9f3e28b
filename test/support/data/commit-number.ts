import { execFileSync } from 'node:child_process';

/**
 * A number from the id of the commit. Each commit then gets other tests, and a second run of one commit gets the same.
 * A pull request has a fixed number in `TEST_SEED`: a new one could find an old fault, which its author has not caused.
 */
export function readCommitNumber(): number {
  const { TEST_SEED: fixedSeed } = process.env;
  if (!fixedSeed)
    return Number.parseInt(execFileSync('git', ['rev-parse', 'HEAD'], { encoding: 'utf8' }).slice(0, 7), 16);

  if (!/^\d{1,9}$/.test(fixedSeed))
    throw new Error(`TEST_SEED must be a number of up to 9 digits: ${fixedSeed}`);
  return Number(fixedSeed);
}
