/** The share of a sweep that runs without `FULL_SWEEP=1`. */
import { crc32 } from 'node:zlib';
import { readCommitNumber } from '../support/data/commit-number.ts';

const offset = process.env.FULL_SWEEP === '1' ? undefined : readCommitNumber();

/** True for one of `spacing` trials. The id of the commit chooses them, so no trial stays untried for long. */
export const isInShare = (trial: string, spacing: number): boolean =>
  offset === undefined || (crc32(trial) + offset) % spacing === 0;
