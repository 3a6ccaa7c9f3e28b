import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { KEY, startCluster, startServer } from '../../test/support/clusters/simulated-server.ts';

test('a plan refuses assumptions about names that do not exist', async context => {
  const { call } = await startServer(context, startCluster('primitive db ocf:test:Echo'));
  const plan = (assumptions: object) => call('POST plan', { body: { assumptions } });
  assert.equal((await plan({ lostNodes: ['trug'], failedResources: ['db'] })).status, 200);
  for (const name of ['lostNodes', 'standbyNodes', 'revokedTickets', 'failedResources']) {
    const { status, body } = await plan({ [name]: ['trog'] });
    assert.equal(status, 422, name);
    assert.match(JSON.stringify(body), /there is no \w+ trog/);
  }
});

test('a configuration can be compressed or UTF-16, and an invalid byte is refused', async context => {
  const { app } = await startServer(context);
  const send = async (body: Uint8Array) => {
    const headers = { Authorization: `Bearer ${KEY}` };
    return (await app.request('/api/v1/configuration?plan', { method: 'PATCH', headers, body })).text();
  };
  const text = '\nprimitive extra ocf:test:Echo description=Büro';
  assert.match(await send(gzipSync(Buffer.from(`\ufeff${text}`, 'utf16le'))), /Büro/);
  assert.match(await send(Buffer.from(text, 'latin1')), /body: not valid UTF-8/);
});
