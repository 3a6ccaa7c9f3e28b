/**
 * Keeps the table of transient node attributes identical on all nodes, and writes it to the CIB's `status`. Invariants:
 *
 * 1. A value changes only when a message or a membership arrives in the cluster's total order. Increments (`value++`) are evaluated
 *    then, too, so that no count is lost.
 * 2. Peers that were separated merge their tables (`merge.ts`) before any of them writes to the CIB.
 * 3. A node that leaves the membership loses its values; a node without a running `pacemakerd` keeps them. Each node
 *    saves the table, so that it also survives a restart of `pacemakerd` on all nodes at once. The values of a
 *    remote node are deleted by its holder and by the DC (`controller/remote/holder.ts`).
 * 4. Only the first peer by name writes to the CIB: all differences between the CIB and the table at once, and again
 *    only when these writes have a result. Failed writes are repeated after a delay.
 * 5. A failure counts once, although it is reported several times: a new DC reports all failures in the history, and a
 *    node that rejoins reports its history again.
 * 6. A client gets its reply after the update was applied on this node, so that its next query returns the new value.
 * 7. Attributes that a client writes into the CIB become updates of the table, unless they are a copy of a status (`client-writes.ts`).
 *
 * The *synced peers* have the same table as this node. A table is *outdated* from the start of `pacemakerd` until it is known to have
 * the newest values. A merge ignores outdated tables, unless it has no other.
 */

import { unreachable } from '../../base/assert.ts';
import { addDuration, earliest, type Instant, milliseconds, seconds } from '../../base/time.ts';
import { isRemoteNode } from '../../cib/remote-nodes.ts';
import type {
  AttributeFailure,
  AttributeMessage,
  AttributeNodePurge,
  AttributeSyncResponse,
  AttributeUpdate,
} from '../../messages/attributes.ts';
import type { AttributeRequest } from '../../messages/client.ts';
import type { NodeName } from '../../model/names.ts';
import { hideValue } from '../../model/secrets.ts';
import { element } from '../../xml/element.ts';
import type {
  Announcement,
  AttributeWrite,
  CheckValue,
  CibWriteResult,
  ClearNode,
  ClientEvent,
  ClientStatusWrite,
  DaemonEnv,
  EventOf,
  PeerEvent,
  Tick,
} from '../daemon-messages.ts';
import { sendChangeAlerts } from './change-alerts.ts';
import { sendCheckValue } from './check-values.ts';
import { createCibWrites } from './cib-writes.ts';
import { adoptClientWrite } from './client-writes.ts';
import * as merging from './merge.ts';
import { createMessage, handleRequest, refuseExpiredRequests, replyToRequest } from './requests.ts';
import { type AttributesEffect, type AttributesState, INITIAL_STATE, multicast, type Turn } from './state.ts';
import {
  applyMessage,
  type Change,
  clearDampening,
  createSnapshot,
  createTable,
  endExpiredDampening,
  listNodes,
  type Table,
  type UpdateResult,
} from './table.ts';

export type State = AttributesState;

export type Event =
  | EventOf<'started' | 'membership'>
  | PeerEvent<'attributes'>
  | ClientEvent<AttributeRequest>
  | AttributeWrite
  | CheckValue
  | AttributeFailure
  | ClearNode
  | ClientStatusWrite
  | CibWriteResult
  | Announcement
  | Tick;

export type Effect = AttributesEffect;
export type Env = DaemonEnv;

export const initial: State = INITIAL_STATE;

/** Time after a failed write until the next attempt. */
const RETRY_DELAY = seconds(2);
const WRITE_TIMEOUT = seconds(60);
/** Changes of other nodes' values wait this long, so that one save has several of them. */
const SAVE_DELAY = milliseconds(100);
const MAX_LOGGED_LENGTH = 200;

export function step(state: State, event: Event, env: Env): readonly [State, readonly Effect[]] {
  const turn: Turn = { state, effects: [], env };
  handleEvent(turn, event);
  writeToCib(turn);
  saveTable(turn);
  return [turn.state, turn.effects];
}

export function deadline(state: State): Instant | undefined {
  const { table, pendingRequests } = state;
  let first = earliest(
    state.retryAt,
    state.saveAt,
    state.writesStartedAt === undefined ? undefined : addDuration(state.writesStartedAt, WRITE_TIMEOUT),
  );
  for (const { dampedUntil } of table.values()) first = earliest(first, dampedUntil);
  for (const { until } of pendingRequests.values()) first = earliest(first, until);
  return first;
}

function handleEvent(turn: Turn, event: Event): void {
  switch (event.kind) {
    case 'started':
      turn.state = { ...turn.state, table: createTable(event.attributes ?? []) };
      return;
    case 'membership':
      handleMembership(turn, event);
      return;
    case 'message':
      handleMessage(turn, event.from, event.body);
      return;
    case 'client-request':
      handleRequest(turn, event);
      return;
    case 'attribute-write':
      // Like each local cause, this only sends a message. The table changes when that comes back (invariant 1).
      multicast(turn, createMessage(event.body, turn));
      return;
    case 'check-value':
      // The verdict of a URL check with `check-attribute`. A rule places the service's address by that attribute.
      sendCheckValue(turn, event);
      return;
    case 'client-status-write':
      adoptClientWrite(turn, event);
      return;
    case 'failure':
      multicast(turn, event);
      return;
    case 'clear-node':
      multicast(turn, { kind: 'purge', node: event.node });
      return;
    case 'cib-changed':
      turn.state = { ...turn.state, cib: event.after };
      sendChangeAlerts(turn, event);
      return;
    case 'cib-agreed':
      turn.state = { ...turn.state, cibAgreed: event.agreed };
      return;
    case 'cib-write-result':
      handleWriteResult(turn, event);
      return;
    case 'tick':
      handleTimeouts(turn);
      return;
    // Each daemon gets all announcements, and these two change no attribute.
    case 'fencing-ended':
    case 'cib-storage':
      return;
    default:
      unreachable(event);
  }
}

/** Deletes the values of nodes that left, and requests a merge if the tables of the peers can differ. */
function handleMembership(turn: Turn, { members, peers: unsorted, quorate }: EventOf<'membership'>): void {
  const { node, now } = turn.env;
  const previous = turn.state;

  // The event promises no order of the peers, and all nodes must take the same one for the writer (invariant 4).
  const peers = unsorted.toSorted();
  turn.state = { ...turn.state, members, peers };
  purgeDepartedNodes(turn, previous.members);

  // A peer that has left misses updates, so its table no longer counts as identical.
  // Before its first membership, this node has no synced peers. It then begins as a group of its own.
  const remaining = previous.syncedPeers.filter(peer => peers.includes(peer));
  const syncedPeers = remaining.includes(node.name) ? remaining : [node.name];
  turn.state = { ...turn.state, syncedPeers };

  // With the quorum and the tables of all members, no merge is left that could bring newer values.
  // Without the quorum, another partition can have some. So can a peer that is not synced, or a member whose `pacemakerd` restarts.
  const isSynced = peers.every(peer => syncedPeers.includes(peer));
  if (isSynced && quorate && hasAllTables(turn.state)) turn.state = { ...turn.state, isOutdated: false };

  // Cancels the running merge if a peer left: its response must not be taken for that of its next incarnation.
  // If all peers are synced, a running merge comes from a late request, and has nothing to add.
  const hasLostPeer = previous.peers.some(peer => !peers.includes(peer));
  if (hasLostPeer || isSynced) turn.state = { ...turn.state, merge: undefined };

  // The first peer of each group with identical tables requests a merge (invariant 2). The last request in the total order counts.
  if (!isSynced && syncedPeers[0] === node.name) {
    const id = turn.state.nextId;
    turn.state = { ...turn.state, nextId: id + 1 };
    multicast(turn, { kind: 'sync-request', syncId: `${node.name} ${now} ${id}` });
  }
}

/** Deletes the values of the nodes that are no longer members (invariant 3). */
function purgeDepartedNodes(turn: Turn, previousMembers: State['members']): void {
  const { members, table, cib } = turn.state;

  // A node can have left while this `pacemakerd` was not running. So the first membership is compared with the saved table.
  const isFirstMembership = previousMembers.length === 0;
  const previousNames = isFirstMembership ? listNodes(table) : previousMembers.map(({ name }) => name);

  for (const name of previousNames) {
    // The saved table has the remote nodes, too, which are never members.
    if (isFirstMembership && isRemoteNode(cib, name)) continue;
    if (!members.some(member => member.name === name)) applyToTable(turn, { kind: 'purge', node: name });
  }
}

function startMerge(turn: Turn, syncId: string): void {
  const { table, syncedPeers, isOutdated } = turn.state;
  const merge = merging.createMerge(syncId, table);
  turn.state = { ...turn.state, merge };

  // The first peer by name responds for all peers with an identical table.
  if (syncedPeers[0] !== turn.env.node.name) return;
  const response = { kind: 'sync-response', syncId, syncedPeers, attributes: merge.localAttributes } as const;
  multicast(turn, isOutdated ? { ...response, isOutdated } : response);
}

/** Replaces the table by the merged one, if the responses cover all peers. */
function finishCompleteMerge(turn: Turn): void {
  const { state } = turn;
  const { merge } = state;
  if (merge === undefined || !merging.isComplete(merge, state.peers)) return;

  const memberNames = state.members.map(({ name }) => name);
  const table = merging.computeTable(merge, turn.env.now, memberNames);
  publishChanges(turn, compareTables(state.table, table));

  // A merge of outdated tables stays outdated while a member is missing. So it cannot replace the table which that member has saved.
  const isOutdated = !hasAllTables(state) && merge.responses.every(response => response.isOutdated);
  turn.state = { ...state, merge: undefined, table, syncedPeers: state.peers, isOutdated };
}

/** Whether each member is a peer. A member whose `pacemakerd` restarts may have the only copy of its values. */
const hasAllTables = ({ members, peers }: State): boolean => peers.length === members.length;

/** Handles a multicast at its place in the total order. All peers do so at the same place, also the sender (invariant 1). */
function handleMessage(turn: Turn, from: NodeName, message: AttributeMessage): void {
  switch (message.kind) {
    case 'update': {
      const { problem } = applyToTable(turn, message);
      // Only now does a query return the new value (invariant 6). A token means nothing on another node.
      if (from === turn.env.node.name) replyToRequest(turn, message.token, problem);
      return;
    }
    case 'failure':
    case 'purge':
      applyToTable(turn, message);
      return;
    case 'refresh':
      // Without a dampening and a delay, `writeToCib` writes all waiting values at the end of this step.
      turn.state = { ...turn.state, table: clearDampening(turn.state.table), retryAt: undefined };
      if (from === turn.env.node.name) replyToRequest(turn, message.token, undefined);
      return;
    case 'sync-request':
      startMerge(turn, message.syncId);
      return;
    case 'sync-response':
      handleSyncResponse(turn, message);
      return;
    default:
      unreachable(message);
  }
}

function handleSyncResponse(turn: Turn, response: AttributeSyncResponse): void {
  const { merge } = turn.state;
  if (merge === undefined) return;
  turn.state = { ...turn.state, merge: merging.addResponse(merge, response) };
  finishCompleteMerge(turn);
}

function applyToTable(
  turn: Turn,
  message: AttributeUpdate | AttributeFailure | AttributeNodePurge,
): UpdateResult {
  const { table, merge } = turn.state;
  const applied = applyMessage(table, message, turn.env.now);
  turn.state = { ...turn.state, table: applied.table };

  // The responses of a running merge lack this message, so it is applied again to the merged table.
  if (merge !== undefined)
    turn.state = { ...turn.state, merge: { ...merge, laterMessages: [...merge.laterMessages, message] } };

  // After a restart of all `pacemakerd`, the values of a node come from its own saved table. So those are saved at once (invariant 3).
  if (applied.changes.some(({ node }) => node === turn.env.node.name))
    turn.state = { ...turn.state, saveAt: turn.env.now };

  publishChanges(turn, applied.changes);
  if (message.kind !== 'purge') logChanges(turn, table, applied);
  return applied;
}

/** The cluster's own attributes. The record of events has their changes in plain words, so the log needs only the level `info`. */
const CLUSTER_ATTRIBUTE = /^(?:#|fail-count-|last-failure-|master-|(?:shutdown|standby|maintenance)$)/;

/** Logs each change in the form of Pacemaker's log, except those of private attributes. */
function logChanges({ effects }: Turn, before: Table, { table, changes }: UpdateResult): void {
  for (const { name, node, value = '(unset)' } of changes) {
    const attribute = table.get(name);
    if (attribute === undefined || attribute.private) continue;

    const setName = attribute.utilization ? 'utilization' : 'instance_attributes';
    const previous = before.get(name)?.values.get(node) ?? '(unset)';
    const delay = attribute.dampening > 0 ? ` with ${attribute.dampening / 1000}s write delay` : '';
    const change = [previous, value]
      .map(text => hideValue(name, text).slice(0, MAX_LOGGED_LENGTH))
      .join(' -> ');
    effects.push({
      kind: 'log',
      level: CLUSTER_ATTRIBUTE.test(name) ? 'info' : 'notice',
      text: `Setting ${name}[${node}] in ${setName}: ${change}${delay}`,
    });
  }
}

function publishChanges({ effects }: Turn, changes: readonly Change[]): void {
  for (const { name, node, value } of changes) {
    effects.push({
      kind: 'publish',
      topic: 'attributes',
      body: element('attribute', { name, host: node, value }),
    });
  }
}

function compareTables(before: Table, after: Table): Change[] {
  const changes: Change[] = [];
  for (const name of new Set([...before.keys(), ...after.keys()])) {
    const [oldValues, newValues] = [before.get(name)?.values, after.get(name)?.values];
    for (const node of new Set([...(oldValues?.keys() ?? []), ...(newValues?.keys() ?? [])])) {
      const value = newValues?.get(node);
      if (oldValues?.get(node) !== value)
        changes.push({ name, node, ...(value === undefined ? {} : { value }) });
    }
  }
  return changes;
}

function handleTimeouts(turn: Turn): void {
  const { now } = turn.env;
  refuseExpiredRequests(turn);

  const { retryAt, writesStartedAt, table } = turn.state;
  turn.state = { ...turn.state, table: endExpiredDampening(table, now) };
  if (retryAt !== undefined && retryAt <= now) turn.state = { ...turn.state, retryAt: undefined };

  // Writes without a result in time count as lost, and `writeToCib` repeats them.
  const isPending = writesStartedAt !== undefined && addDuration(writesStartedAt, WRITE_TIMEOUT) > now;
  if (!isPending) turn.state = { ...turn.state, pendingWrites: [], writesStartedAt: undefined };
}

function handleWriteResult(turn: Turn, { request, outcome }: CibWriteResult): void {
  const { state } = turn;
  // The write has timed out before.
  if (!state.pendingWrites.includes(request)) return;
  const pendingWrites = state.pendingWrites.filter(id => id !== request);
  const writesStartedAt = pendingWrites.length > 0 ? state.writesStartedAt : undefined;
  turn.state = { ...state, pendingWrites, writesStartedAt };

  // A deletion fails like this if the attribute is already deleted.
  if (outcome.ok || outcome.refusal === 'no-such-object') return;

  turn.state = { ...turn.state, retryAt: addDuration(turn.env.now, RETRY_DELAY) };
  const text = `cannot write attributes to the CIB: ${outcome.message}`;
  turn.effects.push({ kind: 'log', level: 'warning', text });
}

/** Saves a changed table for the next `pacemakerd`, together with the changes of a short time. */
function saveTable(turn: Turn): void {
  const { state } = turn;
  const { saveAt } = state;
  if (state.table === state.savedTable) return;

  if (saveAt === undefined) {
    turn.state = { ...state, saveAt: addDuration(turn.env.now, SAVE_DELAY) };
  } else if (saveAt <= turn.env.now) {
    turn.state = { ...state, saveAt: undefined, savedTable: state.table };
    turn.effects.push({ kind: 'save-attributes', attributes: createSnapshot(state.table) });
  }
}

/** Ends each step: sends the writes that bring the CIB in line with the table, if this node may do so now (invariant 4). */
function writeToCib(turn: Turn): void {
  const { state, env } = turn;
  const { table, members, cib, writtenState } = state;

  // The peers may still replace a CIB on which they have not agreed.
  if (cib === undefined || !state.cibAgreed) return;

  // Until the last writes have a result, the CIB lacks them, and the same differences would be sent again.
  // `retryAt` is the pause after a failed write, or the wait for the updates from a client's write, which these writes would undo.
  if (state.pendingWrites.length > 0 || state.retryAt !== undefined) return;

  // All peers have the same table, so one writer is enough.
  if (state.peers[0] !== env.node.name) return;

  // Before the merge, the table lacks the values of the other peers, and the writes would delete those (invariant 2).
  if (!state.peers.every(peer => state.syncedPeers.includes(peer))) return;

  // The comparison reads the whole table, so it is repeated only after a change.
  if (writtenState?.table === table && writtenState.members === members && writtenState.cib === cib) return;
  const writes = createCibWrites(table, cib, members, env.now);
  if (writes.length === 0) {
    turn.state = { ...state, writtenState: { table, members, cib } };
    return;
  }

  const firstId = state.nextId;
  for (const [index, body] of writes.entries()) {
    const request = { kind: 'cib-write', from: 'attributes', request: firstId + index, body } as const;
    turn.effects.push({ kind: 'send-to-cib', body: request });
  }
  turn.state = {
    ...state,
    nextId: firstId + writes.length,
    pendingWrites: writes.map((_, index) => firstId + index),
    writesStartedAt: env.now,
  };
}
