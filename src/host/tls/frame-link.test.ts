import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { gunzipSync } from 'node:zlib';
import { encodeFrame } from '../../core/messages/remote-frame.ts';
import { compress } from '../../system/bzip2.ts';
import { RemoteLinks } from '../executor/remote-links.ts';
import { CertificateWatch } from './certificate-watch.ts';
import { FrameLink } from './frame-link.ts';
import { TlsSession } from './tls-session.ts';
import { readTlsSettings, type TlsSettings } from './tls-settings.ts';

const folder = mkdtempSync(join(tmpdir(), 'tls-'));
after(() => rmSync(folder, { recursive: true }));

function createKey(name: string, content: Buffer | string = randomBytes(4096)) {
  writeFileSync(join(folder, name), content);
  return { PCMK_authkey_location: join(folder, name) };
}

/** A server that sends each text back. */
async function startEcho(t: TestContext, environment: NodeJS.ProcessEnv) {
  const closed = Promise.withResolvers<string>();
  const settings = await readTlsSettings(environment);
  const server = createServer(socket => {
    const link: FrameLink = new FrameLink(socket, {
      role: 'server',
      settings,
      handlers: { opened: () => {}, frame: text => link.send(text), closed: closed.resolve },
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void server.close());
  return { port: (server.address() as AddressInfo).port, closed: closed.promise, server };
}

/** Resolves with the answers, or with the reason why the connection has ended. */
const exchange = async (port: number, environment: NodeJS.ProcessEnv, texts = ['<a/>']) =>
  exchangeWith(port, await readTlsSettings(environment), texts);

const exchangeWith = (port: number, settings: TlsSettings, texts: readonly string[]) =>
  new Promise<string[] | string>(resolve => {
    const answers: string[] = [];
    const link: FrameLink = new FrameLink(connect(port, '127.0.0.1'), {
      role: 'client',
      settings,
      handlers: {
        opened: () => {
          for (const text of texts) link.send(text);
        },
        frame: text => {
          if (answers.push(text) < texts.length) return;
          link.close();
          resolve(answers);
        },
        closed: resolve,
      },
    });
  });

test('a key of 4096 bytes carries many frames, and one of several records', async t => {
  const key = createKey('long');
  const { port, closed } = await startEcho(t, key);
  const texts = [...Array.from({ length: 200 }, (_, i) => `<a n="${i}"/>`), 'ä'.repeat(500_000)];
  assert.deepEqual(await exchange(port, key, texts), texts);
  assert.equal(await closed, 'the peer has closed the connection');
});

test('a wrong key names the file at both ends', async t => {
  const { port, closed } = await startEcho(t, createKey('right'));
  assert.match(String(await exchange(port, createKey('wrong'))), /same key in \S+\/wrong$/);
  assert.match(await closed, /same key in \S+\/right$/);
});

test('a closed port is not reported as a problem of the key', async t => {
  const key = createKey('unused');
  const { port, server } = await startEcho(t, key);
  await once(server.close(), 'close');
  assert.equal(await exchange(port, key), 'connection refused');
});

/** Connects OpenSSL to a server that sends each text back. */
async function connectToEcho(t: TestContext) {
  const psk = randomBytes(256);
  const { port, closed } = await startEcho(t, createKey('short', psk));
  const socket = connectTls({
    host: '127.0.0.1',
    port,
    ciphers: 'PSK-AES256-GCM-SHA384',
    maxVersion: 'TLSv1.2',
    pskCallback: () => ({ psk, identity: 'lrmd' }),
    checkServerIdentity: () => undefined,
  });
  t.after(() => void socket.destroy());

  const received: Buffer[] = [];
  socket.on('data', bytes => received.push(bytes));
  const assertEcho = async (text: string): Promise<void> => {
    const frame = Buffer.concat(encodeFrame(text, 1));
    while (Buffer.concat(received).length < frame.length) await once(socket, 'data');
    assert.deepEqual(Buffer.concat(received), frame);
  };
  return { socket, closed, assertEcho };
}

test('OpenSSL connects with TLS 1.2, and bytes that are no frame end the connection', async t => {
  const { socket, closed, assertEcho } = await connectToEcho(t);
  socket.write(Buffer.concat(encodeFrame('<a/>', 1)));
  await assertEcho('<a/>');
  socket.write('x'.repeat(40));
  assert.equal(await closed, 'the data are no frame of Pacemaker Remote');
});

/** As Pacemaker 3.0.4 sends a text of 128 KiB or more. */
function createCompressedFrame(body: Buffer, textSize: number): Buffer {
  const header = Buffer.from(encodeFrame('', 1)[0]);
  header.writeUInt32LE(header.length + body.length, 24);
  header.writeUInt32LE(body.length, 32);
  header.writeUInt32LE(textSize, 36);
  return Buffer.concat([header, body]);
}

const LONG_TEXT = `<a output="${'the inode has been checked; '.repeat(7000)}"/>`;
const LONG_SIZE = LONG_TEXT.length + 1;
const compressLongText = () => compress(Buffer.from(`${LONG_TEXT}\0`), LONG_SIZE);
/** 1 GiB of zeros, compressed by `bzip2 -9`, and again by gzip for a shorter line. */
const ZEROS = gunzipSync(
  Buffer.from(
    'H4sIAAAAAAACA3OKyrA0dIxUC47k43x0nzG+z4HhAAMDhwKDQYOvm9MC1ZVcDdNH5Uflh768R038SYauoBMgeRawijOsmssmKjknunTyixe5WgRM+NbxhAkArBvK1REDAAA=',
    'base64',
  ),
);

test('a compressed frame is read, and its text is sent back uncompressed', async t => {
  const { socket, assertEcho } = await connectToEcho(t);
  socket.write(createCompressedFrame(await compressLongText(), LONG_SIZE));
  await assertEcho(LONG_TEXT);
});

for (const [title, createBody, textSize] of [
  ['is damaged', async () => (await compressLongText()).fill(1, 20), LONG_SIZE],
  ['is shorter than announced', compressLongText, LONG_SIZE + 1],
  ['unpacks to 1 GiB', async () => ZEROS, LONG_SIZE],
] as const)
  test(`a compressed frame that ${title} ends the connection`, async t => {
    const { socket, closed } = await connectToEcho(t);
    socket.write(createCompressedFrame(await createBody(), textSize));
    assert.match(await closed, /^a compressed frame does not unpack to the \d+ bytes/);
  });

test('each call of send is a record of its own', async () => {
  const settings = await readTlsSettings(createKey('records'));
  const toServer: Buffer[] = [];
  const toClient: Buffer[] = [];
  const client = new TlsSession('client', settings, bytes => toServer.push(bytes));
  const server = new TlsSession('server', settings, bytes => toClient.push(bytes));
  for (let round = 0; round < 4; round += 1) {
    client.receive(Buffer.concat(toClient.splice(0)));
    server.receive(Buffer.concat(toServer.splice(0)));
  }
  for (const text of ['one', 'two']) client.send(Buffer.from(text));
  assert.deepEqual(server.receive(Buffer.concat(toServer)).records.map(String), ['one', 'two']);
  client.free();
  server.free();
});

test('a key that cannot be used names the file and the problem', async () => {
  const read = (path: string) => () => readTlsSettings({ PCMK_authkey_location: path });
  await assert.rejects(read(join(folder, 'none')), /cannot read the key \S+\/none: the file does not exist/);
  await assert.rejects(read(folder), /not a regular file/);
  await assert.rejects(read(createKey('empty', '').PCMK_authkey_location), /\/empty: the file is empty/);
  await assert.rejects(
    read(createKey('huge', randomBytes(65_536)).PCMK_authkey_location),
    /more than 65535 bytes/,
  );
  const settings = await readTlsSettings({ ...createKey('any'), PCMK_tls_priorities: 'NONSENSE' });
  assert.throws(() => new TlsSession('client', settings, () => {}), /PCMK_tls_priorities \(NONSENSE/);
});

const openssl = (command: string) =>
  execFileSync('openssl', command.split(' '), { cwd: folder, stdio: 'pipe' });

/** Without `authority`, the certificate is one. */
function createCertificate(name: string, authority?: string, days = 100) {
  const signer =
    authority === undefined
      ? ''
      : ` -CA ${authority}.pem -CAkey ${authority}.key -addext basicConstraints=CA:FALSE`;
  openssl(
    `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days ${days} -subj /CN=${name} -keyout ${name}.key -out ${name}.pem${signer}`,
  );
  return {
    PCMK_ca_file: join(folder, 'authority.pem'),
    PCMK_cert_file: join(folder, `${name}.pem`),
    PCMK_key_file: join(folder, `${name}.key`),
  };
}

test('X.509 needs a valid certificate of the authority at both ends', async t => {
  createCertificate('authority');
  createCertificate('other');
  const remote = createCertificate('remote', 'authority');
  const holder = createCertificate('holder', 'authority');
  const stranger = createCertificate('stranger', 'other');
  assert.deepEqual(await exchange((await startEcho(t, remote)).port, holder), ['<a/>']);
  assert.match(
    String(await exchange((await startEcho(t, remote)).port, stranger)),
    /check the certificate \S+stranger.pem/,
  );
  assert.match(
    String(await exchange((await startEcho(t, stranger)).port, holder)),
    /from an unknown authority/,
  );

  writeFileSync(join(folder, 'index'), '');
  writeFileSync(
    join(folder, 'ca.conf'),
    '[ca]\ndefault_ca=a\n[a]\ndatabase=index\ndefault_md=default\ndefault_crl_days=1\n',
  );
  const authority = 'ca -config ca.conf -cert authority.pem -keyfile authority.key';
  openssl(`${authority} -revoke holder.pem`);
  openssl(`${authority} -gencrl -out revoked.pem`);
  const { port, closed } = await startEcho(t, { ...remote, PCMK_crl_file: join(folder, 'revoked.pem') });
  assert.match(String(await exchange(port, holder)), /check the certificate/);
  assert.match(await closed, /certificate is revoked/);

  const open = (change: object) => async () =>
    new TlsSession('client', await readTlsSettings({ ...holder, ...change }), () => {});
  await assert.rejects(
    open({ PCMK_key_file: remote.PCMK_key_file }),
    /cannot use \S+holder.pem with \S+remote.key/,
  );
  await assert.rejects(open({ PCMK_ca_file: join(folder, 'ca.conf') }), /cannot use \S+ca.conf/);
});

test('the end of a certificate is logged daily from 30 days before, also that of a connected peer', async t => {
  createCertificate('authority', undefined, 400);
  const environment = createCertificate('own', 'authority', 100);
  const { port } = await startEcho(t, createCertificate('peer', 'authority', 10));
  const opened = Promise.withResolvers();
  const links = new RemoteLinks(environment, opened.resolve);
  t.after(() => links.closeAll());
  await links.open({ kind: 'open-link', link: 1, node: 'far', host: '127.0.0.1', port });
  assert.deepEqual(await opened.promise, { kind: 'link-opened', link: 1 });

  const start = Date.now();
  const DAY_MS = 24 * 3600 * 1000;
  const lines: string[] = [];
  let reported: string[] = [];
  const watch = new CertificateWatch({
    environment,
    log: { write: (_level, text) => void lines.push(text.replace(`${folder}/`, '').replace(/,? at .*/, '')) },
    listPeers: () => links.listExpiries(),
    report: expiries => {
      reported = expiries.map(
        ({ node = 'own', expiry }) => `${node} ${Math.round((Date.parse(expiry) - start) / DAY_MS)}`,
      );
    },
  });
  const checkAfter = async (days: number) => {
    await watch.check(start + days * DAY_MS);
    return lines.splice(0);
  };
  assert.deepEqual(await checkAfter(0), ['the certificate of the node far expires within 30 days']);
  assert.deepEqual(reported, ['own 100', 'far 10']);
  assert.deepEqual(await checkAfter(0.5), []);
  assert.equal((await checkAfter(1)).length, 1);
  links.closeAll();
  assert.deepEqual(await checkAfter(69), []);
  assert.deepEqual(await checkAfter(71), ['the certificate own.pem expires within 30 days']);
  createCertificate('own', 'authority', 900);
  assert.deepEqual(await checkAfter(73), []);
  assert.deepEqual(await checkAfter(401), ['the certificate authority.pem has expired']);
});

test('a frame has room for the CIB of the largest supported cluster', async t => {
  const key = createKey('large');
  const { port } = await startEcho(t, key);
  const text = 'x'.repeat(60e6);
  const [answer] = await exchange(port, key, [text]);
  assert.ok(answer === text);
});
