import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { createTestFolder } from '../test/support/hosts/test-folder.ts';

const FUNCTIONS = `release() { node "$RELEASE_COMMAND" "$@"; }
commit() { git add .; git -c user.name=test -c user.email=test@example.org commit -qm change; }`;

/** Its simulators pass at once, unless the file `broken` is beside the clone. */
const PROJECT = `git init -q first; cd first; mkdir -p .ci scripts/tests src/sim; touch scripts/build page.md
echo 'process.exit(Number(require("fs").existsSync("../broken")))' | tee src/sim/main.ts >scripts/tests/commit-seeds.ts
echo '{"version":"1.0.0"}' >package.json; echo {} >.ci/release-waivers.json; commit`;

/** Writes a report in which all jobs have passed on the commit in its argument. */
const REPORT_WRITER = `import { listReleaseJobs } from '${import.meta.resolve('./release/jobs.ts')}';
import { formatReport } from '${import.meta.resolve('./release/report.ts')}';
const result = { commit: process.argv[1], seconds: 1 };
console.log(formatReport(listReleaseJobs(1).map(job => ({ job, state: 'passed', result })), () => '1.0.0').trim());`;
const PASS_ALL = `node -e "$REPORT_WRITER" "$(git rev-parse HEAD)" >.ci/release-report.md; commit`;

/** Returns the function that runs a script beside the clone `first`. */
function createProject(context) {
  const cwd = createTestFolder(context);
  const env = {
    PATH: process.env.PATH,
    RELEASE_COMMAND: `${import.meta.dirname}/test-release.ts`,
    REPORT_WRITER,
  };
  function run(script: string, expectedStatus = 0): string {
    const { status, stdout, stderr } = spawnSync('sh', ['-ec', `${FUNCTIONS}\n${script}`], {
      cwd,
      env,
      encoding: 'utf8',
    });
    assert.equal(status, expectedStatus, stdout + stderr);
    return stdout + stderr;
  }
  run(PROJECT);
  return run;
}

test('another clone continues a run from the committed report', context => {
  const run = createProject(context);
  run('cd first; release sim/fresh-seeds; commit');
  const continued = run('git clone -q first second; cd second; release sim/fresh-seeds sim/remotes; commit');
  assert.match(continued, /Jobs to run: 1\..*\npassed +campaign +sim\/remotes/);
  const faults = run('cd second; release --verify', 1);
  assert.match(faults, /sim\/self-heal has not passed/);
  assert.doesNotMatch(faults, /sim\/fresh-seeds|sim\/remotes/);
});

test('--verify fails after each change of a file, for the gate alone', context => {
  const run = createProject(context);
  run(`cd first; ${PASS_ALL}; release --verify`);
  for (const change of ['echo >>src/sim/main.ts', 'touch new', 'commit']) {
    const faults = run(`cd first; ${change}; release --verify`, 1);
    assert.match(faults, /^tests has not passed on this code/m);
    assert.doesNotMatch(faults, /sim\/seeds/);
  }
});

test('--verify fails until a failed campaign has passed on a later commit', context => {
  const run = createProject(context);
  const verify = () => run('cd first; release --verify', 1);
  run(`cd first; ${PASS_ALL}; touch change; commit`);
  run('touch broken; cd first; release sim/seeds', 1);
  run('rm broken; cd first; git checkout -q .ci');
  assert.match(verify(), /sim\/seeds has failed/, 'the report does not hide a later failure');
  run('cd first; release sim/seeds', 1);
  assert.match(verify(), /sim\/seeds has failed/);
  run('cd first; touch correction; commit');
  assert.match(verify(), /sim\/seeds has failed/);
  run('cd first; release sim/seeds');
  assert.doesNotMatch(verify(), /sim\/seeds/);
});

test('a changed page opens only the jobs that read it, and a new page the whole gate', context => {
  const run = createProject(context);
  run(
    `cd first; mkdir -p test/lab; echo "readPage('guide.md')" >test/lab/guide.test.ts; touch guide.md test/lab/sbd.test.ts`,
  );
  run(`cd first; commit; ${PASS_ALL}`);
  const listOpenJobs = change => run(`cd first; ${change}; commit; release --verify`, 1).match(/^\S+/gm);
  assert.deepEqual(listOpenJobs('echo text >page.md'), ['manual']);
  assert.deepEqual(listOpenJobs('echo text >guide.md'), ['manual', 'lab/guide']);
  assert.ok(listOpenJobs('touch new.md').includes('lab/sbd'));
});

test('a campaign expires with the third release after its pass, also from 0.9.0 to 0.10.0', context => {
  const run = createProject(context);
  const setVersion = version => `echo '{"version":"${version}"}' >package.json; commit`;
  run(`cd first; ${setVersion('0.7.0')}; ${PASS_ALL}; ${setVersion('0.8.0')}; ${setVersion('0.9.0')}`);
  assert.doesNotMatch(run('cd first; echo >>package.json; commit; release --verify', 1), /sim\/seeds/);
  assert.match(
    run(`cd first; ${setVersion('0.10.0')}; release --verify`, 1),
    /^sim\/seeds has last passed in 0\.7\.0/m,
  );
});

/** `gate` has other rounds in CI than as a campaign. */
const CI_LABS = { guide: {}, gate: {}, sbd: { error: 'wrong' }, web: { skip: 'no browser' } };

/** Adds these tests on hosts, and the folder `ci` as `.ci/run` leaves it. */
const CI_RUN = `mkdir -p ci first/test/lab; echo 9 >ci/local-seconds
${Object.entries(CI_LABS)
  .map(([name, outcome]) => {
    const file = `test/lab/${name}.test.ts`;
    return `touch first/${file}; echo '${JSON.stringify({ title: name, files: [file], ...outcome })}' >>ci/lab-results`;
  })
  .join('\n')}
cd first; commit; git rev-parse HEAD >../ci/commit`;

const listPassed = (output: string) => output.match(/(?<=^passed +\w+ +)\S+/gm);

test('the gate does not repeat the jobs that CI has passed whole on the same commit', context => {
  const run = createProject(context);
  const output = run(`${CI_RUN}; release --record ../ci; release --list`);
  assert.deepEqual(listPassed(output), ['tests', 'manual', 'lab/guide']);
});

test('a run of CI does not count with a skipped test, other packages or another commit', context => {
  const run = createProject(context);
  run(`${CI_RUN}; echo '{"title":"sbd","skip":"no watchdog"}' >../ci/local-skips`);
  assert.match(run('cd first; export PACEMAKER_PACKAGES=old; release --record ../ci', 1), /a variable/);
  assert.deepEqual(listPassed(run('cd first; release --record ../ci; release --list')), ['lab/guide']);
  assert.match(run('cd first; touch change; commit; release --record ../ci', 1), /one commit/);
});

test('--verify refuses the results of a commit that is no ancestor, even if it has the same files', context => {
  const run = createProject(context);
  run(`cd first; ${PASS_ALL}; git checkout -q --orphan rewritten; commit`);
  const faults = run('cd first; release --verify', 1);
  assert.match(faults, /^tests has run on \w+, which is no ancestor/m);
  assert.match(faults, /^sim\/seeds has run on \w+, which is no ancestor/m);
});

test('the command refuses a report that was edited', context => {
  const run = createProject(context);
  run(
    `cd first; ${PASS_ALL}; sed 's/| 1 |/| 2 |/' .ci/release-report.md >../edited; mv ../edited .ci/release-report.md`,
  );
  for (const words of ['--verify', 'sim/seeds'])
    assert.match(run(`cd first; release ${words}`, 1), /was edited/);
});

test('the report shows the release of a result, and each failure before it', context => {
  const run = createProject(context);
  const readLine = () => run('grep fresh-seeds */.ci/release-report.md | tail -n 1');
  run('touch broken; cd first; release sim/fresh-seeds || release sim/fresh-seeds', 1);
  run('rm broken; cd first; release sim/fresh-seeds; commit');
  assert.match(readLine(), /passed \| 1\.0\.0 \| (\w+) \| \d+ \| \1 \1 \|/);

  run('git clone -q first second; cd second; touch change; commit; release sim/fresh-seeds');
  assert.match(readLine(), /^second.* \| (\w+) \1 \|$/m, 'another clone keeps them');

  run(`cd second; echo '{"version":"1.1.0"}' >package.json; commit; release sim/fresh-seeds`);
  assert.match(readLine(), /passed \| 1\.1\.0 \| \w+ \| \d+ \| \|/);
});
