import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster, startServer } from '../../../test/support/clusters/simulated-server.ts';
import { findSuspect } from './suspects.ts';

test('a restart is no change that can have broken a service, but the edit before it is', async context => {
  const cluster = startCluster('primitive a ocf:test:Echo\nprimitive b ocf:test:Echo\ngroup shop a b\n');
  const { call, settle } = await startServer(context, cluster);
  await call('POST changes', { body: { update: 'primitive b ocf:test:Echo params word=typo' } });
  await settle();
  assert.equal((await call('POST resources/shop/restart')).status, 200);
  await settle();

  const { body: entries } = await call('GET history');
  assert.equal(findSuspect(entries, ['shop', 'a', 'b'], 0)?.text, 'b changed');
});
