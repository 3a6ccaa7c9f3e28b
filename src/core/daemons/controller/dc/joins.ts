/**
 * Peers join the DC in four messages: offer, request, acknowledgement, confirmation. Invariants:
 *
 * 1. The scheduler does not run while a peer is joining, unless the peer exceeds `join-integration-timeout`.
 * 2. The DC does not accept a node during its fencing.
 * 3. The DC refuses a node with an incompatible feature set.
 */
import { addDuration } from '../../../base/time.ts';
import { compareFeatureSets } from '../../../cluster/election.ts';
import type { ControllerMessage } from '../../../messages/controller.ts';
import type { NodeName } from '../../../model/names.ts';
import { FEATURE_SET } from '../../../model/version.ts';
import type { DcState, Join } from '../state.ts';
import { log, send, type Turn, updateDcState } from '../turn.ts';
import { countRecordedFailures } from './fail-counts.ts';
import { failActionsOn } from './results.ts';

/** Starts the join of these peers, from the beginning even if they had joined. */
export function offerJoin(turn: Turn, peers: readonly NodeName[]): void {
  const { dcState } = turn.state;
  if (dcState === undefined || peers.length === 0) return;
  const id = dcState.lastJoinId + 1;
  const joins = new Map(dcState.joins);
  for (const name of peers) joins.set(name, { id, phase: 'offered' });
  const joinDeadline = addDuration(turn.env.now, turn.state.options.joinTimeout);
  updateDcState(turn, { lastJoinId: id, joins, joinDeadline });
  for (const name of peers) send(turn, name, { kind: 'join_offer', join: id, featureSet: FEATURE_SET });
}

export function handleJoinAnnounce(turn: Turn, from: NodeName): void {
  const { dcState, view } = turn.state;
  if (dcState === undefined || !view.peers.has(from) || dcState.fencedMembers.has(from)) return;
  // The peer has no DC: an earlier offer has not reached it, or an election has ended its join.
  if (dcState.joins.get(from)?.phase !== 'refused') offerJoin(turn, [from]);
}

type Message<Kind extends ControllerMessage['kind']> = Extract<ControllerMessage, { readonly kind: Kind }>;

export function handleJoinRequest(turn: Turn, from: NodeName, message: Message<'join_request'>): void {
  const join = turn.state.dcState?.joins.get(from);
  if (join === undefined || join.id !== message.join || join.phase !== 'offered') return;
  const reason = refusalReason(message.featureSet);
  if (reason === undefined) {
    setJoin(turn, from, { ...join, phase: 'integrated' });
    return;
  }
  log(turn, 'err', `refusing the join of ${from}: ${reason}`);
  setJoin(turn, from, { ...join, phase: 'refused' });
  send(turn, from, { kind: 'join_ack_nack', join: join.id, accepted: false, reason });
}

function refusalReason(featureSet: string): string | undefined {
  const sameMajor = featureSet.split('.')[0] === FEATURE_SET.split('.')[0];
  if (sameMajor && compareFeatureSets(featureSet, FEATURE_SET) >= 0) return undefined;
  return `feature set ${featureSet} is incompatible with ${FEATURE_SET}`;
}

export function handleJoinConfirm(turn: Turn, from: NodeName, message: Message<'join_confirm'>): void {
  const join = turn.state.dcState?.joins.get(from);
  if (join === undefined || join.id !== message.join || join.phase !== 'accepted') return;
  setJoin(turn, from, { ...join, phase: 'confirmed' });
  updateDcState(turn, { joinedNodes: new Set(turn.state.dcState?.joinedNodes).add(from) });
  countRecordedFailures(turn, from);
  const fencingFailures = new Map(turn.state.dcState?.fencingFailures);
  if (fencingFailures.delete(from)) updateDcState(turn, { fencingFailures });
  const restartedPeers = new Set(turn.state.dcState?.restartedPeers);
  if (!restartedPeers.delete(from)) return;
  updateDcState(turn, { restartedPeers });
  failActionsOn(turn, [from]);
}

function setJoin(turn: Turn, name: NodeName, join: Join): void {
  updateDcState(turn, { joins: new Map(turn.state.dcState?.joins).set(name, join) });
}

export function deleteJoins(turn: Turn, nodes: readonly NodeName[]): void {
  const joins = new Map(turn.state.dcState?.joins);
  for (const name of nodes) joins.delete(name);
  updateDcState(turn, { joins });
}

/** Accepts the peers that have requested to join; returns whether any peer is still joining. */
export function continueJoins(turn: Turn): boolean {
  const { dcState } = turn.state;
  if (dcState === undefined) return false;
  dropUnresponsiveNodes(turn);
  const joins = [...(turn.state.dcState?.joins ?? [])];
  if (!joins.some(([, { phase }]) => phase === 'offered')) {
    for (const [name, join] of joins) {
      if (join.phase !== 'integrated' || isBeingFenced(dcState, name)) continue;
      setJoin(turn, name, { ...join, phase: 'accepted' });
      send(turn, name, { kind: 'join_ack_nack', join: join.id, accepted: true });
    }
  }
  const isAnyNodeJoining = [...(turn.state.dcState?.joins ?? [])].some(
    ([name, { phase }]) =>
      phase === 'offered' ||
      phase === 'accepted' ||
      (phase === 'integrated' && !isBeingFenced(dcState, name)),
  );
  if (!isAnyNodeJoining) updateDcState(turn, { joinDeadline: undefined });
  return isAnyNodeJoining;
}

const isBeingFenced = ({ fencingRequests }: DcState, name: NodeName): boolean =>
  [...fencingRequests.values()].some(({ target, action }) => target === name && action !== 'on');

function dropUnresponsiveNodes(turn: Turn): void {
  const { dcState } = turn.state;
  if (dcState?.joinDeadline === undefined || dcState.joinDeadline > turn.env.now) return;
  updateDcState(turn, { joinDeadline: undefined });
  for (const [name, join] of dcState.joins) {
    if (join.phase !== 'offered' && join.phase !== 'accepted') continue;
    log(turn, 'err', `node ${name} has not joined in time`);
    setJoin(turn, name, { ...join, phase: 'timed-out' });
  }
}
