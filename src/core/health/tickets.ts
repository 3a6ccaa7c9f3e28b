/** The health of one of several sites. Services that wait for the ticket of another site are well. */

import { formatDate } from '../model/iso8601.ts';
import { findBooth, findSiteAddress, readLease } from '../status/booth.ts';
import type { ClusterStatus, ResourceStatus, TicketStatus } from '../status/cluster-status.ts';
import { findTickets } from '../status/tickets.ts';
import { idOf } from '../xml/element.ts';
import type { Finding } from './problems.ts';
import { findTicketDependents, listPrimitiveIds, toPrimary } from './ties.ts';

const isHeld = ({ tickets }: ClusterStatus, name: string): boolean =>
  tickets.some(({ id, granted, standby }) => id === name && granted && !standby);

/** A ticket that this site lacks, if the resource cannot have the role without one. */
export function findAwaitedTicket(
  status: ClusterStatus,
  resource: ResourceStatus,
  role: 'Started' | 'Promoted' = 'Started',
): string | undefined {
  const missing = [...findTicketDependents(status)].filter(([ticket]) => !isHeld(status, ticket));
  if (missing.length === 0) return undefined;
  const tickets = listPrimitiveIds(status, idOf(resource.xml) ?? resource.id).map(
    id => missing.find(([, parts]) => parts.has(role === 'Promoted' ? toPrimary(id) : id))?.[0],
  );
  return tickets.includes(undefined) ? undefined : tickets[0];
}

export const findTicketProblems = (status: ClusterStatus): readonly Finding[] =>
  findTickets(status.cib).flatMap(ticket => {
    const finding = judgeTicket(status, ticket);
    return finding === undefined
      ? []
      : { ...finding, weakness: { id: `${finding.kind} ${ticket.id}`, subjects: [ticket.id] } };
  });

export const listLeaseEnds = ({ cib }: ClusterStatus): readonly number[] =>
  findTickets(cib).flatMap(ticket => readLease(ticket).end ?? []);

export function judgeTicket(status: ClusterStatus, ticket: TicketStatus): Finding | undefined {
  const { id, granted, standby } = ticket;
  const booth = findBooth(status, id);
  const { owner, end } = readLease(ticket);
  const hasEnded = end !== undefined && end < status.now;
  if (granted && hasEnded)
    return {
      kind: 'ticket-expired',
      severity: 'failed',
      text: `Ticket ${id} is still granted, but its lease has expired`,
      details:
        'booth has not renewed it, so another site can have it, too, and run the same services. Revoke it here, then repair booth.',
      command: `crm_ticket --ticket ${id} --revoke --force`,
      since: formatDate(end).replace(' ', 'T'),
    };
  if (!findTicketDependents(status).has(id)) return undefined;
  if (standby)
    return {
      kind: 'ticket-standby',
      severity: granted ? 'failed' : 'attention',
      text: `Ticket ${id} is in standby`,
      details: granted
        ? 'This site has it, so no site starts or promotes the services that need it.'
        : 'Its services will not start when this site gets it.',
      command: `crm site ticket activate ${id}`,
    };
  if (granted) return undefined;
  const waiting = { kind: 'ticket-elsewhere', severity: 'note', details: 'Its services wait here.' } as const;
  if (booth === undefined) return { ...waiting, text: `This site does not have ticket ${id}` };
  const site = owner === undefined ? undefined : findSiteAddress(owner, booth);
  if (owner !== undefined && !hasEnded && (site === undefined || site !== booth.address))
    return {
      ...waiting,
      text: `${site === undefined ? 'Another site' : `The site ${site}`} has ticket ${id}`,
    };
  return {
    kind: 'ticket-nowhere',
    severity: 'failed',
    text: `No site is known to have ticket ${id}`,
    details:
      'Its services run nowhere, or booth cannot reach the other sites. "booth list" and "booth peers" show which.',
  };
}
