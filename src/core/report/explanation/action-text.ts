import { formatSeconds } from '../../base/duration-text.ts';
import { lookUp } from '../../base/table.ts';
import type { ActionRef, OrderCause, OrderRule } from '../../scheduler/explain/reason.ts';

const TASKS: Readonly<Record<string, string>> = {
  start: 'start',
  stop: 'stop',
  promote: 'promotion',
  demote: 'demotion',
  running: 'completed start',
  stopped: 'completed stop',
  promoted: 'completed promotion',
  demoted: 'completed demotion',
  migrate_to: 'outgoing live migration',
  migrate_from: 'incoming live migration',
  notify: 'notification',
  notified: 'confirmed notification',
  delete: 'history deletion',
  lrm_delete: 'history deletion',
  'reload-agent': 'reload',
  cancel: 'cancelled operation',
  clear_failcount: 'fail count reset',
};

/** An action as a sentence names it: `start of web on node1`. */
export function formatAction({ task, resource, node, interval, key, fencing }: ActionRef): string {
  const onNode = node === undefined ? '' : ` on ${node}`;
  if (task === 'stonith') return `${fencing === 'on' ? 'unfencing' : 'fencing'} of ${node ?? ''}`;
  if (task === 'do_shutdown') return `shutdown of ${node ?? ''}`;
  if (task.startsWith('load_stopped')) return `release of capacity${onNode}`;
  if (resource === undefined) {
    return key.replace(/^(?:clone-)?one-or-more:(.*)$/, 'start of enough resources in $1');
  }
  if (task === 'monitor' && interval === 0) return `probe of ${resource}${onNode}`;
  const every = interval === 0 ? '' : ` every ${formatSeconds(interval)}`;
  return `${lookUp(TASKS, task) ?? task} of ${resource}${every}${onNode}`;
}

/** Why one action comes before another, in words. */
export const formatOrder = (order: readonly OrderCause[]): string => order.map(causeText).join('; ');

function causeText(cause: OrderCause): string {
  if (typeof cause === 'string') return RULES[cause];
  switch (cause.kind) {
    case 'order':
      return `order constraint ${cause.constraint}${cause.set === undefined ? '' : `, set ${cause.set}`}`;
    case 'colocation':
      return `colocation constraint ${cause.constraint}`;
    case 'implicit-colocation':
      return `${cause.dependent} must run with ${cause.primary}`;
  }
}

const RULES: Readonly<Record<OrderRule, string>> = {
  'stop-before-start': 'a restart begins with the stop',
  'roles-in-order': 'a resource starts before its promotion and is demoted before its stop',
  'history-cleared-first': 'the history is deleted before a new probe',
  'probe-before-change': 'a probe comes before actions that depend on its result',
  'guest-first': 'a resource on a guest node waits for the container of that node',
  'capacity-first': 'resources leave a node before others use the capacity',
  'container-first': 'a container starts before its resources and stops after them',
  'connection-first': 'a remote node is connected before it runs actions',
  'connection-last': 'a remote node completes its actions before it is disconnected',
  'group-order': 'group members start in order and stop in reverse order',
  'group-bounds': 'a group starts and stops together with its members',
  'clone-order': 'instances of an ordered clone start and stop in order',
  'clone-bounds': 'a clone starts and stops together with its instances',
  'promotion-order': 'a clone completes demotions and stops before starts and promotions',
  'bundle-bounds': 'a bundle starts and stops together with its replicas',
  'address-before-container': 'the IP address of a replica starts before its container',
  'recurring-after-start': 'recurring operations begin after the start',
  'recurring-follows-role': 'recurring operations change with the role',
  notification: 'instances are notified before and after an action',
  'migration-steps': 'steps of a live migration',
  'reload-instead': 'a restart replaces the reload',
  'history-cleared-between': 'the history is deleted between a stop and the next start',
  'unfencing-first': 'a node is unfenced before it runs resources that require it',
  'fencing-first': 'a node is fenced before its resources start elsewhere',
  'fencing-is-stop': 'fencing a node stops its resources',
  'one-fencing-at-a-time': 'nodes are fenced one at a time',
  'dc-last': 'the DC is fenced or shut down last',
  'stop-before-shutdown': 'resources stop before their node shuts down',
  'failures-after-fencing': 'failures of a remote connection are cleared after its node is fenced',
  'failures-before-reconnect': 'failures of a remote connection are cleared before it starts again',
};
