import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCopy, onFirstTimeline } from '../../test/support/hosts/fake-postgresql.ts';
import type { Report } from '../core/replication/decision.ts';
import { Cluster } from './cluster.ts';
import { moveMark } from './reports.ts';

const STANDBY: Report = { node: 'a', state: 'standby', position: onFirstTimeline(256) };

test('neither a trial with a CIB file nor a copy with a full disk writes a mark', context => {
  const db = createCopy(context);
  const cluster = new Cluster({ request: assert.fail, resource: 'db', node: 'a', isFile: true });
  moveMark({ ...db.context, cluster }, STANDBY, onFirstTimeline(9));
  db.freeBytes = 0;
  assert.equal(moveMark(db.context, STANDBY, onFirstTimeline(9)).mark?.lsn, 9);
  assert.equal(db.read('side/mark'), undefined);
});
