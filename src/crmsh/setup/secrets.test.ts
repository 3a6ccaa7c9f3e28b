import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { pathsOf } from '../../core/model/node-paths.ts';
import { SecretStore } from '../../system/secrets/secret-store.ts';
import { runCommand } from '../../system/ssh/run-command.ts';
import { copySecrets } from './secrets.ts';

test('a new node gets the secrets of a member, which only root can read', async t => {
  const root = mkdtempSync(join(tmpdir(), 'secrets-'));
  t.after(() => rmSync(root, { recursive: true }));
  const folderOf = (host: string) => join(root, host, 'secrets');
  const { session, takeErrors } = createTestSession(({ host = '', script, ...command }) =>
    runCommand({ ...command, script: script.replaceAll(pathsOf(undefined).secretFolder, folderOf(host)) }),
  );
  const copy = () => copySecrets(session, { from: { name: 'a', host: 'a' }, to: { name: 'b', host: 'b' } });
  assert.equal((await copy()).kind, 'ok');
  assert.equal(statSync(folderOf('b'), { throwIfNoEntry: false }), undefined);

  const name = { resource: 'db', parameter: 'password' };
  new SecretStore(folderOf('a')).write(name, 'open sesame');
  assert.equal((await copy()).kind, 'ok');
  const store = new SecretStore(folderOf('b'));
  assert.deepEqual(store.read(name), { ok: true, value: 'open sesame' });
  assert.equal(statSync(store.pathOf(name)).mode & 0o077, 0);
  assert.equal(takeErrors(), '');
});
