/** `npm run test:release`: see docs/internals/releases.md. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, matchesGlob, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { findFirstSeed, listReleaseJobs, type ReleaseJob } from './release/jobs.ts';
import { formatNeed, isMet, type Need, provide, ROOT } from './release/needs.ts';
import {
  findReportFaults,
  formatReport,
  importReport,
  isGood,
  judgeJob,
  REPORT_PATH,
  type Verdict,
  WAIVERS_PATH,
  type Waivers,
} from './release/report.ts';
import { Results } from './release/results.ts';
import { runJobs } from './release/run.ts';

const USAGE = `Usage: npm run test:release -- [OPTION...] [JOB...]

Runs the jobs that have not passed on this commit. JOB is a name or a pattern, such as 'lab/*'; without one, all jobs count.

  --list                         print the jobs, their results, and what they lack
  --jobs N                       number of jobs at a time (default: 2)
  --carry COMMIT --because TEXT  take the results of these jobs from an earlier commit
  --verify                       check that ${REPORT_PATH} is complete, and is for this code`;

function fail(text: string): never {
  console.error(text);
  process.exit(1);
}

function runGit(...words: string[]): string {
  const { status, stdout, stderr } = spawnSync('git', words, { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : fail(`git ${words.join(' ')}: ${stderr}`);
}

/** A commit that changes only the report has the results of its parent. */
const findTestedCommit = (revision: string): string =>
  runGit('rev-list', '--max-count=1', `${revision}^{commit}`, '--', `:!${REPORT_PATH}`);

const readReport = (): string => (existsSync(REPORT_PATH) ? readFileSync(REPORT_PATH, 'utf8') : '');

function readArguments() {
  const flag = { type: 'boolean' } as const;
  const text = { type: 'string' } as const;
  try {
    return parseArgs({
      options: { help: flag, list: flag, verify: flag, jobs: text, carry: text, because: text },
      allowPositionals: true,
    });
  } catch (error) {
    return fail(`${(error as Error).message}\n\n${USAGE}`);
  }
}

const { values, positionals: patterns } = readArguments();
const all = listReleaseJobs(findFirstSeed(JSON.parse(readFileSync('package.json', 'utf8')).version));
for (const pattern of patterns)
  if (!all.some(({ name }) => matchesGlob(name, pattern)))
    fail(`No job matches "${pattern}". --list prints the names.`);
const selected = all.filter(
  ({ name }) => patterns.length === 0 || patterns.some(pattern => matchesGlob(name, pattern)),
);
// All worktrees of a clone share the results.
const folder = resolve(runGit('rev-parse', '--git-common-dir'), 'release-results');
const results = new Results({ folder, commit: findTestedCommit('HEAD') });
importReport({ report: readReport(), folder });
const waivers: Waivers = JSON.parse(readFileSync(WAIVERS_PATH, 'utf8'));

const judge = ({ name }: ReleaseJob): Verdict => judgeJob(name, results.read(name), waivers);
const listUnfinished = (jobs: readonly ReleaseJob[]): readonly ReleaseJob[] =>
  jobs.filter(job => !isGood(judge(job)));
const isUnchanged = (): boolean =>
  findTestedCommit('HEAD') === results.commit &&
  runGit('status', '--porcelain', '--', `:!${REPORT_PATH}`) === '';

function printJob(job: ReleaseJob): void {
  const { state, notes } = judge(job);
  console.log(`${state.padEnd(8)}${job.name.padEnd(32)}${notes.join('; ') || `about ${job.minutes} min`}`);
  if (state === 'failed') console.log(`        ${results.locate(job.name, 'log')}`);
}

function writeReport(): void {
  const byJob = Object.fromEntries(all.map(({ name }) => [name, results.read(name)]));
  writeFileSync(REPORT_PATH, formatReport(results.commit, byJob, waivers));
}

/** Prints the needs that are not met, and returns the jobs that can run. */
function selectRunnable(jobs: readonly ReleaseJob[], meet: (need: Need) => boolean): readonly ReleaseJob[] {
  const lacking = [...new Set(jobs.flatMap(({ needs }) => needs))].filter(need => !meet(need));
  for (const need of lacking) {
    const names = jobs.filter(({ needs }) => needs.includes(need)).map(({ name }) => name);
    console.log(
      `\n${formatNeed(need)}\n  For: ${names.length > 5 ? `${names.length} jobs` : names.join(', ')}`,
    );
  }
  return jobs.filter(({ needs }) => !needs.some(need => lacking.includes(need)));
}

async function runSelected(): Promise<void> {
  const concurrency = Number(values.jobs ?? 2);
  if (!Number.isInteger(concurrency) || concurrency < 1) fail('--jobs needs a number from 1.');
  if (!isUnchanged()) fail('A result is for a commit: commit or remove the changes that "git status" shows.');
  const jobs = selectRunnable(listUnfinished(selected), isMet(ROOT) ? provide : isMet);
  if (jobs.length === 0) return;
  if (spawnSync('sh', ['scripts/build'], { stdio: 'inherit' }).status !== 0) fail('The build has failed.');
  const interruption = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => interruption.abort());
  const packages = mkdtempSync(join(tmpdir(), 'packages-'));
  process.env.PACKAGE_CACHE = packages;
  console.log(`\n== Jobs to run: ${jobs.length}. Their logs are in ${join(folder, results.commit)}`);
  const onEnd = (job: ReleaseJob): void => {
    writeReport();
    printJob(job);
  };
  await runJobs(jobs, { results, concurrency, signal: interruption.signal, isUnchanged, onEnd });
  rmSync(packages, { recursive: true });
  if (!isUnchanged()) fail('The files have changed during the run, so the last results were dropped.');
}

function carrySelected(revision: string): void {
  if (!values.because?.trim() || patterns.length === 0)
    fail('--carry needs the names of jobs, and --because with a reason.');
  const from = new Results({ folder, commit: findTestedCommit(revision) });
  // A run on a later commit may have replaced that report.
  if (runGit('ls-tree', revision, REPORT_PATH) !== '')
    importReport({ report: runGit('show', `${revision}:${REPORT_PATH}`), folder });
  console.log(`Changed since then:\n ${runGit('diff', '--stat', from.commit, 'HEAD')}`);
  for (const job of listUnfinished(selected)) {
    const obstacle = results.carry(job.name, from, values.because);
    if (obstacle === undefined) printJob(job);
    else console.log(`${job.name} is not carried over: ${obstacle}`);
  }
}

function conclude(): void {
  const { length } = listUnfinished(all);
  writeReport();
  if (length === 0) console.log(`All jobs are done. Commit ${REPORT_PATH} alone, and tag that commit.`);
  else {
    console.log(
      `${length} of ${all.length} jobs have not passed. The same command continues; --list shows them.`,
    );
    console.log(`To continue in another clone, commit ${REPORT_PATH} alone.`);
  }
  if (listUnfinished(selected).length > 0) process.exitCode = 1;
}

function verifyReport(): void {
  const faults = findReportFaults(
    readReport(),
    all.map(({ name }) => name),
    commit => runGit('diff', '--name-only', commit).split('\n').filter(Boolean),
  );
  if (faults.length > 0) fail(faults.join('\n'));
}

if (values.help) console.log(USAGE);
else if (values.verify) verifyReport();
else if (values.list) {
  for (const job of selected) printJob(job);
  selectRunnable(listUnfinished(selected), isMet);
} else {
  if (values.carry === undefined) await runSelected();
  else carrySelected(values.carry);
  conclude();
}
