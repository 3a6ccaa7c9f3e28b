import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, statSync } from 'node:fs';
import { connect, createServer, Server } from 'node:net';
import { dirname } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { type ConnectionOptions, connect as connectWithTls } from 'node:tls';
import { startServer as startSimulation } from '../../test/support/clusters/simulated-server.ts';
import { pathsOf } from '../core/model/node-paths.ts';
import { issueCertificates } from './certificate-source.ts';
import { readAddress, type ServerOptions, startServer } from './server.ts';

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

async function serve(context: TestContext, options: Partial<ServerOptions> = {}) {
  const { services, folder } = await startSimulation(context);
  const { mock } = context.mock.method(Server.prototype, 'listen');
  context.after(() => mock.calls.map(call => call.this.close()));
  const paths = pathsOf(folder);
  const lines: string[] = [];
  const log = (line: string): void => void lines.push(line);
  const { key } = await startServer({
    services: { ...services, log },
    paths,
    address: '127.0.0.1',
    port: 0,
    pageFolder: folder,
    ...options,
  });
  return { port: mock.calls[0].this.address().port, paths, lines, key };
}

test('the check of a password gets the address, and each login is logged with it', async context => {
  const { port, paths, lines, key } = await serve(context);
  const addresses: string[] = [];
  mkdirSync(dirname(paths.loginSocket), { recursive: true });
  const checker = createServer(socket =>
    socket.once('data', data => {
      const { password, address } = JSON.parse(String(data));
      addresses.push(address);
      socket.end(JSON.stringify({ ok: password === 'right', groups: [], message: 'no' }));
    }),
  );
  await once(checker.listen(paths.loginSocket), 'listening');
  const origin = `http://127.0.0.1:${port}`;
  for (const [user, password] of [
    ['ann', 'right'],
    ['a\nb', 'wrong'],
  ]) {
    const headers = { 'Content-Type': 'application/json', Origin: origin };
    await fetch(`${origin}/api/v1/login`, {
      method: 'POST',
      headers,
      body: JSON.stringify({ user, password }),
    });
  }
  await fetch(`${origin}/?key=${key}`, { redirect: 'manual' });
  assert.deepEqual(addresses, ['127.0.0.1', '127.0.0.1']);
  assert.deepEqual(lines, [
    'login from 127.0.0.1 as "ann": accepted',
    'login from 127.0.0.1 as "a\\nb": Login refused: no',
    'login from 127.0.0.1 as "hacluster": accepted with a key',
  ]);
});

/** The names in the certificate, or `refused`. */
function shakeHands(port: number, options: ConnectionOptions = {}): Promise<string | undefined> {
  const socket = connectWithTls({ host: '127.0.0.1', port, rejectUnauthorized: false, ...options });
  return once(socket, 'secureConnect')
    .then(
      () => socket.getPeerCertificate().subjectaltname,
      () => 'refused',
    )
    .finally(() => socket.destroy());
}

for (const minTlsVersion of [undefined, 'TLSv1.3'] as const) {
  test(`only modern ciphers from ${minTlsVersion ?? 'TLSv1.2'} on, also with a renewed certificate`, {
    timeout: 120_000,
  }, async context => {
    let name = 'old';
    const certificate = issueCertificates(Buffer.from('secret'), () => [name]);
    const { port } = await serve(context, { certificate, minTlsVersion });
    for (name of ['old', 'renewed']) {
      while ((await shakeHands(port, { minVersion: 'TLSv1.3' })) !== `DNS:${name}`)
        await wait(200, undefined, { signal: context.signal });
      assert.equal(
        await shakeHands(port, { maxVersion: 'TLSv1.2' }),
        minTlsVersion ? 'refused' : `DNS:${name}`,
      );
      assert.equal(
        await shakeHands(port, { maxVersion: 'TLSv1.2', ciphers: 'ALL:!AESGCM:!CHACHA20' }),
        'refused',
      );
    }
  });
}
