import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { test } from 'node:test';
import { runCommand } from '../../../system/ssh/run-command.ts';
import { NODE_SCRIPTS } from './nodes.ts';

test('a UDP port counts as closed only when its socket is gone', async () => {
  const socket = createSocket('udp4').bind(0, '127.0.0.1');
  await once(socket, 'listening');
  const { script } = NODE_SCRIPTS['check-closed-port']({
    address: '127.0.0.1',
    port: String(socket.address().port),
  });
  const whileOpen = await runCommand({ script });
  await once(socket.close(), 'close');
  assert.equal(whileOpen.status, 1);
  assert.equal((await runCommand({ script })).status, 0);
});
