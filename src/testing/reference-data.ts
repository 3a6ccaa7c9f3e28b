/**
 * Finds what some tests need from outside the repository: Pacemaker's scheduler cases, recorded calls of its commands,
 * and the program that creates lab hosts. Without them these tests are skipped.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';

const findFolder = (variable: string, name: string): string =>
  resolve(process.env[variable] ?? join(import.meta.dirname, '../../../shared', name));

export const CONFORMANCE_FOLDER = findFolder('PACEMAKER_CONFORMANCE', 'conformance');
export const LAB_FOLDER = findFolder('PACEMAKER_LAB', 'lab');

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
