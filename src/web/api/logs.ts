/** The log of this node, its part of a report, and the log of a resource. */

import { z } from 'zod';
import { instant } from '../../core/base/time.ts';
import { createMasker } from '../../core/model/secrets.ts';
import { type Caller, requireWriteAccess } from '../access.ts';
import { ApiError } from '../errors.ts';
import type { TimeSpan } from '../services.ts';
import { RESOURCE_LOG_ROUTE } from './resource-log.ts';
import { defineRoute } from './route.ts';
import { NAMES } from './schemas.ts';

const TIME = z.iso.datetime({ offset: true }).optional();
const SPAN = z.strictObject({
  from: TIME.describe('Default: an hour before "to"'),
  to: TIME.describe('Default: now'),
});
const HOUR_MS = 3_600_000;

export const LOG_ROUTES = [
  RESOURCE_LOG_ROUTE,
  defineRoute({
    method: 'get',
    path: '/log',
    summary: 'The last lines that the daemons of this node have logged in a time span',
    parameters: SPAN,
    reply: z.strictObject({ node: z.string(), lines: NAMES, omitted: z.int() }),
    handle: async (caller, span) => {
      const { node, ...times } = await admit(caller, span);
      const { lines, omitted } = await caller.files.readLog(times);
      return { node, lines: lines.map(createMasker()), omitted };
    },
  }),
  defineRoute({
    method: 'get',
    path: '/report',
    summary: 'The part of crm_report for this node: logs, configuration, status and scheduler inputs',
    parameters: SPAN,
    reply: 'application/gzip',
    handle: async (caller, span) => {
      const { node, ...times } = await admit(caller, span);
      const archive = await caller.files.collectReport(node, times).catch(({ message }: Error) => {
        throw new ApiError(409, 'no-report', `Cannot collect the report: ${message}`);
      });
      const name = `report-${node}-${new Date(times.to).toISOString().slice(0, 10)}.tar.gz`;
      return caller.context.body(archive, 200, {
        'Content-Type': 'application/gzip',
        'Content-Disposition': `attachment; filename="${name.replace(/[^\w.-]/g, '_')}"`,
      });
    },
  }),
];

/** The output of an agent can contain a password, and no mask finds all of them. */
async function admit(
  caller: Caller,
  span: z.infer<typeof SPAN>,
): Promise<TimeSpan & { readonly node: string }> {
  requireWriteAccess(caller, 'resources');
  const to = span.to === undefined ? caller.cluster.clock().now : instant(Date.parse(span.to));
  const from = instant(span.from === undefined ? to - HOUR_MS : Date.parse(span.from));
  if (from > to) throw new ApiError(400, 'malformed', '"from" is later than "to"');
  return { from, to, node: (await caller.cluster.readLocalNode())?.name ?? 'node' };
}
