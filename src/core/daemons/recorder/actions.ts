/**
 * Events for the agents of this node: one that takes unusually long, a slow notification, a near miss, and the output of a failed one.
 *
 * The agents include those that this node runs for a remote node. The event then names that node, which is in `CRM_meta_on_node`.
 */

import { addDuration, earliest, type Instant, instant, milliseconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { isRetriedAt } from '../../cib/healing-notes.ts';
import type { ExecutorAction, ExecutorResult, NearMiss } from '../../messages/executor.ts';
import { EXECUTION } from '../../model/operation-status.ts';
import { JOURNAL_PREFIX } from '../../model/operation-status-text.ts';
import { isFailure, isProbe } from '../../operation-history/operation-record.ts';
import { parseExpectedExitStatus } from '../../operation-history/transition-key.ts';
import { hostNow } from '../host-clock.ts';
import { isPromotable, isProvidedElsewhere } from './services.ts';
import { type RunningAction, reportFact, type State, type Turn, toPrintableLine } from './state.ts';

/** No operation is slow before this time, unless half of its timeout is shorter. */
const MIN_SLOW_MS = 10_000;
/** An operation is slow after this multiple of its last duration, or after half of its timeout. */
const SLOW_FACTOR = 3;
/** Shorter notifications hardly prolong a downtime, and there are many. */
const MIN_NOTIFICATION_MS = 500;
const MAX_OUTPUT_LINES = 10;
const MAX_OUTPUTS = 50;

export const findSlowDeadline = ({ running }: State): Instant | undefined =>
  running.length === 0 ? undefined : earliest(...running.map(({ checkAt }) => checkAt));

export function noteActionStart(turn: Turn, action: ExecutorAction): void {
  if (action.asker !== 'controller' || action.interval > 0 || action.timeout === 0) return;
  const startedAt = addDuration(turn.env.now, action.startDelay ?? milliseconds(0));
  const checkAt = addDuration(startedAt, milliseconds(Math.min(MIN_SLOW_MS, Math.ceil(action.timeout / 2))));
  updateState(turn, { running: [...turn.state.running, { action, startedAt, checkAt }] });
}

export function noteActionEnd(turn: Turn, result: ExecutorResult): void {
  const { action, status: executionStatus, exitStatus } = result;
  const { running, outputs } = turn.state;
  if (action.asker !== 'controller') return;

  // Each remote node has its own series of calls.
  const isOther = ({ action: { node, call } }: RunningAction) => node !== action.node || call !== action.call;
  if (action.interval === 0) updateState(turn, { running: running.filter(isOther) });
  if (action.operation === 'notify') reportNotification(turn, result);

  // The output of a failed agent waits until its result is in the CIB: see `results.ts`.
  const transitionKey = action.userData ?? '';
  const expectedExitStatus = parseExpectedExitStatus(transitionKey) ?? 0;
  if (!isFailure({ executionStatus, exitStatus, expectedExitStatus })) return;

  const lines = [result.output, result.errorOutput].flatMap(text => selectLastLines(text ?? ''));
  const others = outputs.filter(output => output.transitionKey !== transitionKey).slice(1 - MAX_OUTPUTS);
  updateState(turn, { outputs: lines.length === 0 ? others : [...others, { transitionKey, lines }] });
}

/** Records a failed run that has not counted, because the executor repeats it. The CIB has no record of such a near miss. */
export function reportNearMiss(turn: Turn, nearMiss: NearMiss): void {
  const { action, status: executionStatus, exitStatus, exitReason, errorOutput = '', duration } = nearMiss;
  const subject = {
    resource: action.resource,
    operation: isProbe(action) ? 'probe' : action.operation,
    node: action.node ?? turn.env.node.name,
  };
  reportFact(turn, {
    kind: 'near-miss',
    ...subject,
    executionStatus,
    exitStatus,
    durationMs: Math.floor(duration),
    ...(exitReason && { exitReason: toPrintableLine(exitReason) }),
  });

  const lines = selectLastLines(errorOutput);
  if (lines.length > 0) reportFact(turn, { kind: 'output', ...subject, lines });
}

/** Records how long a notification has taken, for the times in plans. The CIB has no record of it. */
function reportNotification(turn: Turn, result: ExecutorResult): void {
  const { action, status: executionStatus, exitStatus, startedAt, endedAt } = result;
  // A notification that has timed out or has not run says nothing about its usual time.
  if (executionStatus !== EXECUTION.done) return;

  const { resource, operation, parameters } = action;
  const node = parameters.CRM_meta_on_node ?? turn.env.node.name;
  const notification = `${parameters.CRM_meta_notify_type}-${parameters.CRM_meta_notify_operation}`;
  const durationMs = Math.floor(endedAt - startedAt);

  // A quick notification is an event only if it outdates a slow one.
  const last = turn.state.record.events.findLast(
    event =>
      event.kind === 'result' &&
      event.notification === notification &&
      event.resource === resource &&
      event.node === node,
  );

  // Without an earlier event, the record has no slow notification to outdate.
  const lastDurationMs = last?.kind === 'result' ? last.durationMs : 0;
  if (durationMs < MIN_NOTIFICATION_MS && lastDurationMs < MIN_NOTIFICATION_MS) return;
  const subject = { resource, operation, node, notification };
  reportFact(
    turn,
    { kind: 'result', ...subject, outcome: 'ok', executionStatus, exitStatus, durationMs },
    { isUrgent: false },
  );
}

/** The executor has hidden the secrets. The exit reason is in the event of the result. */
const selectLastLines = (text: string): readonly string[] =>
  text
    .split('\n')
    .filter(
      line => line.trim() !== '' && !line.startsWith('ocf-exit-reason:') && !line.startsWith(JOURNAL_PREFIX),
    )
    .slice(-MAX_OUTPUT_LINES)
    .map(line => toPrintableLine(line));

export function reportSlowActions(turn: Turn): void {
  const { running } = turn.state;
  if (running.every(({ checkAt }) => checkAt > turn.env.now)) return;
  updateState(turn, {
    running: running.flatMap(entry => (entry.checkAt > turn.env.now ? entry : checkAction(turn, entry))),
  });
}

/** Records a running action as slow, at most once. If it is not slow yet, returns it with the time of its next check. */
function checkAction(turn: Turn, entry: RunningAction): readonly RunningAction[] {
  const { resource, timeout: timeoutMs, parameters, agent } = entry.action;
  // `running` has no recurring operations, so a monitor is a probe. The results in the record have that name, too.
  const operation = entry.action.operation === 'monitor' ? 'probe' : entry.action.operation;
  const { record, cib } = turn.state;

  const lastSuccess = record.events.findLast(
    event =>
      event.kind === 'result' &&
      event.resource === resource &&
      event.operation === operation &&
      event.outcome === 'ok',
  );

  // Without an earlier success in the record, only the timeout sets the limit.
  const usualMs = lastSuccess?.kind === 'result' ? lastSuccess.durationMs : undefined;
  const limitMs = Math.ceil(
    Math.min(timeoutMs / 2, usualMs === undefined ? timeoutMs : SLOW_FACTOR * usualMs),
  );
  const durationMs = Math.floor(turn.env.now - entry.startedAt);
  if (durationMs < limitMs)
    return [{ ...entry, checkAt: addDuration(entry.startedAt, milliseconds(limitMs + 1)) }];

  // The attempts of `self-heal` can hang each time, and must not fill the record.
  const node = parameters.CRM_meta_on_node ?? turn.env.node.name;
  if (isRetriedAt(cib, { resource, node })) return [];

  // The downtime begins with the stop of the only copy, or the demotion of the only primary. A fence device has none.
  const isAway =
    cib !== undefined &&
    agent.standard !== 'stonith' &&
    operation === (isPromotable(cib, resource) ? 'demote' : 'stop') &&
    !isProvidedElsewhere(cib, resource, [node]);
  reportFact(turn, {
    kind: 'slow',
    resource,
    operation,
    node,
    durationMs,
    timeoutMs,
    ...(usualMs !== undefined && { usualMs }),
    ...(isAway && { awaySince: instant(Math.floor(hostNow(turn.env) - durationMs)) }),
  });
  return [];
}
