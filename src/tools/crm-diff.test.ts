import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runToolOnCib } from '../../test/support/data/run-tool-on-cib.ts';
import { tool } from './crm-diff.ts';

const createCib = (epoch: number, resources: string): string =>
  `<cib admin_epoch="0" epoch="${epoch}" num_updates="3"><configuration>${resources}</configuration></cib>`;

const OLD = createCib(1, '<a id="1" x="1" y="1"/><a id="2"/><a id="3"/>');
const NEW = createCib(2, '<a id="3"/><a id="1" x="2" y="1"/><a id="4"/>');

const runTool = (...args: readonly string[]) => runToolOnCib(tool, OLD, ...args);

test('a patchset turns the original into the new document', async () => {
  for (const option of ['--cib', '--no-version', '--output-as=text']) {
    const compared = await runTool('-O', OLD, '-N', NEW, option);
    assert.equal(compared.exit, 'error');
    assert.equal(compared.out.includes('<version>'), option !== '--no-version');
    assert.equal(compared.out.includes('digest='), option === '--cib');
    const patched = await runPatch(compared.out, OLD);
    const { exit, out } = await runTool('-O', patched.out, '-N', NEW, '--no-version');
    assert.deepEqual([patched.exit, exit, out], ['ok', 'ok', '']);
  }
});

async function runPatch(patchset: string, original: string, ...options: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'crm-diff-'));
  try {
    const file = join(folder, 'patch.xml');
    writeFileSync(file, patchset);
    return await runTool('-O', original, '-p', file, ...options);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

test('the order of attributes counts, except in a comparison of CIBs', async () => {
  const reordered = OLD.replace('x="1" y="1"', 'y="1" x="1"');
  const { exit, out } = await runTool('-O', OLD, '-N', reordered);
  assert.deepEqual([exit, out.match(/name="."/g)], ['error', ['name="y"', 'name="x"']]);
  assert.equal((await runTool('-O', OLD, '-N', reordered, '-c')).exit, 'ok');
});

test('with --cib a patchset applies only to its source version', async () => {
  const { out: patchset } = await runTool('-O', OLD, '-N', NEW, '-c');
  const newer = OLD.replace('epoch="1"', 'epoch="2"');
  const { exit, err } = await runPatch(patchset, newer, '-c');
  assert.deepEqual([exit, err.includes('Update was older than existing configuration')], ['old-data', true]);
});

test('unreadable XML and contradictory options are refused', async () => {
  assert.equal(
    (await runTool('-O', '<a>', '-N', '<a/>')).err,
    'line 1: the element a has no end tag\nCould not parse the first XML fragment\n',
  );
  assert.equal((await runTool('-O', '<a/>')).exit, 'bad-data');
  assert.equal((await runTool('-O', '<a/>', '-N', '<a/>', '-u', '-c')).exit, 'usage');
});

test('an error names its line, unless the fragment is empty', async () => {
  assert.match((await runTool('-O', OLD, '-N', '<a>\n<b></a>')).err, /^line 2: /);
  assert.doesNotMatch((await runTool('-O', OLD, '-N', '')).err, /line/);
});
