import { INFINITY, score } from '../../model/score.ts';
import { addNodeScore, banAllNodes } from '../configuration/allowed-nodes.ts';
import type { Draft, NodeDraft, ResourceDraft } from '../draft.ts';

/** Adds a node on which a resource is active, also to the parents of the resource. Reacts if there are too many. */
export function addActiveNode(
  draft: Draft,
  resource: ResourceDraft,
  node: NodeDraft,
  { failed }: { readonly failed: boolean },
): void {
  if (resource.activeOn.includes(node)) return;
  resource.activeOn.push(node);
  if (resource.kind === 'primitive') {
    node.activeResources.push(resource);
    if (!failed) addPriority(resource, node);
    if (node.maintenance) {
      resource.flags.managed = false;
      resource.flags.maintenance = true;
    }
  }
  if (!resource.flags.managed) {
    addNodeScore(draft, resource, node, INFINITY);
    for (let parent = resource.parent; parent !== undefined; parent = parent.parent)
      parent.activeOn.push(node);
    return;
  }
  if (isMultiplyActive(resource)) handleMultiplyActive(draft, resource);
  if (resource.parent !== undefined) addActiveNode(draft, resource.parent, node, { failed: false });
}

function addPriority(resource: ResourceDraft, node: NodeDraft): void {
  if (resource.priority === 0) return;
  const priority = resource.priority + (resource.role === 'Promoted' ? 1 : 0);
  node.priority = score(node.priority + priority);
  // The host of a guest node runs the resource, too.
  for (const host of node.connection?.launcher?.activeOn ?? []) {
    host.priority = score(host.priority + priority);
  }
}

function isMultiplyActive(resource: ResourceDraft): boolean {
  if (resource.kind !== 'primitive') return false;
  const count = resource.flags.needsFencing
    ? resource.activeOn.length
    : resource.activeOn.filter(node => node.online && !node.unclean).length;
  return count > 1;
}

function handleMultiplyActive(draft: Draft, resource: ResourceDraft): void {
  if (resource.multipleActive === 'stop_only') {
    banAllNodes(draft, resource);
  } else if (resource.multipleActive === 'block') {
    blockResource(resource);
    const { parent } = resource;
    const isMember = parent?.kind === 'group' || parent?.kind === 'bundle';
    if (isMember && parent.multipleActive === 'block') {
      for (const member of parent.children) blockResource(member);
    }
  }
}

/** The cluster does not touch a blocked resource until an administrator cleans it up. */
export function blockResource(resource: ResourceDraft): void {
  resource.flags.managed = false;
  resource.flags.blocked = true;
}
