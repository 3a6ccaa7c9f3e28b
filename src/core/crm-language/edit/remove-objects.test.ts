import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCib } from '../../../playground/example.ts';
import { formatXml } from '../../xml/format.ts';
import { parseXml } from '../../xml/parse.ts';
import { getObjectKey, listObjects } from '../objects.ts';
import { getAttributeValue } from './attribute-values.ts';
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

const STOPPED = 'meta target-role=Stopped';

for (const [title, containers, ids, expected] of [
  ['a stopped group', `group g a b ${STOPPED}`, ['g'], ['a', 'b']],
  ['a running group', 'group g a b', ['g'], []],
  ['a stopped clone of a group', `group g a b\nclone c g ${STOPPED}`, ['c'], ['g']],
  ['a stopped clone and its group', `group g a b\nclone c g ${STOPPED}`, ['c', 'g'], ['a', 'b']],
] as const)
  test(`the deletion of ${title} leaves ${expected.join(' and ') || 'nothing'} stopped`, () => {
    const { cib } = removeObjects(createCib(`primitive a Dummy\nprimitive b Dummy\n${containers}`), ids);
    const stopped = listObjects(cib).filter(
      ({ element }) => getAttributeValue(element, 'meta_attributes', 'target-role') === 'Stopped',
    );
    assert.deepEqual(
      stopped.map(({ id }) => id),
      expected,
    );
  });

const NAMESAKES = `node 1: db
primitive db Dummy
primitive web Dummy
location near web 5: db
role view read xpath:/cib
acl_target db view
acl_target ann view
node far:remote
primitive far ocf:pacemaker:remote`;

for (const [name, expected] of [
  ['db', ['db']],
  ['acl_target db', ['acl_target db']],
  ['node db', ['node db', 'near']],
  ['ann', ['acl_target ann']],
  ['far', ['node far', 'far']],
] as const)
  test(`among objects with one name, "${name}" deletes ${expected.join(' and ')}`, () => {
    const cib = createCib(NAMESAKES);
    const result = removeObjects(cib, [name]);
    const [before, after] = [cib, result.cib].map(version => listObjects(version).map(getObjectKey));
    assert.deepEqual(
      before.filter(key => !after.includes(key)),
      expected,
    );
    assert.deepEqual(result.missingIds, []);
  });
