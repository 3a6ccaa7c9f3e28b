/** `npm run test:release`: see docs/internals/releases.md. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, matchesGlob, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { affectsJob } from './release/changes.ts';
import { findCiSeconds, readCiCommit } from './release/ci-passes.ts';
import {
  countLaterReleases,
  fail,
  findRelease,
  findTestedCommit,
  isCommitted,
  listChanges,
  runGit,
} from './release/commits.ts';
import { findFirstSeed, listReleaseJobs, type ReleaseJob } from './release/jobs.ts';
import { formatNeed, hasSelectingVariable, isMet, type Need, provide, ROOT } from './release/needs.ts';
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

  --list           print the jobs, their results, and what they lack
  --jobs N         number of jobs at a time (default: 2)
  --verify         check that the gate has passed on this code, and that each campaign has a pass that counts
  --record FOLDER  for .ci/run: store the jobs that it has passed`;

function readArguments() {
  const flag = { type: 'boolean' } as const;
  try {
    return parseArgs({
      options: { help: flag, list: flag, verify: flag, jobs: { type: 'string' }, record: { type: 'string' } },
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

const isPresentCode = (job: ReleaseJob, commit: string): boolean =>
  listChanges(commit)?.every(change => !affectsJob(change, job)) ?? false;

function judgeWith(job: ReleaseJob, stored: readonly JobResult[]): Verdict {
  const result = findLastResult(job, { stored, reported: reported.get(job.name) }, history);
  return judgeJob(job, {
    result,
    isPresentCode: commit => isPresentCode(job, commit),
    countLaterReleases,
    waivers,
  });
}

function judge(job: ReleaseJob): Verdict {
  const stored = testedCommits.flatMap(commit => new Results({ folder, commit }).read(job.name) ?? []);
  return judgeWith(job, stored);
}

/** A campaign that a person names runs once on each commit, and a figure only if its code has changed. */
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
  if (job.isGate) return `${job.name} has not passed on this code`;
  if (result === undefined) return `${job.name} has not passed`;
  return `${job.name} has last passed in ${findRelease(result.commit)}, which no longer counts`;
}

/** The report alone must suffice, and no later result of this clone may contradict it. */
function verifyReport(): void {
  const byReport = all.map(job => judgeWith(job, []));
  const faults = [...byReport, ...all.map(judge)].filter(verdict => !isGood(verdict)).map(describeFault);
  if (faults.length > 0) fail([...new Set(faults)].join('\n'));
}

/** A stored result stays, so a pass in CI hides no failure of the same commit. */
function recordCiPasses(ciFolder: string): void {
  if (readCiCommit(ciFolder) !== history[0] || !isUnchanged())
    fail('CI has not run on the files of one commit.');
  if (hasSelectingVariable()) fail('CI has run with a variable that selects other tests, hosts or packages.');

  for (const job of all) {
    const seconds = findCiSeconds(job, ciFolder, waivers);
    if (seconds === undefined || results.read(job.name) !== undefined) continue;
    const earlierFailures = listFailures(judge(job).result, version, findRelease);
    results.write(job.name, { commit: results.commit, seconds, earlierFailures });
  }
}

if (values.help) console.log(USAGE);
else if (values.record !== undefined) recordCiPasses(values.record);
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
