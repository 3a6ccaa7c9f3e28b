/** `--wait` and `--restart`: both read the CIB repeatedly until the cluster has reached the expected state. */

import { setTimeout as wait } from 'node:timers/promises';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { parseInterval } from '../../core/model/interval.ts';
import { isActive } from '../../core/report/resource-properties.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute } from '../../core/xml/element.ts';
import { hostTime, now } from '../../system/clock.ts';
import type { Session } from '../session.ts';
import { operationError, ToolError } from '../tool.ts';
import {
  type CommandContext,
  getConfiguredId,
  getPrimitives,
  getRootResource,
  getSelectedResource,
} from './context.ts';
import { deleteParameter, setParameter } from './parameter.ts';

const POLL_INTERVAL_MS = 250;
const DEFAULT_TIMEOUT_MS = 60 * 60 * 1000;
/** A new transition can follow the previous one (a probe sets a promotion score), so one idle check is not enough. */
const IDLE_CHECKS = 2;

function getDeadline({ values }: CommandContext): number {
  const timeout = values.timeout === undefined ? 0 : (parseInterval(values.timeout) ?? 0);
  return now() + (timeout === 0 ? DEFAULT_TIMEOUT_MS : timeout);
}

/** Waits until the cluster has no pending actions. */
export const waitUntilSettled = (context: CommandContext): Promise<ExitCode> =>
  waitUntilIdle(context, getDeadline(context));

async function waitUntilIdle({ session, report }: CommandContext, deadline: number): Promise<ExitCode> {
  const requiredChecks = session.target === 'file' ? 1 : IDLE_CHECKS;
  let idleChecks = 0;
  for (;;) {
    const { graph } = schedule({ cib: await session.queryCib(), ...hostTime() });
    const pendingActions = graph.synapses
      .flatMap(({ actions }) => actions)
      .filter(({ kind }) => kind !== 'pseudo_event');
    const isIdle = pendingActions.length === 0 && (await isControllerIdle(session));
    idleChecks = isIdle ? idleChecks + 1 : 0;
    if (idleChecks === requiredChecks) return 'ok';
    if (now() > deadline) {
      report.line('Pending actions:');
      for (const { id, operationKey, node } of pendingActions) {
        report.line(`\tAction ${id}: ${operationKey}${node === undefined ? '' : `\ton ${node.name}`}`);
      }
      throw operationError('timeout');
    }
    await wait(POLL_INTERVAL_MS);
  }
}

/** Whether the local controller is not executing a transition. Only that of the DC ever does. */
async function isControllerIdle(session: Session): Promise<boolean> {
  if (session.target === 'file') return true;
  const reply = await session.requestOutput({ kind: 'controller', operation: 'ping' });
  const state = reply === undefined ? undefined : attribute(reply, 'state');
  return state === 'S_IDLE' || state === 'S_NOT_DC';
}

/**
 * Sets target-role=Stopped, waits until the resource has stopped, restores the previous target-role, and waits until as
 * many instances are active as before.
 */
export async function restartResource(context: CommandContext): Promise<ExitCode> {
  const { report, values, session } = context;
  // In a CIB file, a resource never stops.
  if (session.target === 'file') throw operationError('disconnected');
  const selected = getSelectedResource(context);
  const root = getRootResource(selected);
  const resource = root.kind === 'clone' && !values.force ? root : selected;
  const id = getConfiguredId(resource);
  const activeInstances = countActiveInstances(context.status, id);
  if (activeInstances === 0) {
    report.line(`${id} is not running anywhere and so cannot be restarted`);
    throw operationError('no-such-object');
  }
  const deadline = getDeadline(context);
  const previousRole = resource.meta.get('target-role');
  await setTargetRole(context, id, 'Stopped');
  const restoreRole = async () =>
    setTargetRole({ ...context, cib: await session.queryCib() }, id, previousRole);
  report.line(`Waiting for 1 resources to stop:\n * ${id}`);
  try {
    await waitForStatus(context, deadline, status => countActiveInstances(status, id) === 0);
  } catch (error) {
    await restoreRole();
    throw error;
  }
  await restoreRole();
  report.line(`Waiting for 1 resources to start again:\n * ${id}`);
  await waitForStatus(context, deadline, status => countActiveInstances(status, id) >= activeInstances);
  return waitUntilIdle(context, deadline);
}

async function setTargetRole(context: CommandContext, id: string, role: string | undefined): Promise<void> {
  const values = { ...context.values, resource: id, meta: true };
  if (role === undefined) {
    await deleteParameter({ ...context, values: { ...values, 'delete-parameter': 'target-role' } });
  } else {
    await setParameter({
      ...context,
      values: { ...values, 'set-parameter': 'target-role', 'parameter-value': role },
    });
  }
}

function countActiveInstances(status: ClusterStatus, id: string): number {
  const resource = status.resourceById.get(id);
  const primitives = resource === undefined ? [] : getPrimitives(resource);
  return primitives.filter(primitive => isActive(primitive, 'any')).length;
}

async function waitForStatus(
  { session }: CommandContext,
  deadline: number,
  isExpected: (status: ClusterStatus) => boolean,
): Promise<void> {
  for (;;) {
    const status = readClusterStatus({ cib: await session.queryCib(), ...hostTime() });
    if (isExpected(status)) return;
    if (now() > deadline) throw new ToolError('timeout', 'Could not complete the restart in time');
    await wait(POLL_INTERVAL_MS);
  }
}
