import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDcTurn, listWrites, setCib } from '../../../../../test/support/machines/dc-turn.ts';
import { updateState } from '../../../base/turn.ts';
import { beginTransition, selectActions } from '../../../transition/active-transition.ts';
import { formatXml } from '../../../xml/format.ts';
import { applyPseudoActions, handleRemoteStateChanges, writeRemoteStates } from './remote-states.ts';

const CONFIGURED =
  '<resources><primitive id="far" class="ocf" provider="pacemaker" type="remote"/></resources>';
const far = (fields: string, content = '') =>
  `<node_state id="far" uname="far" remote_node="true" ${fields}>${content}</node_state>`;
const describeWrites = turn =>
  listWrites(turn)
    .map(({ body }) => body.xpath ?? formatXml(body.input))
    .join();

function write(status: string, state = {}) {
  const turn = createDcTurn();
  updateState(turn, state);
  writeRemoteStates(turn, setCib(turn, status, CONFIGURED));
  return { text: describeWrites(turn), effects: turn.effects };
}

test('a fenced remote node is recorded as fenced, and loses its attributes and its history', () => {
  const unrecordedFencings = new Map([['far', { incarnation: 'first' }]]);
  const { text, effects } = write(far('expected_up="true"'), { unrecordedFencings });
  assert.match(text, /node_fenced="100" expected_up="false" incarnation="first"/);
  assert.ok(effects.some(({ body }) => body?.kind === 'clear-node'));
  assert.match(write(far('node_fenced="100"', '<lrm/>')).text, /node_fenced=.100.\]\/lrm$/);
  assert.equal(write(far('node_fenced="0"', '<lrm/>')).text, '');
});

test('the pseudo-action after the stop of its container fences a guest node', () => {
  const turn = createDcTurn();
  setCib(turn, far('incarnation="first"'));
  const actions = [{ kind: 'pseudo_event', id: 1, operation: 'stonith', downed: ['far'], attributes: [] }];
  const before = beginTransition({ id: 1, settings: {}, synapses: [{ priority: 0, actions, inputs: [] }] });
  assert.equal(applyPseudoActions(turn, before, before), false);
  assert.equal(applyPseudoActions(turn, before, selectActions(before, { batch: 0 }).activeTransition), true);
  assert.equal(turn.state.unrecordedFencings.get('far').incarnation, 'first');
});

test('the holder is cleared when it is known to be down, and not while it is only lost', () => {
  const isCleared = (fields: string) =>
    write(`<node_state id="2" uname="b" ${fields}/>${far('holder="b"')}`).text.includes('holder=""');
  assert.equal(isCleared('crmd="offline" expected="down"'), true);
  assert.equal(isCleared('crmd="offline" expected="member"'), false);
  assert.equal(isCleared('crmd="online" expected="down"'), false);
});

test('the attribute shutdown ends with the connection', () => {
  const attributes = '<transient_attributes><nvpair name="shutdown" value="1"/></transient_attributes>';
  assert.match(write(far('holder=""', attributes)).text, /shutdown/);
  assert.equal(write(far('holder="b"', attributes)).text, '');
});

test('a connection aborts the transition, and a node stays expected if the CIB forgets it', () => {
  const change = (before: string, after: string) => {
    const turn = createDcTurn({ transitionRequest: undefined });
    handleRemoteStateChanges(turn, setCib(turn, before, CONFIGURED), setCib(turn, after, CONFIGURED));
    return {
      abortReason: turn.state.dcState.transitionRequest,
      isExpected: describeWrites(turn).includes('expected_up="true"'),
    };
  };
  assert.deepEqual(change(far(''), far('in_ccm="true"')), {
    abortReason: 'far is connected',
    isExpected: false,
  });
  assert.deepEqual(change(far('holder="a"'), far('holder="b"')), {
    abortReason: 'the connection to far has changed',
    isExpected: false,
  });
  assert.deepEqual(change(far('expected_up="true"'), ''), { abortReason: undefined, isExpected: true });
});
