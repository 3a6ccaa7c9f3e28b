import { z } from 'zod';
import { instant } from '../../core/base/time.ts';
import { measureDowntime } from '../../core/events/downtime.ts';
import { formatXml } from '../../core/xml/format.ts';
import { readXml } from '../../planning/planner.ts';
import { findRouting, listDowntimeParts } from '../../planning/services/service-facts.ts';
import { type Caller, hideFrom, mayUseSecrets, readPlanningCib, readWholeState } from '../access.ts';
import { reportMissing } from '../errors.ts';
import { defineRoute } from './route.ts';
import { DOWNTIME, ENTRY, INCIDENT, NAME, OVERVIEW, PLAN } from './schemas.ts';

const TIME = z.iso.datetime({ offset: true }).optional();
const ID = z.strictObject({ id: z.coerce.number().int().min(1) });

export const HISTORY_ROUTES = [
  defineRoute({
    method: 'get',
    path: '/incidents',
    summary: 'The last 200 incidents with their stories, the oldest first',
    reply: z.array(INCIDENT),
    handle: caller => {
      readWholeState(caller);
      return caller.history.journal.incidents;
    },
  }),
  defineRoute({
    method: 'get',
    path: '/resources/:id/downtime',
    summary:
      'The downtime of the service that has this resource, with its addresses, since the oldest kept event',
    parameters: z.strictObject({ id: NAME }),
    reply: DOWNTIME,
    handle: (caller, { id }) => {
      const { status } = readWholeState(caller);
      const parts = listDowntimeParts(status, id);
      if (parts.length === 0) reportMissing(`service ${id} with a record of its downtime`);
      return measureDowntime(
        caller.history.journal.events,
        parts,
        caller.cluster.clock().now,
        findRouting(status, id),
      );
    },
  }),
  defineRoute({
    method: 'get',
    path: '/history',
    summary:
      'The events of the cluster, the oldest first. Those before the time in the header History-Begin are unknown',
    parameters: z.strictObject({
      from: TIME,
      to: TIME,
      of: NAME.optional().describe('A resource, a node or another object'),
    }),
    reply: z.array(ENTRY),
    handle: (caller, { from, to, of }) => {
      const entries = listEntries(caller);
      caller.context.header('History-Begin', entries[0]?.time ?? new Date().toISOString());
      return entries.filter(
        ({ time, subjects }) =>
          Date.parse(time) >= Date.parse(from ?? time) &&
          Date.parse(time) <= Date.parse(to ?? time) &&
          (of === undefined || subjects.includes(of)),
      );
    },
  }),
  defineRoute({
    method: 'get',
    path: '/history/:id',
    summary: 'One event',
    parameters: ID,
    reply: ENTRY,
    handle: (caller, { id }) => findEntry(caller, id),
  }),
  defineRoute({
    method: 'get',
    path: '/history/:id/input',
    summary: 'The CIB before the first resource action of a transition, for crm_simulate',
    parameters: ID,
    reply: 'application/xml',
    handle: async (caller, { id }) => {
      const text = formatXml(hideFrom(caller, readXml(await readInput(caller, id))));
      return caller.context.body(text, 200, { 'Content-Type': 'application/xml' });
    },
  }),
  defineRoute({
    method: 'get',
    path: '/history/:id/replay',
    summary: 'A transition computed again from its saved CIB, and the status before it',
    parameters: ID.extend({ configuration: z.enum(['saved', 'present']).default('saved') }),
    reply: z.strictObject({ plan: PLAN, overview: OVERVIEW }),
    handle: async (caller, { id, configuration }) => {
      const xml = await readInput(caller, id);
      const saved = {
        xml: mayUseSecrets(caller) ? xml : formatXml(hideFrom(caller, readXml(xml))),
        now: instant(Date.parse(findEntry(caller, id).time)),
      };
      return caller.queryPlanner(readPlanningCib(caller), 'replay', {
        ...saved,
        usesPresent: configuration === 'present',
      });
    },
  }),
];

function listEntries(caller: Caller) {
  readWholeState(caller);
  const { entries } = caller.history.journal;
  // An agent can print any secret.
  return mayUseSecrets(caller)
    ? entries
    : entries.map(entry => (entry.kind === 'failure' ? { ...entry, lines: [] } : entry));
}

const findEntry = (caller: Caller, id: number) =>
  listEntries(caller).find(entry => entry.id === id) ?? reportMissing(`event ${id}`);

const readInput = async (caller: Caller, id: number): Promise<string> =>
  (await caller.history.readInput(findEntry(caller, id).id)) ?? reportMissing(`saved CIB for event ${id}`);
