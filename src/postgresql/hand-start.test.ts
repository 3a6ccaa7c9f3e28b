import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeDatabase } from '../../test/support/hosts/fake-postgresql.ts';
import { ACTIONS } from './actions.ts';
import { includeRoleFile, saveRole } from './hand-start.ts';
import { readSettingsFile } from './settings-file.ts';

test('postgresql.conf has the awaited standby after a reboot, but not after a stop by the agent', async context => {
  const db = new FakeDatabase(context);
  const read = () => Object.fromEntries(readSettingsFile(db.locate('data/postgresql.conf')));
  db.write('data/postgresql.conf', 'listen_addresses = own');
  db.write('data/pg_stat_tmp/other', '');
  for (let i = 0; i < 2; i += 1) includeRoleFile(db.context.instance);
  assert.equal(db.read('data/postgresql.conf').split('\n').length, 2);
  saveRole(db.context.instance, { synchronous_standby_names: '"b"' });
  db.context.run.clear();
  assert.partialDeepStrictEqual(read(), { listen_addresses: 'own', synchronous_standby_names: '"b"' });
  await ACTIONS.stop(db.context);
  assert.deepEqual(read(), { listen_addresses: 'own' });
});

for (const [line, isAdded] of [
  ["#include_if_exists = 'pg_stat_tmp/pacemaker.conf'", true],
  ["include_if_exists './pg_stat_tmp/pacemaker.conf' # from the template", false],
] as const)
  test(`the set-up adds ${isAdded ? 'its' : 'no'} line before "${line}"`, context => {
    const db = new FakeDatabase(context);
    db.write('data/postgresql.conf', `${line}\n`);
    includeRoleFile(db.context.instance);
    assert.equal(db.read('data/postgresql.conf') !== line, isAdded);
  });
