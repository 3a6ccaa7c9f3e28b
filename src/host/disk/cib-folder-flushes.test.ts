import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { interceptFlushes } from '../../../test/support/hosts/flushes.ts';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { emptyCib } from '../../core/cib/empty.ts';
import { CibFolder } from './cib-folder.ts';

const LINEAGE = { term: 1, writes: 0 };

async function createFolder(context) {
  const path = createTestFolder(context);
  const folder = new CibFolder(path);
  folder.load();
  const store = epoch => folder.store(emptyCib({ epoch }), LINEAGE);
  await store(1);
  return { store, readEpoch: () => / epoch="(\d+)"/.exec(readFileSync(join(path, 'cib.xml'), 'utf8'))[1] };
}

const nameKind = file => (file.isDirectory() ? 'folder' : 'file');

test('a store flushes the new file before it replaces cib.xml, and then the folder', async context => {
  const { store, readEpoch } = await createFolder(context);
  const flushes = [];
  await interceptFlushes(context, file => flushes.push(`${nameKind(file)} at epoch ${readEpoch()}`));
  await store(2);
  assert.deepEqual(flushes, ['file at epoch 1', 'folder at epoch 2']);
});

for (const kind of ['file', 'folder'])
  test(`a store fails if the flush of the ${kind} fails`, async context => {
    const { store } = await createFolder(context);
    await interceptFlushes(context, file => {
      if (nameKind(file) === kind) throw new Error('EIO');
    });
    await assert.rejects(store(2), /EIO/);
  });
