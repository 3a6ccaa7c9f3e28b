import assert from 'node:assert/strict';
import { existsSync, lstatSync, symlinkSync } from 'node:fs';
import { test } from 'node:test';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { createReportFolder, packReport } from './write-report.ts';

test('a report follows no link that appears at its name or at that of its archive', async context => {
  const folder = createTestFolder(context);
  symlinkSync('.', `${folder}/taken`);
  assert.throws(() => createReportFolder(`${folder}/taken`), /EEXIST/);
  createReportFolder(`${folder}/report`);
  for (const type of ['bz2', 'gz']) symlinkSync('target', `${folder}/report.tar.${type}`);
  const { path } = await packReport(`${folder}/report`);
  assert.ok(lstatSync(path).isFile());
  assert.ok(!existsSync(`${folder}/target`));
});
