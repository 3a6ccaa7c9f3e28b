/** The changes for which CI chooses its tests on several hosts. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { parseReport, REPORT_PATH } from '../release/report.ts';

/** CI does not know which commit it has tested last. */
const MAX_COMMITS = 150;

const runGit = (...words: string[]): string =>
  execFileSync('git', ['-c', 'core.quotePath=false', ...words], { encoding: 'utf8', maxBuffer: 2 ** 28 });

/** The commit on which the gate has last passed. A shallow clone can lack it. */
function findGateCommit(): string | undefined {
  const report = existsSync(REPORT_PATH) ? parseReport(readFileSync(REPORT_PATH, 'utf8')) : undefined;
  const result = report?.get('tests');
  if (result === undefined || result.failure !== undefined) return undefined;

  const history = runGit('rev-list', `--max-count=${MAX_COMMITS + 1}`, 'HEAD').split('\n');
  return history.find(id => id.startsWith(result.commit));
}

/**
 * Returns the files of each commit after `base`, the newest first. Uncommitted changes count as one more commit. Without a base, the
 * list ends where the gate has last passed.
 */
export function listRecentChanges(base = findGateCommit()): readonly (readonly string[])[] {
  const nameOptions = ['--name-only', '--no-renames'];
  const range = base === undefined ? 'HEAD' : `${base}..HEAD`;
  const uncommitted = runGit('diff', ...nameOptions, 'HEAD', '--');
  const commits = runGit('log', ...nameOptions, `--max-count=${MAX_COMMITS}`, '--format=%x00', range, '--');

  return [uncommitted, ...commits.split('\0')]
    .map(names => names.split('\n').filter(name => name !== ''))
    .filter(files => files.length > 0);
}
