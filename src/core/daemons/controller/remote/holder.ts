/**
 * The cluster node with the connection to a remote or guest node, its holder, carries out the orders for that node and writes
 * its history; docs/internals/remote-connections.md describes the protocol. Invariants:
 *
 * 1. A node gives orders only while `holder` in the remote node's `node_state` has its name. It sets that field only if it is
 *    empty, and never for a connection that moves away. The field is cleared by the holder, or by the DC when the holder is
 *    fenced, has left cleanly, or is lost in a cluster without fencing (`isGone` in `dc/remote-states.ts`). After a move, the holder
 *    names its successor, once its last operation is recorded.
 * 2. `incarnation` identifies the connection. A fencing counts only for the incarnation that it names, and ends that connection.
 * 3. `expected_up` is set before the first order, and cleared only by a fencing or by the stop of a working connection. Until
 *    then the scheduler either connects again or fences the node.
 * 4. The node's attributes are deleted when its connection stops or fails. They outlast a move and the loss of the holder.
 */

import { withoutEntry } from '../../../base/map-edits.ts';
import { updateState } from '../../../base/turn.ts';
import { readIncarnation } from '../../../cib/incarnations.ts';
import { findNodeState } from '../../../cib/node-state.ts';
import {
  createRemoteStateUpdate,
  DISCONNECTED,
  formatOptionSupport,
  type RemoteState,
  readRemoteStates,
} from '../../../cib/remote-states.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { type NodeName, nodeId, nodeName } from '../../../model/names.ts';
import { EXECUTION, OCF } from '../../../model/operation-status.ts';
import { lastRecordId } from '../../../operation-history/format-record.ts';
import { readRecords } from '../../../operation-history/node-history.ts';
import {
  isLastFailure,
  isRecurring,
  type OperationRecord,
} from '../../../operation-history/operation-record.ts';
import { type AttributeValues, child } from '../../../xml/element.ts';
import { endsConnection, hasRunningOperation } from '../node/connection-conditions.ts';
import { listRecords } from '../node/history.ts';
import { scheduleRewrite } from '../node/history-writes.ts';
import { runLocally } from '../node/local-probes.ts';
import { listMigrationTargets, migrateFromKey, migrateToKey } from '../node/migration-protocol.ts';
import {
  getServedNode,
  type NodeWork,
  onServedNode,
  updateConnection,
  updateServedNode,
} from '../node/served-node.ts';
import { findShutdownTime } from '../node/shutdown.ts';
import { rejectOrders } from '../node/waiting-orders.ts';
import type { Connection, ControllerState, LocalState } from '../state.ts';
import {
  deleteAttributes,
  isJoinAccepted,
  isWriting,
  log,
  sendToExecutor,
  type Turn,
  writeCib,
} from '../turn.ts';
import { applyDaemonState, continueDaemonRequests } from './daemon-requests.ts';
import { startServing, stopServing } from './takeover.ts';

/** `nodeWork` takes the steps that the state of one node allows. */
export function continueRemoteNodes(turn: Turn, nodeWork: NodeWork): void {
  const { cib, cibAgreed, local, servedNodes } = turn.state;

  // Only the list of a connected executor shows which connections exist. Without it, a working one could be given up as ended.
  if (local.executor !== 'ready') return;

  for (const [name, node] of servedNodes) {
    if (node.isHeld && hasWork(turn.state, name, node.local)) onServedNode(turn, name, nodeWork);

    // The fields decide who may give orders. So they must be agreed, and include the last write of this node.
    if (cibAgreed && !isWriting(getServedNode(turn.state, name), 'other'))
      followConnection(turn, name, nodeWork);
  }

  // The CIB can name this node as a holder although the connection has ended with an earlier executor.
  if (!cibAgreed) return;
  for (const { name, holder } of readRemoteStates(cib).values()) {
    if (holder === turn.env.node.name && !servedNodes.has(name)) followConnection(turn, name, nodeWork);
  }
}

/** Only saves work: without any of these, `nodeWork` has no step to take. */
function hasWork({ cib }: ControllerState, name: NodeName, local: LocalState): boolean {
  const status = cib && sectionOf(cib, 'status');
  return (
    (local.listing ?? local.burst ?? local.rewriteAt) !== undefined ||
    local.waitingOrders.length + local.historyRequests.length > 0 ||
    local.unrecordedResources.size + local.incomingMigrations.size > 0 ||
    (status !== undefined && listMigrationTargets(status).has(name))
  );
}

/** Whether the CIB has the present state of all nodes that this node serves. A join is confirmed only then. */
export const areServedNodesWritten = ({ servedNodes }: ControllerState): boolean =>
  [...servedNodes.values()].every(
    ({ isHeld, local, pendingWrites }) =>
      pendingWrites.size === 0 && !(isHeld && local.rewriteAt !== undefined),
  );

/** Compares the executor's connection with the fields in the CIB, and takes the next step of the holder. */
function followConnection(turn: Turn, name: NodeName, nodeWork: NodeWork): void {
  const { connection, isHeld } = getServedNode(turn.state, name);
  const remote = readRemoteStates(turn.state.cib).get(name);
  if (connection === undefined) {
    release(turn, name, remote);
    return;
  }

  // `isRecorded`: the CIB names this connection. `isHolder`: the CIB names this node. `isHeld`: this `pacemakerd` serves the node.
  // `remote` is absent while the node has no `node_state`.
  const isRecorded = remote?.incarnation === connection.id;
  const isHolder = remote?.holder === turn.env.node.name;
  if (isRecorded && remote.isFenced) {
    // The services may start elsewhere now, so this connection must carry no further order (invariant 2).
    endFencedConnection(turn, name, connection);
  } else if (isRecorded && isHolder && !isHeld) {
    // `pacemakerd` has restarted, and the executor has kept the recorded connection: the history is still complete.
    startServing(turn, name, 'resumed');
    onServedNode(turn, name, nodeWork);
  } else if (isHeld && remote?.holder !== undefined && !isHolder) {
    // The daemon obeys every connection, so only the CIB keeps two nodes from giving orders (invariant 1).
    // An empty field is no takeover: an older CIB may have prevailed, and `claim` restores the fields.
    log(turn, 'warning', `${remote.holder} has taken over the node ${name}`);
    stopServing(turn, name);
  }

  // A fencing above has marked the connection as lost.
  const current = getServedNode(turn.state, name).connection ?? connection;
  const successor = findSuccessor(turn.state, current);
  // The connection has failed, has moved to a successor, or is being stopped or replaced.
  const isEnding =
    current.isLost || successor !== undefined || findEndingOperation(turn.state, current) !== undefined;
  if (isEnding) {
    leave(turn, name, { remote, connection: current, successor });
  } else if (isRecorded && isHolder) {
    continueServing(turn, remote);
  } else if ((remote?.holder === undefined && !current.isLeaving) || isHolder) {
    // The field is free, or the last holder has named this node. With any other name, the connection waits. So does one that is
    // moving away (`isLeaving`): its target may have connected already (invariant 1).
    claim(turn, name, { remote, connection: current, nodeWork });
  }
}

function endFencedConnection(turn: Turn, name: NodeName, { isLost }: Connection): void {
  if (!isLost) sendToExecutor(turn, { kind: 'node-fenced', node: name });
  updateConnection(turn, name, { isLost: true });
  stopServing(turn, name);
}

function continueServing(turn: Turn, remote: RemoteState): void {
  const { name, xml } = remote;
  continueDaemonRequests(turn, remote);

  // The CIB has lost the history, for example because an older one has prevailed.
  const { local, pendingWrites } = getServedNode(turn.state, name);
  if (child(xml, 'lrm') === undefined && local.rewriteAt === undefined && pendingWrites.size === 0)
    onServedNode(turn, name, scheduleRewrite);
}

interface Claim {
  readonly remote: RemoteState | undefined;
  readonly connection: Connection;
  readonly nodeWork: NodeWork;
}

/** Makes this node the holder. Also restores the fields of a node that is served already, for example after an older CIB has prevailed. */
function claim(turn: Turn, name: NodeName, { remote, connection, nodeWork }: Claim): void {
  // The history is written only after the join, and must precede the fields: with them it counts as that of this connection.
  if (!isJoinAccepted(turn.state)) return;

  const { isHeld, pendingWrites } = getServedNode(turn.state, name);
  if (isHeld) {
    // A CIB that has lost the fields can have an outdated history, too.
    onServedNode(turn, name, scheduleRewrite);
  } else {
    // The new connection begins with the history in the CIB, which the writes of the last one still change.
    if (pendingWrites.size > 0) return;

    // The history is complete only if the last holder has passed the field on. After its loss, a `migrate_from` counts as new.
    const hasMoved = connection.openedBy.operation === 'migrate_from' && remote?.holder !== undefined;
    const text = hasMoved ? `the connection to ${name} has moved here` : `connected to the node ${name}`;
    log(turn, 'notice', text);
    startServing(turn, name, hasMoved ? 'moved' : 'new');

    // The daemon may have restarted before a new connection, and then its start state applies.
    if (!hasMoved) applyDaemonState(turn, name, remote);
  }
  onServedNode(turn, name, nodeWork);

  // From this write on, the DC sends orders for the node, and has it fenced if the connection is lost (invariants 1 to 3).
  const fields = { in_ccm: 'true', node_fenced: '0', expected_up: 'true', incarnation: connection.id };
  writeFields(turn, name, { ...fields, ...formatOptionSupport(connection), holder: turn.env.node.name });
}

interface Departure {
  readonly remote: RemoteState | undefined;
  readonly connection: Connection;
  readonly successor: NodeName | undefined;
}

/** Gives up a connection that has failed or moved, or that is stopping. */
function leave(turn: Turn, name: NodeName, { remote, connection, successor }: Departure): void {
  const { local } = getServedNode(turn.state, name);
  // No further order may begin on this connection. The rejection lets the DC plan again at once.
  if (local.waitingOrders.length > 0)
    onServedNode(turn, name, inner => rejectOrders(inner, () => true, `the connection to ${name} is ending`));

  // The field `holder` stays until the running operations have their records (invariant 1).
  if (hasRunningOperation(turn.state, name)) return;

  const ending = findEndingOperation(turn.state, connection);
  // After a restart of `pacemakerd`, the executor's list can have results although the node is not held yet. They need their
  // acknowledgement, too.
  if (getServedNode(turn.state, name).isHeld || local.listing !== undefined) stopServing(turn, name);

  // The next holder waits until this node has passed the field on, or cleared it. The name of another node must stay (invariant 1).
  if (remote?.holder === turn.env.node.name) {
    if (successor !== undefined) writeFields(turn, name, { holder: successor });
    else if (connection.isLost) writeDisconnection(turn, name, 'failed');
    else writeDisconnection(turn, name, ending === 'stop' ? 'stopped' : 'vanished');
  }

  // The executor keeps a working connection until an operation ends it, and `connections.ts` drops it with that result.
  // A lost one may never get such a result, so it is dropped here.
  if (!connection.isLost) return;
  updateServedNode(turn, name, { connection: undefined });

  // A move and an ending operation have results of their own. Any other loss needs one, or the DC would not notice it.
  if (successor === undefined && ending === undefined) probeUnmonitoredConnection(turn, connection);
}

/** Drops the state of a node to which the executor has no connection. */
function release(turn: Turn, name: NodeName, remote: RemoteState | undefined): void {
  stopServing(turn, name);
  if (remote?.holder === turn.env.node.name) writeDisconnection(turn, name, readCause(turn.state, name));

  // The outcome of a pending write still needs that state.
  if (getServedNode(turn.state, name).pendingWrites.size === 0)
    updateState(turn, { servedNodes: withoutEntry(turn.state.servedNodes, name) });
}

/** Why a connection has ended. `vanished`: it has ended with the executor, or is being replaced. */
type DisconnectionCause = 'stopped' | 'failed' | 'vanished';

/** Reads the cause from the history of the connection. */
function readCause(state: ControllerState, name: NodeName): DisconnectionCause {
  const records = listRecords(state, name);
  const last = records.find(({ id }) => id === lastRecordId(name));

  // A stop has an exit reason if the connection had ended before. It then proves nothing about the services (invariant 3).
  if (last?.operation === 'stop' && isSuccess(last) && !last.exitReason) return 'stopped';

  const hasFailed = records.some(record => isLastFailure(record) && record.call > (last?.call ?? 0));
  return hasFailed ? 'failed' : 'vanished';
}

/** Clears `holder`. Only a stop ends `expected_up` (invariant 3), and the attributes outlast a vanished connection (invariant 4). */
function writeDisconnection(turn: Turn, name: NodeName, cause: DisconnectionCause): void {
  if (cause !== 'vanished') deleteAttributes(turn, name);

  const { cib } = turn.state;
  const isShutdown = cause === 'stopped' && findShutdownTime(cib, nodeId(name)) !== undefined;
  writeFields(turn, name, {
    ...DISCONNECTED,
    expected_up: cause === 'stopped' ? 'false' : undefined,
    shut_down: isShutdown ? readIncarnation(cib, name) : undefined,
  });
}

const writeFields = (turn: Turn, name: NodeName, fields: AttributeValues): void =>
  onServedNode(turn, name, inner =>
    writeCib(inner, createRemoteStateUpdate(name, fields), { kind: 'other' }),
  );

/** Without a monitor, the connection would count as working for ever. */
function probeUnmonitoredConnection(turn: Turn, { openedBy }: Connection): void {
  const records = listRecords(turn.state, openedBy.resource);
  if (!records.some(record => isRecurring(record) && !isLastFailure(record)))
    runLocally(turn, 'monitor', openedBy);
}

/** The running operation that ends the connection. */
function findEndingOperation({ local }: ControllerState, { openedBy }: Connection): string | undefined {
  for (const { resource, operation, call } of local.running.values()) {
    if (resource === openedBy.resource && call > openedBy.call && endsConnection(operation)) return operation;
  }
  return undefined;
}

const isSuccess = ({ executionStatus, exitStatus }: OperationRecord): boolean =>
  executionStatus === EXECUTION.done && exitStatus === OCF.ok;

/** The node to which the connection has moved. Its record is of this move: a pending one has replaced any earlier one. */
function findSuccessor({ local, cib }: ControllerState, { openedBy }: Connection): NodeName | undefined {
  const name = openedBy.resource;
  const departure = local.history?.get(name)?.records.get(migrateToKey(name));
  if (departure === undefined || departure.call < openedBy.call || !isSuccess(departure)) return undefined;

  const target = nodeName(departure.migrationTarget ?? '');
  const arrival = readRecords(findNodeState(cib, target), name).find(({ id }) => id === migrateFromKey(name));
  return arrival !== undefined && isSuccess(arrival) ? target : undefined;
}
