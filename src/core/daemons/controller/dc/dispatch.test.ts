import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, createEvent } from '../../../../../test/support/clusters/controller-fixture.ts';
import { a, b, createDcTurn, NOW } from '../../../../../test/support/machines/dc-turn.ts';
import { updateState } from '../../../base/turn.ts';
import { nodeId } from '../../../model/names.ts';
import { beginTransition, getActionPhase, selectActions } from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import type { Turn } from '../turn.ts';
import { dispatchActions } from './dispatch.ts';

/** The DC starts this action; `isPeerLost`: the node `b` has left the cluster. */
function dispatch(action: GraphAction, { clusterDelay = '60s', isPeerLost = false } = {}): Turn {
  const graph = {
    id: 1,
    settings: { 'cluster-delay': clusterDelay },
    synapses: [{ id: 0, priority: 0, actions: [action], inputs: [] }],
  };
  const { activeTransition } = selectActions(beginTransition(graph), { batch: 0, hasRoom: () => true });
  const turn = createDcTurn({ activeTransition, joins: new Map([[b, { id: 1, phase: 'confirmed' }]]) });
  updateState(turn, { cibAgreed: true });
  const view = { ...turn.state.view, members: new Map([[a, nodeId('1')]]), peers: new Set([a]) };
  if (isPeerLost) updateState(turn, { view });
  dispatchActions(turn, [action]);
  return turn;
}

const timeoutOf = ({ state }: Turn): number => (state.dcState?.actionDeadlines.get(1) ?? NOW) - NOW;

function isDone({ state }: Turn): boolean {
  const activeTransition = state.dcState?.activeTransition;
  return activeTransition !== undefined && getActionPhase(activeTransition, 1) === 'confirmed';
}

test('the DC waits for a result as long as the action may take, its start delay and cluster-delay', () => {
  // A migration never waits in the queue of its node.
  const action = createAction(1, b, 'migrate_from');
  const withAttributes = (attributes: GraphAction['attributes']): GraphAction => ({ ...action, attributes });
  assert.equal(timeoutOf(dispatch(withAttributes([]))), 80_000);
  assert.equal(timeoutOf(dispatch(withAttributes([['CRM_meta_timeout', '5000']]))), 65_000);
  assert.equal(timeoutOf(dispatch(withAttributes([['CRM_meta_start_delay', '7000']]))), 87_000);
  assert.equal(timeoutOf(dispatch(withAttributes([]), { clusterDelay: '500ms' })), 20_500);
  for (const clusterDelay of ['2min', 'PT2M', '120'])
    assert.equal(timeoutOf(dispatch(withAttributes([]), { clusterDelay })), 140_000);
});

test('the shutdown of a node that has left is complete at once', () => {
  const shutdown = createEvent(1, b, 'do_shutdown');
  assert.ok(isDone(dispatch(shutdown, { isPeerLost: true })));
  const turn = dispatch(shutdown);
  assert.ok(!isDone(turn));
  assert.equal(turn.state.dcState?.shutdownOrders.get(b), 'unsent');
});

test('a peer deletes a resource from its history; for a lost node, the DC deletes it from the CIB', () => {
  const deletion: GraphAction = { ...createAction(1, b, 'lrm_delete'), kind: 'crm_event' };
  const effectsOf = ({ effects }: Turn): string[] =>
    effects.filter(({ kind }) => kind !== 'log').map(({ kind }) => kind);
  assert.deepEqual(effectsOf(dispatch(deletion)), ['send']);
  const turn = dispatch(deletion, { isPeerLost: true });
  assert.deepEqual(effectsOf(turn), ['send-to-cib']);
  assert.ok(isDone(turn));
});
