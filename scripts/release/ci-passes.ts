/**
 * The jobs that a run of `.ci/run` has passed. It leaves these files in a folder:
 *
 * | file | content |
 * | --- | --- |
 * | `commit` | its commit; absent if files had changes at its start |
 * | `local-seconds` | the time of the parts without hosts; absent if one has failed |
 * | `local-skips` | the tests that none of those parts could run |
 * | `lab-results` | the result of each test on hosts |
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isFailed, type Result, readJsonLines } from '../tests/jobs.ts';
import type { ReleaseJob } from './jobs.ts';
import { listUnwaivedSkips, type Waivers } from './verdicts.ts';

const readOptional = (path: string): string | undefined =>
  existsSync(path) ? readFileSync(path, 'utf8').trim() : undefined;

const readResults = (path: string): readonly Result[] =>
  existsSync(path) ? readJsonLines<Result>(path) : [];

export const readCiCommit = (folder: string): string | undefined => readOptional(join(folder, 'commit'));

function findLocalSeconds(folder: string, waivers: Waivers): number | undefined {
  const seconds = readOptional(join(folder, 'local-seconds'));
  const skips = listUnwaivedSkips('tests', readResults(join(folder, 'local-skips')), waivers);
  return seconds === undefined || skips.length > 0 ? undefined : Number(seconds);
}

/** Returns the seconds of a job that CI has run whole, without a failure, and with no skip that the gate would refuse. */
export function findCiSeconds(
  { name, partOfCi }: ReleaseJob,
  folder: string,
  waivers: Waivers,
): number | undefined {
  if (partOfCi === undefined) return undefined;
  if (partOfCi === 'local') return findLocalSeconds(folder, waivers);

  const tests = readResults(join(folder, 'lab-results')).filter(({ files }) =>
    files.includes(partOfCi.labFile),
  );
  const hasPassed =
    tests.length > 0 && !tests.some(isFailed) && listUnwaivedSkips(name, tests, waivers).length === 0;
  return hasPassed
    ? Math.round(tests.reduce((sum, { durationMs = 0 }) => sum + durationMs, 0) / 1000)
    : undefined;
}
