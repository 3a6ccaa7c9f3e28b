import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { connect, createServer } from 'node:tls';
import { issueCertificate } from './authority.ts';

test('the authority of one node is valid for another node with the same secret, and only for that', async context => {
  const server = createServer(await issueCertificate(Buffer.from('one'), ['node2', '127.0.0.1']), socket =>
    socket.on('error', () => undefined),
  );
  context.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const open = async (secret: string, servername: string): Promise<void> => {
    const { authority: ca } = await issueCertificate(Buffer.from(secret), ['node1']);
    const socket = connect({
      host: '127.0.0.1',
      port: (server.address() as AddressInfo).port,
      ca,
      servername,
    });
    await once(socket, 'secureConnect');
    socket.destroy();
  };
  await open('one', 'node2');
  await assert.rejects(open('one', 'node3'), /does not match/);
  await assert.rejects(open('other', 'node2'), /unable to verify/);
});
