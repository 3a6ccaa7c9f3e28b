/** Plans a change, and sends it to `pacemakerd` in the name of the user. */

import { type Admission, type AdmissionClient, admit, isForceable } from '../client/admission.ts';
import { inspectChange } from '../client/inspections.ts';
import { querySlots, readReportedTables } from '../client/primary-facts.ts';
import { awaitRestartStop, checkRestart } from '../client/restart.ts';
import { checkReportedSettings, runTrial } from '../client/standby-trial.ts';
import { writeChange } from '../client/write-change.ts';
import { isExpectedFailure } from '../core/base/failure.ts';
import { performCall } from '../core/cib/perform-call.ts';
import { createRestartCall } from '../core/cib/restart-request.ts';
import { listRunningDatabases } from '../core/health/running-databases.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import { HIDDEN_VALUE } from '../core/model/secrets.ts';
import { getEnd } from '../core/rehearsal/timeline.ts';
import { findBoothCommand } from '../core/status/booth.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { formatXml } from '../core/xml/format.ts';
import type { AgentChanges } from '../planning/agents/changed-agents.ts';
import { formatNames } from '../planning/base/names.ts';
import { formatStep, type Step } from '../planning/base/steps.ts';
import { type Change, createRequest } from '../planning/change.ts';
import type { Plan, PlanOptions } from '../planning/plan.ts';
import type { Finding } from '../planning/risks/finding.ts';
import {
  type Caller,
  findClientAddress,
  mayUseSecrets,
  readPlanningCib,
  requireAnyWriteAccess,
  requireCib,
  requireWriteAccess,
} from './access.ts';
import { ApiError, expectSuccess } from './errors.ts';
import { listMetadataFindings } from './metadata-findings.ts';
import { createWebClient } from './procedure-client.ts';

export interface CommitOptions {
  /** If present, the change is only checked. */
  readonly plan?: string | undefined;
  readonly token?: string | undefined;
  readonly reason?: string | undefined;
  /** If present, the change is committed despite its refusals. */
  readonly force?: string | undefined;
  /** The names of logical slots, with commas. */
  readonly mayLose?: string | undefined;
  readonly mayEmpty?: string | undefined;
}

export const readConsent = ({ force, mayLose, mayEmpty }: CommitOptions) => ({
  isForced: force !== undefined,
  mayLose: mayLose?.split(','),
  mayEmpty: mayEmpty !== undefined,
});

export const createPrimaryQuery =
  (caller: Caller, options: { readonly isPreview: boolean }): AdmissionClient['queryPrimary'] =>
  async change => {
    const client = createWebClient(caller);
    return {
      slots: await querySlots(client, change, options),
      tables: await readReportedTables(client, change),
    };
  };

export async function admitChange(
  caller: Caller,
  change: Change & PlanOptions,
  options: CommitOptions = { plan: '' },
): Promise<Admission & { readonly steps: readonly Step[] }> {
  const { durations } = caller.history.journal;
  const { agents, steps, ...proposal } = await caller.queryPlanner(readPlanningCib(caller), 'prepare', {
    ...change,
    durations,
  });
  requireValidPlan(proposal.plan);

  const { request } = createWebClient(caller);
  const inspect = () => listHostFindings(caller, agents);
  const queryPrimary = createPrimaryQuery(caller, { isPreview: options.plan !== undefined });
  return { ...(await admit({ request, inspect, queryPrimary }, proposal, readConsent(options))), steps };
}

export function requireValidPlan({ problems }: Plan): void {
  if (problems.length > 0) throw new ApiError(422, 'invalid', 'The change has errors', problems);
}

export async function listHostFindings(caller: Caller, agents: AgentChanges): Promise<readonly Finding[]> {
  // An agent can execute its parameters, so the user needs the permission to configure any resource.
  if (!mayUseSecrets(caller)) return [];

  return [
    ...(await inspectChange({ ...createWebClient(caller), isProgram: caller.agents.isProgram }, agents)),
    ...(await listMetadataFindings(caller.agents, agents.primitives)),
  ];
}

export async function commitChange(caller: Caller, change: Change, options: CommitOptions) {
  // A user who can only read must not fill the history with refused requests.
  requireAnyWriteAccess(caller);
  const admission = await admitChange(caller, change, options);
  const { plan, write, steps } = admission;
  refuseHiddenValues(caller, write);
  if (options.plan !== undefined) {
    checkWrite(caller, write);
    return { isCommitted: false, plan };
  }
  requireToken(plan, options.token);
  if (!admission.isAdmitted) throw createRefusal(admission);

  // The record precedes the requests: fencing can end this server.
  await recordCommit(caller, { plan, steps: change.steps ?? [], reason: options.reason });
  const warnings: (string | undefined)[] = [];
  try {
    warnings.push(await awaitNotification(caller, await writeChange(createWebClient(caller), admission)));
    for (const step of steps)
      if (!(await sendToBooth(caller, step)))
        warnings.push(await send(caller, createRequest(step, caller.cluster.clock().now)));
    for (const step of steps) if (step.verb === 'restart') warnings.push(await restart(caller, step, plan));
  } catch (error) {
    await caller.history.addRequest(caller.user, {
      text: '',
      details: (error as Error).message,
      subjects: [],
      hasFailed: true,
    });
    throw error;
  }
  const provisional = warnings.find(Boolean);
  return { isCommitted: true, plan, ...(provisional && { provisional }) };
}

function createRefusal({ obstacles }: Admission): ApiError {
  const problems = obstacles.map(({ object, message }) => ({ object, message }));
  const advice = obstacles.every(isForceable) ? '?force overrides that' : '?mayEmpty accepts the loss';
  return new ApiError(409, 'risk', `The change is refused, and nothing was changed. ${advice}`, problems);
}

export function requireToken(plan: Plan, token: string | undefined): void {
  if (token !== undefined && token !== plan.token)
    throw new ApiError(
      409,
      'plan-differs',
      'The cluster has changed since the plan was made: look at the new plan',
    );
}

/** The write of a user who may not use secrets is computed without them. It must not replace them by asterisks. */
function refuseHiddenValues(caller: Caller, write: ClientRequest | undefined): void {
  if (write?.kind !== 'cib' || write.input === undefined || mayUseSecrets(caller)) return;
  if (formatXml(write.input).includes(HIDDEN_VALUE))
    throw new ApiError(403, 'denied', `${caller.user.user} has no permission to move or copy a password`);
}

/** Predicts a refusal for the schema or the ACLs. At the commit, `pacemakerd` decides. */
export function checkWrite({ cluster, user, validate }: Caller, write: ClientRequest | undefined): void {
  if (write?.kind !== 'cib' || cluster.cib === undefined) return;
  const writer = { user: { name: user.user, groups: user.groups }, now: cluster.clock().now };
  expectSuccess(performCall(cluster.cib, write, { validate }, writer));
}

/** For a step that is a request to the daemons. The admission has judged it with the change. */
async function send(caller: Caller, request: ClientRequest | undefined): Promise<string | undefined> {
  return request && awaitNotification(caller, await caller.cluster.request(request, caller.user));
}

/** Throws a refusal. Returns the warning if the change is provisional. */
async function awaitNotification(caller: Caller, reply: ClientReply): Promise<string | undefined> {
  expectSuccess(reply);
  // The notification arrives on the server's own connection, before this reply: the next request sees the change.
  await caller.cluster.readLocalNode();
  return reply.ok ? reply.provisional : undefined;
}

/** Returns false unless booth manages the step's ticket. If booth fails, the ticket stays as it is. */
async function sendToBooth(caller: Caller, step: Step): Promise<boolean> {
  const words = findBoothWords(caller, step);
  if (words === undefined) return false;
  requireWriteAccess(caller, 'status');
  const { ok, message } = await caller.agents.runBooth(words.slice(1));
  if (!ok) throw new ApiError(409, 'booth', `"${words.join(' ')}" failed: ${message}`);
  return true;
}

function findBoothWords(caller: Caller, { verb, subject }: Step): readonly string[] | undefined {
  if (verb !== 'grant' && verb !== 'revoke') return undefined;
  return findBoothCommand(
    readClusterStatus({ cib: requireCib(caller), ...caller.cluster.clock() }),
    verb,
    subject,
  );
}

interface CommitRecord {
  readonly plan: Plan;
  readonly steps: readonly Step[];
  readonly reason: string | undefined;
}

export async function recordCommit(caller: Caller, { plan, steps, reason }: CommitRecord): Promise<void> {
  const { history, user, context } = caller;
  const ids = plan.differences.map(({ id }) => id);
  if (ids.length + steps.length === 0) return;
  const parts =
    steps.length > 0
      ? steps.map(step => findBoothWords(caller, step)?.join(' ') ?? formatStep(step)).join('; ')
      : `a change of ${formatNames(ids)}`;
  const effects =
    formatNames(plan.effects.flatMap(({ text, isDueAnyway }) => (isDueAnyway ? [] : text))) || 'no actions';
  await history.addRequest(user, {
    text: parts,
    details: `${reason ? `“${reason}”, ` : ''}from ${findClientAddress(context)}, with the plan ${plan.token}: ${effects}`,
    subjects: [...ids, ...steps.map(({ subject }) => subject)],
  });
}

const STOP_MARGIN_MS = 120_000;

/** Throws if a setting would keep all copies from starting again. Without a fit standby there is no trial. */
async function tryStandbyFirst(caller: Caller, status: ClusterStatus, resource: string): Promise<void> {
  const client = createWebClient(caller);
  for (const database of listRunningDatabases(status, [resource])) {
    const result = (await checkReportedSettings(client, database)) ?? (await runTrial(client, database));
    if (isExpectedFailure(result)) throw new ApiError(409, 'trial-failed', result.message);
  }
}

/** Ends when the resource has stopped. The cluster completes the restart without this server. */
async function restart(
  caller: Caller,
  { subject: resource, node }: Step,
  plan: Plan,
): Promise<string | undefined> {
  const readStatus = async () => readClusterStatus({ cib: requireCib(caller), ...caller.cluster.clock() });
  const target = { resource, node };
  if (node === undefined) await tryStandbyFirst(caller, await readStatus(), resource);

  const status = await readStatus();
  const call = createRestartCall(status.cib, target);
  const refusal = checkRestart(status, target);
  if (call === undefined || refusal !== undefined)
    throw new ApiError(409, 'not-running', refusal?.message ?? `${resource} does not exist`);
  const warning = await send(caller, { kind: 'cib', ...call });
  const client = {
    readStatus,
    send: async (request: ClientRequest) => void (await send(caller, request)),
    deadline: performance.now() + Math.max(0, ...plan.actions.map(getEnd)) + STOP_MARGIN_MS,
  };
  if (!(await awaitRestartStop(client, target)))
    throw new ApiError(409, 'timeout', `${resource} did not stop in time`);
  return warning;
}
