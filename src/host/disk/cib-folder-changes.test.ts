/** Files that an administrator changes while the node runs, and files of other releases. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { emptyCib } from '../../core/cib/empty.ts';
import { attribute } from '../../core/xml/element.ts';
import { CibFolder } from './cib-folder.ts';

const LINEAGE = {
  ...{ term: 9, writes: 2, previous: { term: 4, writes: 1 }, cluster: 'ab12', voters: ['a', 'b"?>%22'] },
  ...{ changed: { term: 9, writes: 1 }, confirmed: { term: 4, writes: 1 } },
};

/** A folder with the epochs 1 and 2. */
async function createFolder(context: TestContext) {
  const parent = mkdtempSync(join(tmpdir(), 'cib-folder-'));
  context.after(() => rmSync(parent, { recursive: true }));
  const path = join(parent, 'cib');
  const folder = new CibFolder(path);
  folder.load();
  for (const epoch of [1, 2]) await folder.store(emptyCib({ epoch }), LINEAGE);
  const read = (name: string) => readFileSync(join(path, name), 'utf8');
  const edit = (name: string, change: (text: string) => string) =>
    writeFileSync(join(path, name), change(read(name)));
  const load = () => new CibFolder(path).load();
  return { path, folder, read, edit, load, loadEpoch: () => attribute(load().cib, 'epoch') };
}

for (const name of ['cib.xml.sig', 'cib.xml', 'cib.last', 'cib-0.raw', '']) {
  test(`the CIB is stored after ${name || 'the folder'} was deleted`, async context => {
    const { path, folder, load, loadEpoch } = await createFolder(context);
    rmSync(join(path, name), { recursive: true });
    for (const epoch of [3, 4]) {
      await folder.store(emptyCib({ epoch }), LINEAGE);
      assert.deepEqual([loadEpoch(), load().problems], [String(epoch), []]);
    }
  });
}

test('the CIB is stored if a corrupt file was deleted before it could be moved aside', async context => {
  const { path, edit, loadEpoch } = await createFolder(context);
  edit('cib.xml', () => '<cib');
  const folder = new CibFolder(path);
  folder.load();
  rmSync(join(path, 'cib.xml'));
  mkdirSync(join(path, 'cib.auto.1'));
  await folder.store(emptyCib({ epoch: 3 }), LINEAGE);
  assert.equal(loadEpoch(), '3');
});

test('all parts of the lineage are loaded, also after an editor has changed the ends of the lines', async context => {
  const { edit, load } = await createFolder(context);
  assert.deepEqual(load().lineage, LINEAGE);
  edit('cib.xml', text => `${text.replaceAll('\n', '\r\n')}\r\n<!-- checked -->\r\n`);
  assert.deepEqual(load().lineage, LINEAGE);
});

test('a file of format 1 has only the term and the writes', async context => {
  const { edit, load } = await createFolder(context);
  edit('cib.xml', text => text.replace(/<\?pacemaker-ts format.* term=/, '<?pacemaker-ts term='));
  assert.deepEqual(load().lineage, { term: 9, writes: 2, previous: { term: 4, writes: 1 } });
});

test('a replaced CIB is kept in a file that can be used as cib.xml again', async context => {
  const { path, folder, read, load, loadEpoch } = await createFolder(context);
  const backup = { file: 'cib.replaced.1.xml', cib: emptyCib({ epoch: 2 }), lineage: LINEAGE };
  await folder.store(emptyCib({ epoch: 7 }), { term: 20, writes: 0, cluster: 'other' }, backup);
  assert.equal(loadEpoch(), '7');
  writeFileSync(join(path, 'cib.xml'), read(backup.file));
  assert.deepEqual([loadEpoch(), load().lineage], ['2', LINEAGE]);
});

test('a newer format is refused and no file changes; that of a backup only if the backup is needed', async context => {
  const { path, read, edit, load, loadEpoch } = await createFolder(context);
  const raise = (text: string) => text.replace('format="2"', 'format="3" more="x"');
  edit('cib-0.raw', raise);
  assert.equal(loadEpoch(), '2');
  edit('cib.xml', raise);
  const before = readdirSync(path).map(read);
  assert.throws(load, /cib: cib\.xml: version 3 .* newer release.*Install that release again/);
  assert.deepEqual(readdirSync(path).map(read), before);
  rmSync(join(path, 'cib.xml'));
  assert.throws(load, /cib-0\.raw: version 3/);
});
