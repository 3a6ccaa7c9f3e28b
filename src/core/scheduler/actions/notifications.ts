import { compareText } from '../../base/text.ts';
import { readFencedInstances } from '../../cib/fenced-instances.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import type { Action } from '../model/action.ts';
import { findNewestAction, formatNotifyKey } from '../model/action-index.ts';
import { blockAction, is, requireAction, setFlag } from '../model/action-state.ts';
import { ACTION, has, ORDER } from '../model/flags.ts';
import { isGuestNode, type Node } from '../model/node.ts';
import { relate } from '../model/relation.ts';
import type { Notification, Resource } from '../model/resource.ts';
import { findCurrentNode, getTopResource } from '../model/tree.ts';
import { ensureAction } from './resource-actions.ts';

/**
 * Notifications of clones with `notify="true"`. Before and after a start, stop, promotion or demotion, the agent of
 * each active instance runs `notify` with variables that describe all planned actions.
 */

type NotifiedTask = Notification['action'];
const COMPLETION_PRIORITY = 1_000_000;

/** The pseudo-actions at the start and at the end of a clone's task, such as `start` and `running`. */
interface ActionPair {
  readonly action: Action | undefined;
  readonly completion: Action | undefined;
}

/** Creates the pseudo-actions of a notification. Returns undefined if notifications are disabled. */
function createNotification(
  resource: Resource,
  task: NotifiedTask,
  { action, completion }: ActionPair,
): Notification | undefined {
  if (!resource.flags.notify) return undefined;
  let pre: Action | undefined;
  let preDone: Action | undefined;
  if (action !== undefined) {
    pre = schedulePseudoNotify(resource, action, { task: 'notify', type: 'pre', operation: task });
    preDone = schedulePseudoNotify(resource, action, {
      task: 'notified',
      type: 'confirmed-pre',
      operation: task,
    });
    setFlag(pre, ACTION.runnable);
    setFlag(preDone, ACTION.runnable);
    relate(pre, preDone, ORDER.ordered, 'notification');
    relate(preDone, action, ORDER.ordered, 'notification');
  }
  let post: Action | undefined;
  let postDone: Action | undefined;
  if (completion !== undefined) {
    post = schedulePseudoNotify(resource, completion, { task: 'notify', type: 'post', operation: task });
    postDone = schedulePseudoNotify(resource, completion, {
      task: 'notified',
      type: 'confirmed-post',
      operation: task,
    });
    for (const action of [post, postDone]) {
      action.priority = COMPLETION_PRIORITY;
      if (is(completion, ACTION.runnable)) setFlag(action, ACTION.runnable);
      else blockAction(action, { action: completion, origin: 'notification' });
    }
    relate(completion, post, ORDER.firstImpliesThen, 'notification');
    relate(post, postDone, ORDER.firstImpliesThen, 'notification');
  }
  if (action !== undefined && completion !== undefined) relate(preDone, post, ORDER.ordered, 'notification');
  return {
    action: task,
    pre,
    preDone,
    post,
    postDone,
    lists: new Map(),
    variables: [],
    allowedNodes: undefined,
  };
}

function schedulePseudoNotify(
  resource: Resource,
  subject: Action,
  { task, type, operation }: { readonly task: string; readonly type: string; readonly operation: string },
): Action {
  const action = ensureAction(resource, {
    task,
    key: formatNotifyKey(resource.id, type, subject.task),
    optional: is(subject, ACTION.optional),
    demand: { action: subject, origin: 'notification' },
  });
  setFlag(action, ACTION.pseudo);
  action.meta.set('notify_key_type', type);
  action.meta.set('notify_key_operation', subject.task);
  action.meta.set('notify_type', type.replace('confirmed-', ''));
  action.meta.set('notify_operation', operation);
  return action;
}

/** Creates the pseudo-actions for notifications about starts and stops. */
export function createClonePseudoNotifications(
  clone: Resource,
  {
    start,
    started,
    stop,
    stopped,
  }: { readonly start: Action; readonly started: Action; readonly stop: Action; readonly stopped: Action },
): void {
  clone.notifications ??= {};
  const notifications = clone.notifications;
  notifications.start ??= createNotification(clone, 'start', { action: start, completion: started });
  if (notifications.stop !== undefined) return;
  notifications.stop = createNotification(clone, 'stop', { action: stop, completion: stopped });
  if (notifications.start !== undefined && notifications.stop !== undefined)
    relate(notifications.stop.postDone, notifications.start.pre, ORDER.ordered, 'notification');
}

interface Promotions {
  readonly promote: () => ActionPair;
  readonly demote: () => ActionPair;
}

/**
 * Creates the pseudo-actions for notifications about promotions and demotions. A promotion is announced after all
 * other notifications have ended.
 */
export function createPromotionPseudoNotifications(clone: Resource, { promote, demote }: Promotions): void {
  clone.notifications ??= {};
  const notifications = clone.notifications;
  const promotion = promote();
  notifications.promote ??= createNotification(clone, 'promote', promotion);
  const demotion = demote();
  if (notifications.demote !== undefined) return;
  notifications.demote = createNotification(clone, 'demote', demotion);
  if (notifications.promote === undefined) return;
  const order = (first: Action | undefined, second: Action | undefined) =>
    relate(first, second, ORDER.ordered, 'notification');
  order(notifications.stop?.postDone, notifications.promote.pre);
  order(notifications.start?.postDone, notifications.promote.pre);
  order(notifications.demote?.postDone, notifications.promote.pre);
  order(notifications.demote?.postDone, notifications.start?.pre);
  order(notifications.demote?.postDone, notifications.stop?.pre);
}

/** Schedules the agents' `notify` operations. All other actions of the clone must exist by then. */
export function scheduleNotifications(clone: Resource): void {
  const notifications = clone.notifications;
  for (const notification of [
    notifications?.start,
    notifications?.stop,
    notifications?.promote,
    notifications?.demote,
  ]) {
    if (notification === undefined) continue;
    collectInstances(clone, notification, { withActions: true });
    collectFencedInstances(clone, notification);
    setVariables(clone, notification);
    scheduleInstanceNotifications(clone, notification);
  }
}

type ListName = 'inactive' | 'active' | 'unpromoted' | 'promoted' | NotifiedTask;

function addToList(
  notification: Notification,
  list: ListName,
  resource: Resource,
  node: Node | undefined,
): void {
  const entries = notification.lists.get(list);
  if (entries === undefined) notification.lists.set(list, [{ resource, node }]);
  else entries.unshift({ resource, node });
}

/** Adds the instances to the notification's lists, by role and by planned action. */
function collectInstances(
  resource: Resource,
  notification: Notification,
  { withActions }: { readonly withActions: boolean },
): void {
  notification.allowedNodes ??= resource.allowedNodes;
  if (resource.children.length > 0) {
    for (const child of resource.children) collectInstances(child, notification, { withActions });
    return;
  }
  const node = resource.activeOn[0];
  switch (resource.role) {
    case 'Stopped':
      addToList(notification, 'inactive', resource, node);
      break;
    case 'Started':
      addToList(notification, 'active', resource, node);
      break;
    case 'Unpromoted':
      addToList(notification, 'unpromoted', resource, node);
      addToList(notification, 'active', resource, node);
      break;
    case 'Promoted':
      addToList(notification, 'promoted', resource, node);
      addToList(notification, 'active', resource, node);
      break;
    default:
      break;
  }
  if (withActions) for (const action of resource.actions) collectAction(resource, action, notification);
}

/** An instance on a node that was fenced earlier counts as stopping. It gets the id of an inactive instance. */
function collectFencedInstances(clone: Resource, notification: Notification): void {
  const inactive = new Set(notification.lists.get('inactive')?.map(({ resource }) => resource));
  for (const fenced of readFencedInstances(clone.cluster.status.cib)) {
    const node = clone.cluster.nodeByName.get(fenced.node);
    const instance = [...inactive].find(
      ({ id, flags }) => (flags.unique ? id : stripInstanceNumber(id)) === fenced.resource,
    );
    if (instance === undefined || node === undefined) continue;
    inactive.delete(instance);
    addToList(notification, 'stop', instance, node);
    if (!fenced.isPromoted) continue;
    // Without a demotion of any instance, the clone's pseudo-actions for it count as blocked.
    if (notification.action === 'demote' && !notification.lists.has('demote'))
      for (const action of listPseudoActions(notification)) setFlag(action, ACTION.runnable);
    addToList(notification, 'demote', instance, node);
  }
}

const isNotified = (task: string): task is NotifiedTask =>
  task === 'start' || task === 'stop' || task === 'promote' || task === 'demote';

function collectAction(resource: Resource, action: Action, notification: Notification): void {
  if (is(action, ACTION.optional) || action.node === undefined || !isNotified(action.task)) return;
  const isStoppedByFencing = action.task === 'stop' && action.node.unclean;
  if (!isStoppedByFencing && !is(action, ACTION.runnable)) return;
  addToList(notification, action.task, resource, action.node);
}

/** Pacemaker passes a single blank for an empty list. */
const EMPTY_LIST = ' ';

/** Returns the ids of the resources in a list, without duplicates, and the names of their nodes in the same order. */
function joinNames(
  notification: Notification,
  list: ListName,
  { withNodes }: { readonly withNodes: boolean },
): { readonly resources: string; readonly nodes: string } {
  const entries = [...(notification.lists.get(list) ?? [])].sort(
    (left, right) =>
      compareText(left.resource.id, right.resource.id) ||
      compareText(left.node?.id ?? '\uffff', right.node?.id ?? '\uffff'),
  );
  const resources: string[] = [];
  const nodes: string[] = [];
  let last: string | undefined;
  for (const { resource, node } of entries) {
    if ((withNodes && node === undefined) || resource.id === last) continue;
    last = resource.id;
    resources.push(resource.id);
    if (node !== undefined) nodes.push(node.name);
  }
  return { resources: resources.join(' ') || EMPTY_LIST, nodes: nodes.join(' ') || EMPTY_LIST };
}

/** Sets the notification's variables. Makes the notification required if one of its own actions is. */
function setVariables(clone: Resource, notification: Notification): void {
  const variables: (readonly [string, string])[] = [];
  let isRequired = false;
  for (const task of ['stop', 'start', 'demote', 'promote'] as const) {
    const { resources, nodes } = joinNames(notification, task, { withNodes: true });
    if (notification.action === task) {
      isRequired ||=
        task === 'stop' ? resources !== EMPTY_LIST : (notification.lists.get(task)?.length ?? 0) > 0;
    }
    variables.push([`notify_${task}_resource`, resources], [`notify_${task}_uname`, nodes]);
  }
  const addVariables = (list: ListName, words: readonly string[]): void => {
    const { resources, nodes } = joinNames(notification, list, { withNodes: true });
    for (const word of words)
      variables.push([`notify_${word}_resource`, resources], [`notify_${word}_uname`, nodes]);
  };
  addVariables('active', ['active']);
  addVariables('unpromoted', ['unpromoted', 'slave']);
  addVariables('promoted', ['promoted', 'master']);
  variables.push([
    'notify_inactive_resource',
    joinNames(notification, 'inactive', { withNodes: false }).resources,
  ]);
  const allowedNodes: Node[] = [];
  notification.allowedNodes?.each(({ node }) => allowedNodes.push(node));
  allowedNodes.sort((left, right) => left.position - right.position);
  variables.push(['notify_available_uname', allowedNodes.map(node => node.name).join(' ') || EMPTY_LIST]);
  const { nodes } = clone.cluster;
  if (clone.meta.get('container-attribute-target') === 'host') {
    variables.push(['notify_all_hosts', nodes.map(getHostName).join(' ') || EMPTY_LIST]);
  }
  variables.push(['notify_all_uname', nodes.map(node => node.name).join(' ') || EMPTY_LIST]);
  notification.variables = variables;
  if (isRequired) for (const action of listPseudoActions(notification)) requireAction(action, 'notification');
}

const listPseudoActions = ({ pre, preDone, post, postDone }: Notification): readonly Action[] =>
  [pre, preDone, post, postDone].filter(action => action !== undefined);

function getHostName(node: Node): string {
  const launcher = isGuestNode(node) ? node.connection?.launcher : undefined;
  return (launcher === undefined ? undefined : findCurrentNode(launcher)?.name) ?? node.name;
}

function addVariablesTo(action: Action, notification: Notification): void {
  for (const [name, value] of notification.variables) action.meta.set(name, value);
}

function scheduleInstanceNotifications(resource: Resource, notification: Notification): void {
  if (resource.children.length > 0) {
    for (const child of resource.children) scheduleInstanceNotifications(child, notification);
    return;
  }
  for (const action of resource.actions) {
    if (!is(action, ACTION.optional) && action.node !== undefined && isNotified(action.task)) {
      addVariablesTo(action, notification);
    }
  }
  const task = notification.action;
  const hasActions = task === 'stop' || (notification.lists.get(task)?.length ?? 0) > 0;
  if (!hasActions) return;
  if (resource.role !== 'Stopped' && (task === 'stop' || task === 'demote'))
    notifyOfStopOrDemote(resource, notification);
  if (resource.nextRole !== 'Stopped' && (task === 'start' || task === 'promote')) {
    notifyOfStartOrPromote(resource, notification);
  }
}

function notifyOfStopOrDemote(resource: Resource, notification: Notification): void {
  const stop = findNewestAction(resource, 'stop');
  for (const node of resource.activeOn) {
    const isFenced = stop !== undefined && is(stop, ACTION.pseudo) && (node.unclean || node.remoteReset);
    if (isFenced) continue;
    scheduleNotify(resource, node, {
      pseudoAction: notification.pre,
      confirmation: notification.preDone,
      notification,
    });
    const staysActive = notification.action === 'demote' || stop === undefined || is(stop, ACTION.optional);
    if (staysActive) schedulePostNotify(resource, node, notification);
  }
}

function notifyOfStartOrPromote(resource: Resource, notification: Notification): void {
  const start = findNewestAction(resource, 'start');
  const connection = start?.node?.connection;
  const remoteStart = connection === undefined ? undefined : findNewestAction(connection, 'start');
  if (remoteStart !== undefined && !is(remoteStart, ACTION.runnable)) return;
  if (resource.assignedNode === undefined) return;
  const isActive = notification.action !== 'start' || start === undefined || is(start, ACTION.optional);
  if (isActive) {
    scheduleNotify(resource, resource.assignedNode, {
      pseudoAction: notification.pre,
      confirmation: notification.preDone,
      notification,
    });
  }
  schedulePostNotify(resource, resource.assignedNode, notification);
}

interface NotifySpec {
  readonly pseudoAction: Action | undefined;
  readonly confirmation: Action | undefined;
  readonly notification: Notification;
}

function scheduleNotify(
  resource: Resource,
  node: Node,
  { pseudoAction, confirmation, notification }: NotifySpec,
): Action | undefined {
  if (
    pseudoAction === undefined ||
    confirmation === undefined ||
    !node.online ||
    !has(pseudoAction.flags, ACTION.runnable)
  ) {
    return undefined;
  }
  const type = pseudoAction.meta.get('notify_type') ?? '';
  const task = pseudoAction.meta.get('notify_operation') ?? '';
  const action = ensureAction(resource, {
    task: pseudoAction.task,
    key: formatNotifyKey(resource.id, type, task),
    node,
    optional: is(pseudoAction, ACTION.optional),
    demand: { action: pseudoAction, origin: 'notification' },
  });
  for (const [name, value] of pseudoAction.meta) if (!action.meta.has(name)) action.meta.set(name, value);
  addVariablesTo(action, notification);
  relate(pseudoAction, action, ORDER.ordered, 'notification');
  relate(action, confirmation, ORDER.ordered, 'notification');
  return action;
}

/** Schedules the notification after an action. Recurring operations start when all instances have confirmed it. */
function schedulePostNotify(resource: Resource, node: Node, notification: Notification): void {
  const { post, postDone } = notification;
  const action = scheduleNotify(resource, node, { pseudoAction: post, confirmation: postDone, notification });
  if (action !== undefined) action.priority = COMPLETION_PRIORITY;
  if (postDone === undefined) return;
  for (let i = resource.actions.length - 1; i >= 0; i -= 1) {
    const recurring = resource.actions[i] as Action;
    if (recurring.interval !== 0 && recurring.task !== 'cancel') {
      relate(postDone, recurring, ORDER.ordered, 'notification');
    }
  }
}

/** Notifies the other instances that the fencing of a node has stopped an instance. */
export function notifyAfterFencing(resource: Resource, stop: Action, fencing: Action): void {
  const notification = createNotification(resource, 'stop', { action: undefined, completion: fencing });
  if (notification === undefined) return;
  collectInstances(resource, notification, { withActions: false });
  notification.variables = [
    ['notify_stop_resource', resource.id],
    ['notify_stop_uname', stop.node?.name ?? ''],
  ];
  scheduleInstanceNotifications(getTopResource(resource), notification);
}
