import { formatInputProblem } from '../core/base/encoding.ts';
import { seconds } from '../core/base/time.ts';
import { sectionOf } from '../core/cib/sections.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { formatTicket, ticketElement } from '../core/report/status/tickets.ts';
import type { TicketStatus } from '../core/status/cluster-status.ts';
import { findTickets } from '../core/status/tickets.ts';
import {
  attribute,
  child,
  childrenNamed,
  element,
  withAttribute,
  withAttributes,
  type XmlElement,
} from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { localTimeZone } from '../system/clock.ts';
import { type CommandLine, findLastOption, type OptionValues } from './shared/command-line.ts';
import { type Session, withCib } from './shared/session.ts';
import { main, type Report, type Tool, ToolError } from './shared/tool.ts';
import { readInput } from './shared/xml-input.ts';
import { checkChanges, readChanges } from './ticket/changes.ts';
import { definition } from './ticket/definition.ts';

type Options = typeof definition.options;

const QUERIES = ['info', 'details', 'raw', 'query-xml', 'constraints', 'get-attr', 'cleanup'] as const;

export const tool: Tool<Options> = {
  definition,
  perform: (commandLine, report, invocation) =>
    withCib('crm_ticket', invocation, async session => {
      const { values, givenOptions } = commandLine;
      const command = findLastOption(givenOptions, QUERIES);
      const cib = readCibFile(values) ?? (await session.queryCib());
      switch (command) {
        case undefined:
          return changeTicket(session, report, commandLine, cib);
        case 'query-xml':
          return printState(report, values.ticket, cib);
        case 'constraints':
          return printConstraints(report, values.ticket, cib);
        case 'get-attr':
          return printAttribute(report, values, cib);
        case 'cleanup':
          return deleteTicket(session, report, values, cib);
        default:
          return printTickets(report, values.ticket, cib, command);
      }
    }),
};

function readCibFile({ 'xml-file': path }: OptionValues<Options>): XmlElement | undefined {
  const input = readInput({ 'xml-file': path, 'xml-text': undefined, 'xml-pipe': false });
  if (input === undefined) return undefined;
  if (input.parsed.ok) return input.parsed.root;
  throw new ToolError('bad-data', formatInputProblem(input.description, input.parsed));
}

// Queries

function printTickets(
  report: Report,
  id: string | undefined,
  cib: XmlElement,
  detail: 'info' | 'details' | 'raw',
): ExitCode {
  const tickets = findTickets(cib).filter(ticket => id === undefined || ticket.id === id);
  if (id !== undefined && tickets.length === 0) throw unknownTicket(id);
  for (const ticket of tickets)
    report.line(detail === 'raw' ? ticket.id : formatTicket(ticket, detail, localTimeZone));
  if (tickets.length > 0)
    report.xml(
      element(
        'tickets',
        {},
        tickets.map(ticket => ticketElement(ticket, localTimeZone)),
      ),
    );
  return 'ok';
}

const unknownTicket = (id: string): ToolError => new ToolError('no-such-object', `No such ticket '${id}'`);

const NOT_FOUND = 'No such device or address';

function printState(report: Report, id: string | undefined, cib: XmlElement): ExitCode {
  const section = findTicketSection(cib);
  const state = id === undefined ? section : findState(cib, id);
  if (state === undefined) throw new ToolError('no-such-object', `Could not query ticket XML: ${NOT_FOUND}`);
  report.text(`State XML:\n\n${formatXml(state, { pretty: true })}`);
  const tickets = id === undefined ? childrenNamed(state, 'ticket_state') : [state];
  report.xml(
    element(
      'tickets',
      {},
      tickets.map(ticket => ({ ...ticket, name: 'ticket' })),
    ),
  );
  return 'ok';
}

const findTicketSection = (cib: XmlElement): XmlElement | undefined => {
  const status = sectionOf(cib, 'status');
  return status && child(status, 'tickets');
};

function findState(cib: XmlElement, id: string): XmlElement | undefined {
  const section = findTicketSection(cib);
  return section && child(section, 'ticket_state', id);
}

function printConstraints(report: Report, id: string | undefined, cib: XmlElement): ExitCode {
  const constraints = childrenNamed(
    sectionOf(cib, 'constraints') ?? element('constraints'),
    'rsc_ticket',
  ).filter(constraint => id === undefined || attribute(constraint, 'ticket') === id);
  if (constraints.length === 0)
    throw new ToolError('no-such-object', `Could not show ticket constraints: ${NOT_FOUND}`);
  report.line('Constraints XML:\n');
  for (const constraint of constraints) report.text(formatXml(constraint, { pretty: true }));
  const tickets = constraints.map(constraint =>
    element('ticket', { id: attribute(constraint, 'ticket') }, [element('constraints', {}, [constraint])]),
  );
  const resources = constraints.map(constraint => element('resource', { id: attribute(constraint, 'rsc') }));
  report.xml(element('tickets', {}, tickets), element('resources', {}, resources));
  return 'ok';
}

function printAttribute(report: Report, values: OptionValues<Options>, cib: XmlElement): ExitCode {
  const { ticket: id, 'get-attr': name = '', default: defaultValue } = values;
  if (id === undefined) throw new ToolError('no-such-object', 'Must supply ticket ID with -t');
  const value = findTicket(cib, id)?.state.get(name) ?? defaultValue;
  if (value === undefined) return 'no-such-object';
  report.line(value);
  report.xml(element('tickets', {}, [element('ticket', { id }, [element('attribute', { name, value })])]));
  return 'ok';
}

const findTicket = (cib: XmlElement, id: string): TicketStatus | undefined =>
  findTickets(cib).find(ticket => ticket.id === id);

// Changes

async function changeTicket(
  session: Session,
  report: Report,
  commandLine: CommandLine<Options>,
  cib: XmlElement,
): Promise<ExitCode> {
  const changes = readChanges(commandLine);
  const { setAttributes, removedAttributes } = changes;
  const { ticket, force } = commandLine.values;
  const id = checkChanges(changes, ticket);
  const granted = setAttributes.get('granted');
  if (!force && (granted !== undefined || removedAttributes.has('granted'))) {
    report.error(granted === 'true' ? grantWarning(id) : revokeWarning(id), { bare: true });
    throw new ToolError('unsafe', 'Ticket modification not allowed without --force');
  }
  const isNewlyGranted = granted === 'true' && findTicket(cib, id)?.granted !== true;
  const attributes = {
    ...Object.fromEntries(setAttributes),
    ...(isNewlyGranted ? { 'last-granted': Math.floor(Date.now() / seconds(1)) } : {}),
  };
  const state = findState(cib, id);
  const remaining = [...removedAttributes].reduce(
    (result, name) => result && withAttribute(result, name, undefined),
    state,
  );
  if (remaining !== undefined && remaining !== state) {
    // Only a replacement can delete attributes.
    await session.changeCib({
      operation: 'replace',
      section: 'status',
      input: withAttributes(remaining, attributes),
    });
  } else if (setAttributes.size > 0) {
    const input = element('status', {}, [
      element('tickets', {}, [element('ticket_state', { id, ...attributes })]),
    ]);
    await session.changeCib({ operation: 'modify', section: 'status', input });
  }
  return 'ok';
}

const grantWarning = (id: string): string =>
  `This command cannot check whether '${id}' is granted to another site, too: its resources would run at both.
To grant '${id}' to this site, specify --force.`;

const revokeWarning = (id: string): string =>
  `Without '${id}', the loss-policy of its constraints stops, demotes or freezes resources, or fences nodes. To list the constraints:
  crm_ticket --ticket ${id} --constraints
To stop the resources gracefully first:
  crm_ticket --ticket ${id} --standby
To revoke '${id}' from this site, specify --force.`;

async function deleteTicket(
  session: Session,
  report: Report,
  { ticket: id, force }: OptionValues<Options>,
  cib: XmlElement,
): Promise<ExitCode> {
  if (id === undefined) throw new ToolError('usage', 'Must supply ticket ID with -t');
  const ticket = findTicket(cib, id);
  if (ticket === undefined && !force) throw unknownTicket(id);
  if (ticket?.granted === true && !force)
    throw new ToolError('insufficient-privileges', revokeWarning(id), { bare: true });
  if (findState(cib, id) === undefined) return 'ok';
  await session.changeCib({
    operation: 'delete',
    section: 'status',
    input: element('ticket_state', { id }),
  });
  report.line(`Cleaned up ${id}`);
  return 'ok';
}

if (import.meta.main) void main(tool);
