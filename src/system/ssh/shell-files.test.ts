import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { formatShellCall, readShellFile } from './shell-files.ts';

const SOURCE = join(import.meta.dirname, '../..');
const FILES = globSync('**/*.sh', { cwd: SOURCE });

test('shellcheck accepts all scripts for hosts', {
  skip: spawnSync('shellcheck', ['--version']).status !== 0 && 'needs shellcheck',
}, () => {
  assert.ok(FILES.length > 40);
  const options = ['--shell=sh', '--external-sources', '--source-path=SCRIPTDIR', '--format=gcc'];
  const { status, stdout, stderr } = spawnSync('shellcheck', [...options, ...FILES], {
    cwd: SOURCE,
    encoding: 'utf8',
  });
  assert.equal(stdout + stderr, '');
  assert.equal(status, 0);
});

test('a script that a host gets needs no other file of the project', () => {
  for (const file of FILES) assert.doesNotMatch(readShellFile(file), /^\s*\. \.\S+\.sh/m, file);
});

test('no script relies on the GNU forms of timeout and sync', () => {
  // uutils kills only the first process, and flushes all file systems. See system/time-limit.ts.
  for (const file of FILES)
    assert.doesNotMatch(readShellFile(file), /\btimeout -[sk] |(?<!-)\bsync (?!-[df] )/, file);
});

test('each script is used, and each one that is named exists', () => {
  const texts = [...globSync('**/*.ts', { cwd: SOURCE }), ...FILES]
    .filter(file => !file.endsWith('.test.ts'))
    .map(file => readFileSync(join(SOURCE, file), 'utf8'));
  const named = texts
    .flatMap(text => [
      ...text.matchAll(
        /(?:read|call)Script\(\s*'([\w-]+)'|(?:(?:readShellFile|formatShellCall)\(\s*'|^\. \.)\S*\/([\w-]+)\.sh/gm,
      ),
    ])
    .map(([, inFolder, byPath]) => inFolder ?? byPath);
  assert.deepEqual(new Set(named), new Set(FILES.map(file => file.replace(/.*\/|\.sh$/g, ''))));
});

test('a value arrives as it is', () => {
  const value = `it's "$HOME" \`id\` $& \n# *`;
  const [call] = formatShellCall('system/ssh/replace-file.sh', value, '').split('\nreplace_file');
  assert.equal(
    spawnSync('sh', ['-c', `${call}\nprintf '%s|' "$@"`], { encoding: 'utf8' }).stdout,
    `${value}||`,
  );
});
