import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeCopyProblems, readCopies } from '../../../test/support/clusters/paper-copies.ts';

import { assessProblems } from './assessment.ts';
import { createOverview } from './overview.ts';
import { listLineProblems } from './warning-line.ts';

test('a takeover makes restored data the database', () =>
  assert.match(
    describeCopyProblems(
      readCopies('MariaDB', 'db-state="conflict: it has tables that were restored or created by hand"'),
    ),
    /^failed .*"crm script run mariadb-takeover id=shop primary=n2" makes it the primary.*"crm script run mariadb id=shop replace=n2"/,
  ));

test('a table outside of InnoDB warns and alerts, with one alert for all primaries', () => {
  const status = readCopies(
    'MariaDB',
    'db-state=standby',
    'primary db-unsafe-objects="shop.visits (MyISAM), shop.purge (event)"',
  );
  const text =
    'shop has tables or events that a failover can damage or stop: shop.visits (MyISAM), shop.purge (event)';

  assert.ok(listLineProblems(createOverview(status)).others.includes(text));
  assert.deepEqual(
    assessProblems(status).present.map(({ id, text }) => ({ id, text })),
    [{ id: 'database-copy unsafe-objects shop', text }],
  );
});

test('a pause in the report of such a table does not end its alert at once', () => {
  const id = 'database-copy unsafe-objects shop';
  const { absent } = assessProblems(readCopies('MariaDB', 'db-state=standby'), {
    open: [{ id, subjects: ['shop'] }],
  });
  assert.deepEqual(absent, [{ id, delayMs: 30_000, isIntermittent: true }]);
});

test('a problem leads to the guide of its product', () => {
  const findPage = (product: string) =>
    createOverview(readCopies(product, 'db-state="conflict: newer"')).problems.find(
      ({ kind }) => kind === 'database-copy',
    ).page;
  assert.equal(findPage('MariaDB'), 'operating/mariadb.md#read-the-status');
  assert.equal(findPage('PostgreSQL'), 'operating/replicated-database.md#read-its-state');
});

test('the attributes of PostgreSQL mean nothing for MariaDB, and the other way round', () => {
  const ofPostgresql = 'db-wal-archive="lost: a file" db-untried-settings=ssl db-used-up-connections=97';
  assert.equal(describeCopyProblems(readCopies('MariaDB', `db-state=standby ${ofPostgresql}`)), '');
  assert.equal(
    describeCopyProblems(readCopies('PostgreSQL', 'db-state=standby db-unsafe-objects=visits')),
    '',
  );
});
