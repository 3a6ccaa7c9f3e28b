import { addScores, MINUS_INFINITY, type Score } from '../../model/score.ts';
import type { NodePreference } from '../cluster-status.ts';
import type { Draft, NodeDraft, ResourceDraft } from '../draft.ts';

/** Adds a score for a node, or for all nodes, to a resource and its children. */
export function addNodeScore(
  draft: Draft,
  resource: ResourceDraft,
  node: NodeDraft | undefined,
  score: Score,
): void {
  for (const scoredNode of node === undefined ? draft.nodes : [node]) addScore(resource, scoredNode, score);
}

function addScore(resource: ResourceDraft, node: NodeDraft, score: Score): void {
  for (const child of resource.children) addScore(child, node, score);
  const preference = resource.allowedNodes.get(node.id) ?? node.defaultPreference;
  setPreference(resource, node, { ...preference, score: addScores(preference.score, score) });
}

export function setPreference(resource: ResourceDraft, node: NodeDraft, preference: NodePreference): void {
  if (resource.sharesAllowedNodes) {
    resource.allowedNodes = new Map(resource.allowedNodes);
    resource.sharesAllowedNodes = false;
  }
  (resource.allowedNodes as Map<string, NodePreference>).set(node.id, preference);
}

/** Allows all nodes for a resource and its children, as in a symmetric cluster. */
export function allowAllNodes(draft: Draft, resource: ResourceDraft): void {
  if (resource.flags.exclusiveDiscovery) return;
  draft.allNodes ??= listAllNodes(draft);
  allowNodes(draft, resource, draft.allNodes);
}

const listAllNodes = ({ nodes }: Draft): ReadonlyMap<string, NodePreference> =>
  new Map(
    nodes
      .filter(({ defaultPreference }) => defaultPreference.discovery !== 'never')
      .map(({ id, defaultPreference }) => [id, defaultPreference]),
  );

/** Most resources have no preferences. They share one map. */
function allowNodes(
  draft: Draft,
  resource: ResourceDraft,
  allNodes: ReadonlyMap<string, NodePreference>,
): void {
  if (resource.flags.exclusiveDiscovery || resource.allowedNodes === allNodes) return;
  const { children } = resource;
  for (let i = 0; i < children.length; i += 1) allowNodes(draft, children[i] as ResourceDraft, allNodes);
  if (resource.allowedNodes.size === 0) {
    resource.allowedNodes = allNodes;
    resource.sharesAllowedNodes = true;
    return;
  }
  for (const node of draft.nodes) {
    const preference = allNodes.get(node.id);
    if (preference !== undefined && !resource.allowedNodes.has(node.id)) {
      setPreference(resource, node, preference);
    }
  }
}

/** In an asymmetric cluster, the connection of a guest node can still run on all nodes that exist when it is read. */
export function allowNodesForConnection(draft: Draft, connection: ResourceDraft): void {
  for (const node of draft.nodes) {
    setPreference(connection, node, connection.allowedNodes.get(node.id) ?? node.defaultPreference);
  }
}

export function banAllNodes(draft: Draft, resource: ResourceDraft): void {
  resource.allowedNodes = new Map(
    draft.nodes.map(node => [node.id, { ...node.defaultPreference, score: MINUS_INFINITY }]),
  );
  resource.sharesAllowedNodes = false;
}
