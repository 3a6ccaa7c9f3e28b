import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { needsLinux } from '../../test/support/hosts/needs-linux.ts';
import { createTestFolder } from '../../test/support/hosts/test-folder.ts';
import { instant } from '../core/base/time.ts';
import { NODE_FOLDER_VARIABLE, pathsOf } from '../core/model/node-paths.ts';
import { createNodeFiles } from './web-files.ts';

test('the report of the API has no password', { skip: needsLinux }, async context => {
  const folder = createTestFolder(context);
  // No cluster answers in a folder without nodes.
  context.mock.property(process, 'env', { ...process.env, [NODE_FOLDER_VARIABLE]: folder });
  const paths = pathsOf(join(folder, 'node'));
  mkdirSync(paths.cibFolder, { recursive: true });
  writeFileSync(join(paths.cibFolder, 'cib.xml'), '<nvpair name="passwd" value="geheim"/>');
  const input = await createNodeFiles(paths).collectReport('n1', { from: instant(0), to: instant(1000) });
  const cib = execFileSync('tar', ['-xzOf', '-', 'n1/cib.xml'], { input, encoding: 'utf8' });
  assert.equal(cib, '<nvpair name="passwd" value="****"/>');
});
