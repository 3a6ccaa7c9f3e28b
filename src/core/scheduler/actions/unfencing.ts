import { followsRule } from '../../status/own-rules.ts';
import type { Action } from '../model/action.ts';
import { ORDER } from '../model/flags.ts';
import type { Node } from '../model/node.ts';
import { addOrdering } from '../model/ordering.ts';
import { relate } from '../model/relation.ts';
import type { Resource } from '../model/resource.ts';
import { ensureFencing } from './fencing.ts';

const isUnfenced = (node: Node): boolean => (node.attributes.get('#node-unfenced') ?? '0') !== '0';

/** Orders an action after the unfencing of its node if the resource requires that. */
export function orderAfterUnfencing(resource: Resource, node: Node, action: Action, flags: number): void {
  const { unfencing } = resource.cluster.status.options;
  if (!(resource.flags.fenceDevice && unfencing) && !resource.flags.needsUnfencing) return;
  const unfencingAction = ensureFencing(resource.cluster, node, { action: 'on', optional: true });
  relate(unfencingAction, action, flags, 'unfencing-first');
  if (!isUnfenced(node)) {
    triggerUnfencing(undefined, node, { reason: `required by ${resource.id} ${action.task}` });
  }
}

/** Makes the unfencing of a node required, or of every node on which a device may run. */
export function triggerUnfencing(
  device: Resource | undefined,
  node: Node | undefined,
  { reason }: { readonly reason: string },
): void {
  if (device !== undefined && !device.flags.fenceDevice) return;
  const cluster = device?.cluster ?? node?.cluster;
  if (cluster?.status.options.unfencing !== true) return;
  // A node that has not joined can keep no record of its unfencing, and may be a fenced one that has not rebooted.
  const mustJoin = (node: Node): boolean =>
    node.status.pending && followsRule(cluster.status, 'join-before-unfencing');
  const isUp = (node: Node): boolean => node.online && !node.unclean && !node.shutdown && !mustJoin(node);
  if (node !== undefined && isUp(node)) {
    ensureFencing(cluster, node, { action: 'on', optional: false, reason });
  } else if (device !== undefined) {
    device.allowedNodes.each(candidate => {
      if (isUp(candidate.node))
        ensureFencing(cluster, candidate.node, { action: 'on', optional: false, reason });
    });
  }
}

/** Orders the unfencing of a node between the stop and the start of a resource. */
export function orderRestartAroundUnfencing(resource: Resource, node: Node): void {
  const { cluster } = resource;
  const unfencingAction = ensureFencing(cluster, node, { action: 'on', optional: true });
  addOrdering(
    cluster,
    { resource, task: 'stop' },
    unfencingAction,
    ORDER.ordered | ORDER.ifOnSameNode,
    'unfencing-first',
  );
  addOrdering(
    cluster,
    unfencingAction,
    { resource, task: 'start' },
    ORDER.firstImpliesSameNodeThen | ORDER.ifOnSameNode,
    'unfencing-first',
  );
}
