import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { startStandby } from '../../test/support/hosts/fake-postgresql.ts';
import { createSettingsReader } from './configured-settings.ts';

/** `postgres -C` answers with `from-file`, and the server with `answer`. */
async function prepare(context: TestContext, answer: object) {
  const db = await startStandby(context);
  const { instance } = db.context;
  const files = [join(instance.configuration, 'postgresql.conf')];
  db.write('defaults', JSON.stringify({ files, hasError: false, values: { fsync: 'on' }, ...answer }));
  db.setProgram('psql', 'echo query >>calls; cat defaults');
  db.setProgram('postgres', 'echo "$2" >>calls; echo from-file');
  return { db, read: createSettingsReader(instance) };
}

test('only a setting of the files costs a run of postgres, and only once', async context => {
  const { db, read } = await prepare(context, {});
  assert.deepEqual(['fsync', 'port', 'port', 'fsync'].map(read), ['on', 'from-file', 'from-file', 'on']);
  assert.equal(db.read('calls'), 'query\nport');
});

test('no default counts if a file has an error', async context => {
  const { read } = await prepare(context, { hasError: true });
  assert.equal(read('fsync'), 'from-file');
});

test('no default counts if the server has other files', async context => {
  const { read } = await prepare(context, { files: ['/srv/other.conf'] });
  assert.equal(read('fsync'), 'from-file');
});

test('a hung server leaves each setting to postgres', async context => {
  const { db, read } = await prepare(context, {});
  db.isSilent = true;
  assert.equal(read('fsync'), 'from-file');
});
