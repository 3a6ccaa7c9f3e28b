/** 0.4.0 has applied the file to the CIB. An operator has added the resource `slow` afterwards. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { formatXml } from '../../core/xml/format.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { mergeFile } from './merge-file.ts';

const read = name => readFileSync(new URL(`../../../test/releases/0.4.0/${name}`, import.meta.url), 'utf8');
const [cib, text] = [parseXml(read('pannier/cib/cib.xml')).root, read('applied.crm')];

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
