/** The commands of `crm service`, and the capacities that the services need. */

import { z } from 'zod';
import { MEMORY } from '../../core/health/capacities.ts';
import { SERVICE_STATES } from '../../core/health/service-states.ts';
import { RUN_RESULTS } from '../../core/model/jobs.ts';
import { readPlanningCib } from '../access.ts';
import { commitChange } from '../commit.ts';
import { defineRoute } from './route.ts';
import { COMMIT, COMMIT_OPTIONS, COPIES, NAME, NAMES } from './schemas.ts';

const JOB = z.strictObject({
  resource: z.string(),
  runningSince: z.string().nullable(),
  lastRun: z
    .strictObject({
      result: z.enum(RUN_RESULTS),
      time: z.string().describe('Its begin, or the due time of a missed run'),
      node: z.string(),
      reason: z.string().nullable(),
    })
    .nullable()
    .describe('The last run that is over'),
  nextRun: z.string().nullable(),
});

const SERVICE = z.strictObject({
  id: z.string(),
  state: z.enum(SERVICE_STATES),
  serves: z.boolean().nullable().describe('By its URL check; null without one, and before its first result'),
  nodes: NAMES.describe('The nodes at which clients reach it'),
  missingOptional: NAMES.describe(
    'Empty unless it is down only for the lack of these members with critical=false',
  ),
  hasPrimary: z.boolean(),
  isManaged: z.boolean().describe('Otherwise the cluster does not recover it, and its state can be outdated'),
  addresses: NAMES,
  spares: z
    .array(z.strictObject({ node: z.string(), role: z.string() }))
    .readonly()
    .describe('The nodes that could take it over'),
  jobs: z.array(JOB).readonly().describe('One for each of its timers that has been active'),
  parts: NAMES.describe('The ids of its top-level resources, and of the constraints among them'),
});

export const SERVICE_ROUTES = [
  defineRoute({
    method: 'get',
    path: '/services',
    summary: 'Each service with its state, its nodes, its addresses and its spare nodes',
    reply: z.strictObject({ services: z.array(SERVICE).readonly() }),
    handle: async caller => ({
      services: await caller.queryPlanner(readPlanningCib(caller), 'services', null),
    }),
  }),
  defineRoute({
    method: 'post',
    path: '/services/:id/remove',
    summary: 'Stop a service, and delete it with the addresses, watches and gates that nothing else uses',
    parameters: COMMIT_OPTIONS.extend({ id: NAME }),
    reply: COMMIT,
    handle: (caller, { id, ...options }) =>
      commitChange(caller, { steps: [{ verb: 'remove', subject: id }] }, options),
  }),
  defineRoute({
    method: 'post',
    path: '/services/:id/scale',
    summary: 'Change the number of copies of an application, without a restart of the others',
    parameters: COMMIT_OPTIONS.extend({ id: NAME, copies: z.coerce.number().pipe(COPIES) }),
    reply: COMMIT,
    handle: (caller, { id, copies, ...options }) =>
      commitChange(caller, { steps: [{ verb: 'scale', subject: id, copies }] }, options),
  }),
  defineRoute({
    method: 'post',
    path: '/cluster/capacity',
    summary:
      'Give each node without one the capacity for memory, by the last check of its host, and count it',
    parameters: COMMIT_OPTIONS.extend({ node: NAME.optional() }),
    reply: COMMIT,
    handle: (caller, { node, ...options }) =>
      commitChange(caller, { steps: [{ verb: 'capacity', subject: MEMORY, node }] }, options),
  }),
];
