import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { test } from 'node:test';
import { FakeDatabase } from '../../test/support/hosts/fake-postgresql.ts';
import { listMisreadLines, readServerEnvironment, saveVariables, selectUnsaved } from './environment.ts';

test('saved variables return unchanged, and only their account can read them', context => {
  const db = new FakeDatabase(context);
  const KEY = "it's\na \\n #secret";
  saveVariables(db.context.instance, { KEY });
  saveVariables(db.context.instance, { EMPTY: '' });
  assert.deepEqual(readServerEnvironment(db.context.instance), { KEY, EMPTY: '' });
  assert.deepEqual(listMisreadLines(db.context.instance), []);
  assert.equal(statSync(db.locate('side/environment')).mode & 0o777, 0o600);
});

test("Debian's file stays the place of its variables, and those of a login are not saved", context => {
  const db = new FakeDatabase(context);
  const instance = { ...db.context.instance, debianName: '15-main' };
  db.write('side/environment', "KEY = 'old'");
  db.write('data/environment', "KEY = 'new'\nno.name = 1");
  assert.deepEqual(readServerEnvironment(instance), { KEY: 'new' });
  const running = { KEY: 'old', SSH_TTY: '1', NOTIFY_SOCKET: '/run', PGBACKREST_STANZA: 'shop' };
  assert.deepEqual(selectUnsaved(instance, running), { PGBACKREST_STANZA: 'shop' });
});

for (const [line, isWhole] of [
  ["KEY = 'a2V5==' # of the store", true],
  ['PREFIX=s3://backups/shop\r', true],
  ["EMPTY=''", true],
  ['  # KEY="old"', true],
  ['KEY=a2V5==', false],
  ['PREFIX="s3://backups"', false],
  ['OPTIONS=-a -b', false],
  ['KEY=abc#def', false],
  ["KEY='a\\b'", false],
  ["KEY='open", false],
  ['export KEY=1', false],
  ['EMPTY=', false],
] as const)
  test(`the line ${JSON.stringify(line)} is ${isWhole ? 'read whole' : 'named by its place'}`, context => {
    const db = new FakeDatabase(context);
    const files = ['side/environment', 'data/environment'];
    for (const file of files) db.write(file, `FIRST=1\n${line}\n`);
    assert.deepEqual(
      listMisreadLines({ ...db.context.instance, debianName: '15-main' }),
      isWhole ? [] : files.map(file => `${db.locate(file)}, line 2`),
    );
  });
