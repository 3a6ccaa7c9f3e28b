/**
 * Fencing for a transition, and the effect of any fencing on the state of the DC. Invariants:
 *
 * 1. A node counts as fenced only when the fencer reports a success that names the incarnation that has joined last
 *    (`../../../cib/incarnations.ts`). A timeout or the node's absence prove nothing.
 * 2. A failed fencing is repeated as long as the scheduler plans it: at once, and later after pauses (`fencing-retries.ts`).
 */

import { withEntry, withoutEntry } from '../../../base/map-edits.ts';
import { addDuration, hasTimedOut, milliseconds, seconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { isSameBoot, readIncarnation } from '../../../cib/incarnations.ts';
import { findNodeState, isConfirmedManually, isDownWithoutHistory } from '../../../cib/node-state.ts';
import { isRemoteState, readRemoteState } from '../../../cib/remote-states.ts';
import { CONTROLLER_CLIENT } from '../../../messages/fencer.ts';
import { parseInterval } from '../../../model/interval.ts';
import { type NodeName, nodeName } from '../../../model/names.ts';
import { getActionAttribute, getFencingAction } from '../../../transition/actions.ts';
import { findAction, INFINITE_PRIORITY } from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { child, type XmlElement } from '../../../xml/element.ts';
import type { FenceOutcome, FencingEnded } from '../../daemon-messages.ts';
import { handleOwnFencing } from '../node/own-fencing.ts';
import type { ControllerState } from '../state.ts';
import {
  epochSeconds,
  getDcState,
  getTransition,
  log,
  type Turn,
  updateDcState,
  writeNodeAttribute,
} from '../turn.ts';
import type { FencingRequest } from './dc-state.ts';
import { addFencedNode } from './fenced-instances.ts';
import { clearFencingFailures, countFencingFailure } from './fencing-retries.ts';
import { recheckAfterFencing } from './healing.ts';
import { beginRecovery } from './recoveries.ts';
import { completeAction } from './results.ts';
import { abortTransition, requestFollowUp, requestTransition } from './transition-requests.ts';

const DEFAULT_TIMEOUT = 60_000;
/** The fencer gets this many times the timeout, because it may try several levels, each more than once. */
const FENCER_TIMEOUT_FACTOR = 20;

export function requestFencing(turn: Turn, action: GraphAction): void {
  if (action.node === undefined) return;
  const { nextRequest: request } = turn.state;
  updateState(turn, { nextRequest: request + 1 });

  const fencing = { target: nodeName(action.node.name), action: getFencingAction(action) };
  const { settings } = getTransition(turn).graph;
  const timeoutText = settings['fencing-timeout'] ?? settings['stonith-timeout'] ?? '';
  const timeout = parseInterval(timeoutText) || DEFAULT_TIMEOUT;
  const delay = seconds(Number(getActionAttribute(action, 'CRM_meta_priority_fencing_delay') ?? 0) || 0);

  const deadline = addDuration(turn.env.now, milliseconds(timeout * FENCER_TIMEOUT_FACTOR + delay));
  const entry = { ...fencing, actionId: action.id, deadline };
  updateDcState(turn, { fencingRequests: withEntry(getDcState(turn).fencingRequests, request, entry) });

  log(turn, 'info', `requesting fencing of ${fencing.target} (${fencing.action})`);
  const body = { kind: 'fence', request, ...fencing, timeout: milliseconds(timeout) } as const;
  turn.effects.push({ kind: 'send-to-fencer', body: delay > 0 ? { ...body, delay } : body });
}

/** Handles the fencer's answer to a request of this DC. */
export function handleFencingOutcome(turn: Turn, outcome: FenceOutcome): void {
  // The request can have timed out, or be from a DC term that has ended.
  const { dcState } = turn.state;
  const request = dcState?.fencingRequests.get(outcome.request);
  if (dcState === undefined || request === undefined) return;
  const { target, actionId } = request;
  updateDcState(turn, { fencingRequests: withoutEntry(dcState.fencingRequests, outcome.request) });

  // After a failure, the actions that wait for the fencing do not run: the services of the target stay down (invariant 1).
  completeAction(turn, actionId, { failed: !outcome.ok });
  if (!outcome.ok) {
    planNextAttempt(turn, request, outcome);
    return;
  }

  clearFencingFailures(turn, target);
  if (request.action === 'on') recordUnfencedNode(turn, target, findAction(getTransition(turn), actionId));
  else updateDcState(turn, { fencedNodes: new Set(dcState.fencedNodes).add(target) });
}

/** Repeats a failed fencing at once, or after a pause (invariant 2). */
function planNextAttempt(
  turn: Turn,
  { target, action }: FencingRequest,
  { refusal, message }: Extract<FenceOutcome, { readonly ok: false }>,
): void {
  log(turn, refusal === 'timeout' ? 'warning' : 'info', `fencing of ${target} failed: ${message}`);
  const { count, pause, retryAt } = countFencingFailure(turn, target, refusal);
  if (retryAt === undefined) {
    requestTransition(turn, `fencing of ${target} failed`);
    return;
  }

  // Another transition would only try the same fencing again. `retryDueFencings` requests one after the pause.
  const verb = action === 'on' ? 'unfence' : 'fence';
  log(turn, 'err', `cannot ${verb} ${target}: next attempt in ${pause / 1000} s`);
  abortTransition(turn, { priority: INFINITE_PRIORITY, completion: 'wait', reason: 'fencing is impossible' });

  // This pause is for a missing device, which the fencer of a peer may be about to register.
  if (count < turn.state.options.maxFencingAttempts) requestFollowUp(turn);
}

/** Fails the requests that the fencer has not answered in time. */
export function enforceFencingTimeouts(turn: Turn): void {
  for (const [request, { target, deadline }] of turn.state.dcState?.fencingRequests ?? []) {
    if (!hasTimedOut(turn.env, deadline)) continue;
    const failure = { ok: false, refusal: 'timeout', message: 'no answer from the fencer' } as const;
    handleFencingOutcome(turn, { kind: 'fence-outcome', request, target, ...failure });
  }
}

/**
 * Sets the node attributes by which the scheduler knows that the node is unfenced. They are lost when the node leaves. If the
 * digests of the devices change, the scheduler unfences it again.
 */
function recordUnfencedNode(turn: Turn, target: NodeName, action: GraphAction | undefined): void {
  writeNodeAttribute(turn, target, '#node-unfenced', String(epochSeconds(turn)));
  for (const kind of ['all', 'secure']) {
    const digests = action && getActionAttribute(action, `CRM_meta_digests_${kind}`);
    writeNodeAttribute(turn, target, `#digests-${kind}`, digests ?? '');
  }
}

/** Handles the end of any fencing in the cluster. For a request of this DC, `handleFencingOutcome` is called afterwards. */
export function handleFencingEvent(turn: Turn, event: FencingEnded): void {
  const { target, action, ok, origin, targetIncarnation: incarnation, isManual } = event;

  // The DC counts the failures of its requests in `handleFencingOutcome`. Each other node counts them here, so that it continues their
  // pauses as the next DC. Other clients do not count: after a success of an administrator, the DC may still need its own attempt.
  if (event.client === CONTROLLER_CLIENT && turn.state.dcState === undefined) {
    if (ok) clearFencingFailures(turn, target);
    else countFencingFailure(turn, target, event.failure?.refusal ?? 'failed');
  }

  // Only a success that names an incarnation proves that services have ended (invariant 1). `on` is an unfencing, which ends none.
  if (!ok || action === 'on' || incarnation === undefined) return;

  if (target === turn.env.node.name) {
    // A result for an earlier boot is no news. In this boot, other nodes may already run the services of this one.
    if (isSameBoot(incarnation, turn.env.host.incarnation)) handleOwnFencing(turn, origin);
    return;
  }

  // Another incarnation of the target has joined, as after a reboot. It may have started services before this late result (invariant 1).
  if (incarnation !== findLastIncarnation(turn.state, target)) {
    requestTransition(turn, `${target} may have joined again during its fencing`);
    return;
  }

  // Every peer keeps the result until the CIB has it, since the DC may end first.
  const { dcState, unrecordedFencings } = turn.state;
  updateState(turn, {
    unrecordedFencings: withEntry(unrecordedFencings, target, { incarnation, isManual }),
  });

  // A host that is back after a manual confirmation may never have been off, so the starts wait for its probes.
  const nodeState = findNodeState(turn.state.cib, target);
  const isClusterNode = nodeState === undefined || !isRemoteState(nodeState);
  if (isClusterNode && !isManual && !isRecordedAsFenced(nodeState)) beginRecovery(turn, target);

  // A request of the DC continues its own transition. The fencing deletes the history of the target, so the DC first keeps its
  // clone instances for the notifications. Any other fencing needs a new transition, which recovers the services, unless the CIB
  // has the target as fenced already.
  const requests = [...(dcState?.fencingRequests.values() ?? [])];
  if (requests.some(request => request.target === target)) {
    addFencedNode(turn, target);
    recheckAfterFencing(turn);
  } else if (!isRecordedAsFenced(nodeState)) {
    requestTransition(turn, `${target} was fenced`);
  }
}

/** The DC has the incarnation of a node a moment before the CIB. */
const findLastIncarnation = ({ dcState, cib }: ControllerState, node: NodeName): string =>
  dcState?.joins.get(node)?.incarnation ?? readIncarnation(cib, node);

const isRecordedAsFenced = (nodeState: XmlElement | undefined): boolean =>
  nodeState !== undefined && isRemoteState(nodeState)
    ? readRemoteState(nodeState).isFenced && child(nodeState, 'lrm') === undefined
    : isDownWithoutHistory(nodeState);

/** Drops the fencings that the CIB shows, and those whose target has joined with another incarnation. */
export function dropSettledFencings(turn: Turn): void {
  const { unrecordedFencings, cib, cibAgreed, isRingChanging } = turn.state;

  // Without an agreement, or during a ring change, a CIB that lacks the fencing can still replace this one.
  if (unrecordedFencings.size === 0 || !cibAgreed || isRingChanging) return;

  const remaining = [...unrecordedFencings].filter(([target, { incarnation, isManual }]) => {
    const nodeState = findNodeState(cib, target);
    // A manual fencing of a cluster node also needs its origin in the CIB, or the node could later count as never seen.
    const needsConfirmation = isManual && nodeState !== undefined && !isRemoteState(nodeState);
    const isRecorded =
      isRecordedAsFenced(nodeState) && (!needsConfirmation || isConfirmedManually(nodeState));
    return !isRecorded && incarnation === findLastIncarnation(turn.state, target);
  });
  updateState(turn, { unrecordedFencings: new Map(remaining) });
}
