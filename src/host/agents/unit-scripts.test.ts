import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { after, test } from 'node:test';
import { readUnitScripts } from './unit-scripts.ts';

const folder = mkdtempSync(`${tmpdir()}/unit-scripts-`);
after(() => rmSync(folder, { recursive: true }));
const readAll = (line, timeoutMs = 60_000) =>
  readUnitScripts([{ program: line.split(' ')[0], line }], AbortSignal.timeout(timeoutMs), [folder]);
const read = async (line, timeoutMs?) => (await readAll(line, timeoutMs)).texts.join('');

for (const [title, command, text, expected] of [
  ['a script is read without its comments', '', '#!/bin/bash\n # a note\nmount /srv', 'mount /srv'],
  ['a script of a shell needs no first line', '/bin/sh -e ', 'mount /srv', 'mount /srv'],
  ['a program in another language is not read', '', '#!/usr/bin/python3\nmount = 1', ''],
  ['a binary is not read', '/bin/sh -c exec ', '\x7fELF mount', ''],
  ['the argument of another program is not read', '/missing ', '#!/bin/sh\nmount /srv', ''],
])
  test(title, async () => {
    writeFileSync(`${folder}/run`, text);
    assert.equal((await read(`${command}${folder}/run`)).trim(), expected);
  });

test('a file that hangs does not count as empty', async () => {
  execFileSync('mkfifo', [`${folder}/pipe`]);
  await assert.rejects(read(`${folder}/pipe`, 300), { name: 'TimeoutError' });
});

for (const [call, isRead] of [
  [`${folder}/helper`, true],
  [`[ -e /x ] && exec ${folder}/helper up`, true],
  [`if ! DISK=a sudo -n ${folder}/helper; then exit 1; fi`, true],
  [`state=$(${folder}/helper)`, true],
  [`bash -e ${folder}/helper`, true],
  ['. "$(dirname "$0")/helper"', true],
  ['source $HOME/lib/helper', true],
  ['./helper', true],
  ['helper up', true],
  ['TOOL=inner.sh; $TOOL', true],
  [`flock /run/lock ${folder}/inner.sh`, true],
  [`cat ${folder}/helper`, false],
  [`# ${folder}/helper`, false],
])
  test(`the script behind "${call.replace(folder, '')}" is ${isRead ? '' : 'not '}read`, async () => {
    writeFileSync(`${folder}/run`, `#!/bin/sh\n${call}\n`);
    writeFileSync(`${folder}/helper`, '#!/bin/sh\n./inner.sh\n./run\n');
    writeFileSync(`${folder}/inner.sh`, 'mount /srv\n');
    assert.equal((await read(`${folder}/run`)).includes('mount /srv'), isRead);
  });

test('each command in the line of a shell is read', async () => {
  writeFileSync(`${folder}/helper`, '#!/bin/sh\nmount /srv\n');
  assert.match(await read(`/bin/sh -c /bin/true && ${folder}/helper`), /mount/);
});

test('a script with too many calls is incomplete', async () => {
  const calls = Array.from({ length: 50 }, (_, i) => `./step-${i}`);
  writeFileSync(`${folder}/run`, `#!/bin/sh\n${calls.join('\n')}`);
  assert.equal((await readAll(`${folder}/run`)).isComplete, false);
});

for (const [title, path, isComplete] of [
  // The kernel refuses these reads to root, too.
  ['is refused', '/proc/sys/vm/drop_caches', false],
  ['has a read error', '/proc/self/mem', false],
  ['has a rare error', '/proc/self/ns/pid', false],
  ['is missing', './missing', true],
  ['is below a file', './run/missing', true],
  ['has too long a name', `./${'x'.repeat(300)}`, true],
  ['is a folder', folder, true],
])
  test(`the scripts are ${isComplete ? '' : 'in'}complete if a called file ${title}`, async () => {
    writeFileSync(`${folder}/run`, `#!/bin/sh\n${path}\n`);
    assert.equal((await readAll(`${folder}/run`)).isComplete, isComplete);
  });
