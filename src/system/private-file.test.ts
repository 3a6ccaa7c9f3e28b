import assert from 'node:assert/strict';
import { existsSync, lchownSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createTestFolder, NOBODY, REQUIRES_ROOT } from '../../test/support/hosts/test-folder.ts';
import { writeCibFile } from './input-file.ts';
import { writeOutputFile, writePrivateFile } from './private-file.ts';

for (const write of [writeOutputFile, writePrivateFile, writeCibFile]) {
  test(
    `${write.name} follows the link of another account only to a file of that account`,
    REQUIRES_ROOT,
    context => {
      const folder = createTestFolder(context);
      const [link, target] = [`${folder}/link`, `${folder}/target`];
      symlinkSync(target, link);
      lchownSync(link, NOBODY, NOBODY);
      assert.throws(() => write(link, 'new'), /link of another account/);
      assert.ok(!existsSync(target));
      writeFileSync(target, 'of root');
      assert.throws(() => write(link, 'new'), /link of another account/);
      assert.equal(readFileSync(target, 'utf8'), 'of root');
      lchownSync(target, NOBODY, NOBODY);
      write(link, 'new');
      assert.equal(readFileSync(target, 'utf8'), 'new');
      lchownSync(link, 0, 0);
      write(link, "by root's link");
      assert.equal(readFileSync(target, 'utf8'), "by root's link");
    },
  );
}
