/** IP addresses and their networks. */
import { BlockList, isIPv6 } from 'node:net';

export interface InterfaceAddress {
  readonly device: string;
  readonly address: string;
  readonly prefixLength: number;
}

/** Reads lines such as `eth0 10.0.0.1/24`. */
export const parseAddresses = (output: string): readonly InterfaceAddress[] =>
  [...output.matchAll(/^(\S+) (\S+)\/(\d+)$/gm)].map(([, device = '', address = '', length]) => ({
    device,
    address,
    prefixLength: Number(length),
  }));

export function isInNetwork({ address, prefixLength }: InterfaceAddress, other: string): boolean {
  const family = isIPv6(address) ? 'ipv6' : 'ipv4';
  if (isIPv6(other) !== isIPv6(address)) return false;
  const network = new BlockList();
  network.addSubnet(address, prefixLength, family);
  return network.check(other, family);
}

export const isLoopback = (address: string): boolean => /^127\.|^::1$|^localhost$/.test(address);
