import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCopy, onFirstTimeline } from '../../test/support/hosts/fake-postgresql.ts';
import { holds } from '../core/replication/position.ts';
import { readMark } from './data-folder.ts';

test('no copy holds a mark with impossible numbers', context => {
  const db = createCopy(context);
  for (const change of [{ lsn: -1 }, { lsn: -1, timeline: { id: 0, begin: 0 } }]) {
    db.write('side/mark', JSON.stringify({ ...onFirstTimeline(1), ...change }));
    assert.equal(holds(onFirstTimeline(256), readMark(db.context.instance)), false);
  }
});
