/**
 * `check-url` and `check-restart`: whether a running service serves. Invariants:
 *
 * 1. A request follows each run of the most frequent monitor that finds the service active. One is pending at a time.
 * 2. A request is in no queue, so no action waits for it.
 * 3. A check ends with the last monitor, with an action that changes the resource, and with a change of its URL.
 * 4. Bad outcomes count when the service has served, or when the timeout of its start has passed.
 * 5. Only a change of the note is reported.
 * 6. `check-restart` fails only the monitor of a service that has answered during this check, and is silent since.
 */
import { formatSeconds } from '../../base/duration-text.ts';
import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import { addDuration, type Instant } from '../../base/time.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import {
  type CheckNote,
  isSameNote,
  MAX_BAD_OUTCOMES,
  REQUEST_TIMEOUT,
  type UrlAnswer,
} from '../../model/url-check.ts';
import type { EffectId } from '../contract.ts';
import { getOptions, STARTING } from './options.ts';
import { isActive, type Outcome } from './outcome.ts';
import {
  type ActionRun,
  type Check,
  findMonitor,
  formatRecurringKey,
  getQueue,
  setRecurring,
  type Turn,
} from './state.ts';

/** The reply of a remote node can be lost with a link that is opened again. */
const LOST_REQUEST_MS = 3 * REQUEST_TIMEOUT;

const createCheck = (action: ExecutorAction, url: string, countsFrom: Instant): Check => ({
  action,
  url,
  countsFrom,
  request: undefined,
  isDue: false,
  hasAnswered: false,
  bad: undefined,
  silence: undefined,
  note: undefined,
});

function setCheck(turn: Turn, resource: string, check: Check | undefined): void {
  const { checks, reportsChecks } = turn.state;
  const old = checks.get(resource);
  const { action, note } = { ...old, note: undefined, ...check };
  if (action === undefined) return;
  turn.state = {
    ...turn.state,
    checks: check ? withEntry(checks, resource, check) : withoutEntry(checks, resource),
  };
  if (isSameNote(old?.note, note)) return;
  if (note?.state === 'not-serving')
    turn.effects.push({ kind: 'log', level: 'warning', text: `${resource} is not serving: ${note.reason}` });
  else if (note?.state === 'serves' && old?.note?.state === 'not-serving')
    turn.effects.push({ kind: 'log', level: 'notice', text: `${resource} serves again` });
  if (!reportsChecks) return;
  const node = action.node === undefined ? {} : { node: action.node };
  turn.effects.push({ kind: 'reply', reply: { kind: 'check', ...node, resource, ...(note && { note }) } });
}

export const endCheck = (turn: Turn, resource: string): void => setCheck(turn, resource, undefined);

export function endCheckWithoutMonitor(turn: Turn, resource: string): void {
  const operations = [...getQueue(turn.state, resource).recurring.values()];
  if (!operations.some(({ action }) => action.operation === 'monitor')) endCheck(turn, resource);
}

/** For each run whose outcome counts. Returns that outcome, or the failure of `check-restart`. */
export function followRun(turn: Turn, { action, startedAt }: ActionRun, outcome: Outcome): Outcome {
  const { checkUrl } = getOptions(turn.state, action);
  if (checkUrl === undefined) return outcome;
  const { resource, operation, timeout } = action;
  if (STARTING.has(operation))
    setCheck(turn, resource, createCheck(action, checkUrl, addDuration(startedAt, timeout)));
  const monitor = findMonitor(turn.state, resource, action)?.action;
  if (monitor === undefined || formatRecurringKey(monitor) !== formatRecurringKey(action)) return outcome;
  if (!isActive(outcome)) {
    endCheck(turn, resource);
    return outcome;
  }
  requestUrl(turn, monitor, checkUrl);
  const exitReason = describeHang(turn, turn.state.checks.get(resource));
  if (exitReason === undefined) return outcome;
  const isPromoted =
    outcome.exitStatus === OCF.runningPromoted || outcome.exitStatus === OCF.degradedPromoted;
  const exitStatus = isPromoted ? OCF.failedPromoted : OCF.unknownError;
  return { status: EXECUTION.done, exitStatus, exitReason };
}

/** After a change of the options: the next monitor may be an hour away. */
export function updateAllChecks(turn: Turn): void {
  for (const [resource, { action, url }] of turn.state.checks)
    if (getOptions(turn.state, action).checkUrl !== url) endCheck(turn, resource);
  for (const resource of turn.state.queues.keys()) {
    const { action, reported } = findMonitor(turn.state, resource) ?? {};
    if (action === undefined || reported === undefined || turn.state.checks.has(resource)) continue;
    const { checkUrl } = getOptions(turn.state, action);
    if (checkUrl !== undefined && isActive(reported)) requestUrl(turn, action, checkUrl);
  }
}

function requestUrl(turn: Turn, monitor: ExecutorAction, url: string): void {
  const { now } = turn.env;
  const old = turn.state.checks.get(monitor.resource) ?? createCheck(monitor, url, now);
  const check: Check = { ...old, action: monitor, note: old.note ?? { state: 'starting' } };
  if (old.request !== undefined && now - old.request.sentAt < LOST_REQUEST_MS) {
    setCheck(turn, monitor.resource, { ...check, isDue: true });
    return;
  }
  const effect = turn.state.nextEffect;
  turn.state = { ...turn.state, nextEffect: effect + 1 };
  const request = { effect, sentAt: now, call: monitor.call };
  setCheck(turn, monitor.resource, { ...check, request, isDue: false });
  turn.effects.push({ kind: 'request-url', effect, resource: monitor.resource, url });
}

export interface Answered {
  readonly effect: EffectId;
  readonly resource: string;
  readonly answer: UrlAnswer;
}

export function handleAnswer(turn: Turn, { effect, resource, answer }: Answered): void {
  const old = turn.state.checks.get(resource);
  if (old?.request?.effect !== effect) return;
  const check: Check = {
    ...old,
    ...judgeAnswer(turn, old, old.request, answer),
    request: undefined,
    hasAnswered: old.hasAnswered || answer.kind === 'serves' || answer.kind === 'error',
    silence: answer.kind === 'silent' ? extendSilence(turn, old, old.request, answer) : undefined,
  };
  setCheck(turn, resource, check);
  if (describeHang(turn, old) === undefined && describeHang(turn, check) !== undefined)
    advanceMonitor(turn, resource);
  else if (check.isDue) requestUrl(turn, check.action, check.url);
}

type Request = NonNullable<Check['request']>;

function judgeAnswer(
  { env }: Turn,
  { note, bad, countsFrom }: Check,
  { sentAt, call }: Request,
  answer: UrlAnswer,
): Pick<Check, 'note' | 'bad'> {
  if (answer.kind === 'serves') return { note: { state: 'serves', call }, bad: undefined };
  if (note?.state === 'starting' && sentAt < countsFrom) return { note, bad };
  const since = bad?.since ?? Math.floor((sentAt + env.clockOffset) / 1000);
  const count = (bad?.count ?? 0) + 1;
  const failure: CheckNote = { state: 'not-serving', reason: answer.text, since };
  return { note: count < MAX_BAD_OUTCOMES ? note : failure, bad: { count, since } };
}

/** A pause of this process can delay an outcome. The service has had only the timeout of the request. */
function extendSilence({ env }: Turn, { silence }: Check, { sentAt }: Request, { text }: UrlAnswer) {
  const since = silence?.since ?? sentAt;
  return { since, durationMs: Math.min(env.now, sentAt + REQUEST_TIMEOUT) - since, text };
}

/** The exit reason, if `check-restart` fails the monitor. */
function describeHang({ state }: Turn, check: Check | undefined): string | undefined {
  if (check?.silence === undefined || !check.hasAnswered) return undefined;
  const { restartAfterMs } = getOptions(state, check.action);
  if (restartAfterMs === undefined || check.silence.durationMs < restartAfterMs) return undefined;
  return `silent for ${formatSeconds(restartAfterMs)} (check-restart): ${check.silence.text}`;
}

/** By its regular run, the service could answer again. */
function advanceMonitor(turn: Turn, resource: string): void {
  const monitor = findMonitor(turn.state, resource);
  if (monitor?.nextAt !== undefined)
    setRecurring(turn, resource, formatRecurringKey(monitor.action), { ...monitor, nextAt: turn.env.now });
}
