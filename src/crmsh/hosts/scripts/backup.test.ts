import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createHost, OLD_NODE } from '../../../../test/support/hosts/script-host.ts';
import { BACKUP_SCRIPTS } from './backup.ts';

test('a backup needs root and each file, and leaves out the keys of a quorum server', context => {
  const { run } = createHost(context, { ...OLD_NODE, '/etc/corosync/qnetd/key': '', '/var/tls/hostkey': '' });
  const [save, asRoot] = [
    BACKUP_SCRIPTS['save-files']({ keyFiles: ['/var/tls/hostkey'] }),
    'id() { echo 0; }',
  ];
  assert.deepEqual(run(save, asRoot).stdout.match(/\w*key$/gm), ['authkey', 'hostkey']);
  assert.match(run(save, 'id() { echo 1000; }').stderr, /only root/);
  assert.equal(run(save, `${asRoot}; base64() { false; }`).status, 1);
});
