import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { pathsOf } from '../core/model/node-paths.ts';
import { openConnection } from './open.ts';

test('a request for a remote cluster is not sent to the local one', async () => {
  const opened = await openConnection({
    environment: { CIB_server: 'other', CIB_port: '1234' },
    name: 'cibadmin',
    loadWriteContext: async () => ({ validate: () => [] }),
  });
  assert.ok(!opened.ok);
  assert.match(opened.message, /CIB_port are not supported/);
});

test('CIB_user is the user of all requests to the cluster, if pacemakerd permits that', async context => {
  const folder = mkdtempSync(join(tmpdir(), 'open-'));
  const { clientSocket } = pathsOf(folder);
  mkdirSync(dirname(clientSocket), { recursive: true });
  const users: unknown[] = [];
  const server = createServer(socket => {
    const lines = createInterface(socket).on('error', () => undefined);
    lines.on('line', line => {
      const { for: user, request } = JSON.parse(line);
      if (user !== undefined) users.push(user);
      if (user?.user === 'refused') socket.destroy();
      if (request !== undefined) socket.write(`${JSON.stringify({ request, reply: { ok: true } })}\n`);
    });
  });
  await new Promise<void>(resolve => server.listen(clientSocket, resolve));
  context.after(() => server.close(() => rmSync(folder, { recursive: true })));
  const open = (user: string) =>
    openConnection({
      environment: { PCMK_node_folder: folder, CIB_user: user },
      name: 'crm_resource',
      loadWriteContext: async () => ({ validate: () => [] }),
    });
  const opened = await open('daemon');
  assert.ok(opened.ok);
  opened.connection.close();
  assert.deepEqual(users, [{ user: 'daemon', groups: ['daemon'] }]);
  assert.partialDeepStrictEqual(await open('refused'), { ok: false, error: 'EACCES' });
});
