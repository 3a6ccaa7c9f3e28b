/** A drill and a roll predict the quorum from these attributes, so an old value can cost all services. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LoneController, startMember } from '../../../../../test/support/machines/lone-controller.ts';
import { MISSING_VOTE } from '../../../model/quorum-device-attribute.ts';
import { QUORUM_RULES } from '../../../model/quorum-rules.ts';

const RULES = 'votes=1:2,2:1 expected=3';
const takeChanges = (node: LoneController) => node.take(/^attribute .*#quorum/);

test('a missing vote of the quorum device is recorded once, and deleted when the vote returns', () => {
  const node = startMember();
  const report = (isMissing: boolean) => takeChanges(node.feed({ kind: 'device-vote', isMissing }));
  assert.deepEqual(report(false), []);
  assert.deepEqual(report(true), [`attribute update a ${MISSING_VOTE} true`]);
  node.setAttributes('a', { [MISSING_VOTE]: 'true' });
  assert.deepEqual(report(true), []);
  assert.deepEqual(report(false), [`attribute delete a ${MISSING_VOTE}`]);
});

test('each change of the rules of the quorum is recorded, and the usual rules delete the record', () => {
  const node = startMember();
  const report = (text: string | undefined) => takeChanges(node.feed({ kind: 'quorum-rules', text }));
  assert.deepEqual(report(RULES), [`attribute update a ${QUORUM_RULES} ${RULES}`]);
  assert.deepEqual(report(RULES), []);
  assert.deepEqual(report(undefined), [`attribute delete a ${QUORUM_RULES}`]);
});

test('a join deletes the rules that an earlier pacemakerd has left', () => {
  const node = new LoneController().setAttributes('a', { [QUORUM_RULES]: RULES }).start('b');
  assert.deepEqual(takeChanges(node), [`attribute delete a ${QUORUM_RULES}`]);
  assert.deepEqual(takeChanges(new LoneController().start('b')), []);
});
