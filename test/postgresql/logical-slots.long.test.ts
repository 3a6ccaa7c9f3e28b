import { test } from 'node:test';
import { createSite, REQUIRES_POSTGRESQL } from './site.ts';

test(
  'the primary publishes its logical slots, but no invalidated one',
  REQUIRES_POSTGRESQL,
  async context => {
    const site = await createSite(context, ['a'], site => {
      site.settings = 'wal_level = logical\nmax_slot_wal_keep_size = 1MB\nwal_keep_size = 0';
    });
    const [a] = site.hosts;
    a.sql("SELECT pg_create_logical_replication_slot('outdated', 'pgoutput')");
    await site.monitorUntil(() => a.attributes.get('db-wal-slots') === 'held: outdated');

    a.sql(`${'INSERT INTO t VALUES (1); SELECT pg_switch_wal();'.repeat(4)} CHECKPOINT;`);
    a.sql("SELECT pg_create_logical_replication_slot('feed', 'pgoutput')");
    await site.monitorUntil(() => a.attributes.get('db-wal-slots') === 'held: feed');
  },
);
