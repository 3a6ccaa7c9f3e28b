/** The addresses under which clients reach the services. */

import { isServiceAddress } from '../model/known-agents.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { readParameters } from '../status/configuration/attribute-sets.ts';

export const isAddress = ({ agent }: ResourceStatus): boolean =>
  agent !== undefined && isServiceAddress(agent);

/** Without a netmask. Rules can give each node another one, so the active node counts. */
export function readServiceAddress(status: ClusterStatus, resource: ResourceStatus): string | undefined {
  if (!isAddress(resource)) return undefined;
  const parameters = readParameters(status, resource, resource.activeOn[0]);
  return parameters.get('ip') ?? parameters.get('ipv6addr');
}
