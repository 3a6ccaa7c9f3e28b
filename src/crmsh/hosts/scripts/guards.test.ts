/** The conditions in the scripts for hosts. The fake hosts read no script, so a real shell runs them here. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createTestFolder } from '../../../../test/support/hosts/test-folder.ts';
import { COROSYNC_CONF } from '../../../planning/procedures/setup/operations.ts';
import type { Script } from '../../../system/ssh/host-command.ts';
import { BACKUP_SCRIPTS } from './backup.ts';
import { CIB_SCRIPTS } from './cib.ts';
import { COROSYNC_SCRIPTS, STATUS_BUSY } from './corosync.ts';
import { DRILL_SCRIPTS } from './drill.ts';
import { AUTHKEY, NODE_SCRIPTS } from './nodes.ts';
import { CERTIFICATE_FOLDER, DEVICE_SCRIPTS } from './quorum-device.ts';
import { REMOTE_SCRIPTS } from './remote.ts';
import { SBD_SCRIPTS } from './sbd.ts';

/** No other program is in the path. A test defines the rest as functions. */
const PROGRAMS =
  'base64 cat chmod date dirname find flock grep head ls mkdir mv rm sed sort stat tail tar touch tr uniq wc'.split(
    ' ',
  );
const FUNCTIONS = 'systemctl() { :; }; sync() { :; }; chown() { :; }';
const FAILING_UNITS = 'systemctl() { return 1; }';

/** Its /etc, /run and /var are in a folder of the test. */
function createHost(context: TestContext, files: Readonly<Record<string, string>> = {}) {
  const root = createTestFolder(context);
  mkdirSync(`${root}/bin`);
  for (const name of PROGRAMS)
    symlinkSync(existsSync(`/usr/bin/${name}`) ? `/usr/bin/${name}` : `/bin/${name}`, `${root}/bin/${name}`);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, text);
  }
  return {
    root,
    read: (path: string) => (existsSync(root + path) ? readFileSync(root + path, 'utf8') : undefined),
    readMode: (path: string) => statSync(root + path).mode & 0o777,
    run: ({ script, input = '' }: Script, functions = '') =>
      spawnSync(
        '/bin/sh',
        ['-c', `${FUNCTIONS}\n${functions}\n${script.replace(/\/(?:etc|run|var)\//g, '.$&')}`],
        {
          cwd: root,
          env: { PATH: `${root}/bin` },
          input,
          encoding: 'utf8',
        },
      ),
  };
}

const EMPTY_DISK = { '/disk': '\0'.repeat(512) };
const checkDisk = (keepsHeader: boolean) => SBD_SCRIPTS['check-disk']({ disk: 'disk', keepsHeader });
const blkid = (body: string) => `blkid() { ${body}; }`;

for (const [title, functions, refusal] of [
  ['an empty disk', blkid('return 2')],
  ['an empty partition', blkid('echo disk: PART_ENTRY_TYPE=0x83')],
  ['a file system', blkid('echo disk: TYPE=ext4'), /contains other data/],
  ['a partition table', blkid('echo disk: PTTYPE=gpt'), /contains other data/],
  ['a disk with the signatures of two file systems', blkid('return 8'), /contains other data/],
  ['a disk on a host without blkid', '', /blkid has failed/],
  ['a disk for which blkid fails', blkid('return 4'), /blkid has failed/],
  ['a disk that cannot be read', `${blkid('return 2')}; head() { return 1; }`, /cannot be read/],
] as const)
  test(`sbd ${refusal ? 'must not' : 'may'} overwrite ${title}`, context => {
    const { status, stderr } = createHost(context, EMPTY_DISK).run(checkDisk(false), functions);
    assert.equal(status, refusal ? 1 : 0);
    assert.match(stderr, refusal ?? /^$/);
  });

test('a restore does not overwrite the header of sbd, also if sbd fails to read it', context => {
  const functions = `${blkid('return 2')}; sbd() { return 1; }`;
  const { run } = createHost(context, { '/disk': 'SBD_SBD_\x02' });
  assert.match(run(checkDisk(true), functions).stderr, /has a header/);
  assert.equal(run(checkDisk(false), functions).status, 0);
  assert.equal(createHost(context, EMPTY_DISK).run(checkDisk(true), functions).status, 0);
});

test('sbd needs its programs, a watchdog and block devices', context => {
  const { run } = createHost(context, { '/file': '' });
  const check = (watchdog: string, disks: readonly string[], functions = 'sbd() { :; }') =>
    run(SBD_SCRIPTS['check-sbd']({ watchdog, disks }), functions).stderr;
  assert.equal(check('/dev/null', []), '');
  assert.match(check('/dev/null', [], ''), /sbd is not installed/);
  assert.match(check('file', []), /no watchdog/);
  assert.match(check('/dev/null', ['file']), /not a block device/);
  const withDisks = 'sbd() { :; }; test() { [ "$1" = -b ] || [ "$@" ]; }';
  assert.match(check('/dev/null', ['file'], withDisks), /fence_sbd is not installed/);
  assert.match(check('/dev/null', ['file', 'file'], `${withDisks}; fence_sbd() { :; }`), /the same disk/);
});

const CIB = '/var/lib/pacemaker/cib/cib.xml';
const OLD_NODE = { [CIB]: 'old', [COROSYNC_CONF]: 'old', [AUTHKEY]: 'old' };
const INSTALLATION = NODE_SCRIPTS['install-node']({
  files: { configuration: 'key: secret', authkey: btoa('new') },
});

test('an installation keeps the files of the earlier cluster, and only root can read the new keys', context => {
  const { run, read, readMode } = createHost(context, OLD_NODE);
  const folder = run(INSTALLATION).stdout.trim();
  for (const name of ['cib.xml', 'corosync.conf', 'authkey']) assert.equal(read(`/${folder}/${name}`), 'old');
  assert.equal(readMode(`/${folder}`), 0o750);
  assert.equal(readMode(AUTHKEY), 0o400);
  assert.equal(readMode(COROSYNC_CONF), 0o600);
});

for (const [title, script, functions] of [
  ['its input is cut off', { ...INSTALLATION, input: INSTALLATION.input.slice(0, -1) }, ''],
  ['the earlier cluster does not stop', INSTALLATION, FAILING_UNITS],
  [
    'the earlier CIB cannot be kept',
    INSTALLATION,
    'mv() { case $1 in *cib.xml) false ;; *) command mv "$@" ;; esac; }',
  ],
] as const)
  test(`an installation changes no file if ${title}`, context => {
    const { run, read } = createHost(context, OLD_NODE);
    assert.equal(run(script, functions).status, 1);
    for (const path of Object.keys(OLD_NODE)) assert.equal(read(path), 'old');
  });

test('only its owner or its expiry ends the lock of corosync.conf', context => {
  const { run, root } = createHost(context, { '/run/crm-corosync.lock': '' });
  const lock = (verb: 'take' | 'renew' | 'release', owner: string) =>
    run(COROSYNC_SCRIPTS.lock({ verb, owner })).status;
  assert.equal(lock('take', 'ann'), 0);
  lock('release', 'bob');
  assert.equal(lock('take', 'bob'), STATUS_BUSY);
  utimesSync(`${root}/run/crm-corosync.lock`, 0, 0);
  lock('renew', 'bob');
  assert.equal(lock('take', 'bob'), 0);
});

test('other accounts cannot read the key of a remote node, and it stays until its daemon has stopped', context => {
  const key = '/etc/pacemaker/authkey';
  const { run, read, readMode } = createHost(context, { [key]: 'old' });
  run(REMOTE_SCRIPTS['write-remote-key']({ key: btoa('new') }));
  assert.equal(readMode(key), 0o640);
  run(REMOTE_SCRIPTS['disable-remote'](), FAILING_UNITS);
  assert.equal(read(key), 'new');
  run(REMOTE_SCRIPTS['disable-remote']());
  assert.equal(read(key), undefined);
});

test('the certificates of a quorum device outlast a damaged archive and a failed stop', context => {
  const path = `${CERTIFICATE_FOLDER}/key`;
  const { run, read } = createHost(context, { [path]: 'old' });
  run(DEVICE_SCRIPTS['install-certificates']({ archive: btoa('damaged') }));
  run(DEVICE_SCRIPTS['remove-device-client'](), FAILING_UNITS);
  assert.equal(read(path), 'old');
});

test('the maintenance does not end after an edit that has failed', context => {
  const edits = [{ kind: 'settle' }, { kind: 'property', name: 'maintenance-mode' }] as const;
  const functions = 'crm_resource() { return 9; }; crm_attribute() { :; }';
  assert.equal(createHost(context).run(CIB_SCRIPTS['edit-cib']({ edits }), functions).status, 9);
});

test('a drill cuts no link if nothing would end the cut', context => {
  const { run, read } = createHost(context);
  const cut = DRILL_SCRIPTS['cause-fault']({ drill: { kind: 'cut' }, timeoutMs: 1000 });
  assert.match(run(cut, 'nft() { cat >rules; }').stderr, /systemd-run/);
  assert.equal(read('/rules'), undefined);
});

test('a backup needs root and each file, and leaves out the keys of a quorum server', context => {
  const { run } = createHost(context, { ...OLD_NODE, '/etc/corosync/qnetd/key': '' });
  const [save, asRoot] = [BACKUP_SCRIPTS['save-files'](), 'id() { echo 0; }'];
  assert.deepEqual(run(save, asRoot).stdout.match(/\w*key$/gm), ['authkey']);
  assert.match(run(save, 'id() { echo 1000; }').stderr, /only root/);
  assert.equal(run(save, `${asRoot}; base64() { false; }`).status, 1);
});
