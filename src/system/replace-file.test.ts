import assert from 'node:assert/strict';
import { lstatSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { interceptFlushes } from '../../test/support/hosts/flushes.ts';
import { createTestFolder } from '../../test/support/hosts/test-folder.ts';
import { replaceFile, replaceFileSync, TEMPORARY_SUFFIX } from './replace-file.ts';

for (const replace of [replaceFile, replaceFileSync]) {
  test(`${replace.name} follows no link, and creates a private file`, async context => {
    const folder = createTestFolder(context);
    writeFileSync(`${folder}/other`, 'other');
    for (const target of ['other', 'missing']) {
      const path = `${folder}/to-${target}`;
      for (const name of [path, `${path}${TEMPORARY_SUFFIX}`]) symlinkSync(target, name);
      await replace(path, 'new');
      assert.equal(readFileSync(path, 'utf8'), 'new');
      assert.equal(lstatSync(path).mode, 0o100600);
    }
    assert.equal(readFileSync(`${folder}/other`, 'utf8'), 'other');
    assert.ok(!readdirSync(folder).includes('missing'));
  });

  test(`${replace.name} flushes the new content while the old file is in place`, async context => {
    const path = `${createTestFolder(context)}/file`;
    writeFileSync(path, 'old');
    const flushes = [];
    await interceptFlushes(context, ({ size }) => flushes.push([size, readFileSync(path, 'utf8')]));
    await replace(path, 'newer');
    assert.deepEqual(flushes, [['newer'.length, 'old']]);
  });

  test(`${replace.name} leaves no temporary file after an error`, async context => {
    const folder = createTestFolder(context);
    mkdirSync(`${folder}/file`);
    await assert.rejects(async () => replace(`${folder}/file`, 'new'), /EISDIR/);
    assert.deepEqual(readdirSync(folder), ['file']);
  });
}
