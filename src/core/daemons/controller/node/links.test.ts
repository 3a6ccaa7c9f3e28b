import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LoneController, startMember } from '../../../../../test/support/machines/lone-controller.ts';
import { DOWN_LINKS, parseDownLinks } from '../../../model/down-links.ts';
import { FEATURE_SET } from '../../../model/version.ts';

const DELETION = `attribute delete a ${DOWN_LINKS}`;
const update = (value: string) => `attribute update a ${DOWN_LINKS} ${value}`;
const takeChanges = (node: LoneController) => node.take(/^attribute .*#links/);
const report = (node: LoneController, text: string) =>
  takeChanges(node.feed({ kind: 'down-links', links: parseDownLinks(text) }));

/** The cluster layer reports these links before the node has a DC. */
function joinWith(node: LoneController, text: string): readonly string[] {
  assert.deepEqual(report(node.start('none'), text), []);
  return takeChanges(node.receive('b', { kind: 'join_offer', join: 1, featureSet: FEATURE_SET }));
}

test('a node with sound links writes nothing', () => assert.deepEqual(report(startMember(), ''), []));

test('a repair deletes the attribute, also before its write has reached the CIB', () => {
  const node = startMember();
  assert.deepEqual(report(node, '2:1 3:1?'), [update('2:1 3:1?')]);
  assert.deepEqual(report(node, ''), [DELETION]);
});

test('a link that was down before the join is written at the join', () =>
  assert.deepEqual(joinWith(new LoneController(), '2:1'), [update('2:1')]));

test('a new pacemakerd keeps a recorded link that is still down', () => {
  const node = new LoneController().setAttributes('a', { [DOWN_LINKS]: '2:1 3:1' });
  assert.deepEqual(joinWith(node, '2:1?'), [update('2:1')]);
});

test('a new pacemakerd deletes a recorded link that is connected', () => {
  const node = new LoneController().setAttributes('a', { [DOWN_LINKS]: '2:1' });
  assert.deepEqual(takeChanges(node.start('b')), [DELETION]);
});
