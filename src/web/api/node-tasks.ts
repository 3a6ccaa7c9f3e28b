/** The reload of a unit, the run of a job and the check of a node. They need root there, so the executor of that node performs them. */

import { z } from 'zod';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { readNodeChecks } from '../../core/cib/node-checks.ts';
import { createFailureDeletion, createFailureWrite, type UnitPlace } from '../../core/cib/reload-failures.ts';
import { describeFindingsOf, listHostNodes } from '../../core/health/node-checks.ts';
import { listPrimitiveIds } from '../../core/health/ties.ts';
import type { ClientReply } from '../../core/messages/client.ts';
import { findNodeByName, nodeName, resourceId } from '../../core/model/names.ts';
import { listActiveUnits } from '../../planning/services/active-units.ts';
import { findJobToRun } from '../../planning/services/jobs.ts';
import {
  type Caller,
  findClientAddress,
  readState,
  readWholeState,
  requireAnyWriteAccess,
} from '../access.ts';
import { ApiError, expectSuccess, LoggedError, reportMissing } from '../errors.ts';
import { defineRoute } from './route.ts';
import { COMMIT_OPTIONS, NAME } from './schemas.ts';

/** They stand before the routes of the verbs, which have the same paths. */
export const NODE_TASK_ROUTES = [
  defineRoute({
    method: 'post',
    path: '/resources/:id/reload',
    summary: 'Run ExecReload= of each active unit of a resource, one after the other, until the first error',
    parameters: COMMIT_OPTIONS.pick({ reason: true }).extend({ id: NAME }),
    reply: z.strictObject({ reloaded: z.array(z.strictObject({ resource: z.string(), node: z.string() })) }),
    handle: (caller, { id, reason }) => reloadUnits(caller, id, reason),
  }),
  defineRoute({
    method: 'post',
    path: '/services/:id/run',
    summary: 'Start a job now, on the node that has its timer; GET /services then has the run and its result',
    parameters: COMMIT_OPTIONS.pick({ reason: true }).extend({ id: NAME }),
    reply: z.strictObject({ resource: z.string(), node: z.string() }),
    handle: (caller, { id, reason }) => startRun(caller, id, reason),
  }),
  defineRoute({
    method: 'post',
    path: '/nodes/:name/check',
    summary: 'Repeat the hourly check of a host now, and wait for its result',
    parameters: z.strictObject({ name: NAME }),
    reply: z.strictObject({
      checkedAt: z.string(),
      findings: z.array(
        z.strictObject({ severity: z.enum(['failed', 'attention', 'note']), text: z.string() }),
      ),
    }),
    handle: (caller, { name }) => checkNode(caller, name),
  }),
];

function recordRequest(
  { history, user, context }: Caller,
  command: string,
  { id, reason }: { readonly id: string; readonly reason: string | undefined },
) {
  const details = `${reason ? `“${reason}”, ` : ''}from ${findClientAddress(context)}`;
  return history.addRequest(user, { text: `${command} ${id}`, details, subjects: [id] });
}

async function startRun(caller: Caller, id: string, reason: string | undefined) {
  requireAnyWriteAccess(caller);
  const { status } = readState(caller);
  if (!status.resourceById.has(id)) reportMissing(`service ${id}`);
  const job = findJobToRun(status, id);
  if (isExpectedFailure(job)) throw new ApiError(409, 'refused', job.message);

  await recordRequest(caller, 'crm service run', { id, reason });
  const place = { resource: resourceId(job.timer.id), node: nodeName(job.state.node) };
  expectSuccess(await caller.cluster.request({ kind: 'run-job', ...place }, caller.user));
  return place;
}

async function reloadUnits(caller: Caller, id: string, reason: string | undefined) {
  const { cluster, user } = caller;
  requireAnyWriteAccess(caller);
  const { status } = readState(caller);
  if (listPrimitiveIds(status, id).length === 0) reportMissing(`resource ${id}`);
  const units = listActiveUnits(status, id);
  if (isExpectedFailure(units)) throw new ApiError(409, 'refused', units.message);

  await recordRequest(caller, 'crm resource reload', { id, reason });

  const reloaded: UnitPlace[] = [];
  for (const { resource, node } of units) {
    const request = { kind: 'reload', resource: resourceId(resource), node: nodeName(node) } as const;
    const reply = await cluster.request(request, user);
    // A bad configuration must not reach the other instances of a clone.
    if (!reply.ok) await reportFailedReload(caller, { resource, node }, reply, reloaded);

    await cluster.query({ kind: 'cib', ...createFailureDeletion({ resource, node }) });
    reloaded.push({ resource, node });
  }
  return { reloaded };
}

/** Always throws. */
async function reportFailedReload(
  { cluster, history, user }: Caller,
  place: UnitPlace,
  reply: Extract<ClientReply, { readonly ok: false }>,
  reloaded: readonly UnitPlace[],
): Promise<void> {
  // The reason can end with a sentence of `systemctl`.
  const message = [
    `${place.node}: ${reply.message.replace(/\.$/, '')}`,
    ...reloaded.map(({ resource, node }) => `${resource} is reloaded on ${node}`),
  ].join('; ');
  await history.addRequest(user, { text: '', details: message, subjects: [], hasFailed: true });

  // The program of a rejected reload still serves, so no monitor would report its bad file.
  const isRejected = reply.refusal === 'invalid';
  if (isRejected) await cluster.query({ kind: 'cib', ...createFailureWrite(place) });

  // Any other refusal has not reached the program, so its log has nothing about it.
  if (isRejected || reply.refusal === 'failed') throw new LoggedError(message, place);
  expectSuccess({ ...reply, message });
}

async function checkNode(caller: Caller, givenName: string) {
  requireAnyWriteAccess(caller);
  const { status } = readWholeState(caller);
  const node = findNodeByName(status.nodes, givenName) ?? reportMissing(`node ${givenName}`);
  const { name } = node;
  if (!listHostNodes(status).includes(node))
    throw new ApiError(409, 'refused', `${name} is no host of its own, so it has no check`);

  const reply = await caller.cluster.request({ kind: 'check', node: nodeName(name) }, caller.user);
  expectSuccess(reply.ok ? reply : { ...reply, message: `${name}: ${reply.message}` });

  // The notification of the stored result arrives before the reply to this request.
  await caller.cluster.readLocalNode();
  const after = readWholeState(caller).status;
  const time = readNodeChecks(after.cib).get(name)?.time;
  // The unit of the check succeeds even then.
  if (time === undefined || time === readNodeChecks(status.cib).get(name)?.time) {
    const message = `${name} has stored no result; "journalctl -u pacemaker-check" there has the reason`;
    throw new ApiError(409, 'failed', message);
  }
  return { checkedAt: new Date(time).toISOString(), findings: describeFindingsOf(after, name) };
}
