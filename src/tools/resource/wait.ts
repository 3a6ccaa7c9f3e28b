/** `--wait`: reads the CIB repeatedly until the cluster has no pending actions. */

import { setTimeout as wait } from 'node:timers/promises';
import { listOpenRequests } from '../../core/healing/requests.ts';
import { isAwaited, listBackgroundFamilies } from '../../core/healing/yielding.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { nodeName } from '../../core/model/names.ts';
import { type Schedule, schedule } from '../../core/scheduler/schedule.ts';
import type { GraphAction } from '../../core/transition/graph.ts';
import { attribute, type XmlElement } from '../../core/xml/element.ts';
import { hostTime } from '../../system/clock.ts';
import type { Session } from '../shared/session.ts';
import { operationError } from '../shared/tool.ts';
import type { CommandContext } from './context.ts';
import { createProgressLine } from './progress-line.ts';

export const POLL_INTERVAL_MS = 250;
const DEFAULT_TIMEOUT_MS = 60 * 60 * 1000;
/** A new transition can follow the previous one (a probe sets a promotion score), so one idle check is not enough. */
const IDLE_CHECKS = 2;
const DC_TIMEOUT_MS = 5000;

export const getDeadline = ({ invocation }: CommandContext): number =>
  invocation.deadline ?? performance.now() + DEFAULT_TIMEOUT_MS;

/** Waits until the cluster has no pending actions. */
export const waitUntilSettled = (context: CommandContext): Promise<ExitCode> =>
  waitUntilIdle(context, getDeadline(context));

const listActions = ({ graph }: Schedule): readonly GraphAction[] =>
  graph.synapses.flatMap(({ actions }) => actions).filter(({ kind }) => kind !== 'pseudo_event');

export const listPendingActions = (cib: XmlElement): readonly GraphAction[] =>
  listActions(schedule({ cib, ...hostTime() }));

/** On a terminal, one line of the standard error shows the progress. */
export async function waitUntilIdle(context: CommandContext, deadline: number): Promise<ExitCode> {
  const { invocation, values } = context;
  const columns = values.quiet ? undefined : invocation.findErrorColumns?.();
  const progress = createProgressLine(invocation.writeError, columns);
  let activity: Activity | undefined;
  try {
    activity = await pollUntilIdle(context.session, deadline, progress.show);
  } finally {
    progress.clear();
  }
  if (activity === undefined) return 'ok';
  context.report.line('Pending actions:');
  for (const { id, operationKey, node } of activity.pendingActions) {
    context.report.line(`\tAction ${id}: ${operationKey}${node === undefined ? '' : `\ton ${node.name}`}`);
  }
  for (const id of activity.requests ?? []) context.report.line(`\tThe requested retry of ${id}`);
  throw operationError('timeout');
}

/** Returns the activity at the deadline, or `undefined` if the cluster has become idle. */
async function pollUntilIdle(
  session: Session,
  deadline: number,
  show: (actions: readonly GraphAction[]) => void,
): Promise<Activity | undefined> {
  const requiredChecks = session.target === 'file' ? 1 : IDLE_CHECKS;
  let idleChecks = 0;
  for (;;) {
    const start = performance.now();
    const activity = await queryActivity(session, await session.queryCib());
    const { pendingActions, isIdle } = activity;
    idleChecks = isIdle ? idleChecks + 1 : 0;
    if (idleChecks === requiredChecks) return undefined;
    if (performance.now() > deadline) return activity;
    show(pendingActions);
    // The check of a large cluster takes a second, which its recovery needs more.
    const checkTime = isIdle ? 0 : Math.min(performance.now() - start, deadline - performance.now());
    await wait(Math.max(POLL_INTERVAL_MS, checkTime));
  }
}

interface Activity {
  readonly pendingActions: readonly GraphAction[];
  /** The resources with an open `crm resource retry`. */
  readonly requests?: readonly string[];
  readonly isIdle: boolean;
}

export async function queryActivity(session: Session, cib: XmlElement): Promise<Activity> {
  const plan = schedule({ cib, ...hostTime() });
  const pendingActions = listActions(plan).filter(({ resource }) => isAwaited(plan, resource?.id));
  if (session.target === 'file') return { pendingActions, isIdle: pendingActions.length === 0 };
  const requests = listOpenRequests(plan);
  // A request can be queued behind an attempt that nobody has requested.
  if (requests.length > 0) return { pendingActions: listActions(plan), requests, isIdle: false };
  if (pendingActions.length > 0 && (await readsWholeCib(session))) return { pendingActions, isIdle: false };
  const local = await session.requestOutput({ kind: 'controller', operation: 'ping' });
  const [state, dc] = ['state', 'dc'].map(name => local && attribute(local, name));
  // The transition of the DC lasts as long as a hanging attempt.
  if (state === 'S_TRANSITION_ENGINE' && listBackgroundFamilies(plan).size > 0)
    return { pendingActions, isIdle: pendingActions.length === 0 };
  if (state !== 'S_NOT_DC' || dc === undefined) return { pendingActions, isIdle: state === 'S_IDLE' };
  // If an ACL hides a password, the scheduler of this tool plans a restart for ever. Only the DC has the real actions.
  const isIdle = (await readsWholeCib(session)) || (await isDcIdle(session, dc));
  return { pendingActions, isIdle };
}

/** The events are refused to exactly those users from whom an ACL hides a part of the CIB. */
async function readsWholeCib(session: Session): Promise<boolean> {
  const reply = await session.request({ kind: 'events', operation: 'query', from: Number.MAX_SAFE_INTEGER });
  return reply.ok || reply.refusal !== 'denied';
}

/** A DC that is lost meanwhile never answers. */
async function isDcIdle(session: Session, dc: string): Promise<boolean> {
  const reply = await Promise.race([
    session.request({ kind: 'controller', operation: 'ping', node: nodeName(dc) }),
    wait(DC_TIMEOUT_MS, undefined, { ref: false }),
  ]);
  return reply?.output !== undefined && attribute(reply.output, 'state') === 'S_IDLE';
}
