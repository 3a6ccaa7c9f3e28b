/** The addresses under which clients reach the services. */

import { getIpParameter, isServiceAddress } from '../model/known-agents.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { readParameters } from '../status/configuration/attribute-sets.ts';

export const isAddress = ({ agent }: ResourceStatus): boolean =>
  agent !== undefined && isServiceAddress(agent);

/** It changes no interface, so the rules for the moves of an address do not apply to it. */
const isDemoAddress = ({ agent }: ResourceStatus): boolean =>
  agent?.provider === 'demo' && agent.type === 'Address';

/** Without a netmask. Rules can give each node another one, so the active node counts. */
export function readServiceAddress(status: ClusterStatus, resource: ResourceStatus): string | undefined {
  if (!isAddress(resource) && !isDemoAddress(resource)) return undefined;
  const parameters = readParameters(status, resource, resource.activeOn[0]);
  return getIpParameter(parameters);
}
