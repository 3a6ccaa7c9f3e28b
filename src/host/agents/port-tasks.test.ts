import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { connectToPorts, listPorts, selectPorts } from './port-tasks.ts';

const needsSs = spawnSync('sh', ['-c', 'command -v ss']).status !== 0 && 'ss of iproute2 is not installed';

async function listen(context: TestContext) {
  const server = createServer(socket => socket.destroy()).listen(0, '127.0.0.1');
  context.after(() => server.close());
  await once(server, 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

test('the ports of a resource are those of its processes and of the kernel', () => {
  const sockets = `LISTEN 0 128 0.0.0.0:22 0.0.0.0:* users:(("sshd",pid=7,fd=3))
LISTEN 0 511 [::]:443 [::]:* users:(("systemd",pid=1,fd=40),("nginx",pid=12,fd=6))
LISTEN 0 511 0.0.0.0:443 0.0.0.0:* users:(("nginx",pid=12,fd=7))
LISTEN 0 511 [fd00::9]:80 [::]:* users:(("nginx",pid=13,fd=8))
LISTEN 0 4096 127.0.0.53%lo:53 0.0.0.0:* users:(("systemd-resolve",pid=120,fd=14))
LISTEN 0 64 *:2049 *:*
`;
  assert.deepEqual(selectPorts(sockets, new Set([12, 13])), [80, 443, 2049]);
});

test('ss shows the port of a process, and not as that of another one', { skip: needsSs }, async context => {
  const { port } = await listen(context);
  const own = await listPorts(Promise.resolve([{ pid: process.pid }]));
  const other = await listPorts(Promise.resolve([{ pid: process.ppid }]));

  assert.ok(own.ports.includes(port));
  assert.ok(!other.ports.includes(port));
});

test('a connection finds the open port among closed ones', async context => {
  const [open, closed] = [await listen(context), await listen(context)];
  await once(closed.server.close(), 'close');

  const task = { kind: 'connect', address: '127.0.0.1', ports: [closed.port, open.port] } as const;
  assert.deepEqual(await connectToPorts(task), { kind: 'ports', ports: [open.port] });
});

test('a host name is not resolved', async () => {
  const answer = await connectToPorts({ kind: 'connect', address: 'localhost', ports: [] });
  assert.equal(answer.refusal, 'unsupported');
});
