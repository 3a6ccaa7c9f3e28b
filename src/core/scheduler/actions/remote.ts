import { getConnectionState, hasShutDown, isKnownToBeEmpty } from '../../status/connection-state.ts';
import { healsItself } from '../../status/healing-settings.ts';
import { followsRule } from '../../status/own-rules.ts';
import type { Action } from '../model/action.ts';
import { is, isRecurring } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ACTION, ORDER } from '../model/flags.ts';
import { hasHolder } from '../model/handover.ts';
import type { Node } from '../model/node.ts';
import { addOrdering } from '../model/ordering.ts';
import type { Resource } from '../model/resource.ts';
import { findCurrentNode } from '../model/tree.ts';
import { fenceNode } from './fencing.ts';

/** The effect of the transition on a connection. `resting`: its host has failed or the connection is migrating. */
type Outlook = 'unknown' | 'alive' | 'resting' | 'failed' | 'stopped';

function getOutlook(node: Node, connection: Resource): Outlook {
  const host = findCurrentNode(connection);
  if (connection.nextRole === 'Stopped' || connection.assignedNode === undefined) {
    if (host?.unclean === true) return 'failed';
    // After a clean shutdown nothing runs on the node, and failed starts of its connection do not change that.
    if (!connection.flags.failed || hasShutDown(node.status)) return 'stopped';
    // Nothing has run there since. A reboot after each failed attempt could keep a slow host from ever returning.
    if (healsItself(connection.status) && isKnownToBeEmpty(node.status)) return 'stopped';
    const isWaitingToReconnect =
      connection.nextRole === 'Stopped' &&
      connection.status.reconnectInterval > 0 &&
      node.status.remoteFenced &&
      (node.attributes.get('shutdown') ?? '0') === '0';
    return isWaitingToReconnect ? 'unknown' : 'failed';
  }
  if (host === undefined) return 'unknown';
  // Without a holder no action runs, whatever the history of the connection shows.
  const hasEnded = getConnectionState(node.status) === 'unheld';
  if (host.unclean || !host.online || hasEnded) return 'resting';
  return connection.activeOn.length > 1 && connection.partialMigration !== undefined ? 'resting' : 'alive';
}

export const isFailedRemote = (node: Node): boolean =>
  node.status.kind === 'remote' &&
  node.connection !== undefined &&
  getOutlook(node, node.connection) === 'failed';

/** Orders the actions on remote and guest nodes after the start and before the stop of the remote connection. */
export function orderRemoteActions(cluster: Cluster): void {
  if (!cluster.hasRemoteNodes) return;
  for (const action of [...cluster.actions].reverse()) {
    const { resource, node } = action;
    if (resource === undefined) continue;
    if (resource.flags.remoteConnection && action.task === 'clear_failcount') {
      const start = { resource, task: 'start' };
      addOrdering(cluster, action, start, ORDER.ordered, 'failures-before-reconnect');
      continue;
    }
    const connection = node?.connection;
    if (node === undefined || node.status.kind === 'cluster' || connection === undefined) continue;
    if (is(action, ACTION.pseudo)) continue;
    if (action.task === 'start') orderStopsAfterConnection(resource, node, connection);
    if (action.task === 'migrate_from') orderMigrationAfterConnection(resource, connection);
    if (connection.launcher !== undefined)
      orderOnGuest(action, node, { connection, launcher: connection.launcher });
    else orderOnRemote(action, node, connection);
  }
}

/** A resource that moves to a remote node is stopped on its old node only after the connection has started. */
function orderStopsAfterConnection(resource: Resource, node: Node, connection: Resource): void {
  for (let i = resource.actions.length - 1; i >= 0; i -= 1) {
    const stop = resource.actions[i] as Action;
    if (stop.node === node || stop.task !== 'stop') continue;
    const first = { resource: connection, task: 'start' };
    addOrdering(resource.cluster, first, stop, ORDER.ordered, 'connection-first');
  }
}

/** The source refuses a migration to a node without a holder. That would abort each transition before the connection starts. */
function orderMigrationAfterConnection(resource: Resource, connection: Resource): void {
  if (
    connection.activeOn.some(host => host.online) ||
    !followsRule(resource.cluster.status, 'connection-before-migration')
  )
    return;
  const first = { resource: connection, task: 'start' };
  addOrdering(resource.cluster, first, { resource, task: 'migrate_to' }, ORDER.ordered, 'connection-first');
}

function orderAfterStart(first: Resource, action: Action, flags: number): void {
  addOrdering(
    first.cluster,
    { resource: first, task: 'start' },
    action,
    ORDER.guestAllowed | ORDER.unrunnableFirstBlocks | flags,
    first.flags.remoteConnection ? 'connection-first' : 'container-first',
  );
}

function orderBeforeStop(action: Action, connection: Resource, flags: number): void {
  addOrdering(
    connection.cluster,
    action,
    { resource: connection, task: 'stop' },
    ORDER.guestAllowed | flags,
    'connection-last',
  );
}

/** Returns the task of an action. Both parts of a migration are ordered like a stop. */
const getOrderedTask = (action: Action): string =>
  action.task === 'migrate_to' || action.task === 'migrate_from' ? 'stop' : action.task;

function orderOnRemote(action: Action, node: Node, connection: Resource): void {
  const state = getOutlook(node, connection);
  switch (getOrderedTask(action)) {
    case 'start':
    case 'promote':
      orderAfterStart(connection, action, state === 'failed' ? ORDER.firstImpliesThen : 0);
      break;
    case 'stop':
      // A blocked resource would keep the connection from moving, and the other services of the node would stop.
      if (state === 'alive' && hasHolder(connection) && action.resource?.flags.blocked === true) break;
      if (state === 'alive') orderBeforeStop(action, connection, ORDER.thenImpliesFirst);
      else if (state === 'failed') {
        fenceNode(connection.cluster, node, {
          reason: 'resources are active but connection is unrecoverable',
        });
      } else if (connection.nextRole === 'Stopped')
        orderBeforeStop(action, connection, ORDER.thenImpliesFirst);
      else orderAfterStart(connection, action, 0);
      break;
    case 'demote':
      if (state === 'resting' || state === 'unknown') orderAfterStart(connection, action, 0);
      break;
    default:
      orderOther(action, node, { connection, state });
  }
}

function orderOther(
  action: Action,
  node: Node,
  { connection, state }: { readonly connection: Resource; readonly state: Outlook },
): void {
  // The present holder cancels a monitor. After the start of a moving connection, that would be too late for the demotion.
  if (action.task === 'cancel' && state === 'alive' && hasHolder(connection)) {
    orderBeforeStop(action, connection, ORDER.ordered);
    return;
  }
  if (isRecurring(action)) {
    orderAfterStart(connection, action, ORDER.firstImpliesThen);
    return;
  }
  if (action.task === 'monitor' && state === 'failed') {
    fenceNode(connection.cluster, node, {
      reason: 'resources are in unknown state and connection is unrecoverable',
    });
  }
  const host = findCurrentNode(connection);
  if ((host !== undefined && state === 'stopped') || findProbingHolder(action) !== undefined)
    orderBeforeStop(action, connection, ORDER.unrunnableFirstBlocks);
  else orderAfterStart(connection, action, 0);
}

/**
 * The holder of a working connection runs the probes before that connection stops. The next connection may never start,
 * and a resource without a probe would count as stopped.
 */
export function findProbingHolder(action: Action): Node | undefined {
  const { connection, status } = action.node ?? {};
  if (action.task !== 'monitor' || isRecurring(action) || status?.kind !== 'remote') return undefined;
  if (connection === undefined || connection.flags.failed || connection.partialMigration !== undefined)
    return undefined;
  return connection.activeOn.find(host => host.status === status.holder && host.online && !host.unclean);
}

/** Tasks that Pacemaker defines. Recurring operations with other names have no ordering on guest nodes. */
const STANDARD_TASKS: ReadonlySet<string> = new Set([
  'monitor',
  'stopped',
  'running',
  'notify',
  'notified',
  'promoted',
  'demoted',
  'do_shutdown',
  'stonith',
]);

const isReconnecting = ({ status }: Node): boolean =>
  status.kind === 'guest' &&
  status.online &&
  getConnectionState(status) === 'unheld' &&
  status.connection?.activeOn.length === 0;

/** The guests that have counted as online, although these actions do not connect them while their machines continue. */
export function findLostGuests({ nodes }: Cluster, actions: readonly Action[]): readonly string[] {
  const isLost = ({ connection }: Node): boolean =>
    !actions.some(({ resource, task }) => resource === connection && task === 'start') ||
    actions.some(
      action =>
        action.resource === connection?.launcher &&
        action.task === 'stop' &&
        !is(action, ACTION.migratable) &&
        !is(action, ACTION.migrationAbort),
    );
  return nodes.filter(node => isReconnecting(node) && isLost(node)).map(({ name }) => name);
}

function orderOnGuest(
  action: Action,
  node: Node,
  { connection, launcher }: { readonly connection: Resource; readonly launcher: Resource },
): void {
  if (launcher.flags.failed) fenceNode(launcher.cluster, node, { reason: 'container failed' });
  switch (getOrderedTask(action)) {
    case 'start':
    case 'promote':
      orderAfterStart(launcher, action, ORDER.firstImpliesThen);
      orderAfterStart(connection, action, 0);
      break;
    case 'stop':
    case 'demote':
      if (isReconnecting(node)) orderAfterStart(connection, action, 0);
      else if (!launcher.flags.failed) orderBeforeStop(action, connection, 0);
      break;
    default:
      if (!isRecurring(action)) orderAfterStart(connection, action, 0);
      else if (STANDARD_TASKS.has(action.task)) orderAfterStart(connection, action, ORDER.firstImpliesThen);
  }
}
