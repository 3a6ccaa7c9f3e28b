/** The network of an address. Its agent reports success as long as the interface has the address, even without a cable. */

import { isIP, isIPv4 } from 'node:net';
import { formatList } from '../core/base/text.ts';
import { getIpParameter } from '../core/model/known-agents.ts';
import { type InterfaceAddress, isInNetwork, parseAddresses } from '../observation/addresses.ts';
import { listValues } from '../observation/observe.ts';
import { normalizeAddress } from '../system/normalize-address.ts';
import { readShellFile } from '../system/ssh/shell-files.ts';
import {
  type Check,
  hasAgent,
  type NewService,
  type ServiceResult,
  type Setup,
  type Subject,
  warnOf,
  warnOfObstacle,
} from './services.ts';

/** These create no interface and no route. Any other agent may do so before the address starts. */
const NO_NETWORK_AGENTS =
  /^(?:Dummy|Stateful|Filesystem|LVM-activate|drbd|nfsserver|exportfs|nginx|apache|mysql|MariaDB|galera|redis|Redis|PostgreSQL|pgsql|pgsqlms)$/;

export const getAddress = ({ parameters }: Subject): string =>
  normalizeAddress(getIpParameter(parameters) ?? '');

export const isAddress = (service: Subject): boolean =>
  hasAgent(service, /^(?:IPaddr2?|IPv6addr)$/) &&
  isIP(getAddress(service)) !== 0 &&
  !service.parameters.has('network_namespace');

interface Network {
  /** Whether each interface is up, and has a carrier. */
  readonly links: ReadonlyMap<string, boolean>;
  readonly addresses: readonly InterfaceAddress[];
  /** The addresses, and the routes without a gateway. */
  readonly prefixes: readonly InterfaceAddress[];
  /** The interfaces, and `all`, for which `promote_secondaries` is off. */
  readonly withoutPromotion: ReadonlySet<string>;
}

const readNetwork = (output: string): Network => ({
  links: new Map(
    listValues(output, 'link').map(line => [
      line.replace(/ .*/, ''),
      /[ ,]UP,LOWER_UP/.test(line) && !line.includes('NO-CARRIER'),
    ]),
  ),
  addresses: parseAddresses(listValues(output, 'address').join('\n')),
  prefixes: parseAddresses(listValues(output, 'address|route').join('\n')),
  withoutPromotion: new Set(listValues(output, 'no_promotion')),
});

/** The file that adds each address at boot. */
const readStaticAddresses = (output: string): ReadonlyMap<string, string> =>
  new Map(
    listValues(output, 'static').map(line => [
      normalizeAddress(line.replace(/.*[\s="']/, '')),
      line.replace(/:.*/, ''),
    ]),
  );

/** The agent would take the address over, and remove it from the host at its stop. */
export function checkHostAddresses(all: readonly NewService[]): Check | undefined {
  const services = all.filter(isAddress);
  if (services.length === 0) return undefined;

  const read = (output: string): readonly ServiceResult[] => {
    // Behind a load balancer with direct routing, each host rightly has the address on `lo`.
    const present = readNetwork(output).addresses.filter(({ device }) => device !== 'lo');
    const files = readStaticAddresses(output);
    return services.flatMap(service => {
      const found = service.mayBeActive
        ? undefined
        : present.find(({ address }) => address === getAddress(service));
      if (found === undefined) return describeStaticAddress(service, files);

      const { address, prefixLength, device } = found;
      const remedy = `choose a free address, or, if nothing needs it there, run "ip address delete ${address}/${prefixLength} dev ${device}"`;
      return [
        warnOf(
          service.id,
          `${device} has the address ${address}, which ${service.id} would take away; ${remedy}`,
        ),
      ];
    });
  };
  return { script: readShellFile('node-check/scripts/network.sh'), read };
}

/** `describe` has further findings about an address. */
export function checkLinks(
  all: readonly Setup[],
  describe: (service: Setup, output: string) => readonly ServiceResult[] = () => [],
): Check | undefined {
  const services = all.filter(isAddress);
  if (services.length === 0) return undefined;
  const read = (output: string): readonly ServiceResult[] => {
    const network = readNetwork(output);
    if (network.links.size === 0) return [];
    return services.flatMap(service => [
      ...describeLink(service, network),
      ...describeSharedNetwork(service, network),
      ...describe(service, output),
    ]);
  };
  return { script: readShellFile('node-check/scripts/network.sh'), read };
}

export const checkAddresses = (services: readonly Setup[]): Check | undefined =>
  checkLinks(services, (service, output) => describeStaticAddress(service, readStaticAddresses(output)));

/** The interface that has the address, else those that the agent can choose. */
function listDevices(service: Setup, { prefixes }: Network): readonly string[] {
  const address = getAddress(service);
  const holder = service.isActiveHere
    ? prefixes.find(prefix => prefix.address === address)?.device
    : undefined;
  const device = holder ?? service.parameters.get('nic')?.replace(/:.*/, '');
  if (device) return [device];
  const usable = prefixes.filter(prefix => isInNetwork(prefix, address));
  return [...new Set(usable.map(prefix => prefix.device))];
}

function describeLink(service: Setup, network: Network): readonly ServiceResult[] {
  const { id, isActiveHere, parameters } = service;
  const devices = listDevices(service, network);
  if (!service.mayRunHere || devices.some(device => network.links.get(device))) return [];
  const dead = devices.find(device => network.links.has(device));
  if (dead !== undefined) {
    const obstacle = `the link of ${dead} is down`;
    const text = isActiveHere
      ? `${obstacle}, so no client reaches ${id} (${getAddress(service)}); repair it, or move ${id} to another node`
      : `${obstacle}, so no client would reach ${id} there`;
    return [[id, { level: 'warning', text, obstacle, allowsStart: true, link: dead }]];
  }
  if (isActiveHere || !service.listRequiredAgents().every(agent => hasAgent({ agent }, NO_NETWORK_AGENTS)))
    return [];
  if (devices.length > 0) return [warnOfObstacle(id, `the interface ${devices[0]} is missing`)];
  // With a netmask, newer agents also accept the default route.
  return parameters.has('cidr_netmask')
    ? []
    : [warnOfObstacle(id, `no interface is in the network of ${getAddress(service)}`)];
}

/** `cidr_netmask` is a length, or a mask such as 255.255.255.0. */
function parsePrefixLength(netmask: string): number {
  if (!isIPv4(netmask)) return Number(netmask);
  const bits = netmask.split('.').map(part => Number(part).toString(2));
  return bits.join('').replaceAll('0', '').length;
}

/** The IPv4 address as its agent adds it. Without a netmask, the agent takes that of the narrowest route. */
function placeAddress(service: Setup, network: Network): InterfaceAddress | undefined {
  const address = getAddress(service);
  const [device] = listDevices(service, network);
  if (device === undefined || !isIPv4(address)) return undefined;

  const netmask = service.parameters.get('cidr_netmask');
  const routes = network.prefixes.filter(prefix => prefix.device === device && isInNetwork(prefix, address));
  const prefixLength = netmask
    ? parsePrefixLength(netmask)
    : Math.max(...routes.map(route => route.prefixLength));
  const isValid = Number.isInteger(prefixLength) && prefixLength >= 0 && prefixLength <= 32;
  return isValid ? { device, address, prefixLength } : undefined;
}

const isSameNetwork = (left: InterfaceAddress, right: InterfaceAddress | undefined): boolean =>
  left.device === right?.device &&
  left.prefixLength === right.prefixLength &&
  isInNetwork(left, right.address);

/**
 * The first IPv4 address of a network is the primary one of its interface, and the kernel deletes all later ones with it. If the host
 * has none of its own there, the move of one service takes the address of another.
 */
function describeSharedNetwork(service: Setup, network: Network): readonly ServiceResult[] {
  const place = service.mayRunHere ? placeAddress(service, network) : undefined;
  if (place === undefined) return [];
  if (!network.withoutPromotion.has('all') || !network.withoutPromotion.has(place.device)) return [];

  const neighbours = service.listNeighbours().filter(isAddress);
  const managed = new Set([service, ...neighbours].map(getAddress));
  if (network.addresses.some(other => !managed.has(other.address) && isSameNetwork(place, other))) return [];

  // A group stops its first address last.
  const { group } = service;
  const victims = neighbours
    .filter(other => other.mayRunHere && (group === undefined || other.group !== group))
    .filter(other => isSameNetwork(place, placeAddress(other, network)))
    .map(({ id }) => id);
  if (victims.length === 0) return [];

  const danger = `the stop of ${service.id} can also delete ${formatList(victims)}, because ${place.device} has no address of the host in their network`;
  const remedy = 'set net.ipv4.conf.all.promote_secondaries=1 in /etc/sysctl.d, and run "sysctl --system"';
  return [warnOf(service.id, `${danger}; ${remedy}`)];
}

/** Behind a load balancer with direct routing, each host rightly has the address on its loopback interface. */
function describeStaticAddress(
  service: Subject,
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
