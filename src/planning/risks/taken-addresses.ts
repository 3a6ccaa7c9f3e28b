/** Address resources whose address has another owner. Another interface or namespace, or exclusive locations, can make that right. */

import { readServiceAddress } from '../../core/health/addresses.ts';
import { isStoppedOnPurpose } from '../../core/health/expectations.ts';
import { type Flaw, listServices } from '../../core/health/settings.ts';
import { indexResources } from '../../core/health/ties.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import type { Comparison } from './comparison.ts';

/** An IPv6 address has several spellings. The page has no `node:net`. */
const normalize = (address: string): string =>
  URL.parse(`http://[${address}]`)?.hostname.slice(1, -1) ?? address;

/** By the id of the resource. */
const readAddresses = (status: ClusterStatus): ReadonlyMap<string, string> =>
  new Map(
    listServices(status).flatMap(([id, service]) => {
      const address = readServiceAddress(status, service);
      return address ? [[id, normalize(address)]] : [];
    }),
  );

const findOwnerNode = ({ after, checks }: Comparison, address: string): string | undefined =>
  after.nodes.find(({ name }) => checks.get(name)?.addresses?.map(normalize).includes(address))?.name;

function isWanted(status: ClusterStatus, id: string): boolean {
  const resource = indexResources(status).get(id);
  return resource !== undefined && !isStoppedOnPurpose(resource);
}

/** The agent takes over an address that it finds on a host, and removes it at the stop. */
export function listTakenAddresses(comparison: Comparison): readonly Flaw[] {
  const { before, after } = comparison;
  const [earlier, later] = [readAddresses(before), readAddresses(after)];

  const added = [...later].flatMap(([object, address]) => {
    if (earlier.get(object) === address) return [];

    const node = findOwnerNode(comparison, address);
    if (node !== undefined) {
      const message = `${address} is the own address of ${node}, which can lose it and be fenced; choose a free address`;
      return { object, message };
    }

    const [other] = [...later].find(([id, value]) => id !== object && value === address) ?? [];
    if (other === undefined) return [];
    const message = `${address} is also the address of ${other}; in one network, each disturbs the other`;
    return { object, message };
  });

  const ended = [...earlier].flatMap(([object, address]) => {
    const node = findOwnerNode(comparison, address);
    const remains = later.get(object) === address && isWanted(after, object);
    if (node === undefined || remains || !isWanted(before, object)) return [];

    const message = `${address} is the own address of ${node}; a stop there removes it, and ${node} can be fenced`;
    return { object, message };
  });

  return [...added, ...ended];
}
