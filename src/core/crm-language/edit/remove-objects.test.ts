import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatXml } from '../../xml/format.ts';
import { parseXml } from '../../xml/parse.ts';
import { removeObjects } from './remove-objects.ts';

const TOPOLOGY =
  '<fencing-topology><fencing-level id="l1" index="1" target="n1" devices="f1,f2"/><fencing-level id="l2" index="2" target="n1" devices="f1"/></fencing-topology>';

function removeFrom(ids: readonly string[]): string {
  const devices = ['f1', 'f2'].map(id => `<primitive id="${id}" class="stonith" type="fence_dummy"/>`);
  const parsed = parseXml(
    `<cib><configuration><resources>${devices.join('')}</resources><constraints/>${TOPOLOGY}</configuration></cib>`,
  );
  assert.ok(parsed.ok);
  return formatXml(removeObjects(parsed.root, ids).cib);
}

test('a deleted fence device is removed from the fencing topology, and levels without devices are deleted', () => {
  const cib = removeFrom(['f1']);
  assert.match(cib, /devices="f2"/);
  assert.doesNotMatch(cib, /f1|l2/);
});

test('a fencing topology without levels is deleted', () => {
  assert.doesNotMatch(removeFrom(['f1', 'f2']), /fencing-topology/);
});
