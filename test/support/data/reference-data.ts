/**
 * Finds the data that some tests need from outside the repository: Pacemaker's scheduler cases, and recorded calls of its
 * commands. Without them these tests are skipped.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const CONFORMANCE_FOLDER = resolve(
  process.env.PACEMAKER_CONFORMANCE ?? join(import.meta.dirname, '../../../../shared/conformance'),
);

/** The option `skip` of a test that reads `CONFORMANCE_FOLDER`. */
export const skipWithoutConformance: string | false = existsSync(CONFORMANCE_FOLDER)
  ? false
  : `Pacemaker's test data are not in ${CONFORMANCE_FOLDER} (set PACEMAKER_CONFORMANCE)`;

// scripts/conformance and .ci/run get the folder from here, and fail without it.
if (import.meta.main) {
  if (skipWithoutConformance === false) console.log(CONFORMANCE_FOLDER);
  else {
    console.error(skipWithoutConformance);
    process.exitCode = 1;
  }
}
