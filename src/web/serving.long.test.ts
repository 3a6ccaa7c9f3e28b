import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster, startServer } from '../../test/support/clusters/simulated-server.ts';

test('a service that errs is not well for the monitoring, and keeps its role', async context => {
  const shop = 'primitive shop Dummy op monitor interval=5s meta check-url=http://127.0.0.1/shop';
  const { app, simulation, node } = await startServer(
    context,
    startCluster(`${shop}\ngroup site shop\nlocation home site inf: pannier`),
  );
  const { name } = node.member;
  const read = async (path: string) => {
    const response = await app.request(path);
    return { status: response.status, text: await response.text() };
  };
  const readGauge = async () => /^pacemaker_resource_serving.*/m.exec((await read('/metrics')).text)?.[0];
  assert.equal(await readGauge(), `pacemaker_resource_serving{resource="shop",node="${name}"} 1`);
  simulation.world.programs.afflict({ service: 'shop', symptom: 'erring', durationMs: 60_000 });
  simulation.run(20_000);
  assert.deepEqual(await read('/health/cluster'), {
    status: 503,
    text: `shop is not serving on ${name}: 127.0.0.1:80 answers with the status 503\n`,
  });
  assert.equal(await readGauge(), `pacemaker_resource_serving{resource="shop",node="${name}"} 0`);
  for (const id of ['shop', 'site']) assert.equal((await read(`/role/${id}/running`)).status, 200);
});
