import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chownSync, existsSync, globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { shareWithRoot } from './root-access.ts';

const [SERVER, MEMBER, GROUP, CLIENT_PID] = [60001, 60002, 60003, 7];
const isPossible =
  process.getuid?.() === 0 &&
  existsSync('/usr/bin/setpriv') &&
  globSync('/usr/lib{64,/*}/libqb.so.100').length > 0;

test('root without capabilities can write to its connection, and a member of the group cannot', {
  skip: !isPossible && 'it needs root, setpriv and libqb',
}, context => {
  const folder = mkdtempSync(`/dev/shm/qb-${process.pid}-${CLIENT_PID}-`);
  context.after(() => rmSync(folder, { recursive: true }));
  assert.equal(shareWithRoot(CLIENT_PID), true);
  const file = join(folder, 'request');
  writeFileSync(file, '', { mode: 0o660 });
  for (const path of [folder, file]) chownSync(path, SERVER, GROUP);
  const canWrite = (...account: readonly string[]): boolean =>
    spawnSync('setpriv', [...account, 'tee', file]).status === 0;
  assert.equal(canWrite('--bounding-set=-all', '--inh-caps=-all'), true);
  assert.equal(canWrite(`--reuid=${MEMBER}`, `--regid=${GROUP}`, '--clear-groups'), false);
});

test('without the folder of the connection, nothing counts as shared', () => {
  assert.equal(shareWithRoot(CLIENT_PID + 1), false);
});
