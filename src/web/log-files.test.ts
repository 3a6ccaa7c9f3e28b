import assert from 'node:assert/strict';
import { lchownSync, mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { createTestFolder, NOBODY, REQUIRES_ROOT } from '../../test/support/hosts/test-folder.ts';
import { instant } from '../core/base/time.ts';
import { readLogFiles } from './log-files.ts';

const span = { from: instant(+new Date(2029, 11, 31, 23, 59)), to: instant(+new Date(2030, 0, 1, 0, 1)) };

function writeFolder(context: TestContext, files: Readonly<Record<string, string | Buffer>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'logs-'));
  context.after(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    writeFileSync(join(folder, name), content);
    utimesSync(join(folder, name), new Date(2030, 0, 2), new Date(2030, 0, 2));
  }
  return folder;
}

test('the lines of all files are merged by time, also across a new year and a rotation', async context => {
  const folder = writeFolder(context, {
    'pacemaker.log-20300101.gz': gzipSync(
      'Dec 31 23:58:59.999 early\nDec 31 23:59:30.000 first\n  continued\n',
    ),
    'pacemaker.log': 'Jan 01 00:00:05.000 third\r\nJan 01 00:01:00.001 late\n  continued\n',
    'pacemaker-execd.log': 'Jan  1 00:00:01 second',
    'pacemakerd.json': 'Jan 01 00:00:02.000 no log\n',
  });
  const { lines, omitted } = await readLogFiles(folder, span);
  assert.deepEqual(
    [lines.map(line => line.split(' ').at(-1)), omitted],
    [['first', 'continued', 'second', 'third'], 0],
  );
});

test('a long span has its last lines, and a damaged file is named', async context => {
  const lines = Array.from({ length: 5000 }, (_, i) => `Jan 01 00:00:00.000 line ${i}\n`);
  const excerpt = await readLogFiles(
    writeFolder(context, { 'a.log': lines.join(''), 'a.log.1.gz': 'no gzip' }),
    span,
  );
  assert.equal(excerpt.lines.length, 2000);
  assert.equal(excerpt.omitted, 3001);
  assert.match(excerpt.lines.slice(-2).join('\n'), /line 4999\nerror: cannot read a.log.1.gz: /);
  assert.deepEqual(await readLogFiles('/nonexistent', span), { lines: [], omitted: 0 });
});

test('the link of another account is not read', REQUIRES_ROOT, async context => {
  const folder = createTestFolder(context);
  writeFileSync(`${folder}/private`, 'Jan 02 03:04:05 secret\n');
  symlinkSync('private', `${folder}/a.log`);
  const read = async () => (await readLogFiles(folder, { from: 0, to: Number.MAX_SAFE_INTEGER })).lines;
  assert.equal((await read()).length, 1);
  lchownSync(`${folder}/a.log`, NOBODY, NOBODY);
  assert.deepEqual(await read(), []);
});
