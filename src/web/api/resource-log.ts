import { z } from 'zod';
import type { ResourceLogReply } from '../../core/api/inventory.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { decodeTaskAnswer } from '../../core/messages/node-tasks.ts';
import { nodeName, resourceId } from '../../core/model/names.ts';
import { chooseLogPlace } from '../../planning/services/resource-log.ts';
import { type Caller, readState, requireWriteAccess } from '../access.ts';
import { ApiError, expectSuccess } from '../errors.ts';
import { defineRoute } from './route.ts';
import { NAME, NAMES } from './schemas.ts';

export const RESOURCE_LOG_ROUTE = defineRoute({
  method: 'get',
  path: '/resources/:id/log',
  summary: "The end of a unit's journal, or the last output of an agent, from any node. Secrets are masked",
  access: 'active',
  parameters: z.strictObject({
    id: NAME,
    node: NAME.optional().describe(
      'Default: the node of the last failure, or else one where the resource is active or has run last',
    ),
  }),
  reply: z.strictObject({
    resource: z
      .string()
      .describe('The primitive. For a group: the member that has failed last, or else its unit'),
    node: z.string(),
    members: NAMES.describe('All primitives of the requested resource'),
    unit: z.string().nullable().describe('null: the lines are the output of the agent'),
    lines: z.array(z.strictObject({ time: z.string(), text: z.string() })).describe('The oldest first'),
    isCut: z.boolean().describe('Earlier lines are left out'),
  }),
  handle: (caller, { id, node }) => readResourceLog(caller, id, node),
});

async function readResourceLog(caller: Caller, id: string, givenNode?: string): Promise<ResourceLogReply> {
  requireWriteAccess(caller, 'resources');
  const place = chooseLogPlace(readState(caller).status, id, givenNode);
  if (isExpectedFailure(place)) throw new ApiError(404, 'not-found', place.message);

  const request = { kind: 'log', resource: resourceId(place.resource), node: nodeName(place.node) } as const;
  const output = expectSuccess(await caller.cluster.request(request, caller.user));
  const log = output && decodeTaskAnswer(output);
  if (log?.kind !== 'log') throw new ApiError(409, 'failed', 'The reply of pacemakerd has no log');

  const lines = log.lines.map(({ time, text }) => ({ time: new Date(time).toISOString(), text }));
  return { ...place, unit: log.unit ?? null, lines, isCut: log.isCut };
}
