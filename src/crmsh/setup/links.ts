/** Selects the networks that connect the nodes, and the address of each node in them. */

import { isIPv6 } from 'node:net';
import { type Failure, failWith } from '../../core/base/failure.ts';
import { MAX_LINKS } from '../../core/corosync/links.ts';
import { type InterfaceAddress, isInNetwork } from '../../observation/addresses.ts';
import { normalizeAddress } from '../../system/normalize-address.ts';
import type { HostFacts } from './candidates.ts';

/** The address of each host in one network, in the order of the hosts. */
export type Link = readonly string[];

export interface LinkOptions {
  /** Network interfaces or addresses of the first host. Without any, all networks that all hosts share. */
  readonly interfaces: readonly string[];
  readonly usesIpv6: boolean;
}

/** Interfaces for containers and virtual machines: other hosts cannot be reached through them. */
const INTERNAL_DEVICES = /^(?:docker|br-|virbr|veth|vnet|cni|flannel|cali|podman|lxc|lxd|tun|tap)/;

/** Fails if the hosts have no link. */
export function selectLinks(
  hosts: readonly HostFacts[],
  { interfaces, usesIpv6 }: LinkOptions,
): readonly Link[] | Failure {
  const [first] = hosts;
  if (first === undefined) return failWith('no host');
  if (interfaces.length > MAX_LINKS) return failWith(`Corosync can use at most ${MAX_LINKS} links`);
  const hasFamily = ({ address }: InterfaceAddress) => isIPv6(address) === usesIpv6;
  const ownAddresses = interfaces.length === 0 ? listCandidates(hosts, hasFamily) : [];
  for (const word of interfaces) {
    const found =
      first.addresses.find(({ address }) => address === normalizeAddress(word)) ??
      first.addresses.find(candidate => candidate.device === word && hasFamily(candidate));
    if (found === undefined) return failWith(`${first.name} has no interface or address ${word}`);
    if (ownAddresses.includes(found)) return failWith(`-i names the address ${found.address} twice`);
    ownAddresses.push(found);
  }
  const links: Link[] = [];
  for (const own of ownAddresses) {
    const others = hosts.slice(1).map(host => findAddressInNetwork(host, own));
    const link = [own.address, ...others.filter(address => address !== undefined)];
    // Without a common network, hosts can have the same address, behind a bridge of their own.
    const isComplete = link.length === hosts.length && new Set(link).size === hosts.length;
    if (isComplete) links.push(link);
    else if (interfaces.length > 0) {
      const missing = hosts.slice(1).filter((_, index) => others[index] === undefined);
      return failWith(
        `${missing.map(({ name }) => name).join(', ')}: no address in the network of ${own.address}`,
      );
    }
  }
  if (links.length > 0) return links.slice(0, MAX_LINKS);
  const connection = createConnectionLink(hosts);
  return connection ?? failWith(`${first.name} has no ${usesIpv6 ? 'IPv6' : 'IPv4'} address`);
}

/** The network of the ssh connections comes first: Corosync prefers the first link. */
function listCandidates(
  [first, ...others]: readonly HostFacts[],
  hasFamily: (address: InterfaceAddress) => boolean,
): InterfaceAddress[] {
  const clients = others.map(host => host.connection?.client);
  const isClient = ({ address }: InterfaceAddress) => clients.includes(address);
  const candidates = (first?.addresses ?? [])
    .filter(hasFamily)
    .filter(({ device }) => !INTERNAL_DEVICES.test(device));
  const sorted = [...candidates.filter(isClient), ...candidates.filter(address => !isClient(address))];
  // A single host does not need a second link: the next host adds the networks that both have.
  return others.length === 0 ? sorted.slice(0, 1) : removeNetworkDuplicates(sorted);
}

/** Keeps the first address in each network. */
function removeNetworkDuplicates(addresses: readonly InterfaceAddress[]): InterfaceAddress[] {
  return addresses.filter(
    (candidate, index) =>
      !addresses.slice(0, index).some(previous => isInNetwork(previous, candidate.address)),
  );
}

const findAddressInNetwork = ({ addresses }: HostFacts, network: InterfaceAddress): string | undefined =>
  addresses.find(({ address }) => isInNetwork(network, address))?.address;

/** A link for hosts in different networks: the addresses that they reach each other by for ssh. */
function createConnectionLink([, ...others]: readonly HostFacts[]): readonly Link[] | undefined {
  const connections = others.flatMap(({ connection }) => connection ?? []);
  const [connection] = connections;
  if (connection === undefined || connections.length < others.length) return undefined;
  return [[connection.client, ...connections.map(({ own }) => own)]];
}
