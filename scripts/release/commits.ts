/** The facts from git that decide whether a result still counts. */
import { spawnSync } from 'node:child_process';
import { REPORT_PATH } from './report.ts';

/** No job reads the report. */
const READ_FILES = ['--', `:!${REPORT_PATH}`];

export function fail(text: string): never {
  console.error(text);
  process.exit(1);
}

export function runGit(...words: string[]): string {
  const { status, stdout, stderr } = spawnSync('git', words, { encoding: 'utf8', maxBuffer: 2 ** 28 });
  return status === 0 ? stdout.trim() : fail(`git ${words.join(' ')}: ${stderr}`);
}

function memoizeByCommit<Value>(compute: (commit: string) => Value): (commit: string) => Value {
  const values = new Map<string, Value>();
  return commit => {
    if (!values.has(commit)) values.set(commit, compute(commit));
    return values.get(commit) as Value;
  };
}

/** A commit that changes only the report has the results of its parent. */
export const findTestedCommit = (): string => runGit('rev-list', '--max-count=1', 'HEAD', ...READ_FILES);

export const isCommitted = (): boolean => runGit('status', '--porcelain', ...READ_FILES) === '';

export const findRelease = memoizeByCommit<string>(
  commit => JSON.parse(runGit('show', `${commit}:package.json`)).version,
);

/**
 * Returns the pages whose text has changed since an ancestor, or `undefined` if anything else has changed.
 * A new or deleted page is such a change, because the packages then have other files.
 */
export const listEditedPages = memoizeByCommit<readonly string[] | undefined>(commit => {
  if (!isCommitted()) return undefined;

  const changes = runGit('diff', '--name-status', '--no-renames', commit, 'HEAD', ...READ_FILES);
  const lines = changes === '' ? [] : changes.split('\n');
  return lines.every(line => /^M\t.*\.md$/.test(line))
    ? lines.map(line => line.slice('M\t'.length))
    : undefined;
});
