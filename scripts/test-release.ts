/** `npm run test:release`: see docs/internals/releases.md. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, matchesGlob, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { findFirstSeed, listReleaseJobs, type ReleaseJob } from './release/jobs.ts';
import { formatNeed, isMet, type Need, provide, ROOT } from './release/needs.ts';
import { formatReport, parseReport, REPORT_PATH } from './release/report.ts';
import { type JobResult, Results } from './release/results.ts';
import { runJobs } from './release/run.ts';
import {
  findLastResult,
  isGood,
  judgeJob,
  type Verdict,
  WAIVERS_PATH,
  type Waivers,
} from './release/verdicts.ts';

const USAGE = `Usage: npm run test:release -- [OPTION...] [JOB...]

Runs the jobs of the gate that have not passed on this code. JOB is a name or a pattern, such as 'sim/*', and can also select campaigns.

  --list     print the jobs, their results, and what they lack
  --jobs N   number of jobs at a time (default: 2)
  --verify   check that the gate has passed on this code, and each campaign on its last commit`;

function fail(text: string): never {
  console.error(text);
  process.exit(1);
}

function runGit(...words: string[]): string {
  const { status, stdout, stderr } = spawnSync('git', words, { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : fail(`git ${words.join(' ')}: ${stderr}`);
}

/** No job reads the report. */
const READ_FILES = ['--', `:!${REPORT_PATH}`];

/** A commit that changes only the report has the results of its parent. */
const findTestedCommit = (): string => runGit('rev-list', '--max-count=1', 'HEAD', ...READ_FILES);

const isCommitted = (): boolean => runGit('status', '--porcelain', ...READ_FILES) === '';

/** False for a commit that this clone lacks. */
const hasFilesOf = (commit: string): boolean =>
  isCommitted() && spawnSync('git', ['diff', '--quiet', commit, 'HEAD', ...READ_FILES]).status === 0;

function readArguments() {
  const flag = { type: 'boolean' } as const;
  try {
    return parseArgs({
      options: { help: flag, list: flag, verify: flag, jobs: { type: 'string' } },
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
const selected = all.filter(({ name, isGate }) =>
  patterns.length === 0 ? isGate || values.list : patterns.some(pattern => matchesGlob(name, pattern)),
);
// All worktrees of a clone share the results.
const folder = resolve(runGit('rev-parse', '--git-common-dir'), 'release-results');
const results = new Results({ folder, commit: findTestedCommit() });
const history = runGit('rev-list', '--topo-order', 'HEAD').split('\n');
const reported = parseReport(existsSync(REPORT_PATH) ? readFileSync(REPORT_PATH, 'utf8') : '');
const waivers: Waivers = JSON.parse(readFileSync(WAIVERS_PATH, 'utf8'));
const isPresentCode = memoizeByCommit(hasFilesOf);

function memoizeByCommit(test: (commit: string) => boolean): (commit: string) => boolean {
  const answers = new Map<string, boolean>();
  return commit => answers.get(commit) ?? answers.set(commit, test(commit)).get(commit) === true;
}

const testedCommits = history.filter(commit => commit === results.commit || existsSync(join(folder, commit)));

function judge(job: ReleaseJob): Verdict {
  const stored = testedCommits.flatMap(commit => new Results({ folder, commit }).read(job.name) ?? []);
  const result = findLastResult(job, { stored, reported: reported.get(job.name) }, history);
  return judgeJob(job, { result, isPresentCode, waivers });
}

/** A campaign that a person names runs once on each commit. */
function isDue(job: ReleaseJob): boolean {
  const { result, state } = judge(job);
  return state !== 'passed' || result === undefined || !isPresentCode(result.commit);
}

const isUnchanged = (): boolean => findTestedCommit() === results.commit && isCommitted();

const formatResult = ({ commit, seconds, failure }: JobResult): string =>
  `on ${commit.slice(0, 8)}: ${failure ?? `${seconds} s`}`;

function printJob(job: ReleaseJob): void {
  const { state, result } = judge(job);
  const note = result === undefined || state === 'open' ? `about ${job.minutes} min` : formatResult(result);
  console.log(
    `${state.padEnd(8)}${(job.isGate ? 'gate' : 'campaign').padEnd(10)}${job.name.padEnd(32)}${note}`,
  );
  const log = results.locate(job.name, 'log');
  if (state === 'failed' && existsSync(log)) console.log(`        ${log}`);
}

const writeReport = (): void => writeFileSync(REPORT_PATH, formatReport(all.map(judge)));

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
  const jobs = selectRunnable(selected.filter(isDue), isMet(ROOT) ? provide : isMet);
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
  await runJobs(jobs, { results, waivers, concurrency, signal: interruption.signal, isUnchanged, onEnd });
  rmSync(packages, { recursive: true });
  if (!isUnchanged()) fail('The files have changed during the run, so the last results were dropped.');
}

function conclude(): void {
  const open = all.filter(job => !isGood(judge(job)));
  writeReport();
  if (open.length === 0)
    console.log(`All jobs have passed. Commit ${REPORT_PATH} alone, and tag that commit.`);
  else
    console.log(
      `${open.length} of ${all.length} jobs have not passed; --list shows them. To continue in another clone, commit ${REPORT_PATH} alone.`,
    );
  if (selected.some(job => open.includes(job) || isDue(job))) process.exitCode = 1;
}

function describeFault({ job, state, result }: Verdict): string {
  if (state === 'failed') return `${job.name} has failed on ${result?.commit.slice(0, 8)}`;
  return `${job.name} has not passed${job.isGate ? ' on this code' : ''}`;
}

/** The report alone must suffice, and no later result of this clone may contradict it. */
function verifyReport(): void {
  const byReport = all.map(job => judgeJob(job, { result: reported.get(job.name), isPresentCode, waivers }));
  const faults = [...byReport, ...all.map(judge)].filter(verdict => !isGood(verdict)).map(describeFault);
  if (faults.length > 0) fail([...new Set(faults)].join('\n'));
}

if (values.help) console.log(USAGE);
else if (values.verify) verifyReport();
else if (values.list) {
  for (const job of selected) printJob(job);
  selectRunnable(
    selected.filter(job => !isGood(judge(job))),
    isMet,
  );
} else {
  await runSelected();
  conclude();
}
