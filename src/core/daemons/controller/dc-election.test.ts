import assert from 'node:assert/strict';
import { test } from 'node:test';
import { b, createDcTurn } from '../../../testing/dc-turn.ts';
import { emptyCib } from '../../cib/empty.ts';
import { handleJoinOffer, startElection } from './dc-election.ts';
import { updateState } from './turn.ts';

test('a candidate that receives the offer of a former DC stays a candidate, and votes again', () => {
  const turn = createDcTurn();
  updateState(turn, { cib: emptyCib() });
  startElection(turn);
  handleJoinOffer(turn, b, 1);
  assert.deepEqual([turn.state.dc, turn.state.election.kind], [undefined, 'voting']);
  const sent = turn.effects.flatMap(effect => (effect.kind === 'multicast' ? effect.message.body.kind : []));
  assert.deepEqual(sent, ['vote', 'vote']);
});
