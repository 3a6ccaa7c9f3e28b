import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, lchownSync, mkdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createTestFolder, NOBODY, REQUIRES_ROOT } from '../../../test/support/hosts/test-folder.ts';
import { prepareFolder } from './privileges.ts';

test('the group loses the permission to write in a folder of the cluster', context => {
  const folder = createTestFolder(context);
  chmodSync(folder, 0o770);
  prepareFolder(folder, statSync(folder));
  assert.equal(statSync(folder).mode & 0o777, 0o750);
});

test("only root's link gives the files behind it to the cluster's account", REQUIRES_ROOT, context => {
  const folder = createTestFolder(context);
  mkdirSync(`${folder}/target`);
  writeFileSync(`${folder}/target/file`, '');
  symlinkSync('target', `${folder}/cib`);
  const prepare = () => prepareFolder(`${folder}/cib`, { uid: NOBODY, gid: NOBODY }, { withFiles: true });
  lchownSync(`${folder}/cib`, NOBODY, NOBODY);
  assert.throws(prepare, /a link that root does not own/);
  assert.equal(statSync(`${folder}/target/file`).uid, 0);
  lchownSync(`${folder}/cib`, 0, 0);
  prepare();
  assert.equal(statSync(`${folder}/target/file`).uid, NOBODY);
});

test(
  'root without capabilities can enter the folder of the sockets, and its group cannot',
  REQUIRES_ROOT,
  context => {
    const folder = createTestFolder(context);
    chmodSync(folder, 0o770);
    const canEnter = (...account: readonly string[]): boolean =>
      spawnSync('setpriv', [...account, 'ls', `${folder}/.`]).status === 0;
    const confinedRoot = ['--bounding-set=-all', '--inh-caps=-all'];
    prepareFolder(folder, { uid: NOBODY, gid: NOBODY });
    assert.equal(canEnter(...confinedRoot), false);
    prepareFolder(folder, { uid: NOBODY, gid: NOBODY }, { admitsRoot: true });
    assert.equal(canEnter(...confinedRoot), true);
    assert.equal(canEnter('--reuid=60002', `--regid=${NOBODY}`, '--clear-groups'), true);
    assert.equal(canEnter('--reuid=60002', '--regid=0', '--clear-groups'), false);
    assert.equal(statSync(folder).mode & 0o777, 0o750);
  },
);

test('a daemon continues without root, and may only kill and reboot', REQUIRES_ROOT, () => {
  const source = `import { dropPrivileges } from '${import.meta.resolve('./privileges.ts')}';
    import { readFileSync } from 'node:fs';
    await dropPrivileges({ uid: ${NOBODY}, gid: ${NOBODY} });
    console.log(readFileSync('/proc/self/status', 'utf8'));`;
  const status = execFileSync(process.execPath, ['--input-type=module', '-e', source], { encoding: 'utf8' });
  for (const ids of ['Uid', 'Gid']) assert.match(status, new RegExp(`^${ids}:(?:\t${NOBODY}){4}$`, 'm'));
  assert.match(status, /^CapPrm:\t0+[04]000[02]0$/m);
});
