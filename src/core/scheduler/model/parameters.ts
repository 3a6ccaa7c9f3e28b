import { hasConstantParameters, readParameters } from '../../status/configuration/attribute-sets.ts';
import type { Node } from './node.ts';
import type { Resource } from './resource.ts';
import { findCurrentNode, getRootResource } from './tree.ts';

/**
 * Whether the address of a bundle's remote connection is `#uname`: the host of its container, which is known only
 * after assignment.
 */
export const usesHostAsAddress = (resource: Resource): boolean =>
  resource.flags.remoteConnection &&
  getParameters(resource, undefined).get('addr')?.toLowerCase() === '#uname';

/** Returns the host of the container to which a bundle's remote connection connects. */
function findHostName(connection: Resource): string | undefined {
  const bundle = getRootResource(connection);
  const container = bundle.bundle?.replicas.find(replica => replica.remote === connection)?.container;
  if (container === undefined) return undefined;
  return (container.assignedNode ?? findCurrentNode(container))?.name;
}

/** Returns the parameters for the agent, with the address of the container's host filled in. */
export function resolveParameters(resource: Resource, node: Node | undefined): ReadonlyMap<string, string> {
  const parameters = getParameters(resource, node);
  if (!usesHostAsAddress(resource)) return parameters;
  const name = findHostName(resource);
  return name === undefined ? parameters : new Map([...parameters, ['addr', name]]);
}

/** Returns the configured parameters of a resource on a node. */
export function getParameters(resource: Resource, node: Node | undefined): ReadonlyMap<string, string> {
  if (resource.parameters === undefined && hasConstantParameters(resource.status)) {
    resource.parameters = readParameters(resource.cluster, resource.status, undefined);
  }
  return resource.parameters ?? getParametersOnNode(resource, node);
}

function getParametersOnNode(resource: Resource, node: Node | undefined): ReadonlyMap<string, string> {
  const name = node?.name ?? '';
  resource.parametersByNode ??= new Map();
  const cached = resource.parametersByNode.get(name);
  if (cached !== undefined) return cached;
  const parameters = readParameters(resource.cluster, resource.status, node);
  resource.parametersByNode.set(name, parameters);
  return parameters;
}
