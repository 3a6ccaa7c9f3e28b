/** `crm resource retry` after the repair of a service that may hold data. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';

const DATABASE = 'primitive db ocf:heartbeat:mysql op monitor interval=10s\nlocation home db 100: n2';

for (const command of ['retry db', 'cleanup db'])
  test(`"${command}" tries each node once, the preferred one first`, () => {
    const cluster = new HealingCluster(DATABASE);
    const repair = cluster.bringDown('db');
    const [{ since }] = cluster.notes.retries;
    cluster.run(70_000);
    cluster.change(command);
    assert.deepEqual(cluster.record(60_000, /^start db/), ['start db n2', 'start db n3', 'start db n1']);
    // A stop by hand counts only within its outage.
    assert.partialDeepStrictEqual(cluster.notes.retries, [{ state: 'held', since }]);
    repair();
    cluster.inject({ service: 'db', nodes: ['n2', 'n3'] });
    cluster.change(command);
    cluster.run(10_000);
    assert.deepEqual(cluster.locate('db'), ['n1']);
  });

test('a request interrupts no running member of the group', () => {
  const cluster = new HealingCluster(
    `${DATABASE}\nprimitive files ocf:heartbeat:Filesystem\ngroup shop files db`,
  );
  cluster.bringDown('db')();
  const [node] = cluster.locate('files');
  cluster.change('retry shop');
  assert.deepEqual(cluster.record(10_000, /^st\w+ (db|files)/), [`start db ${node}`]);
});
