import { FEATURE_SET } from '../../model/version.ts';
import type { ActionKind, GraphAction, GraphInput, GraphResource } from '../../transition/graph.ts';
import { findProbingHolder } from '../actions/remote.ts';
import type { Action } from '../model/action.ts';
import { formatActionKey, formatNotifyKey } from '../model/action-index.ts';
import { is, isRecurring } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ACTION } from '../model/flags.ts';
import { isHandedOver } from '../model/handover.ts';
import { isGuestNode, type Node } from '../model/node.ts';
import { resolveParameters } from '../model/parameters.ts';
import type { Resource } from '../model/resource.ts';
import { findCurrentNode, getXmlId } from '../model/tree.ts';

const TASKS_BEFORE_MOVE: ReadonlySet<string> = new Set([
  'cancel',
  'stop',
  'demote',
  'migrate_from',
  'migrate_to',
]);

/**
 * Returns the cluster node that runs an action on a remote or guest node. If the connection moves, this is its current
 * host for actions before the move and its next host for all others.
 */
function findRouterNode(action: Action): Node | undefined {
  const connection = action.node?.connection;
  if (action.task === 'stonith' || action.node === undefined || connection === undefined) return undefined;
  if (action.node.status.kind === 'cluster') return undefined;
  const holder = findProbingHolder(action);
  if (holder !== undefined) return holder;
  const currentHost = findCurrentNode(connection);
  const nextHost = connection.assignedNode;
  if (currentHost === undefined || nextHost === undefined || currentHost === nextHost)
    return currentHost ?? nextHost;
  if (isHandedOver(connection) && !isRecurring(action)) return currentHost;
  const task = action.task === 'notify' ? (action.meta.get('notify_operation') ?? '') : action.task;
  const isPartialMigration = connection.launcher === undefined && connection.partialMigration !== undefined;
  return TASKS_BEFORE_MOVE.has(task) && !isPartialMigration ? currentHost : nextHost;
}

function getActionKind(action: Action): ActionKind {
  const pseudo = is(action, ACTION.pseudo);
  if (action.task === 'stonith') return pseudo ? 'pseudo_event' : 'crm_event';
  if (['do_shutdown', 'clear_failcount', 'lrm_delete'].includes(action.task)) return 'crm_event';
  return pseudo ? 'pseudo_event' : 'rsc_op';
}

interface ActionHeader {
  readonly kind: ActionKind;
  readonly key: string;
  readonly internalKey: string | undefined;
  readonly mode: string | undefined;
  /** Absent for a pseudo-action, unless it is fencing. */
  readonly node: Node | undefined;
  readonly router: Node | undefined;
}

function describeHeader(action: Action): ActionHeader {
  const kind = getActionKind(action);
  const historyId = action.resource?.status.historyId;
  const isPlainPseudo = kind === 'pseudo_event' && action.task !== 'stonith';
  const node = isPlainPseudo ? undefined : action.node;
  return {
    kind,
    key: historyId === undefined ? action.key : formatHistoryKey(action, historyId),
    internalKey: historyId === undefined ? undefined : action.key,
    mode: action.task === 'lrm_delete' ? 'cib' : undefined,
    node,
    router: node === undefined ? undefined : findRouterNode(action),
  };
}

function formatHistoryKey(action: Action, historyId: string): string {
  if (action.task === 'notify') {
    return formatNotifyKey(
      historyId,
      action.meta.get('notify_type') ?? '',
      action.meta.get('notify_operation') ?? '',
    );
  }
  return formatActionKey(historyId, action.cancelledTask ?? action.task, action.interval);
}

/** Describes an action as an input of another one. */
export function describeInput(action: Action): GraphInput {
  const head = describeHeader(action);
  return { kind: head.kind, id: action.id, attributes: buildInputAttributes(action, head) };
}

function buildInputAttributes(action: Action, head: ActionHeader): Record<string, string> {
  const attributes: Record<string, string> = {};
  if (head.mode !== undefined) attributes.mode = head.mode;
  attributes.id = String(action.id);
  attributes.operation = action.task;
  attributes.operation_key = head.key;
  if (head.internalKey !== undefined) attributes.internal_operation_key = head.internalKey;
  if (head.node !== undefined) {
    attributes.on_node = head.node.name;
    attributes.on_node_uuid = head.node.id;
  }
  if (head.router !== undefined) attributes.router_node = head.router.name;
  return attributes;
}

export function describeAction(action: Action): GraphAction {
  const head = describeHeader(action);
  const { resource } = action;
  const described: Mutable<GraphAction> = {
    kind: head.kind,
    id: action.id,
    operation: action.task,
    operationKey: head.key,
    attributes: buildAttributes(action, head.node),
  };
  if (head.mode !== undefined) described.mode = head.mode;
  if (head.internalKey !== undefined) described.internalOperationKey = head.internalKey;
  if (head.node !== undefined) {
    described.node = { name: head.node.name, uuid: head.node.id };
    const downed = findDownedNodes(action);
    if (downed !== undefined) described.downed = downed;
  }
  if (head.router !== undefined) described.routerNode = head.router.name;
  if (resource !== undefined && !is(action, ACTION.pseudo)) {
    described.resource = describeResource(resource);
    if (keepsShutdownLock(action)) described.shutdownLock = String(resource.shutdownLock?.since ?? 0);
  }
  if (action.task === 'maintenance_nodes') described.maintenance = findMaintenanceChanges(action.cluster);
  return described;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** Whether the resource stays locked to the node after the action (`shutdown-lock`). */
function keepsShutdownLock({ resource, node, task }: Action): boolean {
  if (resource?.shutdownLock === undefined || node !== resource.shutdownLock.node) return false;
  return !node.shutdown || task === 'stop';
}

function describeResource(resource: Resource): GraphResource {
  const { historyId } = resource.status;
  const configuredId = getXmlId(resource);
  let id = resource.id;
  let longId: string | undefined;
  if (resource.flags.removed && historyId !== undefined) {
    id = historyId;
    longId = resource.id;
  } else if (!resource.flags.unique) {
    id = configuredId;
    longId = historyId !== undefined && historyId !== configuredId ? historyId : resource.id;
  }
  const provider = resource.meta.get('provider');
  return {
    id,
    ...(longId === undefined ? {} : { longId }),
    class: resource.meta.get('class') ?? '',
    ...(provider === undefined ? {} : { provider }),
    type: resource.meta.get('type') ?? '',
  };
}

/** Returns the parameters and the `CRM_meta_...` variables for the agent, sorted by name. */
function buildAttributes(action: Action, node: Node | undefined): (readonly [string, string])[] {
  const values = new Map<string, string>([['crm_feature_set', FEATURE_SET]]);
  const setDefault = (name: string, value: string): void => {
    if (!values.has(name)) values.set(name, value);
  };
  for (const [name, value] of action.operationParameters) setDefault(name, value);
  const { resource } = action;
  if (resource !== undefined && (action.node !== undefined || resource.kind === 'primitive')) {
    for (const [name, value] of resolveParameters(resource, action.node)) setDefault(name, value);
  }
  for (const [name, value] of action.meta) addMeta(values, name, value);
  if (node !== undefined) {
    addMeta(values, 'on_node', node.name);
    addMeta(values, 'on_node_uuid', node.id);
  }
  for (let ancestor = resource; ancestor !== undefined; ancestor = ancestor.parent) {
    ancestor.methods.addGraphMeta(ancestor, (name, value) => values.set(name, value));
  }
  if (resource !== undefined) addGuestMeta(values, action, resource);
  return [...values].sort(([left], [right]) => (left < right ? -1 : left > right ? 1 : 0));
}

function addMeta(values: Map<string, string>, name: string, value: string): void {
  if (name.includes('#') || name.includes(':')) return;
  const fullName = `CRM_meta_${name.replaceAll('-', '_')}`;
  if (!values.has(fullName)) values.set(fullName, value);
}

const STOPPING_TASKS: ReadonlySet<string> = new Set(['stop', 'stopped', 'demote', 'demoted']);
const STARTING_TASKS: ReadonlySet<string> = new Set(['start', 'running', 'monitor', 'promote', 'promoted']);

/** Adds the host of a guest node during the action. */
function addGuestMeta(values: Map<string, string>, action: Action, resource: Resource): void {
  const guest = action.node;
  const launcher = guest === undefined || !isGuestNode(guest) ? undefined : guest.connection?.launcher;
  if (launcher === undefined) return;
  const isNotification = action.task === 'notify' || action.task === 'notified';
  const task = isNotification ? (action.meta.get('notify_operation') ?? '') : action.task;
  const host = STOPPING_TASKS.has(task)
    ? findCurrentNode(launcher)
    : STARTING_TASKS.has(task)
      ? launcher.assignedNode
      : undefined;
  if (host === undefined) return;
  const target = resource.meta.get('container-attribute-target');
  if (target !== undefined) addMeta(values, 'container-attribute-target', target);
  addMeta(values, 'physical-host', host.name);
}

const FENCING_OPERATIONS: ReadonlySet<string> = new Set(['off', 'reboot', 'poweroff']);

/** Returns the ids of the nodes that are down after the action. */
function findDownedNodes(action: Action): string[] | undefined {
  const { task, node, resource } = action;
  if (node === undefined) return undefined;
  if (task === 'do_shutdown') return [node.id];
  if (task === 'stonith') {
    if (!FENCING_OPERATIONS.has(action.meta.get('stonith_action') ?? '')) return undefined;
    return [node.id, ...findGuests(node).map(guest => guest.id)];
  }
  if (resource?.flags.remoteConnection !== true || task !== 'stop') return undefined;
  const isMigration = action.inputs.some(
    ({ first }) => first.resource?.id === resource.id && first.task === 'migrate_from',
  );
  return isMigration ? undefined : [resource.id];
}

const findGuests = (host: Node): Node[] =>
  host.status.activeResources.flatMap(resourceStatus => {
    const resource = host.cluster.resourceByStatus.get(resourceStatus);
    if (resource?.flags.remoteConnection !== true || resource.launcher === undefined) return [];
    return host.cluster.nodeByName.get(resource.id) ?? [];
  });

/** Returns the remote nodes that enter or leave maintenance mode. */
export function findMaintenanceChanges(
  cluster: Cluster,
): { readonly id: string; readonly maintenance: string }[] {
  return cluster.nodes.flatMap(node => {
    if (node.status.kind === 'cluster' || node.maintenance === node.status.remoteMaintenance) return [];
    return [{ id: node.id, maintenance: node.maintenance ? '1' : '0' }];
  });
}
