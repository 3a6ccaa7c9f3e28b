import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, createServer, type Server, Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import type { TLSSocket } from 'node:tls';
import type { UrlAnswer, UrlRequest } from '../../core/model/url-check.ts';
import { MAX_CONNECTIONS, type Surroundings, requestUrl as sendRequest } from './request-url.ts';

const SHORT = { timeoutMs: 200, waitMs: 200 };

async function listOutcomes(
  url: string,
  settings: Partial<UrlRequest & Surroundings> = {},
): Promise<UrlAnswer[]> {
  const { connect, listAddresses = () => [], ...changes } = settings;
  const outcomes: UrlAnswer[] = [];
  const request = { url, timeoutMs: 10_000, waitMs: 10_000, ...changes };
  await sendRequest(request, outcome => void outcomes.push(outcome), connect && { connect, listAddresses });
  return outcomes;
}

async function requestUrl(...request: Parameters<typeof listOutcomes>): Promise<UrlAnswer> {
  const [outcome, ...others] = await listOutcomes(...request);
  assert.deepEqual(others, []);
  return outcome;
}

async function listen(context: TestContext, server: Server, host = '127.0.0.1'): Promise<number> {
  context.after(() => void server.close());
  await once(server.listen(0, host), 'listening');
  return (server.address() as AddressInfo).port;
}

/** `closed` resolves when the check has ended its connection. */
async function serve(
  context: TestContext,
  respond: (socket: Socket, request: string) => void,
  host?: string,
) {
  const { promise: closed, resolve } = Promise.withResolvers<void>();
  const server = createServer(socket => {
    socket.on('error', () => {});
    socket.on('close', () => resolve());
    socket.once('data', data => respond(socket, String(data)));
  });
  const port = await listen(context, server, host);
  return { port, closed, url: `http://127.0.0.1:${port}/`, address: `127.0.0.1:${port}` };
}

const respondWith = (status: number) => (socket: Socket) =>
  socket.end(`HTTP/1.1 ${status} Text\r\nLocation: /moved\r\nContent-Length: 0\r\n\r\n`);

/** Writes as fast as the peer reads. */
function flood(socket: Socket, text: string): void {
  const write = (error?: Error | null): void => {
    if (!error && !socket.destroyed) socket.write(text.repeat(1000), write);
  };
  write();
}

test('2xx and 3xx serve, any other status is an error, and a redirect is not followed', async context => {
  for (const [status, kind] of [
    [200, 'serves'],
    [204, 'serves'],
    [302, 'serves'],
    [401, 'error'],
    [503, 'error'],
  ] as const) {
    let requests = 0;
    const { url, address } = await serve(context, socket => {
      requests += 1;
      respondWith(status)(socket);
    });
    assert.deepEqual(await requestUrl(url), { kind, text: `${address} answers with the status ${status}` });
    assert.equal(requests, 1);
  }
});

test('a name is sent as Host to loopback, with the path and the query', async context => {
  let request = '';
  const { port, address } = await serve(context, (socket, text) => {
    request = text;
    respondWith(200)(socket);
  });
  const answer = await requestUrl(`http://shop.invalid:${port}/health?deep=1#top`);
  assert.equal(answer.text, `${address} answers with the status 200`);
  assert.ok(request.startsWith(`GET /health?deep=1 HTTP/1.1\r\nHost: shop.invalid:${port}\r\n`), request);
});

/** Records the places, and connects to none. */
function createFakeNetwork(code: string) {
  const hosts: string[] = [];
  const connect = ({ host }: { readonly host: string }): Socket => {
    hosts.push(host);
    const socket = new Socket();
    setImmediate(() => socket.destroy(Object.assign(new Error(code), { code })));
    return socket;
  };
  return { hosts, surroundings: { connect, listAddresses: () => ['192.0.2.1', '2001:db8::1'] } };
}

test('only an address of this host is connected', async () => {
  const { hosts, surroundings } = createFakeNetwork('ECONNREFUSED');
  for (const host of ['192.0.2.2', '[2001:db8::2]', '[::ffff:c000:202]'])
    assert.deepEqual(await requestUrl(`tcp://${host}:80`, surroundings), {
      kind: 'unsent',
      text: `${host.replace(/[[\]]/g, '')} is no address of this host`,
    });
  assert.deepEqual(hosts, []);
  for (const host of ['192.0.2.1', '[2001:DB8:0::1]', '127.0.0.2', 'other.invalid', '0x7f000002'])
    assert.equal((await requestUrl(`tcp://${host}:80`, surroundings)).kind, 'silent');
  assert.deepEqual(hosts, [
    '192.0.2.1',
    '2001:DB8:0::1',
    '127.0.0.2',
    '127.0.0.1',
    '::1',
    '127.0.0.1',
    '::1',
  ]);
});

test('a lack of files on this host is not blamed on the service', async () => {
  const { surroundings } = createFakeNetwork('EMFILE');
  const expected = { kind: 'unsent', text: '127.0.0.1:80 cannot be requested (EMFILE)' };
  assert.deepEqual(await requestUrl('http://127.0.0.1/', surroundings), expected);
});

test('the number of connections is limited', async () => {
  const silent = { ...SHORT, connect: () => new Socket() };
  const requests = Array.from({ length: MAX_CONNECTIONS + 1 }, () =>
    requestUrl('tcp://127.0.0.1:80', silent),
  );
  const answers = await Promise.all(requests);
  assert.deepEqual(answers.at(-1), { kind: 'unsent', text: '500 other checks wait for an answer' });
  assert.equal(answers[0]?.kind, 'silent');
  await new Promise(setImmediate);
});

test('tcp:// serves with a connection, and a refusal is a silence', async context => {
  const server = createServer(socket => socket.destroy());
  const port = await listen(context, server);
  assert.equal((await requestUrl(`tcp://127.0.0.1:${port}`)).kind, 'serves');
  await once(server.close(), 'close');
  for (const scheme of ['tcp', 'http', 'https'])
    assert.deepEqual(await requestUrl(`${scheme}://127.0.0.1:${port}`), {
      kind: 'silent',
      text: `127.0.0.1:${port} refuses the connection`,
    });
});

test('a server that accepts and never answers is silent, and its connection is closed', async context => {
  for (const scheme of ['http', 'https']) {
    const { address, closed } = await serve(context, () => {});
    const answer = await requestUrl(`${scheme}://${address}/`, SHORT);
    assert.deepEqual(answer, { kind: 'silent', text: `${address} does not answer within 0.2 s` });
    await closed;
  }
});

test('a longer wait reports each timeout, and then the late answer or the silence', async context => {
  const times = { timeoutMs: 200, waitMs: 600 };
  const frozen = await serve(context, () => {});
  const outcomes = await listOutcomes(frozen.url, times);
  assert.deepEqual(
    outcomes.map(({ kind }) => kind),
    ['overdue', 'overdue', 'overdue', 'silent'],
  );
  assert.ok(outcomes.every(({ text }) => text === `${frozen.address} does not answer within 0.2 s`));

  const slow = await serve(context, socket => void setTimeout(() => respondWith(200)(socket), 500));
  const kinds = (await listOutcomes(slow.url, { ...times, waitMs: 10_000 })).map(({ kind }) => kind);
  assert.deepEqual([kinds[0], kinds.at(-1)], ['overdue', 'serves']);
});

test('check-address gets the request with the name of the URL, if it is an address of this host', async context => {
  let request = '';
  const respond = (socket: Socket, text: string): void => {
    request = text;
    respondWith(200)(socket);
  };
  const { port } = await serve(context, respond);
  const { text } = await requestUrl(`http://192.0.2.7:${port}/`, { address: '127.0.0.1' });
  assert.equal(text, `127.0.0.1:${port} answers with the status 200`);
  assert.match(request, /Host: 192.0.2.7:/);

  const { hosts, surroundings } = createFakeNetwork('ECONNREFUSED');
  for (const address of ['192.0.2.1', '192.0.2.2', '127.shop.invalid'])
    await requestUrl('http://shop.invalid/', { ...surroundings, address });
  assert.deepEqual(hosts, ['192.0.2.1']);
});

test('an answer with large headers is an answer', async context => {
  const begin = 'HTTP/1.1 200 OK\r\n';
  const large = await serve(context, socket => socket.end(`${begin}A: ${'b'.repeat(100_000)}\r\n\r\n`));
  assert.equal((await requestUrl(large.url)).kind, 'serves');

  const endless = await serve(context, socket =>
    socket.write(begin, () => flood(socket, `A: ${'b'.repeat(100)}\r\n`)),
  );
  const text = `${endless.address} answers with more than 256 kB of headers`;
  assert.deepEqual(await requestUrl(endless.url), { kind: 'error', text });
  await endless.closed;
});

test('a body without end serves, and its connection is closed', async context => {
  const header = 'HTTP/1.1 200 OK\r\n\r\n';
  const fast = await serve(context, socket => socket.write(header, () => flood(socket, 'x')));
  const slow = await serve(context, socket => socket.write(`${header}x`));
  for (const { url } of [fast, slow]) assert.equal((await requestUrl(url)).kind, 'serves');
  await Promise.all([fast.closed, slow.closed]);
});

test('a server that sends no HTTP, or no final status, is silent', async context => {
  const invalid = 'sends no valid HTTP';
  const servers: readonly (readonly [respond: (socket: Socket) => void, text: string])[] = [
    [socket => socket.write('SSH-2.0-OpenSSH\r\n'), invalid],
    [socket => flood(socket, '\0\xff'), invalid],
    [socket => flood(socket, 'HTTP/1.1 102 Processing\r\n\r\n'), invalid],
    [socket => flood(socket, '\r\n'), invalid],
    [socket => socket.end(), 'closes the connection without an answer'],
    [socket => socket.resetAndDestroy(), 'closes the connection without an answer'],
  ];
  for (const [respond, text] of servers) {
    const { url, address, closed } = await serve(context, respond);
    assert.deepEqual(await requestUrl(url), { kind: 'silent', text: `${address} ${text}` }, String(respond));
    await closed;
  }
});

test('plain HTTP on the port of https:// is a silence', async context => {
  const { address } = await serve(context, respondWith(400));
  const { kind, text } = await requestUrl(`https://${address}/`);
  assert.equal(kind, 'silent');
  assert.match(text, /fails with (?:ERR_SSL_|EPROTO)/);
});

const skip = spawnSync('openssl', ['version']).status !== 0 && 'needs openssl';

test('https:// sends the name as SNI, and accepts any certificate', { skip }, async context => {
  const words = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=other';
  const pem = execFileSync('openssl', words.split(' '), { stdio: ['ignore', 'pipe', 'ignore'] });
  const names: unknown[] = [];
  const server = createHttpsServer({ key: pem, cert: pem }, (request, response) => {
    names.push((request.socket as TLSSocket).servername);
    response.end();
  });
  const port = await listen(context, server);
  for (const host of ['shop.invalid', '127.0.0.1'])
    assert.equal((await requestUrl(`https://${host}:${port}/`)).kind, 'serves');
  assert.deepEqual(names, ['shop.invalid', false]);
});

test('the executor loads HTTP and TLS only for a check that needs them', () => {
  const script = `
    const list = () => ['http', 'tls'].filter(name => process.moduleLoadList.includes('NativeModule ' + name));
    await import('${new URL('../pacemaker-execd.ts', import.meta.url)}');
    const { requestUrl } = await import('${new URL('./request-url.ts', import.meta.url)}');
    const server = process.getBuiltinModule('net').createServer(socket => socket.destroy()).listen(0, '127.0.0.1');
    await new Promise(resolve => server.once('listening', resolve));
    for (const scheme of ['tcp', 'http', 'https']) {
      const url = scheme + '://127.0.0.1:' + server.address().port;
      await requestUrl({ url, timeoutMs: 10000, waitMs: 10000 }, () => {});
      console.log(scheme + ':', ...list());
    }
    server.close();`;
  const output = execFileSync(process.execPath, ['--input-type=module', '--eval', script], {
    encoding: 'utf8',
  });
  assert.equal(output, 'tcp:\nhttp: http\nhttps: http tls\n');
});
