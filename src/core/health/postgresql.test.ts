import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeCopyProblems, readCopies } from '../../../test/support/clusters/paper-copies.ts';

for (const [attributes, expected] of [
  [
    'db-state=standby db-used-up-connections=97',
    /^attention shop on n2 refuses new clients: its 97 connections/,
  ],
  [
    'db-state=standby db-refused-settings="no library"',
    /^attention shop on n2 keeps its former settings: no library/,
  ],
  [
    'db-state=standby db-untried-settings="ssl, ssl_key_file"',
    /^attention shop has untried settings: ssl, ssl_key_file/,
  ],
  ['db-state="primary: the disk of its WAL does not answer"', /^failed shop on n2 cannot commit/],
  [
    'db-state="conflict: it was promoted by hand"',
    /restore id=shop primary=n2 step=finish.*id=shop replace=n2/,
  ],
  ['db-state=standby db-wal-archiver="failing: 3 times"', /^attention .* does not archive its WAL: 3 times/],
  ['db-state=standby db-wal-archiver="stalled: a file waits"', /^attention .* does not archive/],
  ['db-wal-archive="pending: 2 files"', /^attention .* has a hole \(n2\): 2 files/],
  ['db-wal-archive="forked: timeline 7"', /^attention .* wrong timeline .*resource restart shop/],
  ['db-wal-archive="lost: take a backup"', /^attention .* permanent hole .*take a backup/],
  ['db-state=standby db-wal-slots="held: feed"', /^note .* slots behind on n2: feed/],
  ['db-state=standby db-wal-slots="left: feed is gone"', /^attention shop on n2: feed is gone/],
] as const)
  test(`the health of a copy with ${attributes}`, () =>
    assert.match(describeCopyProblems(readCopies('PostgreSQL', attributes)), expected));
