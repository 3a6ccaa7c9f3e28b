import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../testing/simulated-server.ts';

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
