import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeControllerMessage, encodeControllerMessage } from '../messages/controller-codec.ts';
import { parseXml } from '../xml/parse.ts';

const VOTE = { kind: 'vote', round: 3, featureSet: '3.16.1', uptime: 61_000 };

/** As 0.8.0 writes it. Its reader ignores further attributes. */
const createVote = (version: string, further = '') =>
  parseXml(
    `<crm_message t="crmd" version="${version}" subt="request" crm_task="vote" election-id="3" election-age-sec="61" election-age-nano-sec="0"${further}/>`,
  ).root;

test('a vote of 0.8.0 declines only with the feature set 999.0.0', () => {
  assert.equal(decodeControllerMessage(createVote('999.0.0')).declines, true);
  assert.deepEqual(decodeControllerMessage(createVote('3.16.1')), VOTE);
});

test('only a vote that declines has the feature set 999.0.0 for 0.8.0', () => {
  const declining = encodeControllerMessage({ ...VOTE, declines: true });
  assert.deepEqual(declining.attributes, createVote('999.0.0', ' declines="true"').attributes);
  assert.deepEqual(encodeControllerMessage(VOTE).attributes, createVote('3.16.1').attributes);
});
