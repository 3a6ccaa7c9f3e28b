import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { withTemporaryFolder } from '../system/temporary-folder.ts';
import { chooseNodeNames, createFolders, listForeignPaths } from './layout.ts';

function createFile(path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, '{}');
}

test('files of the user with the names of the demo are found', async () => {
  for (const name of ['shared/a', 'page/a', 'pannier/node.json', 'bus.json', 'cluster.crm'])
    await withTemporaryFolder(async folder => {
      createFile(join(folder, name));
      createFile(join(folder, 'notes.txt'));
      assert.deepEqual(listForeignPaths({ folder, nodes: chooseNodeNames(1) }), [
        join(folder, name.split('/')[0]),
      ]);
    });
});

test('a second start deletes the data of the daemons, and keeps the files of the user', () =>
  withTemporaryFolder(async folder => {
    const layout = { folder, nodes: chooseNodeNames(1) };
    createFolders(layout);
    const names = ['pannier/cib/cib.xml', 'pannier/notes.txt', 'shared/web/photo.png', 'punnet/notes.txt'];
    for (const name of names) createFile(join(folder, name));
    assert.deepEqual(listForeignPaths(layout), []);
    assert.deepEqual(listForeignPaths({ folder, nodes: chooseNodeNames(2) }), [join(folder, 'punnet')]);
    createFolders(layout);
    assert.deepEqual(
      names.filter(name => !existsSync(join(folder, name))),
      ['pannier/cib/cib.xml'],
    );
  }));
