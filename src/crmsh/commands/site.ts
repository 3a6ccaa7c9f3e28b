import { lookUp } from '../../core/base/table.ts';
import { instant } from '../../core/base/time.ts';
import { findTickets } from '../../core/status/tickets.ts';
import { runChange } from '../cib/tool.ts';
import { formatLocalTime } from '../history/local-time.ts';
import type { Level } from '../session/command.ts';
import type { Session } from '../session/session.ts';

/** Options of `crm_ticket` for the actions that change a ticket. */
const CHANGES: Readonly<Record<string, readonly string[]>> = {
  grant: ['--grant'],
  revoke: ['--revoke'],
  delete: ['--delete-attr', 'granted'],
  standby: ['--standby'],
  activate: ['--activate'],
};

const USAGE = 'ACTION TICKET';

const listTickets = async (session: Session): Promise<readonly string[]> => {
  const cib = await session.queryCib();
  return cib === undefined ? [] : findTickets(cib).map(ticket => ticket.id);
};

async function printTicket(session: Session, action: 'show' | 'time', id: string): Promise<boolean> {
  const cib = await session.queryCib();
  if (cib === undefined) return false;
  const ticket = findTickets(cib).find(ticket => ticket.id === id);
  if (ticket === undefined) return session.error(`ticket ${id} does not exist`);
  if (action === 'show') {
    session.writeLine(`ticket ${id} is ${ticket.granted ? 'granted' : 'revoked'}`);
    return true;
  }
  if (ticket.lastGranted === undefined) return session.error(`ticket ${id} has never been granted`);
  const time = formatLocalTime(instant(Number(ticket.lastGranted) * 1000));
  session.writeLine(`ticket ${id} last time granted on ${time}`);
  return true;
}

export const SITE_LEVEL: Level = {
  name: 'site',
  commands: {
    ticket: {
      usage: USAGE,
      summary: 'show, grant and revoke the tickets of this site',
      hasPlan: true,
      disturbsProcedures: false,
      help: `grant     let the resources of the ticket run at this site
revoke    take the ticket from this site; the constraints' loss-policy stops its resources
standby   stop the resources gracefully, but keep the ticket
activate  end the standby
delete    delete the state of the ticket, so that it counts as never granted
show      show whether the ticket is granted
time      show when the ticket was granted last

grant, revoke and delete ask first; "crm --yes" confirms them.`,
      run: async (session, { words: [, action = '', id, ...rest] }) => {
        const change = lookUp(CHANGES, action);
        const isQuery = action === 'show' || action === 'time';
        if (id === undefined || rest.length > 0 || (change === undefined && !isQuery))
          return session.error(
            `usage: ticket ${USAGE}; actions: ${[...Object.keys(CHANGES), 'show', 'time'].join(', ')}`,
          );
        if (isQuery) return printTicket(session, action, id);

        const movesTicket = ['grant', 'revoke', 'delete'].includes(action);
        const danger = `nothing checks whether another site has ticket ${id}`;
        if (movesTicket && !(await session.confirm(`With ${action}, ${danger}. Continue`)))
          return session.error(`nothing was changed: ${danger}; "crm --yes" confirms the ${action}`);

        const force = movesTicket || session.options.force ? ['--force'] : [];
        return runChange(session, 'crm_ticket', ['--ticket', id, ...(change ?? []), ...force], {
          isConfirmed: movesTicket,
        });
      },
      complete: (session, words) =>
        words.length === 1 ? [...Object.keys(CHANGES), 'show', 'time'] : listTickets(session),
    },
  },
};
