import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { createTestFolder } from '../test/support/hosts/test-folder.ts';
import { listReleaseJobs } from './release/jobs.ts';
import { formatReport } from './release/report.ts';

const FUNCTIONS = `release() { node "$RELEASE_COMMAND" "$@"; }
commit() { git add .; git -c user.name=test -c user.email=test@example.org commit -qm change; }`;

/** Its simulators pass at once, unless the file `broken` is beside the clone. */
const PROJECT = `git init -q first; cd first; mkdir -p .ci scripts/tests src/sim; touch scripts/build
echo 'process.exit(Number(require("fs").existsSync("../broken")))' | tee src/sim/main.ts >scripts/tests/commit-seeds.ts
echo '{"version":"1.0.0"}' >package.json; echo {} >.ci/release-waivers.json; commit`;

/** The stand-in project has no files of lab tests, and a further job in a report does no harm. */
const FULL_REPORT = formatReport(
  listReleaseJobs(1).map(job => ({ job, state: 'passed', result: { commit: 'COMMIT', seconds: 1 } })),
);
const PASS_ALL = `echo "$FULL_REPORT" | sed "s/COMMIT/$(git rev-parse HEAD)/" >.ci/release-report.md; commit`;

/** Returns the function that runs a script beside the clone `first`. */
function createProject(context) {
  const cwd = createTestFolder(context);
  const env = {
    PATH: process.env.PATH,
    RELEASE_COMMAND: `${import.meta.dirname}/test-release.ts`,
    FULL_REPORT,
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
