import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { createTestFolder } from '../test/support/hosts/test-folder.ts';

const FUNCTIONS = `release() { node "$RELEASE_COMMAND" "$@"; }
commit() { git add .; git -c user.name=test -c user.email=test@example.org commit -qm change; }`;

/** Its simulator passes at once. */
const PROJECT = `git init -q first; cd first; mkdir -p .ci scripts src/sim; touch scripts/build src/sim/main.ts
echo '{"version":"1.0.0"}' >package.json; echo {} >.ci/release-waivers.json; commit`;

test('another clone continues a run from the committed report', context => {
  const cwd = createTestFolder(context);
  const env = { PATH: process.env.PATH, RELEASE_COMMAND: `${import.meta.dirname}/test-release.ts` };
  function run(script: string, expectedStatus = 0): string {
    const { status, stdout, stderr } = spawnSync('sh', ['-ec', `${FUNCTIONS}\n${script}`], {
      cwd,
      env,
      encoding: 'utf8',
    });
    assert.equal(status, expectedStatus, stdout + stderr);
    return stdout + stderr;
  }
  run(`${PROJECT}; release sim/seeds; commit`);
  const continued = run('git clone -q first second; cd second; release sim/seeds sim/remotes; commit');
  assert.match(continued, /Jobs to run: 1\..*\npassed +sim\/remotes/);

  const faults = run('cd second; release --verify', 1);
  assert.match(faults, /sim\/self-heal has not passed/);
  assert.doesNotMatch(faults, /sim\/seeds|sim\/remotes|has changed/);

  run('cd second; git tag tested; touch correction; commit');
  assert.match(run('cd second; release --list sim/seeds'), /^open/);
  run('cd second; release --carry tested --because harmless sim/seeds; commit; git clone -q . ../third');
  run('cd third; release --carry tested --because harmless sim/remotes');
  assert.match(run('cd third; release --list sim/seeds sim/remotes'), /^carried.*\ncarried/);
});
