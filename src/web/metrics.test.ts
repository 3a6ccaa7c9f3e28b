import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../../test/support/clusters/simulated-server.ts';

test('a near miss counts once in the metrics', async context => {
  const { app, node, settle } = await startServer(context);
  const action = { asker: 'controller', resource: 'res-Mail', operation: 'monitor', interval: 10_000 };
  const reply = { kind: 'near-miss', action, status: 2, exitStatus: 1, duration: 20_000 };
  node.supervisor.handle({ kind: 'executor-reply', reply });
  await settle();
  await app.request('/metrics');
  assert.match(
    await (await app.request('/metrics')).text(),
    /^pacemaker_near_misses_total\{resource="res-Mail",node="\w+",operation="monitor"\} 1$/m,
  );
});

test('a pacemakerd that is connected but gives no answer is down, and its cluster is not well', async context => {
  const { app, services } = await startServer(context);
  assert.equal((await app.request('/health/cluster')).status, 200);
  context.mock.method(services.cluster, 'query', async () => undefined);
  assert.equal((await app.request('/health/cluster')).status, 503);
  const metrics = await (await app.request('/metrics')).text();
  assert.match(metrics, /^pacemaker_up 0$/m);
  assert.match(metrics, /^pacemaker_healthy 0$/m);
});

test('the names of ha_cluster_exporter have texts and infinite fail counts, but no secrets', async context => {
  const { app, simulation, node, settle } = await startServer(context);
  const attributes = {
    site: 'east',
    api_token: 'hunter2',
    dsn: 'password=hunter2',
    '#health-cpu': 'yellow',
    'fail-count-res-Mail#start_0': 'INFINITY',
  };
  for (const [name, value] of Object.entries(attributes))
    simulation.request(node, { kind: 'attribute', operation: 'update', name, value });
  await settle();
  const metrics = await (await app.request('/metrics?names=ha_cluster_exporter')).text();
  assert.match(metrics, /_node_attributes\{node="pannier",name="site",value="east"\} 1$/m);
  assert.match(metrics, /_node_attributes\{node="pannier",name="#health-cpu",value="1"\} 1$/m);
  assert.match(metrics, /_fail_count\{node="pannier",resource="res-Mail"\} \+Inf$/m);
  assert.match(metrics, /_migration_threshold\{node="pannier",resource="res-Mail"\} 3$/m);
  assert.doesNotMatch(metrics, /hunter2/);
});
