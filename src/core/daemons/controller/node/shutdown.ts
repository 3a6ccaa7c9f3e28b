/**
 * Orderly shutdown of a node: it asks the DC, the next transition stops its resources, and the DC orders it to exit.
 * Without that order it exits as soon as no resource is active, if it has no DC and no other peer expects it, or if it cannot
 * join: see `continueShutdown`. It exits in any case when `shutdown-escalation` is over, and is fenced then.
 */

import { addDuration, type Instant, instant, seconds } from '../../../base/time.ts';
import { updateState } from '../../../base/turn.ts';
import type { NodeId, NodeName } from '../../../model/names.ts';
import { mayBeActive } from '../../../operation-history/operation-record.ts';
import type { XmlElement } from '../../../xml/element.ts';
import type { Member } from '../../contract.ts';
import type { ControllerState, WritePurpose } from '../state.ts';
import {
  deleteMatchingAttributes,
  epochSeconds,
  log,
  send,
  stopController,
  type Turn,
  writeCib,
  writeNodeAttribute,
} from '../turn.ts';
import { nodeStateOf, readNodeField, readTransientAttribute, xpathOfNodeState } from './history.ts';

const EXECUTOR_TIMEOUT = seconds(5);

export function startShutdown(turn: Turn): void {
  if (turn.state.shutdown !== undefined) return;
  log(turn, 'notice', 'shutting down');
  const deadline = addDuration(turn.env.now, turn.state.options.shutdownEscalation);
  updateState(turn, { shutdown: { deadline } });
}

/** Requests the shutdown from the DC, or exits if no DC is needed for it. */
export function continueShutdown(turn: Turn): void {
  const { shutdown, dc, join, stopped } = turn.state;
  if (shutdown === undefined || stopped) return;

  // Services may still run. The node stays expected, so the others fence it.
  if (shutdown.deadline <= turn.env.now) {
    stopController(turn, 'shutdown-escalation is over');
    return;
  }

  // The peers have refused an agreement on the CIB, so no DC can answer. Only an idle node exits: its services would be left running.
  if (turn.state.isCibRefused && isIdle(turn)) {
    stopController(turn, 'no active resources, and the nodes have the CIBs of different clusters');
    return;
  }

  // Only the DC can stop the services in their order, and record that the node is off. Each new DC gets the request.
  if (dc !== undefined && join?.phase === 'joined') {
    if (shutdown.requestedFrom === dc) return;
    updateState(turn, { shutdown: { deadline: shutdown.deadline, requestedFrom: dc } });
    send(turn, dc, { kind: 'req_shutdown' });
    return;
  }

  // A node that has just started would wait for `dc-deadtime`, although it has nothing to stop. A running election brings a DC soon.
  if (dc === undefined && turn.state.election.kind === 'none' && canLeaveUnannounced(turn)) {
    stopController(turn, 'no active resources and no DC');
    return;
  }

  // Without an executor this node cannot join, so it would wait for `shutdown-escalation`. No peer expects it, so none fences it.
  if (isUnexpectedWithoutExecutor(turn)) {
    stopController(turn, 'this node has no executor and has not joined');
    return;
  }

  // The join has ended. The request may be lost with it, and the same node may become the DC again.
  if (shutdown.requestedFrom !== undefined) updateState(turn, { shutdown: { deadline: shutdown.deadline } });
}

/** After a reload, the peers expect the node although its new `pacemakerd` has not joined. They would fence it. */
const canLeaveUnannounced = (turn: Turn): boolean =>
  !isAnyResourceActive(turn) && (isOnlyPeer(turn) || !isExpected(turn));

/** False before the first membership, and while the `pacemakerd` of another member may be restarting, too. */
const isOnlyPeer = ({ state: { view }, env }: Turn): boolean =>
  view.peers.size === 1 && [...view.graceEnds.values()].every(end => end <= env.now);

const isUnexpectedWithoutExecutor = (turn: Turn): boolean => {
  const { cibAgreed, local } = turn.state;
  return cibAgreed && !isExpected(turn) && local.history === undefined && !isAnyResourceActive(turn);
};

const isExpected = ({ state, env }: Turn): boolean =>
  readNodeField(state.cib, env.node.id, 'expected') === 'member';

/** Without an agreed CIB, the executor's list is not turned into a history. */
function isIdle(turn: Turn): boolean {
  const { listing } = turn.state.local;
  if (listing === undefined) return !isAnyResourceActive(turn);
  return listing.running.length + listing.recurring.length + listing.begun.length === 0;
}

export const shutdownDeadlines = (state: ControllerState): readonly Instant[] =>
  state.shutdown === undefined
    ? []
    : [state.shutdown.deadline, executorStartDeadline(state), ...state.view.graceEnds.values()];

/** Until when a starting controller expects to find an executor that has kept running. */
const executorStartDeadline = ({ startedAt }: ControllerState): Instant =>
  addDuration(startedAt ?? instant(0), EXECUTOR_TIMEOUT);

/**
 * Also true while it is unknown: before the executor has reported, and before a deleted history is probed. But a node that has
 * found no executor until `executorStartDeadline` counts as idle.
 */
function isAnyResourceActive(turn: Turn): boolean {
  const { history, running, executor, listing, unrecordedResources } = turn.state.local;
  if (running.size > 0 || listing !== undefined || unrecordedResources.size > 0) return true;
  if (history === undefined) {
    return executor === 'listing' || executorStartDeadline(turn.state) > turn.env.now;
  }
  return [...history.values()].some(({ records }) => mayBeActive([...records.values()]));
}

/** On the DC: sets the node attribute `shutdown`, by which the scheduler stops the node's resources. */
export function handleShutdownRequest(turn: Turn, node: NodeName): void {
  if (turn.state.dcState === undefined) return;
  log(turn, 'info', `${node} requests its shutdown`);
  writeNodeAttribute(turn, node, 'shutdown', String(epochSeconds(turn)));
}

/** Deletes the request of a `pacemakerd` or a connection that has ended. It would stop the next one, or spare the node its fencing. */
export function deleteShutdownAttribute(turn: Turn, { id, name }: Member, purpose: WritePurpose): void {
  if (findShutdownTime(turn.state.cib, id) === undefined) return;
  deleteMatchingAttributes(turn, name, { name: 'shutdown' });
  const xpath = `${xpathOfNodeState(id)}/transient_attributes//nvpair[@name='shutdown']`;
  writeCib(turn, { operation: 'delete', xpath }, purpose);
}

/** When the node has requested its shutdown, in seconds since 1970. */
export const findShutdownTime = (cib: XmlElement | undefined, id: NodeId): string | undefined =>
  readTransientAttribute(nodeStateOf(cib, id), 'shutdown');
