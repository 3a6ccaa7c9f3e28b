import assert from 'node:assert/strict';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { after, test } from 'node:test';
import { LAB_SETTINGS, listReleaseJobs } from './jobs.ts';
import {
  findReportFaults,
  formatReport,
  importReport,
  judgeJob,
  REPORT_PATH,
  WAIVERS_PATH,
} from './report.ts';
import { Results } from './results.ts';
import { runJobs } from './run.ts';

const folder = mkdtempSync(`${tmpdir()}/release-`);
after(() => rmSync(folder, { recursive: true }));
let commits = 0;
const createResults = () => new Results({ folder, commit: String(++commits).padEnd(40, 'a') });
const PASSED = { commit: 'a'.repeat(40), seconds: 1, skipped: [] };

async function run(commands, options = {}) {
  const results = createResults();
  const jobs = Object.entries(commands).map(([name, command]) => ({
    name,
    command,
    needs: [],
    minutes: options.minutes ?? 1,
  }));
  const { signal } = new AbortController();
  await runJobs(jobs, {
    results,
    concurrency: 1,
    signal,
    isUnchanged: () => true,
    onEnd: () => {},
    ...options,
  });
  return { results, judge: (name, waivers = {}) => judgeJob(name, results.read(name), waivers).state };
}

test('a failed job keeps its log, cannot be waived, and does not end the run', async () => {
  const { results, judge } = await run({ bad: 'echo cause; false; true', good: 'true' });
  assert.equal(judge('bad', { bad: 'a reason' }), 'failed');
  assert.equal(readFileSync(results.locate('bad', 'log'), 'utf8'), 'cause\n');
  assert.equal(judge('good'), 'passed');
});

test('a skipped test fails its job, unless it is waived by its name with a reason', async () => {
  const { judge } = await run({ disks: `echo '{"title":"sbd","skip":"no watchdog"}' >>"$SKIPPED_TESTS"` });
  for (const waivers of [{}, { disks: 'a reason' }, { 'disks: sbd': '' }])
    assert.equal(judge('disks', waivers), 'failed');
  assert.equal(judge('disks', { 'disks: sbd': 'a reason' }), 'passed');
});

test('an interruption keeps the finished results, and leaves the other jobs open', async () => {
  const interruption = new AbortController();
  const options = { concurrency: 2, signal: interruption.signal, onEnd: () => interruption.abort() };
  const { judge } = await run({ slow: 'exec sleep 500', quick: 'true', last: 'true' }, options);
  assert.deepEqual([judge('slow'), judge('quick'), judge('last')], ['open', 'passed', 'open']);
});

test('an interrupted job has time to clean up', async () => {
  const interruption = new AbortController();
  const { results } = await run(
    {
      demo: `trap 'sleep 0.1; echo cleaned; exit' TERM; : >${folder}/ready; while :; do sleep 0.1 || :; done`,
      quick: `until [ -e ${folder}/ready ]; do sleep 0.02; done`,
    },
    { concurrency: 2, signal: interruption.signal, onEnd: () => interruption.abort() },
  );
  assert.match(readFileSync(results.locate('demo', 'log'), 'utf8'), /cleaned/);
});

test('a hanging job fails', async () => {
  const { results } = await run({ slow: 'exec sleep 500' }, { minutes: 0.0001 });
  assert.match(results.read('slow').failure, /no end within/);
});

test('a job during which the files have changed has no result', async () => {
  const answers = [true, false];
  assert.equal((await run({ good: 'true' }, { isUnchanged: () => answers.shift() })).judge('good'), 'open');
});

test('only a success is carried over, with its commit, and never over a newer result', () => {
  const [earlier, later] = [createResults(), createResults()];
  for (const name of ['good', 'broken']) earlier.write(name, PASSED);
  earlier.write('bad', { ...PASSED, failure: 'exit 1' });
  later.write('broken', { ...PASSED, failure: 'exit 1' });
  assert.equal(later.carry('good', earlier, 'only the manual'), undefined);
  assert.equal(judgeJob('good', later.read('good'), {}).notes[0], 'from aaaaaaaa: only the manual');
  for (const name of ['bad', 'absent']) assert.match(later.carry(name, earlier, 'why'), /has not passed/);
  assert.match(later.carry('broken', earlier, 'why'), /has a result/);
});

test('a report counts only for the same code, and with each job', () => {
  const report = formatReport(PASSED.commit, { good: PASSED, late: undefined }, {});
  assert.deepEqual(
    findReportFaults(report, ['good'], () => [REPORT_PATH]),
    [],
  );
  assert.deepEqual(
    findReportFaults(report, ['good', 'late', 'new'], () => ['bin/crm']),
    ['bin/crm has changed since the report', 'late has not passed', 'new has not passed'],
  );
  assert.match(findReportFaults('', [], () => [])[0], /is missing/);
});

test('a report restores its results, and replaces none of this clone', () => {
  const results = createResults();
  const bad = { ...PASSED, failure: 'exit 1' };
  const carried = {
    ...PASSED,
    carriedBecause: 'a | b\nc',
    skipped: [{ title: 'sbd', reason: 'no watchdog' }],
  };
  results.write('broken', bad);
  const reported = { 'lab/two-sites': carried, bad, late: undefined, broken: PASSED };
  importReport({ report: formatReport(results.commit, reported, {}), folder });
  for (const [job, result] of Object.entries({ ...reported, broken: bad }))
    assert.deepEqual(results.read(job), result);
});

test('the list names only jobs and files that exist', () => {
  const jobs = listReleaseJobs(1);
  const waived = Object.keys(JSON.parse(readFileSync(WAIVERS_PATH, 'utf8'))).map(key => key.split(':')[0]);
  for (const name of [...Object.keys(LAB_SETTINGS), ...waived])
    assert.ok(
      jobs.some(job => job.name === name),
      name,
    );
  for (const file of jobs.flatMap(({ command }) => command.match(/\S+\.ts\b/g) ?? []))
    assert.notDeepEqual(globSync(file), [], file);
});
