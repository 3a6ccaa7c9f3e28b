import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { SecretStore } from './secret-store.ts';

const folder = mkdtempSync(join(tmpdir(), 'secrets-'));
after(() => rmSync(folder, { recursive: true, force: true }));
const store = new SecretStore(join(folder, 'secrets'));

test('parameters with lrm:// get their values from the store', async () => {
  store.write({ resource: 'db', parameter: 'password' }, 'x y');
  const parameters = { password: 'lrm://', user: 'me' };
  for (const resource of ['db', 'db:1'])
    assert.deepEqual(await store.resolve(resource, parameters), {
      ok: true,
      parameters: { password: 'x y', user: 'me' },
    });
  assert.equal(statSync(store.pathOf({ resource: 'db', parameter: 'password' })).mode & 0o777, 0o600);
});

test('a value keeps the blanks and line breaks at its end', () => {
  const name = { resource: 'web', parameter: 'env-KEY' };
  for (const value of ['a\n', 'a \r\n\n', ' ', '']) {
    store.write(name, value);
    assert.deepEqual(store.read(name), { ok: true, value });
  }
});

test('blanks at the end of a file are no part of the value if its digest lacks them', () => {
  const name = { resource: 'web', parameter: 'passwd' };
  store.write(name, 'a');
  writeFileSync(store.pathOf(name), 'a \r\n\n');
  assert.deepEqual(store.read(name), { ok: true, value: 'a' });
});

test('a missing or changed value is refused, and the message names the file', async () => {
  const path = store.pathOf({ resource: 'db', parameter: 'password' });
  writeFileSync(path, 'other');
  const changed = await store.resolve('db', { password: 'lrm://' });
  assert.ok(!changed.ok && changed.message.includes(`${path} does not fit its digest`));
  store.delete({ resource: 'db', parameter: 'password' });
  const missing = await store.resolve('db', { password: 'lrm://' });
  assert.ok(!missing.ok && missing.message.includes(`${path} cannot be read`));
});

test('a parameter name cannot select a file in another folder', async () => {
  store.write({ resource: 'web', parameter: 'key' }, 'k');
  assert.equal((await store.resolve('db', { '../web/key': 'lrm://' })).ok, false);
});
