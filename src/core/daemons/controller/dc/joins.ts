/**
 * Peers join the DC in four messages: offer, request, acknowledgement, confirmation. Invariants:
 *
 * 1. The DC does not accept a node during its fencing, and that time does not make the node overdue. Afterwards the scheduler
 *    waits for the join: the node may have started services under another DC since the agent has run.
 * 2. The DC refuses a node with an incompatible feature set.
 * 3. A member that has got an offer must confirm a join within the join limit. Otherwise it is overdue, and counts as lost
 *    (`node-states.ts`). Only a confirmed join that lasts ends or renews the limit: a restart of its `pacemakerd` does not.
 *    Once the member is overdue, any confirmed join ends that, also a short one.
 */

import { assert } from '../../../base/assert.ts';
import { formatDuration } from '../../../base/duration-text.ts';
import { withoutEntry } from '../../../base/map-edits.ts';
import { addDuration, hasTimedOut, type Instant, seconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import { compareFeatureSets } from '../../../cluster/election.ts';
import type { ControllerMessage } from '../../../messages/controller.ts';
import type { NodeName } from '../../../model/names.ts';
import { FEATURE_SET } from '../../../model/version.ts';
import type { ControllerState } from '../state.ts';
import { getDcState, hasJoined, log, send, type Turn, updateDcState } from '../turn.ts';
import type { DcState, Join } from './dc-state.ts';
import { countRecordedFailures } from './fail-counts.ts';
import { clearFencingFailures } from './fencing-retries.ts';
import { limitRecovery } from './recoveries.ts';
import { failActionsOn } from './results.ts';
import { adoptActions, listRecordedOrders, replaceRunningActions } from './running-actions.ts';
import { requestTransition } from './transition-requests.ts';

/** The longest wait of the scheduler for a join, which takes milliseconds, or the restart of an executor. A peer can join later. */
const JOIN_WAIT = seconds(5);
/** A shorter join may end before the node has received an action. */
const MIN_JOIN_TIME = seconds(1);

/** Starts the join of these peers, from the beginning even if they had joined. */
export function offerJoin(turn: Turn, peers: readonly NodeName[]): void {
  const { dcState } = turn.state;
  if (dcState === undefined || peers.length === 0) return;

  const id = dcState.lastJoinId + 1;
  const joins = new Map(dcState.joins);
  const joinLimits = new Map(turn.state.joinLimits);
  for (const name of peers) {
    joins.set(name, { id, phase: 'offered', awaitedUntil: findEndOfWait(turn, name) });
    // A further offer does not renew the limit (invariant 3).
    if (!joinLimits.has(name)) joinLimits.set(name, addDuration(turn.env.now, turn.state.options.joinLimit));
  }
  updateState(turn, { joinLimits });
  updateDcState(turn, { lastJoinId: id, joins });

  for (const name of peers) send(turn, name, { kind: 'join_offer', join: id, featureSet: FEATURE_SET });
}

/** The scheduler does not wait for an overdue node: each of its attempts to join would delay its fencing. */
const findEndOfWait = ({ state, env }: Turn, name: NodeName): Instant | undefined =>
  isOverdue(state, name) ? undefined : addDuration(env.now, JOIN_WAIT);

export const isOverdue = ({ joinLimits }: ControllerState, name: NodeName): boolean =>
  joinLimits.get(name) === 'overdue';

export const markOverdue = (turn: Turn, name: NodeName): void =>
  updateState(turn, { joinLimits: new Map(turn.state.joinLimits).set(name, 'overdue') });

export function handleJoinAnnounce(turn: Turn, from: NodeName): void {
  const { dcState, view } = turn.state;
  if (dcState === undefined || !view.peers.has(from)) return;

  // An earlier offer has not reached the peer, or its join has ended by an election or by the loss of its executor.
  if (dcState.joins.get(from)?.phase !== 'refused') offerJoin(turn, [from]);
}

type Message<Kind extends ControllerMessage['kind']> = Extract<ControllerMessage, { readonly kind: Kind }>;

export function handleJoinRequest(turn: Turn, from: NodeName, message: Message<'join_request'>): void {
  const join = turn.state.dcState?.joins.get(from);
  if (join === undefined || join.id !== message.join || join.phase !== 'offered') return;

  // The oldest feature set wins the election, so a node with an older one may not support the orders of this DC (invariant 2).
  const { featureSet } = message;
  const hasSameMajor = featureSet.split('.')[0] === FEATURE_SET.split('.')[0];
  if (hasSameMajor && compareFeatureSets(featureSet, FEATURE_SET) >= 0) {
    setJoin(turn, from, { ...join, phase: 'integrated' });
    return;
  }

  const reason = `feature set ${featureSet} is incompatible with ${FEATURE_SET}`;
  log(turn, 'err', `refusing the join of ${from}: ${reason}`);
  setJoin(turn, from, { id: join.id, phase: 'refused' });
  send(turn, from, { kind: 'join_ack_nack', join: join.id, accepted: false, reason });
}

/** From now on the CIB has the history of the node, and the node gets orders. */
export function handleJoinConfirm(turn: Turn, from: NodeName, message: Message<'join_confirm'>): void {
  const join = turn.state.dcState?.joins.get(from);
  if (join === undefined || join.id !== message.join || join.phase !== 'accepted') return;

  // The join limit ends, but `continueLimitsOfShortJoins` restores it if the join does not last (invariant 3).
  // The limit of an overdue node is not restored: its next offer starts a new one.
  const limit = turn.state.joinLimits.get(from);
  const probation =
    typeof limit === 'number' ? { until: addDuration(turn.env.now, MIN_JOIN_TIME), limit } : undefined;
  setJoin(turn, from, { id: join.id, phase: 'confirmed', incarnation: message.incarnation, probation });
  updateState(turn, { joinLimits: withoutEntry(turn.state.joinLimits, from) });

  // The scheduler no longer waits for this join, so it may have run without the node.
  if (join.awaitedUntil === undefined) requestTransition(turn, `${from} has joined`);

  countRecordedFailures(turn, from);
  clearFencingFailures(turn, from);
  limitRecovery(turn, from);
  replaceRunningActions(turn, from, message.running);
}

/** The executor of a member continues while its `pacemakerd` is away. The actions of other nodes have failed. */
export function adoptActionsOfAbsentNodes(turn: Turn): void {
  const { view } = turn.state;
  for (const node of [...view.peers, ...view.graceEnds.keys()]) {
    if (!hasJoined(turn.state, node) && !isOverdue(turn.state, node))
      adoptActions(turn, node, listRecordedOrders(turn.state, node));
  }
}

function setJoin(turn: Turn, name: NodeName, join: Join): void {
  updateDcState(turn, { joins: new Map(turn.state.dcState?.joins).set(name, join) });
}

/** A `pacemakerd` that crashes just after each join recovers no service, and would never be fenced. */
export function continueLimitsOfShortJoins(turn: Turn, departed: readonly NodeName[]): void {
  const { joins, shutdownOrders } = getDcState(turn);
  for (const name of departed) {
    const probation = joins.get(name)?.probation;
    if (probation === undefined || probation.until <= turn.env.now) continue;

    const hasCrashed = turn.state.view.members.has(name) && !shutdownOrders.has(name);
    if (hasCrashed)
      updateState(turn, { joinLimits: new Map(turn.state.joinLimits).set(name, probation.limit) });
  }
}

export function deleteJoins(turn: Turn, nodes: readonly NodeName[]): void {
  const joins = new Map(turn.state.dcState?.joins);
  for (const name of nodes) joins.delete(name);
  updateDcState(turn, { joins });
}

/** Accepts the peers that have requested to join; returns whether the scheduler has to wait for any peer. */
export function continueJoins(turn: Turn): boolean {
  const { now } = turn.env;
  for (const [name, join] of getDcState(turn).joins) {
    const isRequested = join.phase === 'integrated';
    if (!isRequested) {
      // A slow node must not delay the recovery on the others for longer. It gets no action until it has joined.
      const isWaitOver = join.awaitedUntil !== undefined && join.awaitedUntil <= now;
      if (isWaitOver) setJoin(turn, name, { ...join, awaitedUntil: undefined });
    } else if (isBeingFenced(getDcState(turn), name)) {
      // The node must get no action now: the result of its fencing would delete the record of it (invariant 1).
      if (!join.isDeferred) setJoin(turn, name, { id: join.id, phase: 'integrated', isDeferred: true });
    } else {
      acceptJoin(turn, name, join);
    }
  }

  return [...getDcState(turn).joins.values()].some(({ awaitedUntil }) => awaitedUntil !== undefined);
}

function acceptJoin(turn: Turn, name: NodeName, { id, isDeferred }: Join): void {
  assert(!isBeingFenced(getDcState(turn), name), 'no node joins during its fencing');

  // After its fencing, the scheduler waits even for an overdue node (invariant 1).
  const awaitedUntil = isDeferred ? addDuration(turn.env.now, JOIN_WAIT) : findEndOfWait(turn, name);
  if (isDeferred) resumeJoinLimits(turn, [name]);

  setJoin(turn, name, { id, phase: 'accepted', awaitedUntil });
  send(turn, name, { kind: 'join_ack_nack', join: id, accepted: true });
}

export const isBeingFenced = ({ fencingRequests }: DcState, name: NodeName): boolean =>
  [...fencingRequests.values()].some(({ target, action }) => target === name && action !== 'on');

/** No node can join without an agreed CIB, or during its fencing. A limit that has passed meanwhile leaves the time for one join. */
export function resumeJoinLimits(turn: Turn, nodes = [...turn.state.joinLimits.keys()]): void {
  const { now } = turn.env;
  const joinLimits = new Map(turn.state.joinLimits);
  for (const [name, limit] of joinLimits) {
    const hasPassed = limit !== 'overdue' && limit <= now;
    if (hasPassed && nodes.includes(name)) joinLimits.set(name, addDuration(now, JOIN_WAIT));
  }
  updateState(turn, { joinLimits });
}

/** Marks the members that have not joined in time as overdue, so that the scheduler has them fenced (invariant 3). */
export function enforceJoinLimits(turn: Turn): void {
  // No node can join without an agreed CIB.
  if (!turn.state.cibAgreed) return;

  for (const [name, limit] of turn.state.joinLimits) {
    if (limit === 'overdue' || !hasTimedOut(turn.env, limit)) continue;

    // The DC itself delays this join, until the end of a fencing (invariant 1).
    if (turn.state.dcState?.joins.get(name)?.isDeferred) continue;

    const reason = `${name} has not joined within ${formatDuration(turn.state.options.joinLimit)}`;
    log(turn, 'err', `${reason}: its pacemakerd or its pacemaker-execd does not work`);
    markOverdue(turn, name);
    failActionsOn(turn, [name]);
    requestTransition(turn, reason);
  }
}

export const joinDeadlines = ({ joinLimits, dcState }: ControllerState): readonly (Instant | undefined)[] => [
  ...[...joinLimits.values()].filter(limit => limit !== 'overdue'),
  ...[...(dcState?.joins.values() ?? [])].map(({ awaitedUntil }) => awaitedUntil),
];
