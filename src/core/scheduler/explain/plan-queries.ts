import { compareText } from '../../base/text.ts';
import { compareRoles } from '../../model/role.ts';
import type { Action } from '../model/action.ts';
import { is } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ACTION } from '../model/flags.ts';
import type { Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import { findCurrentNode, getRootResource, getTopResource, getXmlId } from '../model/tree.ts';
import { isStalled } from './waits.ts';

/** The node where a primitive will run once the plan is carried out; `undefined` if it will be stopped. */
export function getPlannedNode(resource: Resource): Node | undefined {
  const { assignedNode, flags } = resource;
  if (!flags.managed) return resource.activeOn.length > 0 ? findCurrentNode(resource) : undefined;
  if (assignedNode === undefined || compareRoles(resource.nextRole, 'Stopped') <= 0) return undefined;
  const start = findStart(resource, assignedNode);
  if (start === undefined) return resource.activeOn.includes(assignedNode) ? assignedNode : undefined;
  if (is(start, ACTION.runnable) && !isStalled(start)) return assignedNode;
  return is(start, ACTION.optional) && resource.activeOn.includes(assignedNode) ? assignedNode : undefined;
}

export const findStart = (resource: Resource, node: Node): Action | undefined =>
  resource.actions.findLast(
    action => action.task === 'start' && (action.node === node || action.node === undefined),
  );

/** The primitives of a resource, including the containers and addresses of a bundle; a primitive itself. */
export function getPrimitives(resource: Resource): readonly Resource[] {
  if (resource.kind === 'primitive') return [resource];
  if (resource.bundle === undefined) return resource.children.flatMap(getPrimitives);
  return resource.bundle.replicas.flatMap(({ ip, container, remote, child }) =>
    [ip, container, remote, child].filter(part => part !== undefined),
  );
}

/** Nodes that a resource, or anything in it, is assigned to. */
export function getAssignedNodes(resource: Resource): readonly Node[] {
  if (resource.children.length > 0) return [...new Set(resource.children.flatMap(getAssignedNodes))];
  return resource.assignedNode === undefined ? [] : [resource.assignedNode];
}

/** Nodes where the next role of an instance is Promoted; for a bundle, the hosts of these instances. */
export function getPromotedNodes(resource: Resource): readonly Node[] {
  const nodes = getPrimitives(resource).flatMap(({ nextRole, assignedNode: node }) => {
    if (nextRole !== 'Promoted' || node === undefined) return [];
    return resource.kind === 'bundle' ? (node.connection?.launcher?.assignedNode ?? []) : node;
  });
  return [...new Set(nodes)];
}

/** Primitives of a resource that the plan leaves stopped. */
export const getStoppedPrimitives = (resource: Resource): readonly Resource[] =>
  getPrimitives(resource).filter(primitive => getPlannedNode(primitive) === undefined);

export function isWithin(resource: Resource, ancestor: Resource): boolean {
  for (let part: Resource | undefined = resource; part !== undefined; part = part.parent)
    if (part === ancestor) return true;
  return false;
}

/** Id of the element whose meta-attributes hold for the resource; parts of a bundle have none of their own. */
export function getMetaOwnerId(resource: Resource): string {
  const isImplicit = resource.parent?.kind === 'bundle' && resource.kind === 'primitive';
  return getXmlId(isImplicit || resource.flags.replicaContainer ? getRootResource(resource) : resource);
}

/** Nodes that the resource could run on. Guest nodes of bundles count only for the resource inside. */
export const getPossibleNodes = (resource: Resource): readonly Node[] =>
  resource.cluster.nodes.filter(
    node => node.status.defaultPreference.discovery !== 'never' || resource.allowedNodes.has(node),
  );

export const getNames = (nodes: readonly Node[]): readonly string[] => nodes.map(({ name }) => name);

export const getPlannedActions = (cluster: Cluster): readonly Action[] =>
  cluster.actions.filter(action => is(action, ACTION.inGraph));

/** The resource of that id, or the first instance of that name. */
export function findResource(cluster: Cluster, id: string): Resource | undefined {
  const { status, resourceByStatus } = cluster;
  const facts =
    status.resourceById.get(id) ?? status.resourceById.get(`${id}:0`) ?? status.resourceByHistoryId.get(id);
  return facts === undefined ? undefined : resourceByStatus.get(facts);
}

/** A primitive on its planned node. */
export interface Placement {
  readonly resource: string;
  readonly node: string;
  readonly isPromoted: boolean;
}

/**
 * The planned nodes of a resource, comparable from plan to plan. The instances of an anonymous clone are
 * interchangeable, so for one of them the placements of all are returned.
 */
export function getPlacements(cluster: Cluster, id: string): readonly Placement[] {
  const placements = findInterchangeable(cluster, id).flatMap(primitive => {
    const node = getPlannedNode(primitive);
    const isPromoted = compareRoles(primitive.nextRole, 'Promoted') === 0;
    return node === undefined ? [] : [{ resource: getXmlId(primitive), node: node.name, isPromoted }];
  });
  return placements.sort(comparePlacements);
}

const comparePlacements = (left: Placement, right: Placement): number =>
  compareText(left.resource, right.resource) || compareText(left.node, right.node);

function findInterchangeable(cluster: Cluster, id: string): readonly Resource[] {
  const resource = findResource(cluster, id);
  if (resource === undefined) return [];
  const parts = getPrimitives(resource);
  if (resource.kind !== 'primitive' || resource.flags.unique || resource.parent === undefined) return parts;
  const primitives = getPrimitives(getTopResource(resource));
  return primitives.filter(other => getXmlId(other) === getXmlId(resource) || isWithin(other, resource));
}
