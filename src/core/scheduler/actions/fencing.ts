import { canFence as canFenceByStatus, markForFencing } from '../../status/fencing.ts';
import { calculateUnfencingDigests } from '../../status/history/digests.ts';
import type { Action } from '../model/action.ts';
import { requireAction } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import type { Node } from '../model/node.ts';
import type { Demand } from '../model/origins.ts';
import { getParameters } from '../model/parameters.ts';
import type { Resource } from '../model/resource.ts';
import { ensureClusterAction } from './cluster-actions.ts';

export const canFence = ({ status }: Cluster, node: Node): boolean =>
  canFenceByStatus(
    status,
    node,
    ({ connection }) => connection?.allowedNodes.some(candidate => !candidate.node.online) === true,
  );

export interface FencingSpec {
  readonly reason?: string | undefined;
  readonly optional: boolean;
  /** Why the fencing is required. Ignored if it is optional. */
  readonly demand?: Demand;
  /** `off`, `on` or `reboot`. Default: the cluster property `stonith-action`. */
  readonly action?: string;
  /** Whether `priority-fencing-delay` applies. */
  readonly delay?: boolean;
}

/** Returns the action that fences or unfences a node, and creates it if it does not exist. */
export function ensureFencing(cluster: Cluster, node: Node, spec: FencingSpec): Action {
  const { options } = cluster.status;
  const operation = spec.action ?? options.fencingAction;
  const key = `stonith-${node.name}-${operation}`;
  let action = cluster.clusterActions.get(key);
  let { optional } = spec;
  if (action === undefined) {
    action = ensureClusterAction(cluster, { task: 'stonith', key, node, optional: true });
    action.meta.set('on_node', node.name);
    action.meta.set('on_node_uuid', node.id);
    action.meta.set('stonith_action', operation);
    if (options.unfencing && recordUnfencingDigests(cluster, node, action)) optional = false;
  }
  if (
    options.priorityFencingDelay > 0 &&
    (spec.delay === true || action.meta.has('priority-fencing-delay'))
  ) {
    action.meta.set('priority-fencing-delay', String(computePriorityDelay(cluster, node)));
  }
  if (!optional && canFence(cluster, node)) {
    requireAction(action, spec.demand ?? (operation === 'on' ? 'unfencing' : 'fencing'));
  }
  action.reason ??= spec.reason;
  return action;
}

/**
 * Adds digests of the devices that unfence a node to the action. Returns whether a device has changed since the node
 * was last unfenced.
 */
function recordUnfencingDigests(cluster: Cluster, node: Node, action: Action): boolean {
  let changed = false;
  let all = '';
  let nonprivate = '';
  const lastAll = node.attributes.get('#digests-all');
  const lastNonprivate = node.attributes.get('#digests-secure');
  for (const device of findUnfencingDevices(cluster)) {
    const digests = calculateUnfencingDigests(cluster.status, () => getParameters(device, node));
    const name = `${device.id}:${device.meta.get('type') ?? ''}`;
    all += `${name}:${digests.all},`;
    nonprivate += `${name}:${digests.nonprivate},`;
    if (lastAll === undefined || lastAll.includes(`${name}:${digests.all}`)) continue;
    if (lastNonprivate?.includes(`${name}:${digests.nonprivate}`) !== true) changed = true;
  }
  action.meta.set('digests-all', all);
  action.meta.set('digests-secure', nonprivate);
  return changed;
}

/** Returns the devices that unfence nodes, last one first. */
function findUnfencingDevices(cluster: Cluster): Resource[] {
  const devices: Resource[] = [];
  const addDevices = (resource: Resource): void => {
    if (resource.children.length > 0) for (const child of resource.children) addDevices(child);
    else if (resource.flags.fenceDevice) {
      if (resource.flags.needsUnfencing || resource.meta.get('provides')?.toLowerCase() === 'unfencing') {
        devices.unshift(resource);
      }
    }
  };
  for (const resource of cluster.resources) addDevices(resource);
  return devices;
}

/**
 * Returns the seconds by which to delay the fencing of a node. In a split cluster without majority the node with the
 * highest resource priority is fenced last.
 */
function computePriorityDelay(cluster: Cluster, node: Node): number {
  if (node.status.kind !== 'cluster' || node.online) return 0;
  const members = cluster.nodes.filter(node => node.status.kind === 'cluster');
  const online = members.filter(member => member.online).length;
  if (online > Math.floor(members.length / 2)) return 0;
  const priorities = members.map(member => member.status.priority);
  const top = Math.max(...priorities);
  if (Math.min(...priorities) === top || node.status.priority < top) return 0;
  return Math.round(cluster.status.options.priorityFencingDelay / 1000);
}

/** Marks a node for fencing, and adds an optional fencing action. A later pass decides whether it is required. */
export function fenceNode(
  cluster: Cluster,
  node: Node,
  { reason, delay = false }: { readonly reason: string; readonly delay?: boolean },
): void {
  if (!markForFencing(node)) return;
  ensureFencing(cluster, node, { reason, optional: true, delay: delay && node.kind === 'cluster' });
}
