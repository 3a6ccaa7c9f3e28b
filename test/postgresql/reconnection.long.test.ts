/** A standby that its primary refuses gets to stream again. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fillSegment } from './archive.ts';
import { awaitRows, createSite, type Hosts, listKinds, REQUIRES_POSTGRESQL } from './site.ts';

test('a standby gets a copy if a slow primary has a gap in its WAL', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b']);
  const [a, b] = site.hosts as Hosts;
  // Each connection takes longer than this.
  b.sql("ALTER SYSTEM SET wal_retrieve_retry_interval = '1ms'");
  await b.perform('stop');
  await site.monitorUntil(() => site.recorded === 'a');
  const [, gap] = [1, 2, 3].map(id => fillSegment(a, id));
  a.sql('CHECKPOINT');
  a.shell(`rm data/pg_wal/${gap}`);
  await b.perform('start');
  await site.settle();
  await awaitRows(b, '1 2 3');
  assert.deepEqual(listKinds(b), ['data']);
});

test('a repeated set-up restores the password for the replication', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b']);
  const [a, b] = site.hosts as Hosts;
  a.sql("ALTER ROLE pacemaker_replication PASSWORD 'other'");
  a.sql('SELECT pg_terminate_backend(pid) FROM pg_stat_replication');
  await site.monitorUntil(() => b.state.includes('not connected'));
  await a.install({ hasData: false });
  await site.settle();
});
