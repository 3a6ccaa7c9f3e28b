import assert from 'node:assert/strict';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { after, test } from 'node:test';
import { affectsJob } from './changes.ts';
import { findFirstSeed, GATE, LAB_SETTINGS, listReleaseJobs } from './jobs.ts';
import { formatReport, isUnedited, parseReport } from './report.ts';
import { Results } from './results.ts';
import { runJobs } from './run.ts';
import { findLastResult, judgeJob, listFailures, WAIVERS_PATH } from './verdicts.ts';

const folder = mkdtempSync(`${tmpdir()}/release-`);
after(() => rmSync(folder, { recursive: true }));
let commits = 0;
const createResults = () => new Results({ folder, commit: String(++commits).padEnd(40, 'a') });
const [GATE_JOB, CAMPAIGN] = [{ name: 'lab/upgrade', isGate: true }, { name: 'lab/night' }];
const pass = commit => ({ commit, seconds: 1 });
const fail = commit => ({ ...pass(commit), failure: 'exit 1' });

async function run(commands, options = {}) {
  const { results = createResults() } = options;
  const jobs = Object.entries(commands).map(([name, command]) => ({
    name,
    command,
    needs: [],
    minutes: options.minutes ?? 1,
    isGate: options.isGate,
  }));
  const { signal } = new AbortController();
  await runJobs(jobs, {
    results,
    waivers: {},
    concurrency: 1,
    signal,
    isUnchanged: () => true,
    listFailures: () => [],
    onEnd: () => {},
    ...options,
  });
  return {
    results,
    judge: (name, waivers = {}) =>
      judgeJob({ name }, { result: results.read(name), countLaterReleases: () => 0, waivers }).state,
  };
}

test('a failed job keeps its log, cannot be waived, and does not end the run', async () => {
  const { results, judge } = await run({ bad: 'echo cause; false; true', good: 'true' });
  assert.equal(judge('bad', { bad: 'a reason' }), 'failed');
  assert.equal(readFileSync(results.locate('bad', 'log'), 'utf8'), 'cause\n');
  assert.equal(judge('good'), 'passed');
});

test('a skipped test fails its job, unless it is waived by its name with a reason', async () => {
  const judgeWith = async waivers =>
    (
      await run({ disks: `echo '{"title":"sbd","skip":"no watchdog"}' >>"$SKIPPED_TESTS"` }, { waivers })
    ).judge('disks');
  for (const waivers of [{}, { disks: 'a reason' }, { 'disks: sbd': '' }])
    assert.equal(await judgeWith(waivers), 'failed');
  assert.equal(await judgeWith({ 'disks: sbd': 'a reason' }), 'passed');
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

test('a repetition on the same commit ends the failure of a job of the gate, but not that of a campaign', async () => {
  for (const [isGate, state] of [
    [true, 'passed'],
    [false, 'failed'],
  ]) {
    const { results } = await run({ job: 'false' }, { isGate });
    assert.equal((await run({ job: 'true' }, { isGate, results })).judge('job'), state);
  }
});

test('a job of the gate counts only on the present code, and cannot be waived', () => {
  const judge = (job, result) =>
    judgeJob(job, {
      result,
      isPresentCode: commit => commit === 'bb',
      countLaterReleases: () => 0,
      waivers: { [job.name]: 'why' },
    }).state;
  const results = [pass('bb'), pass('aa'), fail('bb'), fail('aa'), undefined];
  assert.deepEqual(
    results.map(result => judge(GATE_JOB, result)),
    ['passed', 'open', 'failed', 'open', 'open'],
  );
  assert.deepEqual(
    results.map(result => judge(CAMPAIGN, result)),
    ['passed', 'passed', 'failed', 'failed', 'waived'],
  );
});

test('the pass of a campaign expires after two releases, and its failure never', () => {
  const judge = (result, releases) =>
    judgeJob(CAMPAIGN, { result, countLaterReleases: () => releases, waivers: {} }).state;
  assert.equal(judge(pass('aa'), 2), 'passed');
  assert.equal(judge(pass('aa'), 3), 'open');
  assert.equal(judge(fail('aa'), 3), 'failed');
});

test('a figure is measured again in the first release in which its code has changed', () => {
  const judge = ({ releases, hasChanged }) =>
    judgeJob(
      { name: 'figures/outages', measuredPaths: [] },
      {
        result: pass('aa'),
        isPresentCode: () => !hasChanged,
        countLaterReleases: () => releases,
        waivers: {},
      },
    ).state;
  assert.equal(judge({ releases: 0, hasChanged: true }), 'passed');
  assert.equal(judge({ releases: 1, hasChanged: true }), 'open');
  assert.equal(judge({ releases: 2, hasChanged: false }), 'passed');
  assert.equal(judge({ releases: 3, hasChanged: false }), 'open');
});

const listAffected = (file, jobs) =>
  jobs.filter(job => affectsJob({ file, isEdit: true }, job)).map(({ name }) => name);

test('a changed test opens its own jobs and the static checks, and any other source the whole gate', () => {
  const gate = listReleaseJobs(1).filter(({ isGate }) => isGate);
  assert.deepEqual(listAffected('test/lab/sbd.test.ts', gate), ['manual', 'lab/sbd']);
  assert.deepEqual(listAffected('test/lab/night.test.ts', gate), ['manual']);
  assert.deepEqual(listAffected('src/core/base/shape.test.ts', gate), ['tests', 'manual']);
  assert.deepEqual(listAffected('test/services/table.long.test.ts', gate), ['tests', 'manual', 'services']);

  const usersOfHelper = listAffected('test/lab/releases.ts', gate);
  assert.ok(['tests', 'lab/upgrade', 'lab/twin'].every(name => usersOfHelper.includes(name)));
  assert.ok(!usersOfHelper.includes('sim/fresh-seeds'));
  assert.ok(listAffected('test/lab/web-client.ts', gate).includes('lab/adopt'), 'copied by a helper');

  for (const file of ['src/core/base/shape.ts', 'test/lab/agents.sh', 'test/lab/program/main.ts'])
    assert.equal(listAffected(file, gate).length, gate.length, file);
});

test('a figure depends on the code that it measures, and not on the tests of that code', () => {
  const figures = listReleaseJobs(1).filter(({ name }) => name.startsWith('figures/'));
  assert.deepEqual(listAffected('src/postgresql/main.ts', figures), ['figures/patroni']);
  assert.deepEqual(listAffected('src/tools/crm-mon.ts', figures), ['figures/commands']);
  assert.deepEqual(listAffected('src/host/pacemakerd.test.ts', figures), []);
  assert.deepEqual(listAffected('src/page/frame.tsx', figures), []);
});

test('a release with two digits has seeds after those of the release before', () => {
  assert.ok(findFirstSeed('0.10.0') >= findFirstSeed('0.9.0') + 10_000);
});

test('the result on the later commit counts, whether the report or this clone has it', () => {
  const find = (stored, reported) => findLastResult(CAMPAIGN, { stored, reported }, ['cc', 'bb', 'aa']);
  assert.deepEqual(find([fail('bb'), pass('aa')], pass('a')), fail('bb'));
  assert.deepEqual(find([fail('aa')], pass('b')), pass('b'));
  assert.deepEqual(find([pass('aa')], fail('b')), fail('b'));
  assert.deepEqual(find([pass('bb')], fail('b')), fail('b'));
  assert.deepEqual(find([], fail('c')), fail('c'));
});

test('a reported result counts only if its commit is an ancestor', () => {
  const find = stored => findLastResult(CAMPAIGN, { stored, reported: pass('ff') }, ['bb', 'aa']);
  assert.equal(find([]), undefined);
  assert.deepEqual(find([fail('aa')]), fail('aa'));
});

test('a result keeps the failures of its release, and not those of an earlier one', () => {
  const list = result => listFailures(result, '2.0.0', commit => (commit === 'aa' ? '1.0.0' : '2.0.0'));
  assert.deepEqual(list({ ...fail('cc'), earlierFailures: ['bb'] }), ['bb', 'cc']);
  assert.deepEqual(list({ ...pass('cc'), earlierFailures: ['bb'] }), ['bb']);
  assert.deepEqual(list(fail('aa')), []);
  assert.deepEqual(list(undefined), []);
});

test('a page is read by the job for the manual, and by the jobs whose tests name it', () => {
  const gate = listReleaseJobs(1).filter(({ isGate }) => isGate);
  const listReaders = page => gate.filter(({ readsPage }) => readsPage?.(page)).map(({ name }) => name);
  assert.deepEqual(listReaders('CHANGELOG.md'), ['manual', 'lab/postgresql-upgrade']);
  assert.deepEqual(listReaders('docs/internals/formats.md'), ['tests', 'manual']);
  assert.ok(listReaders('docs/internals/checkers.md').includes('tests'), 'named by a template');

  const readersOfGuide = listReaders('docs/start/three-servers.md');
  assert.ok(readersOfGuide.includes('lab/guide'), 'named by a helper');
  assert.ok(!readersOfGuide.includes('lab/sbd'));
});

test('a report has one line for each job, and restores the results that count', () => {
  const report = formatReport(
    [
      { job: GATE_JOB, state: 'passed', result: pass('a'.repeat(40)) },
      { job: { name: 'tests', isGate: true }, state: 'open', result: pass('cc') },
      { job: CAMPAIGN, state: 'failed', result: { ...fail('bb'), earlierFailures: ['99', 'bb'] } },
    ],
    commit => (commit === 'bb' ? '1.0.0' : '2.0.0'),
  );
  assert.match(report, /^\| lab\/night \| failed \| 1\.0\.0 \| bb \| 1 \| 99 bb \|$/m);
  assert.ok(isUnedited(report));
  assert.ok(!isUnedited(report.replace('| failed |', '| passed |')));
  assert.ok(!isUnedited(`${report}| lab/sbd | passed | 2.0.0 | aa | 1 | |\n`));
  assert.equal(report.match(/^\| (?:lab|tests)/gm).length, 3);
  const results = parseReport(report);
  assert.deepEqual([...results.keys()], [GATE_JOB.name, CAMPAIGN.name]);
  assert.deepEqual(results.get(GATE_JOB.name), pass('a'.repeat(10)));
  assert.notEqual(results.get(CAMPAIGN.name).failure, undefined);
  assert.deepEqual(results.get(CAMPAIGN.name).earlierFailures, ['99', 'bb']);
});

test('the failures of an open job reach another clone through the report', () => {
  const findRelease = () => '2.0.0';
  const listReportedFailures = result => {
    const report = formatReport([{ job: GATE_JOB, state: 'open', result }], findRelease);
    assert.match(report, /^\| lab\/upgrade \| open \|/m);
    return listFailures(parseReport(report).get(GATE_JOB.name), '2.0.0', findRelease);
  };

  assert.deepEqual(listReportedFailures(fail('aa')), ['aa']);
  assert.deepEqual(listReportedFailures({ ...fail('cc'), earlierFailures: ['aa', 'bb'] }), [
    'aa',
    'bb',
    'cc',
  ]);
  assert.deepEqual(listReportedFailures({ ...pass('cc'), earlierFailures: ['aa', 'bb'] }), ['aa', 'bb']);
  assert.deepEqual(listReportedFailures(pass('cc')), []);
});

test('the estimates of the gate fit into two hours on two processors', () => {
  const gate = listReleaseJobs(1).filter(({ isGate }) => isGate);
  assert.equal(gate.length, GATE.length);
  assert.ok(
    gate.reduce((sum, { minutes, runsAlone }) => sum + (runsAlone ? minutes : minutes / 2), 0) <= 120,
  );
});

test('the list names only jobs and files that exist', () => {
  const jobs = listReleaseJobs(1);
  const waived = Object.keys(JSON.parse(readFileSync(WAIVERS_PATH, 'utf8'))).map(key => key.split(':')[0]);
  for (const name of [...Object.keys(LAB_SETTINGS), ...waived])
    assert.ok(
      jobs.some(job => job.name === name),
      name,
    );
  const listFiles = ({ command, measuredPaths = [] }) => [
    ...(command.match(/\S+\.ts\b/g) ?? []),
    ...measuredPaths,
  ];
  for (const file of jobs.flatMap(listFiles)) assert.notDeepEqual(globSync(file), [], file);
});
