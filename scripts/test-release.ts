/** `npm run test:release`: see docs/internals/releases.md. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, matchesGlob, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import {
  fail,
  findRelease,
  findTestedCommit,
  isCommitted,
  listEditedPages,
  runGit,
} from './release/commits.ts';
import { findFirstSeed, listReleaseJobs, type ReleaseJob } from './release/jobs.ts';
import { formatNeed, isMet, type Need, provide, ROOT } from './release/needs.ts';
import { formatReport, isUnedited, parseReport, REPORT_PATH } from './release/report.ts';
import { type JobResult, Results } from './release/results.ts';
import { runJobs } from './release/run.ts';
import {
  findLastResult,
  isGood,
  judgeJob,
  listFailures,
  type Verdict,
  WAIVERS_PATH,
  type Waivers,
} from './release/verdicts.ts';

const USAGE = `Usage: npm run test:release -- [OPTION...] [JOB...]

Runs the jobs of the gate that have not passed on this code. JOB is a name or a pattern, such as 'sim/*', and can also select campaigns.

  --list     print the jobs, their results, and what they lack
  --jobs N   number of jobs at a time (default: 2)
  --verify   check that the gate has passed on this code, and each campaign on its last commit`;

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

function readReport(): ReadonlyMap<string, JobResult> {
  if (!existsSync(REPORT_PATH)) return new Map();

  const report = readFileSync(REPORT_PATH, 'utf8');
  if (!isUnedited(report))
    fail(`${REPORT_PATH} was edited. Restore it from git: only this command writes it.`);
  return parseReport(report);
}

const { values, positionals: patterns } = readArguments();
const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
const all = listReleaseJobs(findFirstSeed(version));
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
const reported = readReport();
const waivers: Waivers = JSON.parse(readFileSync(WAIVERS_PATH, 'utf8'));
const testedCommits = history.filter(commit => commit === results.commit || existsSync(join(folder, commit)));

function isPresentCode({ isGate, readsPage }: ReleaseJob, commit: string): boolean {
  const pages = listEditedPages(commit);
  if (pages === undefined) return false;
  return isGate ? !pages.some(page => readsPage?.(page)) : pages.length === 0;
}

function judgeWith(job: ReleaseJob, stored: readonly JobResult[]): Verdict {
  const result = findLastResult(job, { stored, reported: reported.get(job.name) }, history);
  return judgeJob(job, { result, isPresentCode: commit => isPresentCode(job, commit), waivers });
}

function judge(job: ReleaseJob): Verdict {
  const stored = testedCommits.flatMap(commit => new Results({ folder, commit }).read(job.name) ?? []);
  return judgeWith(job, stored);
}

/** A campaign that a person names runs once on each commit. */
function isDue(job: ReleaseJob): boolean {
  const { result, state } = judge(job);
  return state !== 'passed' || result === undefined || !isPresentCode(job, result.commit);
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

const writeReport = (): void => writeFileSync(REPORT_PATH, formatReport(all.map(judge), findRelease));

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
  await runJobs(jobs, {
    results,
    waivers,
    concurrency,
    signal: interruption.signal,
    isUnchanged,
    listFailures: job => listFailures(judge(job).result, version, findRelease),
    onEnd,
  });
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

  const foreignCommit = result === undefined ? reported.get(job.name)?.commit : undefined;
  if (foreignCommit !== undefined)
    return `${job.name} has run on ${foreignCommit}, which is no ancestor of this commit`;
  return `${job.name} has not passed${job.isGate ? ' on this code' : ''}`;
}

/** The report alone must suffice, and no later result of this clone may contradict it. */
function verifyReport(): void {
  const byReport = all.map(job => judgeWith(job, []));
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
