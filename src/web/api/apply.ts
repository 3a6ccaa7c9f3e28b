/** `crm apply` and `crm export`. */

import { z } from 'zod';
import {
  type ApplyOutcome,
  type ApplyRequest,
  applyFile,
  describeMissingSetUp,
  listRefusedKinds,
} from '../../client/apply.ts';
import { RISK_KINDS } from '../../planning/risks/risk.ts';
import { type Caller, mayUseSecrets, readWholeState, requireWriteAccess } from '../access.ts';
import {
  checkWrite,
  createPrimaryQuery,
  listHostFindings,
  readConsent,
  recordCommit,
  requireToken,
  requireValidPlan,
} from '../commit.ts';
import { ApiError } from '../errors.ts';
import { createWebClient } from '../procedure-client.ts';
import { defineRoute } from './route.ts';
import { COMMIT, COMMIT_OPTIONS, NAMES, PLAN } from './schemas.ts';

const KIND = `(?:${RISK_KINDS.join('|')})`;
const OPTIONS = COMMIT_OPTIONS.omit({ force: true }).extend({
  allow: z
    .string()
    .regex(new RegExp(`^${KIND}(?:,${KIND})*$`))
    .optional()
    .describe('The accepted kinds of risks, with commas. Only harm accepts a refusal'),
});

export const APPLY_ROUTES = [
  defineRoute({
    method: 'post',
    path: '/apply',
    summary:
      'Make the configuration match a file in crm syntax. What operators and agents have written stays',
    parameters: OPTIONS,
    body: z.string(),
    reply: COMMIT.omit({ isCommitted: true }).extend({
      changed: z.boolean().describe('With ?plan: whether the file differs'),
      kept: NAMES.describe('What the configuration has besides the file'),
      notes: NAMES.describe('The conditions and notes of the recipe lines that are new'),
      setUps: NAMES.describe(
        'The commands for the databases that the hosts lack. Without ?plan, the rest is applied, with the status 409',
      ),
      refused: PLAN.shape.risks.describe(
        'The risks that are not allowed. Without ?plan, they give the status 409',
      ),
    }),
    handle: applyText,
  }),
  defineRoute({
    method: 'get',
    path: '/export',
    summary: 'The configuration as a file for /apply, without state and without secrets',
    reply: 'text/plain',
    handle: async caller =>
      caller.context.text(await caller.queryPlanner(readWholeState(caller).cib, 'exportFile', null)),
  }),
];

async function applyText(
  caller: Caller,
  options: z.infer<typeof OPTIONS>,
  text: string,
): Promise<Omit<ApplyOutcome, 'failure'>> {
  const isCheck = options.plan !== undefined;
  readWholeState(caller);
  if (!isCheck) requireWriteAccess(caller, 'resources');
  const queryPrimary = createPrimaryQuery(caller, { isPreview: isCheck });
  const prepare: ApplyRequest['prepare'] = async ({ cib }) => {
    const { agents, ...prepared } = await caller.queryPlanner(cib, 'application', {
      text,
      durations: caller.history.journal.durations,
    });
    requireValidPlan(prepared.plan);
    if (mayUseSecrets(caller)) checkWrite(caller, prepared.write);
    requireToken(prepared.plan, options.token);
    return { ...prepared, inspect: () => listHostFindings(caller, agents), queryPrimary };
  };
  const allowed = RISK_KINDS.filter(kind => options.allow?.split(',').includes(kind));
  const { mayLose, mayEmpty } = readConsent(options);
  const request = { prepare, allowed, isCheck, mayLose, mayEmpty };
  const { failure, ...outcome } = await applyFile(createWebClient(caller), request);
  if (isCheck) return outcome;
  if (failure !== undefined) throw new ApiError(409, 'failed', failure);
  if (outcome.refused.length > 0) {
    const problems = outcome.refused.map(({ object, message }) => ({ object, message }));
    throw new ApiError(
      409,
      'risk',
      `The file was not applied. To accept its risks: ?allow=${listRefusedKinds(outcome)}`,
      problems,
    );
  }
  await recordCommit(caller, { plan: outcome.plan, steps: [], reason: options.reason });
  // The notification of the write arrives before this reply, so the next request sees the change.
  await caller.cluster.readLocalNode();
  if (outcome.setUps.length > 0) {
    const problems = outcome.setUps.map(command => ({ message: describeMissingSetUp(command) }));
    throw new ApiError(409, 'failed', 'Only a part of the file is applied', problems);
  }
  return outcome;
}
