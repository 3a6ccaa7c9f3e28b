import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';
import { createCopy, repair } from '../../test/support/hosts/fake-postgresql.ts';
import { describeLostTablespace, listMissingTablespaces, rememberTablespaces } from './tablespaces.ts';

const ROWS = 'data/pg_tblspc/9/PG_15_1/5/123';

test('a tablespace is missing without the folder of its version', context => {
  const db = createCopy(context);
  db.write('data/PG_VERSION', '15\n');
  for (const file of [ROWS, 'data/pg_tblspc/8/PG_14_1/5/rows']) db.write(file, '');
  assert.deepEqual(listMissingTablespaces(db.context.instance), [db.locate('data/pg_tblspc/8')]);
});

for (const [kind, title, files, answer, isRefused] of [
  ['rewind', 'that the primary lacks', [ROWS], 'missing', true],
  ['copy', 'that the primary lacks', [ROWS], 'missing', true],
  ['rewind', 'that the primary has', [ROWS], '', false],
  ['copy', 'that a person has given up', [ROWS, 'side/replace'], 'missing', true],
  ['copy', 'for unlogged tables', [ROWS, `${ROWS}_init`], 'missing', false],
  ['rewind', 'for temporary files', ['data/pg_tblspc/9/PG_15_1/pgsql_tmp/sort'], 'missing', false],
] as const)
  test(`a ${kind} ${isRefused ? 'waits' : 'does not wait'} for a tablespace ${title}`, async context => {
    const db = createCopy(context);
    db.write('data/PG_VERSION', '15\n');
    for (const file of files) db.write(file, '');
    db.write('source', `f\n7|2|\n${answer}`);
    await repair(db, kind);
    assert.equal(
      /b lacks the files of the tablespace/.test(db.context.run.read('progress') ?? ''),
      isRefused,
    );
  });

for (const [title, file, removed, isLost] of [
  ['with a table is lost without its folder', '5/123', '9/PG_15_1', true],
  ['with a temporary table is not lost', '5/t3_123', '9/PG_15_1', false],
  ['that was dropped is not lost', '5/123', '9', false],
] as const)
  test(`a tablespace ${title}`, context => {
    const db = createCopy(context);
    const { instance } = db.context;
    db.write('data/PG_VERSION', '15\n');
    db.write(`data/pg_tblspc/9/PG_15_1/${file}`, '');
    rememberTablespaces(instance);
    assert.equal(describeLostTablespace(instance), undefined);
    rmSync(db.locate(`data/pg_tblspc/${removed}`), { recursive: true });
    rememberTablespaces(instance);
    assert.equal(describeLostTablespace(instance) !== undefined, isLost);
  });
