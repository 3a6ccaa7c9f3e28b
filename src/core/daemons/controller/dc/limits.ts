/**
 * Limits on the start of actions, in addition to the orderings in the transition graph and to the numbers in `queues.ts`.
 * Invariants:
 *
 * 1. A node shuts down only when its probes have ended and no resource is migrating to it: what they find or bring has
 *    to be stopped first. An instance is promoted only when all probes of its clone have ended: they may find another
 *    promoted instance. The graph has no ordering for either.
 * 2. No resource starts that may be active on a node which can neither be asked nor fenced (`active-elsewhere.ts`).
 * 3. Without quorum, no resource starts on a node that joined after the quorum was lost: a quorate partition may treat
 *    that node as stopped, and recover its resources without fencing it. `isOnUnknownNode` has the exceptions.
 * 4. A failure is cleared after the stop of its resource, unless an action waits for that. Until then only the failure shows that
 *    the service may have ended.
 */

import { readRemoteStates } from '../../../cib/remote-states.ts';
import type { ControllerMessage } from '../../../messages/controller.ts';
import { type NodeName, nodeName, stripInstanceNumber } from '../../../model/names.ts';
import { getActionAttribute, isProbe, nodeOf } from '../../../transition/actions.ts';
import type { ActiveTransition, Limits } from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { waitsForConnection } from '../node/connection-conditions.ts';
import { findMigrationsTo } from '../node/migration-protocol.ts';
import type { ControllerState } from '../state.ts';
import { hasJoined, type Turn, updateDcState } from '../turn.ts';
import { mayBeActiveElsewhere } from './active-elsewhere.ts';
import { isOpen } from './carried-actions.ts';
import { createCapacityCheck, findBatchLimit, findRecipient } from './queues.ts';

/**
 * Returns the checks that decide which due actions may start now.
 * `ready`: the CIB has the present state of the cluster, see `transitions.ts`.
 */
export function limitsFor(state: ControllerState, transition: ActiveTransition, ready: boolean): Limits {
  const hasCapacity = createCapacityCheck(state, transition);
  return {
    batch: findBatchLimit(state, transition),
    // A lane is a list of due actions that need the same capacity. If it is full, the selection skips its other actions.
    isLaneFull: (action, progress) => !ready || !hasCapacity(action, progress),
    hasRoom: (action, progress) => {
      if (!ready) return false;

      // Invariant 1: an open probe of the node or a migration to it can still bring a resource that needs a stop.
      const node = nodeOf(action);
      if (action.operation === 'do_shutdown')
        return !hasOpenActions(transition, node) && !hasIncomingMigration(state, node);

      // Until the stop, only the failure shows that the service may have ended (invariant 4).
      if (action.operation === 'clear_failcount') return !followsStop(transition, action);

      // The other limits concern the agents of resources. A fencing must not wait for them.
      if (action.kind !== 'rsc_op') return true;
      if (node === undefined || !hasJoinedRecipient(state, action, node)) return false;

      // Most actions of a large transition wait for capacity, which is the cheaper condition.
      if (!hasCapacity(action, progress)) return false;

      // An action on a remote node waits while that has no holder, or its connection moves. But after an abort no connection
      // starts, and the wait would not end. So the order is sent and rejected, which ends it.
      const isAborted = transition.abortPriority > 0;
      if (!isAborted && waitsForConnection(state, action, progress)) return false;

      return !isUnsafeActivation(state, transition, action);
    },
  };
}

/** The CIB shows the active resources of a peer only after its join. The present holder of a remote node can differ from the planned `node`. */
function hasJoinedRecipient(state: ControllerState, action: GraphAction, node: NodeName): boolean {
  if (!state.view.peers.has(node) || !hasJoined(state, node)) return false;

  const isOnRemoteNode = action.routerNode !== undefined;
  return !isOnRemoteNode || hasJoined(state, findRecipient(state, action) ?? node);
}

/** Whether a start, promotion or migration has to wait for a proof about another node. */
function isUnsafeActivation(
  state: ControllerState,
  transition: ActiveTransition,
  action: GraphAction,
): boolean {
  // The probe may find another promoted instance (invariant 1).
  if (action.operation === 'promote' && hasOpenProbe(state, transition, action)) return true;

  if (precedesFencingOfHolder(state, transition, action)) return true;

  // The service could run twice: beside an old copy (invariant 2), or beside one that another partition starts (invariant 3).
  return mayBeActiveElsewhere(state, action) || isOnUnknownNode(state, action);
}

type ThrottleMessage = Extract<ControllerMessage, { readonly kind: 'throttle' }>;

export function handleLoadReport(turn: Turn, from: NodeName, { kind: _, ...report }: ThrottleMessage): void {
  updateDcState(turn, { loads: new Map(turn.state.dcState?.loads).set(from, report) });
}

/** Whether the action starts a resource on a node that joined after this partition lost its quorum. */
function isOnUnknownNode({ view, options, quorumMembers }: ControllerState, action: GraphAction): boolean {
  // With quorum, no other partition recovers resources. The two options give that protection up.
  if (view.quorate || options.ignoresQuorum || !options.fencingEnabled) return false;

  // A fence device may be active on several nodes.
  if (action.resource?.class === 'stonith') return false;
  if (!['start', 'promote', 'migrate_to'].includes(action.operation)) return false;

  const target = getActionAttribute(action, 'CRM_meta_migrate_target');
  const node = action.operation === 'migrate_to' && target !== undefined ? nodeName(target) : nodeOf(action);
  return node !== undefined && !quorumMembers.has(node);
}

/** A holder that is cut off would take the connection back, and that failure would have the healthy remote node fenced. */
function precedesFencingOfHolder(
  { cib, view }: ControllerState,
  transition: ActiveTransition,
  action: GraphAction,
): boolean {
  if (action.operation !== 'start') return false;

  const { holder } = readRemoteStates(cib).get(action.resource?.id ?? '') ?? {};
  if (holder === undefined || view.members.has(holder)) return false;

  return transition.index.actions.some(
    ({ id, operation, node }) => operation === 'stonith' && node?.name === holder && isOpen(transition, id),
  );
}

const hasOpenActions = (transition: ActiveTransition, node: NodeName | undefined): boolean =>
  transition.index.actions.some(
    action => action.kind === 'rsc_op' && nodeOf(action) === node && isOpen(transition, action.id),
  );

/** The graph orders the stop of a deleted resource, and the start of a connection, after the end of the failure. */
const followsStop = (transition: ActiveTransition, action: GraphAction): boolean =>
  hasOpenStop(transition, action) &&
  !transition.graph.synapses.some(({ inputs }) => inputs.some(input => input.id === action.id));

/** Whether the transition has still to stop the resource of this action on its node. */
export const hasOpenStop = (transition: ActiveTransition, { resource, node }: GraphAction): boolean =>
  transition.index.actions.some(
    action =>
      action.operation === 'stop' &&
      action.resource?.id === resource?.id &&
      action.node?.name === node?.name &&
      isOpen(transition, action.id),
  );

const hasIncomingMigration = ({ cib }: ControllerState, node: NodeName | undefined): boolean =>
  node !== undefined && [...findMigrationsTo(node, cib).values()].some(({ hasEnded }) => !hasEnded);

/**
 * Whether a probe of the clone is outstanding. Probes on remote nodes that are down are left out: their connection may
 * depend on the promotion.
 */
function hasOpenProbe(
  { cib }: ControllerState,
  transition: ActiveTransition,
  { resource }: GraphAction,
): boolean {
  const id = stripInstanceNumber(resource?.id ?? '');
  const isOnReachableNode = ({ routerNode, node }: GraphAction): boolean =>
    routerNode === undefined || readRemoteStates(cib).get(node?.name ?? '')?.isExpectedUp === true;

  return transition.index.actions.some(
    action =>
      isProbe(action) &&
      isOnReachableNode(action) &&
      stripInstanceNumber(action.resource?.id ?? '') === id &&
      isOpen(transition, action.id),
  );
}
