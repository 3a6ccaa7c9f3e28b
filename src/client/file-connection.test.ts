import assert from 'node:assert/strict';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { ClientReply } from '../core/messages/client.ts';
import { element } from '../core/xml/element.ts';
import { openConnection } from './open.ts';

const CIB = '<cib epoch="1"><configuration><resources/></configuration></cib>';

function createFolder(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'cib-'));
  context.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

async function addResource(environment: Readonly<Record<string, string>>, id: string): Promise<ClientReply> {
  const opened = await openConnection({
    environment,
    name: 'test',
    loadWriteContext: async () => ({ validate: () => [] }),
  });
  assert.ok(opened.ok);
  const input = element('primitive', { id });
  return opened.connection.request({ kind: 'cib', operation: 'create', section: 'resources', input });
}

test('a change is written into the existing file, which other programs keep open', async context => {
  const path = join(createFolder(context), 'cib.xml');
  writeFileSync(path, CIB);
  const descriptor = openSync(path, 'r');
  assert.deepEqual(await addResource({ CIB_file: path }, 'a'), { ok: true });
  assert.match(readFileSync(descriptor, 'utf8'), /<primitive id="a"/);
  closeSync(descriptor);
});

test('CIB_shadow has priority over CIB_file', async context => {
  const folder = createFolder(context);
  const path = join(folder, 'cib.xml');
  writeFileSync(path, CIB);
  writeFileSync(join(folder, 'shadow.trial'), CIB);
  await addResource({ CIB_file: path, CIB_shadow: 'trial', CIB_shadow_dir: folder }, 'a');
  assert.equal(readFileSync(path, 'utf8'), CIB);
  assert.match(readFileSync(join(folder, 'shadow.trial'), 'utf8'), /<primitive id="a"/);
});

test('a damaged file is refused with the line of the error', async context => {
  const path = join(createFolder(context), 'cib.xml');
  writeFileSync(path, '<cib>\n<configuration>');
  const opened = await openConnection({
    environment: { CIB_file: path },
    name: 'test',
    loadWriteContext: async () => ({ validate: () => [] }),
  });
  assert.ok(!opened.ok);
  assert.match(opened.message, /cib\.xml is not a CIB: line \d/);
});

test('a file has the limits of a cluster, and stays unchanged beyond them', async context => {
  const path = join(createFolder(context), 'cib.xml');
  const text = CIB.replace('<resources/>', '<nodes/><resources/>');
  writeFileSync(path, text);
  const { connection } = await openConnection({
    environment: { CIB_file: path },
    name: 'test',
    loadWriteContext: async () => ({ validate: () => [] }),
  });
  const addNode = attributes =>
    connection.request({
      kind: 'cib',
      operation: 'create',
      section: 'nodes',
      input: element('node', { id: '1', ...attributes }),
    });
  assert.match((await addNode({ uname: 'n'.repeat(256) })).message, /has 256 characters; the limit is 255/);
  assert.match((await addNode({ description: 'x'.repeat(32 * 2 ** 20) })).message, /the limit is 33554432/);
  assert.equal(readFileSync(path, 'utf8'), text);
  assert.deepEqual(await addNode({ uname: 'n'.repeat(255) }), { ok: true });
});

test('a file that another program is writing is not replaced by its earlier content', async context => {
  const path = join(createFolder(context), 'cib.xml');
  writeFileSync(path, CIB);
  const opened = await openConnection({
    environment: { CIB_file: path },
    name: 'test',
    loadWriteContext: async () => ({ validate: () => [] }),
  });
  assert.ok(opened.ok);
  writeFileSync(path, '<cib');
  const input = element('primitive', { id: 'a' });
  assert.equal(
    (await opened.connection.request({ kind: 'cib', operation: 'create', section: 'resources', input })).ok,
    false,
  );
  assert.equal(readFileSync(path, 'utf8'), '<cib');
});
