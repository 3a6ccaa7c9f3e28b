import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDcTurn } from '../../../../../test/support/machines/dc-turn.ts';
import { beginTransition, selectActions } from '../../../transition/active-transition.ts';
import { listActions } from '../../../transition/continuation.ts';
import type { GraphAction, TransitionGraph } from '../../../transition/graph.ts';
import { type Turn, updateDcState } from '../turn.ts';
import { recordAnnouncement, skipAnnouncements } from './announcements.ts';
import { completeAction } from './results.ts';

const createAction = (operation: string, attributes: GraphAction['attributes'] = []): GraphAction => ({
  kind: 'rsc_op',
  id: 0,
  operation,
  operationKey: `db_${operation}_0`,
  node: { name: 'a', uuid: '1' },
  resource: { id: 'db', class: 'ocf', type: 'redis' },
  attributes,
});

/** The notification on `a` before a promotion on the given node. */
const announcePromotion = (node: string, instance = 'db:0'): GraphAction =>
  createAction('notify', [
    ['CRM_meta_notify_type', 'pre'],
    ['CRM_meta_notify_operation', 'promote'],
    ['CRM_meta_notify_promote_resource', instance],
    ['CRM_meta_notify_promote_uname', node],
  ]);

/** Each action waits for the one before it. */
const createGraph = (actions: readonly GraphAction[]): TransitionGraph => ({
  id: 1,
  settings: {},
  synapses: actions.map((action, id) => ({
    id,
    priority: 0,
    actions: [{ ...action, id }],
    inputs: id === 0 ? [] : [{ kind: 'rsc_op', id: id - 1, attributes: {} }],
  })),
});

function createAnnouncedTurn(): Turn {
  const turn = createDcTurn();
  recordAnnouncement(turn, announcePromotion('a'));
  return turn;
}

const listRemaining = (turn: Turn, ...actions: readonly GraphAction[]): readonly string[] =>
  listActions(skipAnnouncements(turn, createGraph(actions)).synapses).map(({ operation }) => operation);

const PROMOTION = createAction('promote');

test('an announcement that has ended is removed from each next graph, whatever the number of the instance', () => {
  const turn = createAnnouncedTurn();
  assert.deepEqual(listRemaining(turn, announcePromotion('a'), PROMOTION), ['promote']);
  assert.deepEqual(listRemaining(turn, announcePromotion('a', 'db:1'), PROMOTION), ['promote']);
});

test('another plan is announced, and so is a return to the first one', () => {
  const turn = createAnnouncedTurn();
  assert.deepEqual(listRemaining(turn, announcePromotion('b')), ['notify']);
  assert.deepEqual(listRemaining(turn, announcePromotion('a')), ['notify']);
});

test('an announcement is repeated after a further action', () => {
  const remaining = listRemaining(createAnnouncedTurn(), createAction('stop'), announcePromotion('a'));
  assert.deepEqual(remaining, ['stop', 'notify']);
});

test('an announcement counts for one action', () => {
  const turn = createAnnouncedTurn();
  const { activeTransition } = selectActions(beginTransition(createGraph([PROMOTION])), {
    batch: 0,
    hasRoom: () => true,
  });
  updateDcState(turn, { activeTransition });
  completeAction(turn, 0, { failed: true });
  assert.deepEqual(listRemaining(turn, announcePromotion('a'), PROMOTION), ['notify', 'promote']);
});
