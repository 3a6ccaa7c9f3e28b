/**
 * The invariants of the controller that one node can check; others are asserted where they act.
 * A failed assertion ends `pacemakerd`, which stops no service: the
 * step that would follow it could. None depends on the content of a message or of the CIB, which others can change at any time.
 */
import { assert } from '../../base/assert.ts';
import { nodeOf } from '../../transition/actions.ts';
import { getActionPhase } from '../../transition/active-transition.ts';
import type { GraphAction } from '../../transition/graph.ts';
import type { ControllerState } from './state.ts';
import type { Turn } from './turn.ts';

/** Runs after each step. */
export function assertState({ state, env }: Turn): void {
  const { dc, dcState, join, local, stopped } = state;
  assert(dcState === undefined || dc === env.node.name, 'only the DC has the state of a DC');
  assert(dc !== undefined || join === undefined, 'a join ends with the term of its DC');
  assert(
    stopped || dc !== undefined || local.orderQueue.orders.length === 0,
    'queued orders end with the term of their DC',
  );
  assert(
    local.executor !== 'ready' || local.history !== undefined,
    'the history is known before the executor gets orders',
  );

  if (dcState === undefined || dcState.activeTransition !== undefined) return;
  assert(
    dcState.carried.size + dcState.adopted.size === 0,
    'carried and adopted actions are part of the transition',
  );
  assert(dcState.actionDeadlines.size === 0, 'no action runs outside the transition');
}

/** Runs before the scheduler, and before an action starts. */
export function assertCurrentCib({ cibAgreed, isRingChanging }: ControllerState): void {
  assert(cibAgreed, 'the DC acts on an agreed CIB');
  assert(!isRingChanging, 'the DC does not act while the ring changes');
}

export function assertDispatch({ dcState, view }: ControllerState, action: GraphAction): void {
  assert(dcState?.activeTransition !== undefined, 'an action is part of a transition');
  assert(
    getActionPhase(dcState.activeTransition, action.id) === 'running',
    'an action counts as running before it is sent',
  );
  assert(!dcState.actionDeadlines.has(action.id), 'a running action is not sent again');

  const node = nodeOf(action);
  if (action.kind !== 'rsc_op' || node === undefined) return;
  assert(
    view.peers.has(node) && dcState.joins.get(node)?.phase === 'confirmed',
    'only a joined node gets orders',
  );
}
