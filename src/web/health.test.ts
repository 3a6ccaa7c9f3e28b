import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster, startServer } from '../../test/support/clusters/simulated-server.ts';
import { PRODUCTS } from '../core/replication/products.ts';

const PROMOTED = '/role/ms-Drbd-R0/promoted';

test('only a member with quorum confirms its role', async context => {
  const { app, simulation, node } = await startServer(context);
  const read = async (path: string, method = 'GET') => (await app.request(path, { method })).status;
  for (const method of ['GET', 'HEAD', 'OPTIONS']) assert.equal(await read(PROMOTED, method), 200);
  assert.equal(await read('/role/ms-Drbd-R0/running'), 200);
  assert.equal(await read('/role/ms-Drbd-R0/unpromoted'), 503);
  assert.equal(await read('/role/ms-Drbd-R0/primary'), 404);
  simulation.world.network.partition([1, 0, 0, 0]);
  simulation.run(
    60_000,
    () => node.supervisor?.membership?.kind === 'membership' && !node.supervisor.membership.quorate,
  );
  assert.equal(simulation.world.truth.roleOn('res-Drbd-R0', node.member.name), 'promoted');
  for (const path of [PROMOTED, '/health/ready', '/health/member']) assert.equal(await read(path), 503);
});

test('a node that leaves the cluster has no role', async context => {
  const { app, simulation, node } = await startServer(context);
  node.supervisor?.handle({ kind: 'shut-down' });
  simulation.run(500);
  assert.equal(simulation.world.truth.roleOn('res-Drbd-R0', node.member.name), 'promoted');
  assert.equal((await app.request(PROMOTED)).status, 503);
});

test('a service that has crashed twice is not well for the monitoring, although it is started', async context => {
  const { app, simulation } = await startServer(
    context,
    startCluster('primitive shop Dummy op monitor interval=5s'),
  );
  const { truth } = simulation.world;
  for (let i = 0; i < 2; i += 1) {
    truth.set('shop', [...truth.activeOn('shop').keys()][0], undefined);
    simulation.run(15_000);
  }
  const health = await app.request('/health/cluster');
  assert.deepEqual([health.status, await health.text()], [503, 'shop is unstable\n']);
  assert.match(
    await (await app.request('/metrics')).text(),
    /^pacemaker_resource_down\{resource="shop"\} 1/m,
  );
});

for (const [statements, text] of [
  ['primitive shop Dummy meta target-role=Stopped', /^stopped on purpose: .*shop/],
  ['primitive shop Dummy op monitor interval=5s', /^all services run/],
] as const)
  test(`a well cluster with "${statements}" answers ${text}`, async context => {
    const { app } = await startServer(context, startCluster(statements));
    assert.match(await (await app.request('/health/cluster')).text(), text);
  });

test('the cluster is not well during a fencing that a person has requested', async context => {
  const { app, simulation, node } = await startServer(context);
  const target = simulation.world.nodes[3].member.name;
  assert.equal((await app.request('/health/cluster')).status, 200);
  node.supervisor.request(
    { kind: 'fencer', operation: 'fence', target, action: 'reboot' },
    'crm',
    () => undefined,
  );
  simulation.run(20);
  assert.equal(await (await app.request('/health/cluster')).text(), `${target} is being fenced\n`);
});

for (const product of PRODUCTS)
  for (const [state, status] of [
    ['standby', 200],
    ['repairing: a copy is due', 503],
  ] as const)
    test(`a copy of ${product} that is "${state}" answers ${status} for reads`, async context => {
      const cluster = startCluster(
        `primitive pg ocf:pacemaker:${product}\nclone shop pg meta promotable=true target-role=Unpromoted`,
      );
      const { app, simulation, node } = await startServer(context, cluster);
      const request = { kind: 'attribute', operation: 'update', name: 'pg-state', value: state } as const;
      node.supervisor.request(request, 'agent', () => undefined);
      simulation.run(1000);
      assert.equal((await app.request('/role/shop/unpromoted')).status, status);
      assert.equal((await app.request('/role/shop/running')).status, 200);
    });

test('the page, the health check and the metrics show a stall of the messages while it lasts', async context => {
  const { app, simulation, node } = await startServer(
    context,
    startCluster('primitive shop Dummy op monitor interval=5s'),
  );
  const read = async (path: string) => (await app.request(path)).text();
  node.supervisor.handle({ kind: 'delivery', isStalled: true });
  simulation.run(1000);
  assert.match(await read('/health/cluster'), /Corosync delivers no messages/);
  assert.match(await read('/metrics'), /^pacemaker_problem\{kind="messages-stalled",severity="failed".* 1$/m);

  node.supervisor.handle({ kind: 'delivery', isStalled: false });
  simulation.run(1000);
  assert.match(await read('/metrics'), /^pacemaker_healthy 1$/m);
});
