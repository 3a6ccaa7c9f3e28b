import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeDatabase } from '../../test/support/hosts/fake-postgresql.ts';
import { includePointer, prepareHandStart } from './hand-start.ts';
import { readSettingsFile } from './settings-file.ts';

test('postgresql.conf has the awaited standby only while the agent runs the primary', context => {
  const db = new FakeDatabase(context);
  const read = () => Object.fromEntries(readSettingsFile(db.locate('data/postgresql.conf')));
  db.write('data/postgresql.conf', 'listen_addresses = own');
  db.write('data/pg_stat_tmp/other', '');
  for (let i = 0; i < 2; i += 1) includePointer(db.context.instance);
  assert.equal(db.read('data/postgresql.conf').split('\n').length, 2);
  prepareHandStart(db.context, '"b"');
  assert.partialDeepStrictEqual(read(), { listen_addresses: 'own', synchronous_standby_names: '"b"' });
  db.context.run.clear();
  assert.deepEqual(read(), { listen_addresses: 'own' });
});
