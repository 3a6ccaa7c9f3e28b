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
  return commit => values.getOrInsertComputed(commit, compute);
}

const listLines = (text: string): readonly string[] => (text === '' ? [] : text.split('\n'));

/** A commit that changes only the report has the results of its parent. */
export const findTestedCommit = (): string => runGit('rev-list', '--max-count=1', 'HEAD', ...READ_FILES);

export const isCommitted = (): boolean => runGit('status', '--porcelain', ...READ_FILES) === '';

export const findRelease = memoizeByCommit<string>(
  commit => JSON.parse(runGit('show', `${commit}:package.json`)).version,
);

/** Counts the versions that `package.json` has got since an ancestor. The history orders them, so no two numbers are compared. */
export const countLaterReleases = memoizeByCommit<number>(commit => {
  const changes = listLines(runGit('rev-list', `${commit}..HEAD`, '--', 'package.json'));
  return new Set(changes.map(findRelease)).difference(new Set([findRelease(commit)])).size;
});

export interface Change {
  readonly file: string;
  /** The file is neither new nor deleted. */
  readonly isEdit: boolean;
}

/** Returns the changes since an ancestor, or `undefined` while some are not committed. */
export const listChanges = memoizeByCommit<readonly Change[] | undefined>(commit => {
  if (!isCommitted()) return undefined;

  const changes = runGit('diff', '--name-status', '--no-renames', commit, 'HEAD', ...READ_FILES);
  return listLines(changes).map(line => ({ file: line.slice('M\t'.length), isEdit: line.startsWith('M') }));
});
