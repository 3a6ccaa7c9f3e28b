/** Plans a change, and sends it to `pacemakerd` in the name of the user. */
import { setTimeout as wait } from 'node:timers/promises';
import { performCall } from '../core/cib/perform-call.ts';
import type { ClientRequest } from '../core/messages/client.ts';
import { getEnd } from '../core/rehearsal/timeline.ts';
import { type Change, createRequest, createWrite } from '../planning/change.ts';
import { describeObjects } from '../planning/details.ts';
import { formatNames } from '../planning/names.ts';
import { type Plan, type PlanOptions, setTargetRole } from '../planning/plan.ts';
import { formatStep, type Step } from '../planning/steps.ts';
import { type Caller, findClientAddress, readState, requireAnyWriteAccess } from './access.ts';
import { ApiError, expectSuccess } from './errors.ts';

export interface CommitOptions {
  /** If present, the change is only checked. */
  readonly plan?: string | undefined;
  readonly token?: string | undefined;
  readonly reason?: string | undefined;
}

export async function prepareChange(caller: Caller, change: Change & PlanOptions) {
  const { durations } = caller.history.journal;
  const prepared = await caller.queryPlanner(readState(caller).cib, 'prepare', { ...change, durations });
  if (prepared.plan.problems.length > 0)
    throw new ApiError(422, 'invalid', 'The change has errors', prepared.plan.problems);
  return prepared;
}

export async function commitChange(caller: Caller, change: Change, options: CommitOptions) {
  const { steps = [] } = change;
  // A user who can only read must not fill the history with refused requests.
  requireAnyWriteAccess(caller);
  const { plan, write } = await prepareChange(caller, change);
  if (options.plan !== undefined) {
    checkWrite(caller, write);
    return { isCommitted: false, plan };
  }
  if (options.token !== undefined && options.token !== plan.token)
    throw new ApiError(
      409,
      'plan-differs',
      'The cluster has changed since the plan was made: look at the new plan',
    );
  // The record precedes the requests: fencing can end this server.
  recordCommit(caller, { plan, steps, reason: options.reason });
  try {
    for (const request of [write, ...steps.map(createRequest)]) await send(caller, request);
    for (const { verb, subject } of steps) if (verb === 'restart') await restart(caller, subject, plan);
  } catch (error) {
    const text = `The request of ${caller.user.user} failed`;
    caller.history.journal.add(caller.cluster.clock().now, {
      kind: 'request',
      text,
      details: (error as Error).message,
      isProblem: true,
    });
    throw error;
  }
  return { isCommitted: true, plan };
}

/** Predicts a refusal for the schema or the ACLs. At the commit, `pacemakerd` decides. */
function checkWrite({ cluster, user, validate }: Caller, write: ClientRequest | undefined): void {
  if (write?.kind !== 'cib' || cluster.cib === undefined) return;
  const writer = { user: { name: user.user, groups: user.groups }, now: cluster.clock().now };
  expectSuccess(performCall(cluster.cib, write, { validate }, writer));
}

async function send({ cluster, user }: Caller, request: ClientRequest | undefined): Promise<void> {
  if (request === undefined) return;
  expectSuccess(await cluster.request(request, user));
  // The notification arrives on the server's own connection, before this reply: the next request sees the change.
  await cluster.readLocalNode();
}

interface CommitRecord {
  readonly plan: Plan;
  readonly steps: readonly Step[];
  readonly reason: string | undefined;
}

function recordCommit(
  { history, cluster, user, context }: Caller,
  { plan, steps, reason }: CommitRecord,
): void {
  const ids = plan.differences.map(({ id }) => id);
  if (ids.length + steps.length === 0) return;
  const parts = steps.length > 0 ? steps.map(formatStep).join('; ') : `a change of ${formatNames(ids)}`;
  const effects = formatNames(plan.effects.map(({ text }) => text)) || 'no actions';
  history.journal.add(cluster.clock().now, {
    kind: 'request',
    text: `${user.user} requested ${parts}`,
    details: `${reason ? `“${reason}”, ` : ''}from ${findClientAddress(context)}, with the plan ${plan.token}: ${effects}`,
    subjects: [...ids, ...steps.map(({ subject }) => subject)],
  });
}

const POLL_MS = 100;
const STOP_MARGIN_MS = 120_000;
const MAX_WRITE_ATTEMPTS = 10;

/** Like `crm_resource --restart`: stops the resource by its target role, then restores that role. */
async function restart(caller: Caller, id: string, plan: Plan): Promise<void> {
  const isActive = (): boolean =>
    caller.cluster.state?.overview.resources.some(
      row => row.id === id && Object.keys(row.cells).length > 0,
    ) ?? true;
  if (!isActive() || plan.actions.length === 0)
    throw new ApiError(409, 'not-running', `${id} is not running or not managed`);
  const role = describeObjects(readState(caller).cib).find(
    object => object.id === id && object.kind !== 'node',
  )?.meta['target-role'];
  await writeTargetRole(caller, id, 'Stopped');
  const deadline = performance.now() + Math.max(...plan.actions.map(getEnd)) + STOP_MARGIN_MS;
  while (isActive() && performance.now() < deadline) await wait(POLL_MS);
  const hasStopped = !isActive();
  await writeTargetRole(caller, id, role);
  if (!hasStopped) throw new ApiError(409, 'timeout', `${id} did not stop in time`);
}

/** A concurrent change of the configuration must not leave the resource stopped. */
async function writeTargetRole(caller: Caller, id: string, role: string | undefined): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      const { cib } = readState(caller);
      return await send(caller, createWrite(cib, setTargetRole(cib, id, role)));
    } catch (error) {
      if (attempt === MAX_WRITE_ATTEMPTS || (error as ApiError).status === 403) throw error;
      await wait(attempt * POLL_MS);
    }
  }
}
