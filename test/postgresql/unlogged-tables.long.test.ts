import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listUnloggedTables } from '../../src/postgresql/unlogged-tables.ts';
import { createSite, REQUIRES_POSTGRESQL } from './site.ts';

test('only the unlogged tables with rows are named', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a']);
  const [a] = site.hosts;
  a.sql(`CREATE UNLOGGED TABLE unused (id int PRIMARY KEY);
    CREATE UNLOGGED TABLE cleared AS SELECT 1 AS id;
    DELETE FROM cleared;
    CREATE UNLOGGED TABLE "Ann's baskets" AS SELECT 1 AS id;`);
  assert.deepEqual(listUnloggedTables(a.instance), [`postgres.public."Ann's baskets"`]);

  await site.monitorUntil(() => JSON.parse(a.attributes.get('db-report') ?? '').mayHaveUnloggedRows);
});
