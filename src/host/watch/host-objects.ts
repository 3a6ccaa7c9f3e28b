/** The addresses and mounts of the host, and which of them the parameters of a resource name. No disk is accessed. */
import { isIP } from 'node:net';
import { normalize } from 'node:path';
import koffi from 'koffi';
import type { Service } from '../../core/daemons/contract.ts';
import { isFilesystemAgent } from '../../core/model/mount-parameters.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { normalizeAddress } from '../../system/normalize-address.ts';
import { libc } from '../process/libc.ts';
import { linuxNumbers } from '../process/linux-numbers.ts';
import { readMountTable } from './mount-table.ts';

export interface HostObject {
  /** Identifies it, also in records: `address 10.0.0.1 on eth0`, `mount /srv`. */
  readonly key: string;
  /** The address, or the mount point. */
  readonly name: string;
  /** The network link of an address. */
  readonly link?: string;
  readonly bytes?: Buffer;
  readonly mask?: Buffer | undefined;
  /** The device of a mount. */
  readonly device?: string;
  /** An access mounts another file system here, or below. */
  readonly isAutofs?: true;
}

export interface Network {
  /** Also those of a link that is down. */
  readonly addresses: readonly HostObject[];
  /** Whether each link is up and has a carrier. */
  readonly links: ReadonlyMap<string, boolean>;
}

/** The beginning of `struct ifaddrs`. */
const INTERFACE = koffi.struct({
  next: 'void *',
  label: 'str',
  flags: 'uint32_t',
  address: 'void *',
  mask: 'void *',
});

/** `networkInterfaces` of Node.js leaves out the links that are down, although they keep their addresses. */
export function readNetwork(): Network {
  const first: [unknown] = [null];
  if (libc().getifaddrs(first) !== 0) throw new Error('cannot list the addresses');
  const [addresses, links] = [[] as HostObject[], new Map<string, boolean>()];
  for (let pointer = first[0]; pointer !== null;) {
    const { next, label, flags, address, mask } = koffi.decode(pointer, INTERFACE);
    const link = String(label).replace(/:.*/, '');
    links.set(link, (flags & linuxNumbers().IFF_RUNNING) !== 0);
    const bytes = decodeAddress(address);
    if (bytes !== undefined) {
      const name = formatAddress(bytes);
      addresses.push({ key: `address ${name} on ${link}`, name, link, bytes, mask: decodeAddress(mask) });
    }
    pointer = next;
  }
  libc().freeifaddrs(first[0]);
  return { addresses, links };
}

function decodeAddress(pointer: unknown): Buffer | undefined {
  if (pointer === null) return undefined;
  const readBytes = (offset: number, count: number) =>
    Buffer.from(koffi.decode(pointer, offset, 'uint8_t', count));
  const family = readBytes(0, 2).readUInt16LE();
  if (family === linuxNumbers().AF_INET) return readBytes(4, 4);
  return family === linuxNumbers().AF_INET6 ? readBytes(8, 16) : undefined;
}

const formatAddress = (bytes: Buffer): string =>
  bytes.length === 4 ? bytes.join('.') : normalizeName(bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:'));

export const countBits = (mask: Buffer): number =>
  mask.reduce((sum, byte) => sum + byte.toString(2).replaceAll('0', '').length, 0);

const isInNetwork = ({ bytes }: HostObject, of: HostObject): boolean =>
  bytes?.length === of.bytes?.length &&
  of.mask?.every((bits, i) => (((bytes?.[i] ?? 0) ^ (of.bytes?.[i] ?? 0)) & bits) === 0) === true;

/** The other addresses of its link whose network contains the address. */
export const listPeers = (all: readonly HostObject[], address: HostObject): readonly HostObject[] =>
  all.filter(peer => peer.link === address.link && peer.name !== address.name && isInNetwork(address, peer));

export const readMounts = (): readonly HostObject[] =>
  readMountTable().map(({ mountPoint: name, type, source }) => ({
    key: `mount ${name}`,
    name,
    // A word such as `tmpfs` is no device.
    ...(source.includes('/') && { device: source }),
    ...(type === 'autofs' && { isAutofs: true }),
  }));

/** The values of a resource in the spelling of the kernel: `10.0.0.1/24` and `/srv//data/` name `10.0.0.1` and `/srv/data`. */
export function listNamedThings(parameters: Service['parameters']): ReadonlySet<string> {
  const values = Object.entries(parameters).flatMap(([name, value]) =>
    /^(?:CRM_meta_|crm_feature_set$)/.test(name) ? [] : [value, ...value.split(/[\s,]+/)],
  );
  return new Set(values.map(normalizeName));
}

function normalizeName(text: string): string {
  if (text.startsWith('/')) return normalize(text).replace(/(?<=.)\/$/, '');
  const address = /^([\da-f.:]+)(?:\/\d+)?$/i.exec(text)?.[1] ?? text;
  return normalizeAddress(address);
}

/** A mount is also named by its device: its parameter for the mount point can be a symbolic link. */
export function selectNamed(objects: readonly HostObject[], { parameters }: Service): readonly HostObject[] {
  const names = listNamedThings(parameters);
  return objects.filter(({ name, device }) => names.has(name) || (device !== undefined && names.has(device)));
}

/** The addresses and mounts that exist now. The instances of a unique clone can share one, which only the last stop removes. */
export function listNamedObjects(service: Service): readonly HostObject[] {
  if (stripInstanceNumber(service.resource) !== service.resource) return [];
  // The address is in another namespace, so an equal one here is the host's.
  if (service.parameters.network_namespace) return [];

  const names = [...listNamedThings(service.parameters)];
  const addresses = names.some(name => isIP(name) !== 0) ? readNetwork().addresses : [];
  return selectNamed(
    [...addresses, ...(names.some(name => name.includes('/')) ? readMounts() : [])],
    service,
  );
}

export const isAddressAgent = ({ agent }: Service): boolean => /^(?:IPaddr2?|IPv6addr)$/.test(agent.type);

/** On a link that is up. Servers behind a load balancer always have the address on `lo` or `dummy0`, where it does not answer ARP. */
export const isAddressInUse = (service: Service): boolean =>
  listNamedObjects(service).some(
    ({ link }) =>
      link !== undefined &&
      readNetwork().links.get(link) &&
      !/^(?:lo|(?:dummy|tunl|kube-ipvs)\d+)$/.test(link),
  );

/** The service is an address or a mount. A process that its agent leaves, such as `rpc.statd`, is no part of it. */
export const isObjectAgent = (service: Service): boolean =>
  isAddressAgent(service) || isFilesystemAgent(service.agent);

/** The address or the mount point in the parameters of the usual agents, in the spelling of the kernel. */
export const readManagedName = ({ parameters: { ip, ipv6addr, directory } }: Service): string =>
  normalizeName(ip ?? ipv6addr ?? directory ?? '');

/** The objects that the usual agent would have added for these parameters. */
export function listManagedObjects(service: Service): readonly HostObject[] {
  if (!isObjectAgent(service)) return [];
  const { nic, cidr_netmask: netmask = '' } = service.parameters;
  const name = readManagedName(service);
  const sameName = listNamedObjects(service).filter(object => object.name === name);
  if (!isAddressAgent(service)) return sameName;

  // With another prefix, it is an address of the host or of another resource.
  const hasPrefix = ({ mask }: HostObject): boolean =>
    !/^\d+$/.test(netmask) || (mask !== undefined && countBits(mask) === Number(netmask));
  const named = sameName.filter(hasPrefix);
  if (nic) return named.filter(({ link }) => link === nic.replace(/:.*/, ''));
  // The agent chooses the link into that network. Servers behind a load balancer also have the address on `lo` or `dummy0`.
  const { addresses } = readNetwork();
  return named.filter(address => listPeers(addresses, address).length > 0);
}
