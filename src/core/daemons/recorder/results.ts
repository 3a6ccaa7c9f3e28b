/** Events for the results in the CIB. Probes and monitors with the expected result have none. */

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

/** After its arrival, a node writes the results that it has collected meanwhile. */
const JOIN_TIME_MS = 30_000;

interface Result {
  readonly cib: XmlElement;
  readonly node: string;
  /** The element `lrm_resource`. */
  readonly history: XmlElement;
  readonly record: OperationRecord;
  readonly operation: string;
  readonly outcome: 'ok' | 'failed' | 'active';
}

const identify = ({ transitionMagic, call, lastChange }: OperationRecord): string =>
  `${transitionMagic} ${call} ${lastChange}`;

export function observeResults(
  turn: Turn,
  cib: XmlElement,
  oldState: XmlElement | undefined,
  state: XmlElement,
): void {
  const node = nameOf(state);
  for (const [oldHistory, history] of listChangedChildren(
    findHistoryElement(oldState),
    findHistoryElement(state),
  )) {
    if (history === undefined) continue;
    const oldRecords = oldHistory === undefined ? [] : readOperationRecords(oldHistory);
    const records = history.children.flatMap(xml =>
      oldHistory?.children.includes(xml) ? [] : new OperationRecord(xml),
    );
    const known: string[] = [];
    for (const record of records.sort((left, right) => left.call - right.call)) {
      const outcome = judgeResult(record, oldRecords);
      if (outcome === undefined) continue;
      const identity = identify(record);
      if (known.includes(identity) || oldRecords.some(old => identify(old) === identity)) continue;
      known.push(identity);
      const operation = nameOperation(record, oldRecords);
      observeResult(turn, { cib, node, history, record, operation, outcome });
    }
  }
}

/** The CIB has the result of a reload as that of a start. Only its pending record has the real operation. */
function nameOperation(record: OperationRecord, oldRecords: readonly OperationRecord[]): string {
  if (isProbe(record)) return 'probe';
  const request = oldRecords.find(old => isPending(old) && old.transitionKey === record.transitionKey);
  return isReload(request?.operation ?? '') ? 'reload' : (record.operation ?? '');
}

function judgeResult(
  record: OperationRecord,
  oldRecords: readonly OperationRecord[],
): Result['outcome'] | undefined {
  if (isPending(record) || record.executionStatus === EXECUTION.cancelled) return undefined;
  if (isProbe(record)) {
    if (findProbedRole(record) !== undefined) return 'active';
    return record.executionStatus === EXECUTION.done && record.exitStatus === OCF.notRunning
      ? undefined
      : 'failed';
  }
  if (isFailure(record)) return 'failed';
  if (!isRecurring(record)) return 'ok';
  return oldRecords.some(old => old.call === record.call && isFailure(old)) ? 'active' : undefined;
}

function observeResult(turn: Turn, result: Result): void {
  const { node, history, record, operation, outcome } = result;
  const { executionStatus, exitStatus, exitReason, errorLine, executionTime: durationMs = 0 } = record;
  const subject = { resource: idOf(history) ?? '', operation, node };
  const time = findEndTime(turn, result);
  // A stop that has succeeded can have waited for a process, or have had a command that failed.
  const needsReason = outcome === 'failed' || operation === 'stop';
  const relapseOf = outcome === 'failed' && isRecurring(record) ? findRelapse(result, time) : undefined;
  const isCutOff = turn.state.decided
    .get(subject.resource)
    ?.some(({ decision }) => decision.isCutOff && decision.from === node);
  const fact = {
    ...({ kind: 'result', ...subject, outcome, executionStatus, exitStatus, durationMs } as const),
    ...(exitReason && needsReason ? { exitReason: toPrintableLine(exitReason) } : {}),
    ...(errorLine && outcome === 'failed' && { errorLine: toPrintableLine(errorLine) }),
    ...(isCutOff && { isCutOff }),
    ...(relapseOf && { relapseOf }),
    ...(isService(history) && operation !== 'reload' && judgeService(result, time)),
  };
  const marked = markAttempt(turn, result.cib, fact);
  if (marked !== undefined)
    observeFact(turn, `${node} ${subject.resource} ${identify(record)}`, marked, time);
  else if (outcome === 'failed')
    turn.effects.push({ kind: 'log', level: 'notice', text: describeResult(fact) });
  const { outputs } = turn.state;
  const output =
    outcome === 'failed' && outputs.find(({ transitionKey }) => transitionKey === record.transitionKey);
  if (!output) return;
  updateState(turn, { outputs: outputs.filter(other => other !== output) });
  if (marked === fact) reportFact(turn, { kind: 'output', ...subject, lines: output.lines });
}

/**
 * A record has whole seconds of another clock. Its arrival is more exact, unless its node was away, or Corosync has held all
 * messages for a new membership.
 */
function findEndTime(turn: Turn, { node, record }: Result): Instant {
  const { arrivals, membership, membershipAt = 0, lastSeen, goneNodes } = turn.state;
  if (record.lastChange === undefined) return hostNow(turn.env);
  const latestEnd = (record.lastChange + 1) * 1000 + (isRecurring(record) ? 0 : (record.executionTime ?? 0));
  const delay = hostNow(turn.env) - latestEnd;
  const [memberTime, ringTime] = [turn.env.now - (arrivals.get(node) ?? 0), turn.env.now - membershipAt];
  const wasAway = memberTime < JOIN_TIME_MS && delay > memberTime;
  const detectionTime = membership?.detectionTime ?? 0;
  // After the fencing of a member, held messages can precede the membership without it.
  const isFencingMember = [...lastSeen.keys()].some(
    name => !goneNodes.has(name) || membership?.members.some(member => member.name === name),
  );
  const wasHeld =
    (isFencingMember && delay > 0 && delay < detectionTime) ||
    (ringTime < RELEASE_TIME_MS && delay > ringTime && delay < ringTime + detectionTime);
  return wasAway || wasHeld ? instant(latestEnd) : hostNow(turn.env);
}

/** A monitor runs again one interval after its end. Before its first run, the last proof was the start or the probe. */
function findLastSuccess({ history, record }: Result, time: Instant): Instant {
  const { call, interval, executionTime = 0, queueTime = 0, hintAge } = record;
  if (hintAge !== undefined) return instant(Math.floor(time - hintAge));
  if (interval === 0) return instant(Math.floor(time - executionTime));
  const records = readOperationRecords(history);
  const hasSucceeded = records.some(other => other.call === call && !isPending(other) && !isFailure(other));
  const proof = hasSucceeded ? undefined : records.find(other => !isRecurring(other) && !isFailure(other));
  const age =
    ((record.lastChange ?? 0) - (proof?.lastChange ?? Number.POSITIVE_INFINITY)) * 1000 -
    (proof?.executionTime ?? 0);
  return instant(Math.floor(time - Math.max(executionTime + queueTime + interval, age)));
}

function judgeService(result: Result, time: Instant) {
  const { cib, node, history, record, outcome } = result;
  const resource = idOf(history) ?? '';
  const needsPromotion = isPromotable(cib, resource);
  const { operation = '', expectedExitStatus } = record;
  const isAvailable =
    outcome === 'active'
      ? !needsPromotion || findProbedRole(record) === 'promoted'
      : outcome === 'ok' && (needsPromotion ? /^promote$/ : /^(?:start|migrate_from)$/).test(operation);
  if (isAvailable) {
    const isAlone = !isCloned(cib, resource) || !isProvidedElsewhere(cib, resource, [node]);
    return { isAvailable, ...(isAlone && { isAlone }) };
  }
  const hasFailed =
    outcome === 'failed' && operation === 'monitor' && (!isProbe(record) || expectedExitStatus === OCF.ok);
  const hasEnded = needsPromotion
    ? operation === 'demote' || (hasFailed && expectedExitStatus === OCF.runningPromoted)
    : operation === 'stop' || operation === 'migrate_from' || hasFailed;
  if (!hasEnded || isProvidedElsewhere(cib, resource, [node])) return {};
  return {
    awaySince: findLastSuccess(result, time),
    ...(record.hintAge !== undefined && { isHinted: true }),
  };
}
