/** `bin/launch` in an installation whose programs are a small script. */
import assert from 'node:assert/strict';
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createTestFolder } from '../src/testing/test-folder.ts';

const ROOT = join(import.meta.dirname, '..');

/** Sends itself the signals in its arguments. */
const PROGRAM = `for (const signal of process.argv.slice(2)) process.kill(process.pid, signal);
setTimeout(() => console.log(require('node:inspector').url() ?? 'no debugger'), 100);`;

function launch(
  context: TestContext,
  [command, ...words]: readonly string[],
  variables: Readonly<Record<string, string>> = {},
): SpawnSyncReturns<string> {
  const folder = join(createTestFolder(context), 'with blank');
  mkdirSync(join(folder, 'dist'), { recursive: true });
  cpSync(join(ROOT, 'bin/launch'), join(folder, 'bin/launch'));
  for (const name of ['scripts', 'node_modules']) symlinkSync(join(ROOT, name), join(folder, name));
  writeFileSync(join(folder, `dist/${command}.cjs`), PROGRAM);
  return spawnSync('with blank/bin/launch', [command, ...words], {
    cwd: join(folder, '..'),
    env: { PATH: process.env.PATH, ...variables },
    encoding: 'utf8',
  });
}

for (const daemon of ['pacemakerd', 'pacemaker-execd', 'pacemaker-remoted', 'pacemaker-web']) {
  test(`from its first line on, ${daemon} survives the diagnostic signals`, context => {
    const { stdout, stderr } = launch(context, [
      daemon,
      'SIGUSR1',
      'SIGUSR2',
      'SIGTRAP',
      'SIGHUP',
      'SIGPIPE',
    ]);
    assert.equal(stdout + stderr, 'no debugger\n');
  });
}

test('SIGUSR1 opens no debugger in a tool, and SIGHUP ends it', context => {
  const { stdout, stderr } = launch(context, ['crm', 'SIGUSR1']);
  assert.equal(stdout + stderr, 'no debugger\n');
  assert.equal(launch(context, ['crm_mon', 'SIGHUP']).signal, 'SIGHUP');
});

test('the variables for other applications of Node.js have no effect', context => {
  const folder = createTestFolder(context);
  const { stdout, stderr } = launch(context, ['crm_mon'], {
    NODE_OPTIONS: '--inspect=127.0.0.1:0',
    NODE_DEBUG: 'module',
    NODE_V8_COVERAGE: folder,
    NODE_COMPILE_CACHE: folder,
  });
  assert.equal(stdout + stderr, 'no debugger\n');
  assert.deepEqual(readdirSync(folder), []);
});
