import { OCF } from '../../model/operation-status.ts';
import { parseRole, type Role } from '../../model/role.ts';
import type { ConfiguredOperation } from '../../status/cluster-status.ts';
import { getConnectionState } from '../../status/connection-state.ts';
import { attribute } from '../../xml/element.ts';
import type { Action } from '../model/action.ts';
import {
  findActions,
  findActionsOnNode,
  findRecurringActions,
  formatActionKey,
} from '../model/action-index.ts';
import { blockAction, is, setExpectedStatus, setFlag } from '../model/action-state.ts';
import { ACTION, ORDER } from '../model/flags.ts';
import { hasHolder } from '../model/handover.ts';
import type { Node } from '../model/node.ts';
import { addOrdering } from '../model/ordering.ts';
import { relate } from '../model/relation.ts';
import type { Resource } from '../model/resource.ts';
import { scheduleCancel } from './cancel.ts';
import { ensureAction, ensureStart } from './resource-actions.ts';

const NEVER_RECURS: ReadonlySet<string> = new Set([
  'stop',
  'start',
  'demote',
  'promote',
  'reload-agent',
  'migrate_to',
  'migrate_from',
]);

interface RecurringOperation {
  readonly name: string;
  readonly interval: number;
  readonly role: Role;
  readonly key: string;
}

/**
 * Schedules the configured recurring operations of a resource. Operations with `role="Stopped"` run on all nodes where
 * the resource must not be active.
 */
export function createRecurringActions(resource: Resource): void {
  if (resource.flags.blocked || resource.flags.maintenance) return;
  const node = resource.assignedNode;
  const willBeActive =
    node !== undefined && !node.maintenance && (resource.nextRole !== 'Stopped' || !resource.flags.managed);
  const start = willBeActive ? ensureStart(resource, node, 'optional') : undefined;
  for (const operation of resource.status.operations) {
    const recurring = readRecurring(resource, operation);
    if (recurring === undefined) continue;
    if (start !== undefined) scheduleForActiveRole(resource, start, recurring);
    scheduleForStoppedRole(resource, recurring);
  }
}

function readRecurring(resource: Resource, operation: ConfiguredOperation): RecurringOperation | undefined {
  const { xml, name, interval, enabled } = operation;
  if (interval === 0 || NEVER_RECURS.has(name) || attribute(xml, 'id') === undefined) return undefined;
  const duplicates = resource.status.operations.filter(
    operation => operation.name === name && operation.interval === interval,
  );
  if (duplicates.length > 1) {
    reportDuplicate(resource, duplicates);
    return undefined;
  }
  const text = attribute(xml, 'role');
  const role = text === undefined ? 'Unknown' : parseRole(text);
  if (role === undefined || (text !== undefined && role === 'Unknown') || !enabled) return undefined;
  return { name, interval, role, key: formatActionKey(resource.id, name, interval) };
}

function reportDuplicate(resource: Resource, [first, second]: readonly ConfiguredOperation[]): void {
  const getId = (operation: ConfiguredOperation | undefined) =>
    operation === undefined ? '' : attribute(operation.xml, 'id');
  resource.cluster.problems.push(
    `error: Operation ${getId(second)} is duplicate of ${getId(first)} (do not use same name and interval combination more than once per resource)`,
  );
}

/** Whether a recurring operation is already running and keeps its parameters. */
function isAlreadyRunning(resource: Resource, node: Node | undefined, key: string, start: Action): boolean {
  if (node === undefined || !is(start, ACTION.optional)) return false;
  const running = findRecurringActions(resource, key, node);
  return running.length > 0 && !running.some(action => is(action, ACTION.reschedule));
}

function scheduleForActiveRole(resource: Resource, start: Action, recurring: RecurringOperation): void {
  if (recurring.role === 'Stopped') return;
  const node = resource.assignedNode;
  const optional = isAlreadyRunning(resource, node, recurring.key, start);
  const isForNextRole =
    recurring.role === 'Unknown' ? resource.nextRole !== 'Promoted' : resource.nextRole === recurring.role;
  if (!isForNextRole) {
    if (optional) cancelBeforeRoleChange(resource, recurring);
    return;
  }
  const action = ensureAction(resource, {
    task: recurring.name,
    key: recurring.key,
    node,
    optional,
    demand: 'operation-configured',
  });
  if (!is(start, ACTION.runnable) || node === undefined || !node.online || node.unclean) {
    blockAction(action, is(start, ACTION.runnable) ? 'node-offline' : 'start-impossible');
  }
  if (resource.nextRole === 'Promoted') setExpectedStatus(action, OCF.runningPromoted);
  if (node === undefined || resource.flags.managed) orderAfterStart(resource, action);
  // After a new connection, the service may be gone. With `on-fail=ignore`, a failed monitor would hide the probe's result.
  // And the failed monitor of a connection that the probe has closed would have its node fenced.
  if (
    node !== undefined &&
    (getConnectionState(node.status) !== 'down' || hasHolder(resource)) &&
    is(start, ACTION.optional)
  )
    for (const probe of findActionsOnNode(resource, 'monitor', node))
      addOrdering(resource.cluster, probe, action, ORDER.ordered, 'probe-before-change');
}

function orderAfterStart(resource: Resource, action: Action): void {
  const { cluster } = resource;
  const requiredFlags = ORDER.firstImpliesThen | ORDER.unrunnableFirstBlocks;
  const addOrderingAfter = (task: string, flags: number): void =>
    addOrdering(cluster, { resource, task }, action, flags, 'recurring-after-start');
  addOrderingAfter('start', requiredFlags);
  for (const reload of findActions(resource, 'reload-agent'))
    addOrdering(cluster, reload, action, requiredFlags, 'recurring-after-start');
  const orderedFlags = ORDER.ordered | ORDER.unrunnableFirstBlocks;
  if (resource.nextRole === 'Promoted') addOrderingAfter('promote', orderedFlags);
  else if (resource.role === 'Promoted') addOrderingAfter('demote', orderedFlags);
}

/** Cancels a recurring operation for a role that the resource is about to leave. */
function cancelBeforeRoleChange(resource: Resource, { name, interval }: RecurringOperation): void {
  const action = scheduleCancel(resource, name, interval, resource.assignedNode);
  let task: string | undefined;
  if (resource.role === 'Promoted') task = 'demote';
  else if (resource.role === 'Unpromoted' || resource.role === 'Started') {
    if (resource.nextRole === 'Promoted') task = 'promote';
    else if (resource.nextRole === 'Stopped') task = 'stop';
  }
  if (task === undefined) return;
  addOrdering(
    resource.cluster,
    action,
    { resource, task },
    ORDER.unrunnableFirstBlocks,
    'recurring-follows-role',
  );
}

/** Schedules an operation with `role="Stopped"` on all nodes to which the resource is not assigned. */
function scheduleForStoppedRole(resource: Resource, recurring: RecurringOperation): void {
  if (recurring.role !== 'Stopped' || !resource.flags.unique) return;
  for (const node of resource.cluster.nodes) {
    if (node === resource.assignedNode) cancelOnAssignedNode(resource, node, recurring);
    else scheduleStoppedMonitor(resource, node, recurring);
  }
}

function cancelOnAssignedNode(
  resource: Resource,
  node: Node,
  { name, interval, key }: RecurringOperation,
): void {
  if (findRecurringActions(resource, key, node).length === 0) return;
  const action = scheduleCancel(resource, name, interval, node);
  if (resource.nextRole !== 'Started' && resource.nextRole !== 'Unpromoted') return;
  addOrdering(
    resource.cluster,
    action,
    { resource, task: 'start' },
    ORDER.unrunnableFirstBlocks,
    'recurring-follows-role',
  );
}

function scheduleStoppedMonitor(resource: Resource, node: Node, { name, key }: RecurringOperation): void {
  const optional = findRecurringActions(resource, key, node).length > 0;
  const action = ensureAction(resource, {
    task: name,
    key,
    node,
    optional,
    demand: 'operation-configured',
  });
  setExpectedStatus(action, OCF.notRunning);
  if (resource.flags.managed) {
    for (const probe of findActions(resource, 'monitor', node)) {
      relate(probe, action, ORDER.unrunnableFirstBlocks, 'probe-before-change');
    }
  }
  orderAfterStops(resource, node, action);
  if (!node.online || node.unclean) blockAction(action, 'node-offline');
}

function orderAfterStops(resource: Resource, node: Node, action: Action): void {
  for (const stop of findActionsOnNode(resource, 'stop', node)) {
    const areBothRequired = !is(stop, ACTION.optional) && !is(action, ACTION.optional);
    if (areBothRequired && !resource.flags.managed) setFlag(action, ACTION.optional);
    if (!is(stop, ACTION.runnable)) blockAction(action, { action: stop, origin: 'recurring-follows-role' });
    if (resource.flags.managed) {
      addOrdering(
        resource.cluster,
        stop,
        action,
        ORDER.firstImpliesThen | ORDER.unrunnableFirstBlocks,
        'recurring-follows-role',
      );
    }
  }
}
