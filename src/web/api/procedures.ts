/** Switchover, drain, rebalancing and undo. */

import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { readReportedTables, renewSlots } from '../../client/primary-facts.ts';
import type { ProcedureClient } from '../../client/procedure.ts';
import { ProcedureRuns } from '../../client/procedure-runs.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { Result } from '../../planning/planner.ts';
import { formatProcedure, listSubjects, RUN_STATES } from '../../planning/procedures/procedure-run.ts';
import { listNamedPrimaries } from '../../planning/procedures/slot-renewal.ts';
import type { ProcedureRequest } from '../../planning/procedures/stage.ts';
import { formatFinding } from '../../planning/risks/finding.ts';
import { judgeUnloggedTables } from '../../planning/risks/unlogged-tables.ts';
import {
  type Caller,
  findClientAddress,
  readPlanningCib,
  readWholeState,
  requireAnyWriteAccess,
} from '../access.ts';
import { type CommitOptions, commitChange, readConsent } from '../commit.ts';
import { ApiError, reportMissing } from '../errors.ts';
import { createWebClient } from '../procedure-client.ts';
import { defineRoute, type Route } from './route.ts';
import { COMMIT, COMMIT_OPTIONS, DIFFERENCES, NAME, NAMES, PLAN, PRECISION } from './schemas.ts';

const RUN = z.strictObject({
  id: z.string(),
  state: z.enum(RUN_STATES),
  progress: NAMES.describe('The steps and waits so far'),
  lines: NAMES.describe('The result, or the reasons of a refusal or failure'),
  downtimes: z
    .array(z.strictObject({ resource: z.string(), durationMs: z.number(), precision: PRECISION }))
    .describe('A lower limit grows with the first answer of its program, also after the end'),
});

const PROCEDURE = z.strictObject({
  refusals: NAMES.describe('With any of them, the procedure does not begin'),
  steps: NAMES,
  notes: NAMES.describe('The expected result'),
  plan: PLAN,
  run: RUN.optional().describe('Absent with ?plan'),
});

const OPTIONS = COMMIT_OPTIONS.omit({ token: true });
const ID = z.strictObject({ id: NAME });

/** They stand before the routes of the verbs, which have the same paths. */
export function createProcedureRoutes(): readonly Route[] {
  const runs = new ProcedureRuns();
  return [
    defineRoute({
      method: 'post',
      path: '/resources/:id/switchover',
      summary: 'Begin to move a service or a primary, without a lasting constraint',
      parameters: OPTIONS.extend({
        id: NAME,
        node: NAME.optional().describe('Default: the choice of the cluster'),
      }),
      reply: PROCEDURE,
      handle: (caller, { id, node, ...options }) =>
        begin(caller, runs, { kind: 'switchover', resource: id, node }, options),
    }),
    defineRoute({
      method: 'post',
      path: '/nodes/:name/drain',
      summary: 'Begin to move the primaries off a node, and then put it in standby',
      parameters: OPTIONS.extend({
        name: NAME,
        mayStop: z
          .string()
          .max(10_000)
          .optional()
          .describe('Resources that may lose their last copy, with commas'),
      }),
      reply: PROCEDURE,
      handle: (caller, { name, mayStop, ...options }) =>
        begin(caller, runs, { kind: 'drain', node: name, mayStop: mayStop?.split(',') }, options),
    }),
    defineRoute({
      method: 'post',
      path: '/cluster/rebalance',
      summary: 'Begin the switchovers that even out the hosts',
      parameters: OPTIONS.extend({
        services: z
          .string()
          .min(1)
          .max(10_000)
          .optional()
          .describe(
            'Only these may move, with commas. Default: copies, and services with their own self-heal',
          ),
      }),
      reply: PROCEDURE,
      handle: (caller, { services, ...options }) =>
        begin(caller, runs, { kind: 'rebalance', services: services?.split(',') ?? [] }, options),
    }),
    ...createRunRoutes(runs),
    ...UNDO_ROUTES,
  ];
}

const createRunRoutes = (runs: ProcedureRuns): readonly Route[] => [
  defineRoute({
    method: 'get',
    path: '/procedures/:id',
    summary: 'The progress of a switchover, drain or rebalancing. Only the server that has begun it has it',
    parameters: ID,
    reply: RUN,
    handle: ({ history }, { id }) =>
      runs.read(id, history.journal.events) ?? reportMissing(`procedure ${id} on this server`),
  }),
  defineRoute({
    method: 'delete',
    path: '/procedures/:id',
    summary: 'Interrupt a switchover, drain or rebalancing. It deletes its constraints; a standby stays',
    parameters: ID,
    reply: RUN,
    handle: (caller, { id }) => {
      requireAnyWriteAccess(caller);
      return runs.interrupt(id) ?? reportMissing(`procedure ${id} on this server`);
    },
  }),
];

async function begin(
  caller: Caller,
  runs: ProcedureRuns,
  given: ProcedureRequest,
  options: z.infer<typeof OPTIONS>,
) {
  requireAnyWriteAccess(caller);
  const { history, user, queryPlanner } = caller;
  const { durations } = history.journal;
  const { plan: isOnlyPlan, reason } = options;
  const { isForced, mayLose } = readConsent(options);
  const request = { ...given, isForced, mayLose };

  const client = createWebClient(caller);
  if (isOnlyPlan === undefined)
    await renewSlots(client, listNamedPrimaries(readClusterStatus(await client.readInput()), request));
  const judged = await queryPlanner(readPlanningCib(caller), 'procedurePlan', { request, durations });
  const planned = await addUnloggedTables(client, judged, options);
  if (isOnlyPlan !== undefined) return planned;
  const problems = planned.refusals.map(message => ({ message }));
  if (problems.length > 0)
    throw new ApiError(409, 'refused', `The ${request.kind} is not possible`, problems);
  await history.addRequest(user, {
    text: formatProcedure(request),
    details: `${reason ? `“${reason}”, ` : ''}from ${findClientAddress(caller.context)}`,
    subjects: listSubjects(request),
  });
  if (runs.isBusy) throw new ApiError(409, 'busy', 'Another switchover, drain or rebalancing is running');
  const run = runs.start(randomUUID(), request, {
    ...client,
    decideMove: ({ cib }, question) => queryPlanner(cib, 'procedureStep', question),
  });
  return { ...planned, run };
}

async function addUnloggedTables(
  client: ProcedureClient,
  { primaries, ...planned }: Result<'procedurePlan'>,
  options: CommitOptions,
) {
  const [refusals, notes] = [[...planned.refusals], [...planned.notes]];
  for (const change of primaries) {
    const tables = await readReportedTables(client, change);
    for (const finding of judgeUnloggedTables(change, tables, readConsent(options)))
      (finding.verdict === 'refused' ? refusals : notes).push(formatFinding(finding));
  }
  return { ...planned, refusals, notes };
}

const CHANGE_RECORD = z.strictObject({
  id: z.string(),
  time: z.string(),
  user: z.string(),
  client: z.string(),
  node: z.string(),
  summaries: NAMES,
  differences: DIFFERENCES.describe('Empty if the change was too large for the record'),
});

function queryChanges(caller: Caller) {
  readWholeState(caller);
  return caller.history.queryChanges();
}

const UNDO_ROUTES = [
  defineRoute({
    method: 'get',
    path: '/changes',
    summary: 'The changes of the configuration by administrators, the oldest first',
    reply: z.array(CHANGE_RECORD),
    handle: async caller =>
      (await queryChanges(caller)).map(({ id, time, user, client, node, summaries, differences }) => ({
        ...{ id, time: new Date(time).toISOString(), user, client, node },
        ...{ summaries, differences },
      })),
  }),
  defineRoute({
    method: 'post',
    path: '/changes/:id/undo',
    summary: 'Take a change back. Later changes and the notes of agents stay',
    parameters: COMMIT_OPTIONS.extend({ id: NAME }),
    reply: COMMIT,
    handle: async (caller, { id, ...options }) => {
      const changes = await queryChanges(caller);
      const { differences } = changes.findLast(other => other.id === id) ?? reportMissing(`change ${id}`);
      return commitChange(caller, { undo: differences }, options);
    },
  }),
];
