/** Address resources whose address has another owner. */

import { readServiceAddress } from '../../core/health/addresses.ts';
import { isStoppedOnPurpose } from '../../core/health/expectations.ts';
import { type Flaw, listServices } from '../../core/health/settings.ts';
import { indexResources } from '../../core/health/ties.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import type { Comparison } from './comparison.ts';
import { listNewClaims } from './shared-claims.ts';

/** An IPv6 address has several spellings. The page has no `node:net`. */
const normalize = (address: string): string =>
  URL.parse(`http://[${address}]`)?.hostname.slice(1, -1) ?? address;

/** By the id of the resource. A network namespace has addresses of its own. */
const readAddresses = (status: ClusterStatus): ReadonlyMap<string, string> =>
  new Map(
    listServices(status).flatMap(([id, service]) => {
      const address = readServiceAddress(status, service);
      if (!address) return [];

      const namespace = readParameters(status, service, undefined).get('network_namespace');
      return [[id, namespace ? `${normalize(address)} in ${namespace}` : normalize(address)]];
    }),
  );

const findOwnerNode = ({ after, checks }: Comparison, address: string): string | undefined =>
  after.nodes.find(({ name }) => checks.get(name)?.addresses?.map(normalize).includes(address))?.name;

function isWanted(status: ClusterStatus, id: string): boolean {
  const resource = indexResources(status).get(id);
  return resource !== undefined && !isStoppedOnPurpose(resource);
}

/** The agent takes over an address that it finds on a host, and removes it at the stop. */
export const listTakenAddresses = (comparison: Comparison): readonly Flaw[] =>
  listNewClaims(comparison, readAddresses).flatMap(({ object, claim: address, rival }) => {
    const node = findOwnerNode(comparison, address);
    if (node !== undefined) {
      const message = `${address} is the own address of ${node}, which can lose it and be fenced; choose a free address`;
      return { object, message };
    }

    if (rival === undefined) return [];
    const message = `${address} is also the address of ${rival}, and each would disturb the other; choose a free address`;
    return { object, message };
  });

/** The stops of resources that have the address of a node. They end that mistake, so they are not refused. */
export function listReleasedNodeAddresses(comparison: Comparison): readonly Flaw[] {
  const { before, after } = comparison;
  const later = readAddresses(after);

  return [...readAddresses(before)].flatMap(([object, address]) => {
    const node = findOwnerNode(comparison, address);
    const remains = later.get(object) === address && isWanted(after, object);
    if (node === undefined || remains || !isWanted(before, object)) return [];

    const message = `${address} is the own address of ${node}; a stop there removes it, and ${node} can be fenced`;
    return { object, message };
  });
}
