/** Released programs have applied these files. An operator has added the resource `slow` to the CIB of 0.4.0 afterwards. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { formatXml } from '../../core/xml/format.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { planApplication } from './application.ts';
import { mergeFile } from './merge-file.ts';

const read = name => readFileSync(new URL(`../../../test/releases/${name}`, import.meta.url), 'utf8');
const [cib, text] = [parseXml(read('0.4.0/pannier/cib/cib.xml')).root, read('0.4.0/applied.crm')];

test('the file that 0.4.0 has applied changes nothing, not even the record', () => {
  const merged = mergeFile(cib, { text });
  assert.deepEqual([merged.problems, merged.kept], [[], ['primitive slow']]);
  assert.equal(formatXml(merged.cib), formatXml(cib));
});

test('by the record of 0.4.0, apply deletes only what has left the file', () => {
  const merged = mergeFile(cib, { text: text.replace(/location web--home.*|precious=data/g, '') });
  assert.deepEqual(merged.problems, []);
  assert.doesNotMatch(formatXml(merged.cib), /web--home|precious/);
  assert.match(formatXml(merged.cib), /<primitive id="slow"/);
});

test('the recipe lines that 0.9.0 has applied change nothing, and have no risk and no note', () => {
  const input = { cib: parseXml(read('0.9.0/applied.xml')).root, now: 0 };
  const { write, findings, notes, plan } = planApplication(input, { text: read('0.9.0/applied.crm') });
  assert.equal(write, undefined);
  assert.deepEqual([findings, notes, plan.problems], [[], [], []]);
});
