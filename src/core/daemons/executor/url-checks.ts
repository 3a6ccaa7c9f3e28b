/**
 * `check-url` and `check-restart`: whether a running service serves. Invariants:
 *
 * 1. A request follows each run of the most frequent monitor that finds the service active. One is pending at a time, and only a lost one
 *    is replaced. After a start, one follows each second until the first good outcome, which ends the downtime. See also
 *    `awaitsConfirmation`.
 * 2. A request is in no queue, so no action waits for it.
 * 3. A check ends with the last monitor, with an action that changes the resource, and with a change of its URL or address. It also ends
 *    when the most frequent monitor does not find the service active.
 * 4. Bad outcomes count when the service has served, or when the timeout of its start has passed.
 * 5. Only a change of the note is reported.
 * 6. Slow is not silent. Each `check-timeout` without an answer is a bad outcome, but a request waits for `check-restart`, and any
 *    answer ends the silence.
 * 7. `check-restart` fails only the monitor of a service that has served during this check, and is silent now.
 *
 * The *note* is the state of a check for the CIB: `starting` until the service has served or failed, then `serves` or `not-serving`.
 * The *verdict* is the value of `check-attribute`, by which an address moves. It has its own counts: see `check-verdicts.ts`.
 */
import { formatSeconds } from '../../base/duration-text.ts';
import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import { addDuration, earliest, type Instant, seconds } from '../../base/time.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import {
  type CheckNote,
  DEFAULT_CHECK_TIMEOUT,
  FOLLOWED_CHECK,
  isSameNote,
  MAX_BAD_OUTCOMES,
  type UrlAnswer,
} from '../../model/url-check.ts';
import type { EffectId } from '../contract.ts';
import {
  awaitsConfirmation,
  dropObsoleteVerdicts,
  recordServiceDown,
  reportCheck,
  TOLERATED_TIMEOUTS,
  updateVerdict,
} from './check-verdicts.ts';
import { getOptions, STARTING } from './options.ts';
import { isActive, type Outcome } from './outcome.ts';
import {
  countMissUnderLoad,
  createArrival,
  followOverload,
  isOverloaded,
  isUnsteady,
  MAX_SILENCE,
} from './overloads.ts';
import {
  type ActionRun,
  type Check,
  findMonitor,
  formatRecurringKey,
  getQueue,
  type PendingRequest,
  setRecurring,
  type Turn,
  takeEffectId,
} from './state.ts';

const MIN_LOST_REQUEST_MS = 5000;
const WARM_UP_INTERVAL = seconds(1);

/** The service does not serve on this node before these operations and during them. */
const INTERRUPTING: ReadonlySet<string> = new Set(['start', 'stop', 'migrate_to', 'migrate_from']);

/** Returns `undefined` for a resource without a URL. */
function createCheck(
  { state }: Turn,
  action: ExecutorAction,
  times: Pick<Check, 'countsFrom' | 'startedAt'>,
): Check | undefined {
  const { checkUrl: url, checkAddress: address } = getOptions(state, action);
  if (url === undefined) return undefined;

  return {
    action,
    url,
    address,
    ...times,
    request: undefined,
    isDue: false,
    servedAt: undefined,
    repeatAt: undefined,
    arrival: undefined,
    goodCount: 0,
    missCount: 0,
    bad: undefined,
    silence: undefined,
    note: undefined,
  };
}

/** Stores or deletes the check of a resource, and logs and reports a change of its note. */
function setCheck(turn: Turn, resource: string, check: Check | undefined): void {
  const { checks } = turn.state;
  const old = checks.get(resource);
  if (old === check) return;

  turn.state = {
    ...turn.state,
    checks: check ? withEntry(checks, resource, check) : withoutEntry(checks, resource),
  };

  // Invariant 5: each report is a write to the CIB.
  const note = check?.note;
  if (isSameNote(old?.note, note)) return;
  if (note?.state === 'not-serving')
    turn.effects.push({ kind: 'log', level: 'warning', text: `${resource} is not serving: ${note.reason}` });
  else if (note?.state === 'serves' && old?.note?.state === 'not-serving')
    turn.effects.push({ kind: 'log', level: 'notice', text: `${resource} serves again` });
  reportCheck(turn, resource);
}

export const endCheck = (turn: Turn, resource: string): void => setCheck(turn, resource, undefined);

/** Ends the check before an action that changes the resource. */
export function endCheckForAction(turn: Turn, action: ExecutorAction): void {
  endCheck(turn, action.resource);
  if (INTERRUPTING.has(action.operation)) recordServiceDown(turn, action);
  followAddress(turn, action);
}

/** Records the arrival of an address in the checks that it follows, and deletes that record at its stop. */
function followAddress(turn: Turn, { resource, operation, parameters }: ExecutorAction): void {
  const { now } = turn.env;
  const followed = parameters[FOLLOWED_CHECK];
  if (followed === undefined && operation !== 'stop') return;

  for (const [checked, check] of turn.state.checks) {
    const arrives =
      followed !== undefined && getOptions(turn.state, check.action).checkAttribute === followed;
    if (arrives)
      setCheck(turn, checked, markUnsteady({ ...check, arrival: createArrival(resource, now) }, now));
    else if (check.arrival?.resource === resource) setCheck(turn, checked, { ...check, arrival: undefined });
  }
}

function markUnsteady(check: Check, now: Instant): Check {
  if (check.note?.state !== 'serves') return check;
  const { isUnsteady: _, ...note } = check.note;
  return { ...check, note: isUnsteady(check, now) ? { ...note, isUnsteady: true } : note };
}

export function endCheckWithoutMonitor(turn: Turn, resource: string): void {
  const operations = [...getQueue(turn.state, resource).recurring.values()];
  if (!operations.some(({ action }) => action.operation === 'monitor')) endCheck(turn, resource);
}

/** Begins, continues or ends the check after a run of the agent. Returns the outcome of the run, or the failure of `check-restart`. */
export function followRun(turn: Turn, { action, startedAt }: ActionRun, outcome: Outcome): Outcome {
  if (getOptions(turn.state, action).checkUrl === undefined) return outcome;

  const { resource, operation, timeout } = action;
  // Invariant 4: after a start, promotion, demotion, migration or reload, the service has the timeout of that action to warm up.
  if (STARTING.has(operation))
    setCheck(
      turn,
      resource,
      createCheck(turn, action, { countsFrom: addDuration(startedAt, timeout), startedAt: turn.env.now }),
    );

  // A monitor that has not run to its end, as at the move of a remote connection, has found nothing.
  const isFoundDown = operation === 'monitor' && outcome.status === EXECUTION.done && !isActive(outcome);
  if (isFoundDown) recordServiceDown(turn, action);

  // Invariant 1: any other action, or a less frequent monitor, causes no request.
  const monitor = findMonitor(turn.state, resource, action)?.action;
  if (monitor === undefined || formatRecurringKey(monitor) !== formatRecurringKey(action)) return outcome;
  // The failure of an inactive service is reported by its monitor, and needs no check.
  if (!isActive(outcome)) {
    endCheck(turn, resource);
    return outcome;
  }
  requestUrl(turn, monitor);

  // Invariant 7. The exit status names the role, so that the cluster demotes a primary before its stop.
  const exitReason = describeHang(turn, turn.state.checks.get(resource));
  if (exitReason === undefined) return outcome;
  const isPromoted =
    outcome.exitStatus === OCF.runningPromoted || outcome.exitStatus === OCF.degradedPromoted;
  const exitStatus = isPromoted ? OCF.failedPromoted : OCF.unknownError;
  return { status: EXECUTION.done, exitStatus, exitReason };
}

/** Returns the time of the last good outcome, if the service has not served since. Its monitor has succeeded for longer. */
export function findOutageStart(turn: Turn, resource: string): Instant | undefined {
  const check = turn.state.checks.get(resource);
  return check?.bad === undefined ? undefined : check.servedAt;
}

/** Applies changed options to the checks at once, because the next monitor may be an hour away. */
export function updateAllChecks(turn: Turn): void {
  dropObsoleteVerdicts(turn);

  for (const [resource, { action, url, address }] of turn.state.checks) {
    const { checkUrl, checkAddress } = getOptions(turn.state, action);
    if (checkUrl !== url || checkAddress !== address) endCheck(turn, resource);
  }

  for (const resource of turn.state.queues.keys()) {
    const { action, reported } = findMonitor(turn.state, resource) ?? {};
    if (action === undefined || reported === undefined || turn.state.checks.has(resource)) continue;
    if (isActive(reported)) requestUrl(turn, action);
  }
}

/** The reply of a remote node can be lost with a link that is opened again. */
const isLost = ({ sentAt, overdue, timeoutMs }: PendingRequest, now: Instant): boolean =>
  now - (overdue?.at ?? sentAt) >= Math.max(MIN_LOST_REQUEST_MS, 3 * timeoutMs);

function selectTimes({ state, env }: Turn, check: Check): Pick<PendingRequest, 'timeoutMs' | 'waitMs'> {
  const options = getOptions(state, check.action);
  const { checkTimeoutMs: timeoutMs = DEFAULT_CHECK_TIMEOUT, restartAfterMs = 0, checkAttribute } = options;
  const timeouts = checkAttribute === undefined ? 1 : TOLERATED_TIMEOUTS;
  // Only a request that waits for its answer can distinguish an overload from a hang.
  const overloadMs = isOverloaded(check, env.now) ? MAX_SILENCE : 0;
  return { timeoutMs, waitMs: Math.max(timeouts * timeoutMs, restartAfterMs, overloadMs) };
}

/** The time of the next request that follows no monitor. */
export function findRepeatDeadline(checks: ReadonlyMap<string, Check>): Instant | undefined {
  let first: Instant | undefined;
  for (const { repeatAt } of checks.values()) first = earliest(first, repeatAt);
  return first;
}

export function repeatDueRequests(turn: Turn): void {
  for (const { action, repeatAt } of turn.state.checks.values())
    if (repeatAt !== undefined && repeatAt <= turn.env.now) requestUrl(turn, action);
}

/** Sends the next request of the check, which begins here if the resource has none. */
function requestUrl(turn: Turn, monitor: ExecutorAction): void {
  const { now } = turn.env;
  const { resource, call } = monitor;
  // A check that no start has begun, as after a cleanup or a change of the URL, gets no time to warm up.
  const old =
    turn.state.checks.get(resource) ?? createCheck(turn, monitor, { countsFrom: now, startedAt: undefined });
  if (old === undefined) return;

  const check: Check = { ...old, action: monitor, note: old.note ?? { state: 'starting' } };
  // Requests would pile up at a slow service, so the next one follows the answer to the pending one.
  if (old.request !== undefined && !isLost(old.request, now)) {
    setCheck(turn, resource, { ...check, isDue: true });
    return;
  }

  const times = selectTimes(turn, check);
  const effect = takeEffectId(turn);
  const pending: PendingRequest = { effect, call, sentAt: now, overdue: undefined, ...times };
  setCheck(turn, resource, { ...check, request: pending, isDue: false, repeatAt: undefined });

  const { url, address } = check;
  const request = { url, ...(address !== undefined && { address }), ...times };
  turn.effects.push({ kind: 'request-url', effect, resource, request });
}

export interface Answered {
  readonly effect: EffectId;
  readonly resource: string;
  readonly answer: UrlAnswer;
}

/** Counts an outcome of the pending request. After the outcome `overdue`, that request continues to wait. */
export function handleAnswer(turn: Turn, { effect, resource, answer }: Answered): void {
  const old = turn.state.checks.get(resource);
  const request = old?.request;
  // The answer to a request of an ended check, or to a replaced one, may be about an earlier run of the service.
  if (old === undefined || request?.effect !== effect) return;

  const { now } = turn.env;
  const isOverdue = answer.kind === 'overdue';
  const overdue = { count: (request.overdue?.count ?? 0) + 1, at: now };
  // A late answer is not counted, because its request has counted as bad with each outcome `overdue`.
  const isLate = !isOverdue && request.overdue !== undefined;
  const counted: Check = {
    ...old,
    ...(!isLate && countOutcome(turn, old, request, answer)),
    request: isOverdue ? { ...request, overdue } : undefined,
    silence: extendSilence(turn, old, request, answer),
    arrival: followOverload(old, answer, now),
  };

  // A good answer within `TOLERATED_TIMEOUTS` times `check-timeout` keeps the verdict, because the overload would follow the address to
  // another node.
  const isTolerated = isLate && answer.kind === 'serves' && overdue.count <= TOLERATED_TIMEOUTS;
  const usualMissCount = isTolerated ? 0 : counted.missCount;
  const hasExpired = isLate && answer.kind === 'silent';
  const missCount = isOverloaded(counted, now)
    ? countMissUnderLoad(old, answer, { hasExpired })
    : usualMissCount;

  const awaitsFirstAnswer = !isOverdue && counted.startedAt !== undefined && counted.servedAt === undefined;
  const repeatAt = awaitsFirstAnswer ? addDuration(request.sentAt, WARM_UP_INTERVAL) : undefined;
  const check = markUnsteady({ ...counted, missCount, repeatAt }, now);
  setCheck(turn, resource, check);
  updateVerdict(turn, check);

  // Only a monitor can report the hang to the cluster, so it runs early, once for each hang.
  const beginsHang = describeHang(turn, old) === undefined && describeHang(turn, check) !== undefined;
  if (beginsHang) advanceMonitor(turn, resource);
  // After the end of a request, the next follows at once if a monitor has ended meanwhile, or if it could take back the verdict "no".
  else if (!isOverdue && (check.isDue || awaitsConfirmation(turn, check))) requestUrl(turn, check.action);
}

/** Returns the changes of a check for one good or bad outcome. */
function countOutcome(
  { env }: Turn,
  check: Check,
  { sentAt, call, overdue }: PendingRequest,
  answer: UrlAnswer,
): Partial<Check> {
  const { note, bad, goodCount, missCount, countsFrom } = check;
  if (answer.kind === 'serves')
    return {
      note: { state: 'serves', call, ...measureAbsence(check, 'serves', env.now) },
      bad: undefined,
      goodCount: goodCount + 1,
      missCount: 0,
      servedAt: env.now,
    };

  // This outcome is about the time since the request, or since its last outcome `overdue`.
  const waitsSince = overdue?.at ?? sentAt;
  // Invariant 4: many programs answer only some time after their start.
  const isWarmingUp = note?.state === 'starting' && waitsSince < countsFrom;
  if (isWarmingUp) return {};

  // The note changes only after several bad outcomes in a row, but it has the time of the first one.
  const since = bad?.since ?? Math.floor((waitsSince + env.clockOffset) / 1000);
  const count = (bad?.count ?? 0) + 1;
  const failure: CheckNote = {
    state: 'not-serving',
    reason: answer.text,
    since,
    ...measureAbsence(check, 'not-serving', env.now),
  };
  return {
    note: count < MAX_BAD_OUTCOMES ? note : failure,
    bad: { count, since },
    goodCount: 0,
    missCount: missCount + 1,
  };
}

/** Returns `awayMs` for a note with this state. The value changes only with the state, because each change is a write (invariant 5). */
function measureAbsence(
  { note, servedAt, startedAt, countsFrom }: Check,
  state: CheckNote['state'],
  now: Instant,
): Pick<CheckNote, 'awayMs'> {
  if (note?.state === state) return note.awayMs === undefined ? {} : { awayMs: note.awayMs };

  // The check of a running service has found no outage.
  if (state === 'serves' && note?.state === 'starting' && startedAt === undefined) return {};
  return { awayMs: Math.round(now - (servedAt ?? startedAt ?? countsFrom)) };
}

/** Returns for how long the service has given no answer. Any answer, also an error, ends the silence. */
function extendSilence(
  { env }: Turn,
  { silence }: Check,
  { sentAt, overdue, timeoutMs, waitMs }: PendingRequest,
  { kind, text }: UrlAnswer,
): Check['silence'] {
  if (kind !== 'silent' && kind !== 'overdue') return undefined;

  // A pause of this process can delay an outcome. The service has had only the time of the request.
  const givenMs = kind === 'overdue' ? ((overdue?.count ?? 0) + 1) * timeoutMs : waitMs;
  const since = silence?.since ?? sentAt;
  return { since, durationMs: Math.min(env.now, sentAt + givenMs) - since, text };
}

/** The exit reason, if `check-restart` fails the monitor. */
function describeHang({ state }: Turn, check: Check | undefined): string | undefined {
  // An application can answer 503 and then fall silent while it warms up. A restart would only repeat that.
  if (check?.silence === undefined || check.servedAt === undefined) return undefined;

  const { restartAfterMs } = getOptions(state, check.action);
  if (restartAfterMs === undefined || check.silence.durationMs < restartAfterMs) return undefined;
  return `silent for ${formatSeconds(restartAfterMs)} (check-restart): ${check.silence.text}`;
}

/** Runs the monitor now, so that it reports the hang. At its regular time the service might answer again, and escape the restart. */
function advanceMonitor(turn: Turn, resource: string): void {
  const monitor = findMonitor(turn.state, resource);
  if (monitor?.nextAt !== undefined)
    setRecurring(turn, resource, formatRecurringKey(monitor.action), { ...monitor, nextAt: turn.env.now });
}
