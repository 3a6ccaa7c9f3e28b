import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createHost, FAILING_UNITS } from '../../../../test/support/hosts/script-host.ts';
import { parseEnvironmentFile } from '../../../system/systemd/environment-file.ts';
import { REMOTE_SCRIPTS } from './remote.ts';

test('other accounts cannot read the key of a remote node, and it stays until its daemon has stopped', context => {
  const key = '/etc/pacemaker/authkey';
  const { run, read, readMode } = createHost(context, { [key]: 'old' });
  run(REMOTE_SCRIPTS['write-remote-key']({ path: key, key: btoa('new') }));
  assert.equal(readMode(key), 0o640);
  run(REMOTE_SCRIPTS['disable-remote']({ path: key }), FAILING_UNITS);
  assert.equal(read(key), 'new');
  run(REMOTE_SCRIPTS['disable-remote']({ path: key }));
  assert.equal(read(key), undefined);
});

test('the settings of the daemons come from both files, and a missing one is empty', context => {
  const read = files =>
    parseEnvironmentFile(createHost(context, files).run(REMOTE_SCRIPTS['read-settings']()).stdout);
  assert.deepEqual(read({}), {});
  assert.deepEqual(read({ '/etc/default/pacemaker': 'A=1\nB=1', '/etc/sysconfig/pacemaker': 'B=2' }), {
    A: '1',
    B: '2',
  });
});
