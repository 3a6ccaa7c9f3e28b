import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { withTemporaryFolder } from '../system/temporary-folder.ts';
import { readBootId } from './find-cluster.ts';

test('the empty file that a full /run leaves gives the same boot id as the failed write', () =>
  withTemporaryFolder(async folder => {
    const file = join(folder, 'boot-id');
    writeFileSync(file, '');
    assert.equal(readBootId(file), readBootId(join(file, 'cannot be created')));
  }));
