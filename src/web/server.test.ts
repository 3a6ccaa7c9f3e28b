import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { connect, Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { pathsOf } from '../core/model/node-paths.ts';
import { startServer as startSimulation } from '../testing/simulated-server.ts';
import { readAddress, startServer } from './server.ts';

test('the plain port has the metrics but no API, and only its owner can read the file with the key', async context => {
  const { services, folder } = await startSimulation(context);
  const { mock } = context.mock.method(Server.prototype, 'listen');
  context.after(() => mock.calls.map(call => call.this.close()));
  const paths = pathsOf(folder);
  const { key } = await startServer({
    services,
    paths,
    address: '127.0.0.1',
    port: 0,
    plainPort: 0,
    pageFolder: folder,
  });
  const [main, plain] = mock.calls.map(call => call.this.address());
  const request = async ({ address, port }, path) => {
    assert.equal(address, '127.0.0.1');
    const response = await fetch(`http://${address}:${port}${path}`, {
      headers: { Authorization: `Bearer ${key}` },
    });
    await response.text();
    return response.status;
  };
  assert.equal(await request(main, '/api/v1/status'), 200);
  assert.equal(await request(plain, '/api/v1/status'), 404);
  assert.equal(await request(plain, '/metrics'), 200);
  for (const { port, address } of [main, plain]) {
    const socket = connect(port, address);
    socket.write('OPTIONS /health/live HTTP/1.0\r\n\r\n');
    assert.match(await text(socket), /^HTTP\S+ 200/, 'a request without the header Host');
  }
  assert.equal(readAddress(paths.webAddressFile), `http://127.0.0.1:${main.port}/?key=${key}`);
  assert.equal(statSync(paths.webAddressFile).mode & 0o777, 0o600);
});
