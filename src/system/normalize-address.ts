import { isIPv6, SocketAddress } from 'node:net';

/** Returns an IPv6 address without its zone, in the spelling that `ip` and PostgreSQL print. Any other text stays as it is. */
export const normalizeAddress = (address: string): string =>
  isIPv6(address) ? new SocketAddress({ address, family: 'ipv6' }).address : address;
