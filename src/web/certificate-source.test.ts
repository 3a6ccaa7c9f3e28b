import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { connect, createServer } from 'node:tls';
import { issueCertificate } from './authority.ts';
import { issueCertificates, renewCertificate, watchCertificateFile } from './certificate-source.ts';

const SECRET = Buffer.from('secret');

async function serve(context, source) {
  const problems = [];
  const first = await source();
  const server = createServer(first, socket => socket.on('error', () => undefined));
  renewCertificate(server, { source, first, reportProblem: text => problems.push(text) });
  context.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const readNames = async () => {
    const socket = connect({ host: '127.0.0.1', port: server.address().port, rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    const { subjectaltname } = socket.getPeerCertificate();
    socket.destroy();
    return subjectaltname;
  };
  return { readNames, problems };
}

async function waitUntil(condition): Promise<void> {
  for (let attempt = 0; !(await condition()); attempt += 1) {
    assert.ok(attempt < 300, `timeout: ${condition}`);
    await wait(100);
  }
}

test('a renewed file is served without a restart, and a broken one is reported', async context => {
  const folder = mkdtempSync(join(tmpdir(), 'certificate-'));
  context.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'server.pem');
  const [old, renewed] = await Promise.all(['old', 'renewed'].map(name => issueCertificate(SECRET, [name])));
  writeFileSync(file, `${old.cert}\n${old.key}`);
  const { readNames, problems } = await serve(context, watchCertificateFile(file));
  writeFileSync(file, `${renewed.cert}\n${old.key}`);
  await waitUntil(() => problems.length > 0);
  assert.match(problems[0], /server\.pem: .*mismatch; the previous certificate stays in use/);
  assert.equal(await readNames(), 'DNS:old');
  writeFileSync(file, `${renewed.cert}\n${renewed.key}`);
  await waitUntil(async () => (await readNames()) === 'DNS:renewed');
  writeFileSync(file, '');
  await assert.rejects(watchCertificateFile(file)(), /is empty/);
});

test('a new address of the host is added to the certificate', async context => {
  const names = ['node1'];
  const { readNames } = await serve(
    context,
    issueCertificates(SECRET, () => names),
  );
  assert.equal(await readNames(), 'DNS:node1');
  names.push('192.0.2.7');
  await waitUntil(async () => (await readNames()) === 'DNS:node1, IP Address:192.0.2.7');
});

test('a certificate is issued again after a day, and after the clock is set back', async context => {
  context.mock.timers.enable({ apis: ['Date'], now: new Date('2030-01-10T12:00Z') });
  const source = issueCertificates(SECRET, () => ['node1']);
  let last = await source();
  assert.equal(await source(), last);
  for (const time of ['2030-01-11T12:00Z', '2029-01-01T12:00Z']) {
    context.mock.timers.setTime(Date.parse(time));
    assert.notEqual(await source(), last);
    last = await source();
  }
});
