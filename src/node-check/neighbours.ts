/** Whether a host outside the cluster has a new address. With two owners, the clients of both would reach either. */

import { BlockList, isIPv4 } from 'node:net';
import type { HostHarm } from '../core/model/harms.ts';
import { listValues } from '../observation/observe.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import { getAddress, isAddress } from './network.ts';
import type { Check, ServiceResult, Subject } from './services.ts';

/** No host may have an address that is reserved for documentation, so an example sends nothing into a network. */
const EXAMPLES = new BlockList();
for (const network of ['192.0.2.0', '198.51.100.0', '203.0.113.0']) EXAMPLES.addSubnet(network, 24);
EXAMPLES.addSubnet('2001:db8::', 32, 'ipv6');

const isExample = (address: string): boolean => EXAMPLES.check(address, isIPv4(address) ? 'ipv4' : 'ipv6');

const CAUSE: HostHarm = 'foreign-address';

/** `claims`: the ids of the addresses for which no host may answer yet. */
export function checkNeighbours(all: readonly Subject[], claims: readonly string[]): Check | undefined {
  const services = all
    .filter(service => claims.includes(service.id) && service.mayRunHere && isAddress(service))
    .filter(service => !isExample(getAddress(service)));
  if (services.length === 0) return undefined;

  const read = (output: string): readonly ServiceResult[] =>
    listValues(output, 'answered').flatMap(line => {
      const [address, owner] = line.split(' ');
      const text = `another host (${owner}) answers for ${address}, and would lose its clients; choose a free address, or take it from that host first`;
      return services
        .filter(service => getAddress(service) === address)
        .map(({ id }): ServiceResult => [id, { level: 'warning', cause: CAUSE, text }]);
    });
  const addresses = new Set(services.map(getAddress));
  return { script: formatShellCall('node-check/scripts/neighbours.sh', ...addresses), read };
}
