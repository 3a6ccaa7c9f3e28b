import { parseInteger } from '../../base/integer.ts';
import { instant } from '../../base/time.ts';
import type { TimeZone } from '../../model/calendar.ts';
import type { ClusterStatus, TicketStatus } from '../../status/cluster-status.ts';
import { findTickets } from '../../status/tickets.ts';
import { element, withAttributes, type XmlElement } from '../../xml/element.ts';
import { type Outline, section } from '../outline.ts';
import { formatTime } from './operation-text.ts';

const formatLastGrant = ({ lastGranted }: TicketStatus, timeZone: TimeZone): string | undefined =>
  lastGranted === undefined ? undefined : formatSeconds(lastGranted, timeZone);

const formatSeconds = (text: string, timeZone: TimeZone): string =>
  formatTime(instant((parseInteger(text) ?? 0) * 1000), timeZone);

export function ticketOutline({ cib, timeZone }: ClusterStatus): readonly Outline[] {
  const lines = findTickets(cib).map(ticket => {
    const standby = ticket.standby ? ' [standby]' : '';
    const last = formatLastGrant(ticket, timeZone);
    const words = `${formatState(ticket)}${standby}`;
    return `${ticket.id}: ${words}${last === undefined ? '' : ` last-granted="${last}"`}`;
  });
  return lines.length === 0 ? [] : [section('Tickets', lines)];
}

export function ticketsElement({ cib, timeZone }: ClusterStatus): readonly XmlElement[] {
  const tickets = findTickets(cib);
  return tickets.length === 0
    ? []
    : [
        element(
          'tickets',
          {},
          tickets.map(ticket => ticketStateElement(ticket, timeZone)),
        ),
      ];
}

const ticketStateElement = (ticket: TicketStatus, timeZone: TimeZone): XmlElement =>
  element('ticket', {
    id: ticket.id,
    status: formatState(ticket),
    standby: ticket.standby,
    'last-granted': formatLastGrant(ticket, timeZone),
  });

const formatState = ({ granted }: TicketStatus): string => (granted ? 'granted' : 'revoked');

// Output of crm_ticket

/** The element also has the other attributes of the ticket. */
export const ticketElement = (ticket: TicketStatus, timeZone: TimeZone): XmlElement =>
  withAttributes(
    ticketStateElement(ticket, timeZone),
    Object.fromEntries([...ticket.state].filter(([name]) => !TIMES.has(name))),
  );

/** Attributes of a ticket whose value is a number of seconds since 1970. */
const TIMES: ReadonlySet<string> = new Set(['last-granted', 'expires']);

/** A line with the state of a ticket, and with all its attributes in parentheses if there are any. */
export function formatTicket(ticket: TicketStatus, detail: 'info' | 'details', timeZone: TimeZone): string {
  const { id, standby, lastGranted, state } = ticket;
  const text = `${id}\t${formatState(ticket)}${standby ? ' [standby]' : ''}`;
  if (detail === 'details' && state.size > 0) {
    const attributes = [...state].map(
      ([name, value]) => `${name}=${TIMES.has(name) ? formatSeconds(value, timeZone) : value}`,
    );
    return `${text}\t(${attributes.join(', ')})`;
  }
  return lastGranted === undefined ? text : `${text} last-granted="${formatLastGrant(ticket, timeZone)}"`;
}
