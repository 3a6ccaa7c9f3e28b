/** Each process of tests loads this file first if `TEST_SEED` is set. Otherwise the tests of properties draw a new seed in each run. */
import * as fc from 'fast-check';
import { readCommitNumber } from '../../test/support/data/commit-number.ts';

fc.configureGlobal({ seed: readCommitNumber() });
