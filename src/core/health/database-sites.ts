/** The sites of the nodes, such as their rooms. A parameter of the database names the node attribute that has them. */
import { SITE_PARAMETER } from '../postgresql/attributes.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { readParameters } from '../status/configuration/attribute-sets.ts';

export const findSiteAttribute = (status: ClusterStatus, primitive: ResourceStatus): string | undefined =>
  readParameters(status, primitive, undefined).get(SITE_PARAMETER) || undefined;

export const findSite = (
  { nodeByName }: ClusterStatus,
  attribute: string,
  node: string,
): string | undefined => nodeByName.get(node)?.attributes.get(attribute) || undefined;

/** A node without the attribute can be at any site, so it is never known to be at another one. */
export function listNodesAtOtherSites(
  status: ClusterStatus,
  { attribute, node }: { readonly attribute: string; readonly node: string },
): readonly string[] {
  const site = findSite(status, attribute, node);
  if (site === undefined) return [];

  const names = status.nodes.map(({ name }) => name);
  return names.filter(name => (findSite(status, attribute, name) ?? site) !== site);
}
