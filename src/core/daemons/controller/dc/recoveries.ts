/**
 * A fenced host can be back before its services have started elsewhere. The scheduler would then hold each start until the host has
 * joined and was probed, and a promotion until its instance runs. With a slower boot, none of them would wait. So during the
 * *recovery* from its loss, the scheduler gets that node as offline. The CIB has its true state, and it joins as always. Invariants:
 *
 * 1. The node counts as offline only while the fencing still proves that the cluster runs nothing there: in the DC term and with the
 *    quorum of that fencing, and until the node has an operation history. A merge with another partition begins a new DC term.
 * 2. No service is stopped or demoted by a graph that lacks a joined node: it might stay, or migrate there.
 * 3. A joined node is left out only while other nodes have work, and at most for `MAX_IDLE_TIME`.
 */
import { withEntry, withoutEntry } from '../../../base/map-edits.ts';
import { addDuration, type Instant, seconds } from '../../../base/time.ts';
import type { FencedInstance } from '../../../cib/fenced-instances.ts';
import { findNodeState, markAsLeftOut } from '../../../cib/node-state.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { type NodeName, stripInstanceNumber } from '../../../model/names.ts';
import { ENDING_OPERATIONS } from '../../../transition/actions.ts';
import { getRunningActions } from '../../../transition/active-transition.ts';
import { listActions } from '../../../transition/continuation.ts';
import type { GraphAction, TransitionGraph } from '../../../transition/graph.ts';
import { attribute, type XmlElement } from '../../../xml/element.ts';
import { listHistories } from '../node/history.ts';
import type { ControllerState } from '../state.ts';
import { getDcState, hasJoined, type Turn, updateDcState } from '../turn.ts';
import { historiesOf, mayHaveRole } from './active-elsewhere.ts';
import { listActiveInstances } from './fenced-instances.ts';
import { requestTransition } from './transition-requests.ts';

/** The node may be the only place for a service, and a copy that its boot has started is found only by its probes. */
const MAX_IDLE_TIME = seconds(60);

/** Must run before the history of the fenced node is deleted. */
export function beginRecovery(turn: Turn, node: NodeName): void {
  // A rebooted node starts nothing before it has joined this DC or fenced it. Without `startup-fencing` it can.
  const { dcState, options, cib } = turn.state;
  if (dcState === undefined || !options.startupFencing) return;

  const recovery = { lost: listActiveInstances(cib, node), idleUntil: undefined };
  updateDcState(turn, { recoveries: withEntry(dcState.recoveries, node, recovery) });
}

/** The node has joined (invariant 3). */
export function limitRecovery(turn: Turn, node: NodeName): void {
  const { recoveries } = getDcState(turn);
  const recovery = recoveries.get(node);
  if (recovery === undefined) return;

  const idleUntil = recovery.idleUntil ?? addDuration(turn.env.now, MAX_IDLE_TIME);
  updateDcState(turn, { recoveries: withEntry(recoveries, node, { ...recovery, idleUntil }) });
}

export const recoveryDeadlines = ({ dcState }: ControllerState): readonly (Instant | undefined)[] =>
  [...(dcState?.recoveries.values() ?? [])].map(({ idleUntil }) => idleUntil);

/** Ends the recoveries that have lost their proof or reached their limit. It runs at each step, because a cleanup deletes a history. */
export function enforceRecoveryLimits(turn: Turn): void {
  const { view, unrecordedFencings } = turn.state;
  for (const [node, { idleUntil }] of getDcState(turn).recoveries) {
    const hasProof = view.quorate && (unrecordedFencings.has(node) || isUnused(turn.state, node));
    const isOverdue = idleUntil !== undefined && idleUntil <= turn.env.now;
    if (!hasProof || isOverdue) endRecovery(turn, node);
  }
}

/** Whether the CIB shows that the node has run nothing since its fencing. */
function isUnused(state: ControllerState, node: NodeName): boolean {
  const nodeState = findNodeState(state.cib, node);
  if (nodeState === undefined || listHistories(nodeState).length > 0) return false;

  // A node that is expected, but has not joined, was lost again or has joined another DC.
  return attribute(nodeState, 'expected') === 'down' || hasJoined(state, node);
}

/** The scheduler's input, in which the hosts that have returned during their recovery count as offline. */
export function leaveOutReturnedNodes(turn: Turn, cib: XmlElement): XmlElement {
  const { state } = turn;
  const returned = [...getDcState(turn).recoveries.keys()].filter(
    node => state.view.members.has(node) && isUnused(state, node),
  );
  return returned.reduce(markAsLeftOut, cib);
}

/** Ends the recoveries that a new graph does not continue. That can request a transition with the returned node. */
export function completeRecoveries(turn: Turn, graph: TransitionGraph): void {
  const { recoveries, activeTransition } = getDcState(turn);
  if (recoveries.size === 0) return;

  // A long start or promotion is running, and the graph need not repeat it.
  const planned = listActions(graph.synapses).filter(isWork);
  const isIdle =
    planned.length === 0 && !(activeTransition && getRunningActions(activeTransition).some(isWork));
  const interruptsService = planned.some(({ operation }) => ENDING_OPERATIONS.includes(operation));
  for (const [node, { lost }] of recoveries) {
    if (hasJoined(turn.state, node)) {
      // Invariants 2 and 3.
      if (interruptsService || isIdle) endRecovery(turn, node);
    } else if (isIdle && lost.every(instance => isReplaced(turn.state.cib, instance))) {
      // An empty graph alone ends no recovery: an agent can need some seconds to give a replica its promotion score.
      endRecovery(turn, node);
    }
  }
}

const isWork = ({ kind, operation }: GraphAction): boolean =>
  kind !== 'pseudo_event' && operation !== 'monitor' && operation !== 'cancel';

function isReplaced(cib: XmlElement | undefined, { resource, isPromoted }: FencedInstance): boolean {
  const nodeStates = (cib && sectionOf(cib, 'status'))?.children ?? [];
  return nodeStates
    .flatMap(nodeState => historiesOf(nodeState, stripInstanceNumber(resource)))
    .some(records => mayHaveRole(isPromoted ? 'promoted' : 'active', records));
}

function endRecovery(turn: Turn, node: NodeName): void {
  updateDcState(turn, { recoveries: withoutEntry(getDcState(turn).recoveries, node) });
  if (turn.state.view.members.has(node))
    requestTransition(turn, `the recovery from the loss of ${node} has ended`);
}
