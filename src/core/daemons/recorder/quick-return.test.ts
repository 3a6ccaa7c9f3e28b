import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LoneRecorder } from '../../../../test/support/machines/lone-recorder.ts';

test('a node that returns before the DC has written its loss does not record that loss again', () => {
  const recorder = new LoneRecorder();
  const listKinds = (node, state) => recorder.setNode(node, { state }).map(({ kind }) => kind);
  const lost = { in_ccm: 'false', crmd: 'offline' };
  assert.deepEqual(listKinds('n1', lost), []);
  assert.deepEqual(listKinds('n1', { incarnation: 'next/1' }), ['joined']);
  assert.deepEqual(listKinds('n2', lost), ['lost']);
});
