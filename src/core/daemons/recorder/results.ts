/**
 * Events for the results in the CIB. A probe that finds its resource stopped has none. Nor has a good monitor, except after its failure.
 *
 * A *recurring* operation is a monitor with an interval.
 */

import { type Instant, instant } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { describeResult } from '../../events/sentences.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import { isReload } from '../../operation-history/format-record.ts';
import { findHistoryElement } from '../../operation-history/node-history.ts';
import {
  isFailure,
  isPending,
  isProbe,
  isRecurring,
  OperationRecord,
  readOperationRecords,
} from '../../operation-history/operation-record.ts';
import { idOf, type XmlElement } from '../../xml/element.ts';
import { hostNow } from '../host-clock.ts';
import { listChangedChildren } from './changed-children.ts';
import { isChecked, listServingCopies, observeCheck } from './checks.ts';
import { RELEASE_TIME_MS } from './nodes.ts';
import { markAttempt } from './retries.ts';
import { findRelapse } from './service-states.ts';
import {
  findProbedRole,
  isCloned,
  isPromotable,
  isProvidedElsewhere,
  isService,
  nameOf,
} from './services.ts';
import { observeFact, reportFact, type Turn, toPrintableLine } from './state.ts';

/** Within this time after its arrival, a node writes the results that it has collected meanwhile. */
const JOIN_TIME_MS = 30_000;

interface Result {
  readonly cib: XmlElement;
  readonly node: string;
  /** The element `lrm_resource`. */
  readonly history: XmlElement;
  readonly record: OperationRecord;
  readonly operation: string;
  /** `active`: a probe has found the resource, or a failed monitor succeeds again. */
  readonly outcome: 'ok' | 'failed' | 'active';
}

const identify = ({ transitionMagic, call, lastChange }: OperationRecord): string =>
  `${transitionMagic} ${call} ${lastChange}`;

/** Records the results that a change of one `node_state` has added. */
export function observeResults(
  turn: Turn,
  cib: XmlElement,
  oldState: XmlElement | undefined,
  state: XmlElement,
): void {
  const node = nameOf(state);
  const changedHistories = listChangedChildren(findHistoryElement(oldState), findHistoryElement(state));
  for (const [oldHistory, history] of changedHistories) {
    // A deleted history has no result.
    if (history !== undefined) observeHistory(turn, { cib, node, history }, oldHistory);
    observeCheck(turn, cib, node, [oldHistory, history]);
  }
}

function observeHistory(
  turn: Turn,
  { cib, node, history }: Pick<Result, 'cib' | 'node' | 'history'>,
  oldHistory: XmlElement | undefined,
): void {
  const oldRecords = oldHistory === undefined ? [] : readOperationRecords(oldHistory);
  const newRecords = history.children.flatMap(xml =>
    oldHistory?.children.includes(xml) ? [] : new OperationRecord(xml),
  );
  const observed: string[] = [];
  for (const record of newRecords.sort((left, right) => left.call - right.call)) {
    const outcome = judgeResult(record, oldRecords);
    if (outcome === undefined) continue;

    // A failure has a second record as the last failure, and a node that joins writes its old results again.
    const identity = identify(record);
    if (observed.includes(identity) || oldRecords.some(old => identify(old) === identity)) continue;
    observed.push(identity);

    const operation = nameOperation(record, oldRecords);
    observeResult(turn, { cib, node, history, record, operation, outcome });
  }
}

/** The CIB has the result of a reload as that of a start. Only its pending record has the real operation. */
function nameOperation(record: OperationRecord, oldRecords: readonly OperationRecord[]): string {
  if (isProbe(record)) return 'probe';
  const request = oldRecords.find(old => isPending(old) && old.transitionKey === record.transitionKey);
  return isReload(request?.operation ?? '') ? 'reload' : (record.operation ?? '');
}

/** The outcome of a record, or `undefined` if it is no event. */
function judgeResult(
  record: OperationRecord,
  oldRecords: readonly OperationRecord[],
): Result['outcome'] | undefined {
  if (isPending(record) || record.executionStatus === EXECUTION.cancelled) return undefined;

  if (isProbe(record)) {
    if (findProbedRole(record) !== undefined) return 'active';
    const isStopped = record.executionStatus === EXECUTION.done && record.exitStatus === OCF.notRunning;
    return isStopped ? undefined : 'failed';
  }

  if (isFailure(record)) return 'failed';
  if (!isRecurring(record)) return 'ok';

  // A good monitor is an event only after its own failure.
  return oldRecords.some(old => old.call === record.call && isFailure(old)) ? 'active' : undefined;
}

/** Records one result, and after a failure the output of its agent. */
function observeResult(turn: Turn, result: Result): void {
  const { node, history, record, operation, outcome } = result;
  const { executionStatus, exitStatus, exitReason, errorLine, executionTime: durationMs = 0 } = record;
  const subject = { resource: idOf(history) ?? '', operation, node };
  const time = findEndTime(turn, result);

  // A stop that has succeeded can have waited for a process, or have had a command that failed.
  const needsReason = outcome === 'failed' || operation === 'stop';

  // A relapse is a crash soon after the recovery from an earlier failure. It continues the incident of that failure.
  const relapseOf = outcome === 'failed' && isRecurring(record) ? findRelapse(result, time) : undefined;

  // The DC takes the resource from a node that has lost a carrier or a gateway, so clients may have missed it before this result.
  const isCutOff = turn.state.decided
    .get(subject.resource)
    ?.some(({ decision }) => decision.isCutOff && decision.from === node);
  const fact = {
    kind: 'result' as const,
    ...subject,
    outcome,
    executionStatus,
    exitStatus,
    durationMs,
    ...(exitReason && needsReason ? { exitReason: toPrintableLine(exitReason) } : {}),
    ...(errorLine && outcome === 'failed' && { errorLine: toPrintableLine(errorLine) }),
    ...(isCutOff && { isCutOff }),
    ...(relapseOf && { relapseOf }),
    // Only a service has a downtime. A reload is recorded as a start, but ends none.
    ...(isService(result.cib, history) && operation !== 'reload' && judgeService(result, time)),
  };

  // The repeated failure of an attempt of `self-heal` is no event, and gets only a line in the log.
  const marked = markAttempt(turn, result.cib, fact);
  if (marked !== undefined)
    observeFact(turn, `${node} ${subject.resource} ${identify(record)}`, marked, time);
  else if (outcome === 'failed')
    turn.effects.push({ kind: 'log', level: 'notice', text: describeResult(fact) });
  if (outcome !== 'failed') return;

  // Only the node that has run the agent has its output. That of an attempt is dropped.
  const lines = takeOutput(turn, record);
  const isOfAttempt = marked !== fact;
  if (lines !== undefined && !isOfAttempt) reportFact(turn, { kind: 'output', ...subject, lines });
}

/** Removes the output of a failed agent from the state, and returns it. */
function takeOutput(turn: Turn, record: OperationRecord): readonly string[] | undefined {
  const { outputs } = turn.state;
  const output = outputs.find(({ transitionKey }) => transitionKey === record.transitionKey);
  if (output !== undefined) updateState(turn, { outputs: outputs.filter(other => other !== output) });
  return output?.lines;
}

/**
 * When an operation has ended. Its record has whole seconds of another clock, so the time of its arrival is usually more exact.
 * The time of the record counts only if the result is known to have waited.
 */
function findEndTime(turn: Turn, { node, record }: Result): Instant {
  const { arrivals, membership, membershipAt = 0, lastSeen, goneNodes } = turn.state;
  const arrivalTime = hostNow(turn.env);
  if (record.lastChange === undefined) return arrivalTime;

  // `lastChange` is rounded down to seconds. It is the end of a recurring operation's run, but the begin of any other operation.
  const latestEnd = (record.lastChange + 1) * 1000 + (isRecurring(record) ? 0 : (record.executionTime ?? 0));
  const delay = arrivalTime - latestEnd;

  // The node has just arrived, and the operation has ended before that. After its join, its time in `arrivals` is 0.
  const peerAge = turn.env.now - (arrivals.get(node) ?? 0);
  const wasAway = peerAge < JOIN_TIME_MS && delay > peerAge;

  // While a member is silent, Corosync holds all messages for up to the detection time. It releases them with the new membership.
  // That cannot explain a longer delay, which so counts as a difference of the clocks.
  const detectionTime = membership?.detectionTime ?? 0;
  const membershipAge = turn.env.now - membershipAt;
  const wasHeldForMembership =
    membershipAge < RELEASE_TIME_MS && delay > membershipAge && delay < membershipAge + detectionTime;

  // After the fencing of a member, the held messages can also precede the membership without it.
  // `lastSeen` has the lost nodes and the targets of fencings. A target is not gone before its result, and can still be a member after it.
  const isFencingMember = [...lastSeen.keys()].some(
    name => !goneNodes.has(name) || membership?.members.some(member => member.name === name),
  );
  const wasHeldForFencing = isFencingMember && delay > 0 && delay < detectionTime;

  return wasAway || wasHeldForMembership || wasHeldForFencing ? instant(latestEnd) : arrivalTime;
}

/** The last time at which the service is known to have worked, before the result that has ended it at `time`. */
function findLastSuccess({ history, record }: Result, time: Instant): Instant {
  const { call, interval, executionTime = 0, queueTime = 0, hintAge } = record;

  // The executor has noticed the end of a process, or of another part of the service.
  if (hintAge !== undefined) return instant(Math.floor(time - hintAge));

  // A stop or a demotion ends the service at its begin. A failed probe or migration is dated in the same way.
  if (interval === 0) return instant(Math.floor(time - executionTime));

  // A monitor runs again one interval after its end. If its first run has failed, the last proof was the start or the probe.
  const sinceLastRun = executionTime + queueTime + interval;
  const records = readOperationRecords(history);
  const hasSucceeded = records.some(other => other.call === call && !isPending(other) && !isFailure(other));
  const proof = hasSucceeded ? undefined : records.find(other => !isRecurring(other) && !isFailure(other));
  if (proof?.lastChange === undefined) return instant(Math.floor(time - sinceLastRun));

  const sinceProof = ((record.lastChange ?? 0) - proof.lastChange) * 1000 - (proof.executionTime ?? 0);
  return instant(Math.floor(time - Math.max(sinceLastRun, sinceProof)));
}

/** The fields of a result that begins or ends the downtime of its service. A promotable clone serves only in the promoted role. */
function judgeService(result: Result, time: Instant) {
  const { cib, node, history, record, outcome } = result;
  const resource = idOf(history) ?? '';
  const needsPromotion = isPromotable(cib, resource);
  const { operation = '', expectedExitStatus } = record;

  const copies = listServingCopies(cib, resource);
  const servedBy = copies.length > 0 && { servedBy: copies };

  const isFoundServing = outcome === 'active' && (!needsPromotion || findProbedRole(record) === 'promoted');
  const beginsService = needsPromotion
    ? operation === 'promote'
    : operation === 'start' || operation === 'migrate_from';
  const isAvailable = isFoundServing || (outcome === 'ok' && beginsService);
  if (isAvailable) {
    // A resource that is no clone has only this copy, so the histories of the other nodes are not read.
    const isAlone = !isCloned(cib, resource) || !isProvidedElsewhere(cib, resource, [node]);
    const awaitsAnswer = outcome === 'ok' && isChecked(cib, resource);
    return { isAvailable, ...(isAlone && { isAlone }), ...(awaitsAnswer && { awaitsAnswer }), ...servedBy };
  }

  // A failed probe ends nothing, unless the resource was expected to run and is not promotable.
  const hasFailed =
    outcome === 'failed' && operation === 'monitor' && (!isProbe(record) || expectedExitStatus === OCF.ok);
  // A stop or a demotion counts also if it has failed.
  // A good `migrate_from` was handled above. After a failed one, the source no longer has the service either.
  const hasEnded = needsPromotion
    ? operation === 'demote' || (hasFailed && expectedExitStatus === OCF.runningPromoted)
    : operation === 'stop' || operation === 'migrate_from' || hasFailed;

  // The end of one copy is no downtime while another node provides the service.
  if (!hasEnded || isProvidedElsewhere(cib, resource, [node])) return {};

  return {
    awaySince: findLastSuccess(result, time),
    ...(record.hintAge !== undefined && { isHinted: true }),
    ...servedBy,
  };
}
