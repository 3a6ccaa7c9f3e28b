/** Follows the executor's connections to remote nodes, and passes its replies about a remote node to that node's state. */

import { readRemoteStates } from '../../../cib/remote-states.ts';
import type {
  ConnectionListing,
  ExecutorReply,
  ExecutorResult,
  NodeListing,
} from '../../../messages/executor.ts';
import { type ConnectionChange, isConnectionAgent } from '../../../messages/executor-remote.ts';
import { type NodeName, nodeName } from '../../../model/names.ts';
import { EXECUTION, OCF } from '../../../model/operation-status.ts';
import { isRecurring, type OperationRecord } from '../../../operation-history/operation-record.ts';
import { endsConnection } from '../node/connection-conditions.ts';
import { deleteRecords } from '../node/history.ts';
import { acknowledgeResults, writeResourceHistory } from '../node/history-writes.ts';
import { runLocally } from '../node/local-probes.ts';
import { removeMigration } from '../node/migration-target.ts';
import { dropOperations, SUCCESS } from '../node/orders.ts';
import { getServedNode, onServedNode, updateConnection, updateServedNode } from '../node/served-node.ts';
import { rejectOrders } from '../node/waiting-orders.ts';
import type { Connection, WaitingOrder } from '../state.ts';
import { acknowledgeOrder, log, type Turn, updateLocal } from '../turn.ts';
import { writeCertificateExpiries } from './daemon-requests.ts';
import { stopServing } from './takeover.ts';

type ReplyHandler = (turn: Turn, reply: ExecutorReply) => void;

/** `handleReply` gets each reply in the turn of the node that it is about. */
export function routeExecutorReply(turn: Turn, reply: ExecutorReply, handleReply: ReplyHandler): void {
  if (reply.kind === 'connection') {
    handleChange(turn, nodeName(reply.node), reply.change);
    return;
  }
  if (reply.kind === 'certificates') writeCertificateExpiries(turn, reply.expiries);

  // A reply without a node is about this node. It can open or end connections, because these are resources of this node.
  const node = findNode(reply);
  if (node === undefined) {
    if (reply.kind === 'listed') handleListings(turn, reply.connections);
    if (reply.kind === 'result') {
      if (stopInsteadOfFailure(turn, reply.result)) return;
      followResult(turn, reply.result);
    }
    handleReply(turn, reply);
    return;
  }

  // Only the holder (`isHeld`) writes the history of a remote node. After a restart of `pacemakerd`, the executor's list
  // (`listing`) keeps the results until this node is the holder again.
  // Any other result is dropped: the node may be fenced, or have another holder.
  const { isHeld, local } = getServedNode(turn.state, nodeName(node));
  if (isHeld || local.listing !== undefined)
    onServedNode(turn, nodeName(node), inner => handleReply(inner, reply));
  else if (reply.kind === 'result') acknowledgeResults(turn, [reply.result.result]);
}

function findNode(reply: ExecutorReply): string | undefined {
  if (reply.kind === 'result') return reply.result.action.node;
  if (reply.kind === 'forgotten') return reply.action.node;
  return 'node' in reply ? reply.node : undefined;
}

/** After each connection to the executor, its list decides which connections to remote nodes exist. */
function handleListings(turn: Turn, listings: readonly ConnectionListing[]): void {
  const byName = new Map(listings.map(listing => [nodeName(listing.node), listing]));
  for (const name of new Set([...turn.state.servedNodes.keys(), ...byName.keys()])) {
    const listing = byName.get(name);
    const connection = listing && readConnection(listing);

    // The served connection has ended, or the executor has opened another one meanwhile.
    const previous = getServedNode(turn.state, name).connection;
    if (previous !== undefined && previous.id !== connection?.id) {
      withdrawMigrationsTo(turn, name);
      stopServing(turn, name);
    }
    updateServedNode(turn, name, { connection });

    if (listing === undefined) continue;

    // Without a connection, this node cannot record the results. The executor would keep them for ever.
    const results = listing.unacknowledged.map(({ result }) => result);
    if (connection === undefined) acknowledgeResults(turn, results);
    else onServedNode(turn, name, inner => setListing(inner, listing));
  }
}

/** The waiting order of a migration is only in this node's memory, so the next holder would count the resource as arrived. */
function withdrawMigrationsTo(turn: Turn, name: NodeName): void {
  if (readRemoteStates(turn.state.cib).get(name)?.holder !== turn.env.node.name) return;
  for (const [key, migration] of getServedNode(turn.state, name).local.incomingMigrations) {
    const isItsOrder = ({ order }: WaitingOrder): boolean => order.transitionKey === migration.transitionKey;
    if (!turn.state.local.waitingOrders.some(isItsOrder)) continue;
    rejectOrders(turn, isItsOrder, `the connection to ${name} has ended`);
    onServedNode(turn, name, inner => removeMigration(inner, key, migration));
  }
}

const setListing = (turn: Turn, listing: NodeListing): void =>
  updateLocal(turn, {
    executor: 'listing',
    listing: { ...listing, kind: 'listed', connections: [] },
    metadataRequests: new Map(),
  });

function readConnection(listing: Omit<ConnectionListing, keyof NodeListing>): Connection | undefined {
  const { phase, openedBy, daemon, shutdown } = listing;
  if (openedBy === undefined || phase === 'connecting' || phase === 'closed') return undefined;
  return {
    id: openedBy.userData ?? String(openedBy.call),
    openedBy,
    daemon,
    isLost: phase === 'lost',
    isLeaving: phase === 'leaving',
    isShutdownRequested: shutdown === 'requested',
    checkedConfiguration: undefined,
  };
}

function handleChange(turn: Turn, name: NodeName, change: ConnectionChange): void {
  if (change.kind === 'shutdown-requested') {
    updateConnection(turn, name, { isShutdownRequested: true });
    return;
  }
  log(turn, 'warning', `lost the connection to the node ${name}: ${change.reason}`);
  updateConnection(turn, name, { isLost: true });
}

/**
 * A failed monitor would get the node fenced at once. In maintenance its daemon may restart under running services, so the
 * connection is only stopped. The node is fenced if the next start fails.
 */
function stopInsteadOfFailure(turn: Turn, result: ExecutorResult): boolean {
  const { action, status } = result;
  const hasFailed = status === EXECUTION.error || status === EXECUTION.timeout;
  if (!hasFailed || !isRecurring(action) || !isConnectionAgent(action.agent)) return false;

  const { cib, local } = turn.state;
  if (local.executor !== 'ready' || readRemoteStates(cib).get(action.resource)?.isInMaintenance !== true)
    return false;

  acknowledgeResults(turn, [result.result]);
  acknowledgeOrder(turn, action.userData ?? '', SUCCESS);
  runLocally(turn, 'stop', action);
  return true;
}

/** Derives the state of a connection from a result of its resource. */
function followResult(turn: Turn, { action, status, exitStatus, daemon }: ExecutorResult): void {
  // A cancelled operation has changed nothing. A recurring monitor is left out: `handleChange` gets the loss of a connection.
  if (!isConnectionAgent(action.agent) || status === EXECUTION.cancelled || action.interval > 0) return;
  const name = nodeName(action.resource);
  const { operation } = action;
  const isSuccess = status === EXECUTION.done && exitStatus === OCF.ok;

  // A connection that moves away is not claimed again, until a probe finds that it has stayed here.
  if (isSuccess && operation === 'monitor') updateConnection(turn, name, { isLeaving: false });
  if (isSuccess && operation === 'migrate_to') {
    updateConnection(turn, name, { isLeaving: true });
    if (getServedNode(turn.state, name).isHeld) onServedNode(turn, name, dropMonitors);
  }

  // A stop, a start and a `migrate_from` each end the old connection, also if they fail. A probe can find that it has ended.
  const isFoundStopped = operation === 'monitor' && exitStatus === OCF.notRunning;
  if (!endsConnection(operation) && !isFoundStopped) return;

  // A successful `start` or `migrate_from` has opened a new connection.
  const isOpened = isSuccess && operation !== 'stop';

  // Nodes that never had the connection probe it, too. They need no state for the remote node.
  if (!isOpened && !turn.state.servedNodes.has(name)) return;
  stopServing(turn, name);
  const opened = { node: name, phase: 'open', openedBy: action, ...(daemon && { daemon }) } as const;
  updateServedNode(turn, name, { connection: isOpened ? readConnection(opened) : undefined });
}

/** The executor ends the recurring operations of a connection that moves. The DC orders them from the next holder. */
function dropMonitors(turn: Turn): void {
  dropOperations(turn, isRecurring, SUCCESS);

  // The record of a failed monitor has another id, and stays.
  const isMonitorRecord = ({ id, operationKey, interval }: OperationRecord): boolean =>
    interval > 0 && id === operationKey;
  for (const resource of turn.state.local.history?.keys() ?? []) {
    if (deleteRecords(turn, resource, isMonitorRecord)) writeResourceHistory(turn, resource, []);
  }
}
