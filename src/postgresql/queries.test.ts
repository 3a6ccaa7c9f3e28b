import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createIdleSlot, startStandby } from '../../test/support/hosts/fake-postgresql.ts';
import { dropCopySlots, readServerFacts } from './queries.ts';

test("the agent drops neither a person's replication slot nor that of a running copy", async context => {
  const db = await startStandby(context);
  db.setFacts({ idleSlots: ['backup', 'pacemaker_copy_b', 'pacemaker_copy_c'].map(createIdleSlot) });
  const facts = readServerFacts(db.context.instance);
  db.setProgram('psql', 'cat >>statements');
  dropCopySlots(db.context.instance, facts, ['b']);
  assert.deepEqual(db.read('statements')?.match(/'\w+'/g), ["'pacemaker_copy_c'"]);
});
