import assert from 'node:assert/strict';
import { test } from 'node:test';
import { a, b, createDcTurn, NOW, setCib } from '../../../../test/support/machines/dc-turn.ts';
import { updateState } from '../../base/turn.ts';
import { emptyCib } from '../../cib/empty.ts';
import { EMPTY_VIEW } from '../../cluster/view.ts';
import { FEATURE_SET } from '../../model/version.ts';
import {
  announceNode,
  handleJoinOffer,
  handleVote,
  resignIfDown,
  startElection,
  startElectionIfDue,
} from './dc-election.ts';

test('a candidate that receives the offer of a former DC stays a candidate, and votes again', () => {
  const turn = createDcTurn();
  updateState(turn, { cib: emptyCib() });
  startElection(turn);
  handleJoinOffer(turn, b, 1);
  assert.deepEqual([turn.state.dc, turn.state.election.kind], [undefined, 'voting']);
  const sent = turn.effects.flatMap(effect => (effect.kind === 'multicast' ? effect.message.body.kind : []));
  assert.deepEqual(sent, ['vote', 'vote']);
});

test('a vote, or the offer of a second DC, ends the term of the DC', () => {
  const vote = { kind: 'vote', round: 1, featureSet: FEATURE_SET, uptime: 0 };
  for (const end of [turn => handleVote(turn, b, vote), turn => handleJoinOffer(turn, b, 1)]) {
    const turn = createDcTurn();
    updateState(turn, { cib: emptyCib() });
    end(turn);
    assert.deepEqual(
      [turn.state.dc, turn.state.dcState, turn.state.election.kind],
      [undefined, undefined, 'voting'],
    );
  }
});

test('a starting node votes after dc-deadtime, or when all configured nodes have announced that they have no DC', () => {
  const votes = ({ announced = [a, b], configured = [a, b], dcDeadline = NOW + 1 }) => {
    const turn = createDcTurn();
    const configuredNodes = configured.map(name => ({ name, votes: 1 }));
    updateState(turn, { cib: emptyCib(), dc: undefined, dcState: undefined, dcDeadline, configuredNodes });
    updateState(turn, { peersWithoutDc: new Set(announced) });
    startElectionIfDue(turn);
    return turn.state.election.kind === 'voting';
  };
  assert.equal(votes({}), true);
  assert.equal(votes({ announced: [a] }), false);
  assert.equal(votes({ configured: [a, b, 'c'] }), false);
  assert.equal(votes({ announced: [a], dcDeadline: NOW }), true);
});

test('dc-deadtime begins with the first membership', () => {
  const turn = createDcTurn();
  const { view } = turn.state;
  updateState(turn, { cib: emptyCib(), dc: undefined, startedAt: NOW, view: EMPTY_VIEW });
  announceNode(turn);
  assert.equal(turn.state.dcDeadline, undefined);
  updateState(turn, { view });
  announceNode(turn);
  assert.equal(turn.state.dcDeadline, NOW + 20_000);
});

test('a DC without an executor that is recorded as down votes as a new node, once another node has joined', () => {
  const resign = (expected: string, phase: string) => {
    const turn = createDcTurn({ joins: new Map([[b, { id: 1, phase }]]) });
    setCib(turn, `<node_state id="1" uname="a" expected="${expected}"/>`);
    turn.state = { ...turn.state, startedAt: 0, joinLimits: new Map([['a', 'overdue']]) };
    resignIfDown(turn);
    return turn.effects.find(({ message }) => message?.body.kind === 'vote')?.message.body.uptime;
  };
  assert.equal(resign('down', 'confirmed'), 0, 'the uptime of a new node');
  assert.equal(resign('member', 'confirmed'), undefined, 'not recorded as down');
  assert.equal(resign('down', 'offered'), undefined, 'no other node has joined');
});
