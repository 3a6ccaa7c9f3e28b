/** booth grants a ticket to one of several sites, for a limited time, and records that lease in the ticket's state at each site. */

import { parseInteger } from '../base/integer.ts';
import { type Instant, instant } from '../base/time.ts';
import type { ClusterStatus, ResourceStatus, TicketStatus } from './cluster-status.ts';
import { readParameters } from './configuration/attribute-sets.ts';

interface Booth {
  /** The name or path of booth's configuration. */
  readonly configuration: string;
  /** The address of this site: the one in the group of the resource that runs booth. */
  readonly address: string | undefined;
}

const DEFAULT_CONFIGURATION = 'booth';

/** Nothing if booth does not manage the ticket. Before its first grant, a ticket has no state. */
export function findBooth(status: ClusterStatus, ticket: string): Booth | undefined {
  const state = status.tickets.find(({ id }) => id === ticket)?.state;
  const name = state?.get('booth-cfg-name');
  const [booth, ...others] = listBooths(status).filter(
    ({ configuration }) => name === undefined || name === configuration.replace(/^.*\/|\.conf$/g, ''),
  );
  if (name !== undefined || (state?.has('owner') && state.has('expires')))
    return booth ?? { configuration: name ?? DEFAULT_CONFIGURATION, address: undefined };
  return state?.has('granted') || others.length > 0 ? undefined : booth;
}

function listBooths(status: ClusterStatus): readonly Booth[] {
  const read = (resource: ResourceStatus, name: string) =>
    readParameters(status, resource, undefined).get(name);
  return [...status.resourceById.values()]
    .filter(({ agent, flags }) => agent?.type === 'booth-site' && !flags.removed)
    .map(resource => {
      const addresses = resource.parent?.children.flatMap(member => read(member, 'ip') ?? []);
      return {
        configuration: read(resource, 'config') ?? DEFAULT_CONFIGURATION,
        address: addresses?.length === 1 ? addresses[0] : undefined,
      };
    });
}

/** The command of booth that grants or revokes a ticket. Nothing if the ticket's state at this site must be written instead. */
export function findBoothCommand(
  status: ClusterStatus,
  verb: 'grant' | 'revoke',
  ticket: string,
): readonly string[] | undefined {
  const booth = findBooth(status, ticket);
  // booth would revoke it from the site that has taken over.
  const isStale = status.tickets.some(
    state => state.id === ticket && state.granted && (readLease(state).end ?? status.now) < status.now,
  );
  if (booth === undefined || (verb === 'revoke' && isStale)) return undefined;
  const { configuration, address } = booth;
  return [
    'booth',
    verb,
    ...(configuration === DEFAULT_CONFIGURATION ? [] : ['-c', configuration]),
    // Without the address, booth chooses a site by the subnets of the host.
    ...(address === undefined ? [] : ['-s', address]),
    ticket,
  ];
}

interface Lease {
  /** booth's number of the site. Absent if no site has the ticket. */
  readonly owner: number | undefined;
  readonly end: Instant | undefined;
}

export function readLease({ state, granted, lastGranted }: TicketStatus): Lease {
  const [owner = 0, seconds = 0] = ['owner', 'expires'].map(name => parseInteger(state.get(name)));
  // A ticket with `mode = manual` has no end, but booth writes a time from before its grant. Its term stays 0.
  const mayBeManual = state.get('term') === '0' && (!granted || seconds <= Number(lastGranted));
  const hasEnd = seconds > 0 && !mayBeManual;
  return { owner: owner > 0 ? owner : undefined, end: hasEnd ? instant(seconds * 1000) : undefined };
}

const CRC_POLYNOMIAL = 0xedb88320;
const PRIVATE_ADDRESS = /^(?:10|172\.(?:1[6-9]|2\d|3[01])|192\.168)\./;

/**
 * The number of a site is the CRC-32 of its address without the highest bit, so two IPv4 addresses have it. Returns the one
 * that is near this site's address: with the same first byte, or private like it.
 */
export function findSiteAddress(owner: number, { address = '' }: Booth): string | undefined {
  const candidates = [owner, owner + 2 ** 31]
    .map(reverseChecksum)
    .filter(
      other =>
        other.split('.')[0] === address.split('.')[0] ||
        [other, address].every(text => PRIVATE_ADDRESS.test(text)),
    );
  return candidates.length === 1 ? candidates[0] : undefined;
}

function reverseChecksum(checksum: number): string {
  let bits = ~checksum;
  for (let i = 0; i < 32; i += 1) bits = bits < 0 ? ((bits ^ CRC_POLYNOMIAL) << 1) | 1 : bits << 1;
  return [0, 8, 16, 24].map(shift => (~bits >>> shift) & 0xff).join('.');
}
