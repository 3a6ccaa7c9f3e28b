import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { startServer } from '../../test/support/clusters/simulated-server.ts';
import { listRestartRequests } from '../core/cib/restart-request.ts';
import { listRunningDatabases } from '../core/health/running-databases.ts';
import { PRODUCTS } from '../core/replication/products.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { createCib } from '../playground/example.ts';
import { readCib, SteeredCluster } from '../sim/steered-cluster.ts';

const DATABASE = `node 1: node1
node 2: node2
property stonith-enabled=false
primitive shop-server ocf:pacemaker:PostgreSQL params pgdata=/data
clone shop shop-server meta promotable=true
property shop-record: shop-server_REPL_INFO="system=7 generation=4 primary=node1 standby=node2"
`;

/** Restarts a database whose primary has this report. Returns the reply, and the targets that were stopped. */
async function restartDatabase(context: TestContext, report: object, query = '', product = 'PostgreSQL') {
  const simulation = new SteeredCluster(1, createCib(DATABASE.replace('PostgreSQL', product)));
  simulation.run(60_000);
  const { call, settle } = await startServer(context, simulation);
  const publish = (index: number, name: string, value: string) =>
    simulation.request(simulation.world.node(index), { kind: 'attribute', operation: 'update', name, value });
  publish(0, 'master-shop-server', '100000');
  publish(0, 'shop-server-report', JSON.stringify(report));
  publish(1, 'shop-server-state', 'synchronous standby');
  await settle();

  const node = simulation.world.node(0);
  const [database] = listRunningDatabases(readClusterStatus({ cib: readCib(node), now: node.clock() }), [
    'shop',
  ]);
  assert.equal(database.primary, 'node1');

  const stopped = new Set<string>();
  simulation.observers.add(() => {
    for (const request of listRestartRequests(readCib(node))) stopped.add(request.node ?? 'all copies');
  });
  const reply = await call(`POST changes${query}`, {
    body: { steps: [{ verb: 'restart', subject: 'shop' }] },
  });
  return { reply, stopped: [...stopped] };
}

for (const product of PRODUCTS)
  test(`the restart of a ${product} begins with its synchronous standby`, async context => {
    const { reply, stopped } = await restartDatabase(context, {}, '', product);
    assert.equal(reply.status, 200, JSON.stringify(reply.body));
    assert.deepEqual(stopped, ['node2', 'all copies']);
  });

test('no copy stops while the primary cannot reload its settings', async context => {
  const { reply, stopped } = await restartDatabase(context, { settingsError: 'line 3 of /postgresql.conf' });
  assert.equal(reply.status, 409);
  assert.match(reply.body.message, /the settings on node1 have an error: line 3 of/);
  assert.deepEqual(stopped, []);
});

test('no copy stops while an unlogged table can have rows', async context => {
  const { reply, stopped } = await restartDatabase(context, { mayHaveUnloggedRows: true }, '?force');
  assert.equal(reply.status, 409);
  assert.match(reply.body.message, /\?mayEmpty/);
  assert.match(reply.body.problems[0].message, /unlogged tables/);
  assert.deepEqual(stopped, []);
});

test('?mayEmpty gives those rows up', async context => {
  const { stopped } = await restartDatabase(context, { mayHaveUnloggedRows: true }, '?mayEmpty');
  assert.deepEqual(stopped, ['node2', 'all copies']);
});
