import { execFileSync } from 'node:child_process';

/** A number from the id of the commit. Each commit then gets other tests, and a second run of one commit gets the same. */
export const readCommitNumber = (): number =>
  Number.parseInt(execFileSync('git', ['rev-parse', 'HEAD'], { encoding: 'utf8' }).slice(0, 7), 16);
