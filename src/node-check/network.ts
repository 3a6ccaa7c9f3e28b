/** The network of an address. Its agent reports success as long as the interface has the address, even without a cable. */

import { isIP } from 'node:net';
import {
  type InterfaceAddress,
  isInNetwork,
  normalizeAddress,
  parseAddresses,
} from '../observation/addresses.ts';
import { listValues } from '../observation/observe.ts';
import { readShellFile } from '../system/ssh/shell-files.ts';
import {
  type Check,
  hasAgent,
  type Service,
  type ServiceResult,
  warnOf,
  warnOfObstacle,
} from './services.ts';

/** These create no interface and no route. Any other agent may do so before the address starts. */
const NO_NETWORK_AGENTS =
  /^(?:Dummy|Stateful|Filesystem|LVM-activate|drbd|nfsserver|exportfs|nginx|apache|mysql|galera|redis|PostgreSQL|pgsql|pgsqlms)$/;

export const getAddress = ({ parameters }: Service): string =>
  normalizeAddress(parameters.get('ip') ?? parameters.get('ipv6addr') ?? '');

export const isAddress = (service: Service): boolean =>
  hasAgent(service, /^(?:IPaddr2?|IPv6addr)$/) &&
  isIP(getAddress(service)) !== 0 &&
  !service.parameters.has('network_namespace');

interface Network {
  /** Whether each interface is up, and has a carrier. */
  readonly links: ReadonlyMap<string, boolean>;
  /** The addresses, and the routes without a gateway. */
  readonly prefixes: readonly InterfaceAddress[];
}

export function checkAddresses(all: readonly Service[]): Check | undefined {
  const services = all.filter(isAddress);
  if (services.length === 0) return undefined;
  const read = (output: string): readonly ServiceResult[] => {
    const links = new Map(
      listValues(output, 'link').map(line => [
        line.replace(/ .*/, ''),
        /[ ,]UP,LOWER_UP/.test(line) && !line.includes('NO-CARRIER'),
      ]),
    );
    if (links.size === 0) return [];
    const network = { links, prefixes: parseAddresses(output) };
    const files = new Map(
      listValues(output, 'static').map(line => [
        normalizeAddress(line.replace(/.*[\s="']/, '')),
        line.replace(/:.*/, ''),
      ]),
    );
    return services.flatMap(service => [
      ...describeLink(service, network),
      ...describeStaticAddress(service, files),
    ]);
  };
  return { script: readShellFile('node-check/scripts/network.sh'), read };
}

/** The interface that has the address, else those that the agent can choose. */
function listDevices(service: Service, { prefixes }: Network): readonly string[] {
  const address = getAddress(service);
  const holder = service.isActiveHere
    ? prefixes.find(prefix => prefix.address === address)?.device
    : undefined;
  const device = holder ?? service.parameters.get('nic')?.replace(/:.*/, '');
  if (device) return [device];
  const usable = prefixes.filter(prefix => isInNetwork(prefix, address));
  return [...new Set(usable.map(prefix => prefix.device))];
}

function describeLink(service: Service, network: Network): readonly ServiceResult[] {
  const { id, isActiveHere, parameters } = service;
  const devices = listDevices(service, network);
  if (!service.mayRunHere || devices.some(device => network.links.get(device))) return [];
  const dead = devices.find(device => network.links.has(device));
  if (dead !== undefined) {
    const obstacle = `the link of ${dead} is down`;
    const text = isActiveHere
      ? `${obstacle}, so no client reaches ${id} (${getAddress(service)}); repair it, or move ${id} to another node`
      : `${obstacle}, so no client would reach ${id} there`;
    return [[id, { level: 'warning', text, obstacle, allowsStart: true }]];
  }
  if (isActiveHere || !service.listRequiredAgents().every(agent => hasAgent({ agent }, NO_NETWORK_AGENTS)))
    return [];
  if (devices.length > 0) return [warnOfObstacle(id, `the interface ${devices[0]} is missing`)];
  // With a netmask, newer agents also accept the default route.
  return parameters.has('cidr_netmask')
    ? []
    : [warnOfObstacle(id, `no interface is in the network of ${getAddress(service)}`)];
}

/** Behind a load balancer with direct routing, each host rightly has the address on its loopback interface. */
function describeStaticAddress(
  service: Service,
  files: ReadonlyMap<string, string>,
): readonly ServiceResult[] {
  const file = files.get(getAddress(service));
  return file === undefined || service.runsEverywhere || service.parameters.has('lvs_support')
    ? []
    : [
        warnOf(
          service.id,
          `${file} adds the address of ${service.id} at boot, so two hosts can have it; delete it there`,
        ),
      ];
}
