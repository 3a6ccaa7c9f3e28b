import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { admitClients, identityOf } from './client-access.ts';

test('requests wait in their order for the account of their client, and a stranger is disconnected', async () => {
  const calls: string[] = [];
  const handlers = await admitClients({
    request: (client, { text }) => calls.push(`${identityOf(client).user} ${text}`),
    closed: () => calls.push('closed'),
  });
  const disconnection = Promise.withResolvers<void>();
  const [root, stranger] = [0, 54_321].map(id => ({
    peer: { pid: 0, uid: id, gid: id },
    disconnect: disconnection.resolve,
  }));
  assert.ok(handlers.isAllowed(root.peer));
  assert.ok(!handlers.isAllowed(stranger.peer));
  for (const client of [stranger, root])
    for (const text of ['first', 'second']) handlers.request(client, { text });
  handlers.closed(root);
  await disconnection.promise;
  await nextTurn();
  assert.deepEqual(calls, ['root first', 'root second', 'closed']);
});
