/**
 * The events of `self-heal`. A week of attempts must not fill the record, so it has the begin and the end of an outage, and of an
 * attempt only what changes a service. The log has a line for each attempt.
 */

import { findAttempt, hasOpenStopAt, isStopRepeated, readHealingNotes } from '../../cib/healing-notes.ts';
import { getHoldKind, getUnmetRequest, leavesPlace, type Retry } from '../../cib/retry-note.ts';
import type { ClusterEvent, Decision, EventOfKind, FactOfKind } from '../../events/event.ts';
import type { XmlElement } from '../../xml/element.ts';
import { listKnownEvents, observeFact, type Turn } from './state.ts';

const nameOutage = ({ id, since }: Retry): string => `${id} ${since}`;

/** Compares the notes of `self-heal` before and after a change of the CIB. */
export function observeRetries(turn: Turn, before: XmlElement, after: XmlElement): void {
  const earlier = new Map(readHealingNotes(before).retries.map(retry => [nameOutage(retry), retry]));
  for (const retry of readHealingNotes(after).retries) {
    const outage = nameOutage(retry);
    const old = earlier.get(outage);
    if (old !== undefined) logProgress(turn, old, retry);

    // Only the begin of an outage, the brake, its release and the recovery are events.
    const state = summarize(retry);
    if (old !== undefined && summarize(old) === state) continue;

    const { id: resource, attempts } = retry;

    // A recovered note no longer has the request, so that comes from the note of the attempt.
    const isRequested = state === 'recovered' && old?.state === 'trying' && old.isRequested;
    observeFact(turn, `${outage} ${attempts} ${state}`, {
      kind: 'healing',
      resource,
      state,
      attempts,
      outage,
      ...(isRequested && { isRequested }),
    });
  }
}

/** Logs a new attempt, and a new reason why a request has led to no start. */
function logProgress({ effects }: Turn, old: Retry, retry: Retry): void {
  if (retry.attempts > old.attempts)
    effects.push({
      kind: 'log',
      level: 'notice',
      text: `${retry.id} is tried again (attempt ${retry.attempts})`,
    });

  const text = describeRequest(retry);
  if (text !== undefined && text !== describeRequest(old))
    effects.push({ kind: 'log', level: 'warning', text });
}

function describeRequest(retry: Retry): string | undefined {
  const unmet = getUnmetRequest(retry);
  return unmet && `the request to retry ${retry.id} ${unmet.isKept ? 'waits' : 'has ended'}: ${unmet.reason}`;
}

function summarize(retry: Retry): EventOfKind<'healing'>['state'] {
  if (retry.state === 'recovered') return retry.state;
  return getHoldKind(retry) === 'braked' ? 'braked' : 'down';
}

type Result = FactOfKind<'result'>;

/** Marks the result of an attempt. Returns `undefined` for one that only repeats the known failure. */
export function markAttempt(turn: Turn, cib: XmlElement, result: Result): Result | undefined {
  // The DC repeats the failed stop of an attempt until it succeeds, and the record has its first failure.
  if (result.outcome === 'failed' && isStopRepeated(cib, result)) return undefined;
  const retry = findAttempt(cib, result);
  if (retry === undefined) return result;

  const { resource, node, operation, outcome } = result;
  // The first failure of the stop is news: the resource is blocked now.
  if (operation === 'stop' && outcome === 'failed') return result;

  const [outage, attempt] = [nameOutage(retry), retry.attempts];
  const isEarlierResult = (event: ClusterEvent): boolean =>
    event.kind === 'result' &&
    event.outage === outage &&
    event.attempt === attempt &&
    event.resource === resource &&
    event.node === node;

  // An attempt that fails leaves the service as it was, and so does the stop after that failure. The stop of an address that moves with
  // the attempt (`leavesPlace`) is a change. And after a recorded result, the record also needs those that undo it.
  const isNews =
    (outcome !== 'failed' && (operation !== 'stop' || leavesPlace(retry, result))) ||
    listKnownEvents(turn).some(isEarlierResult);
  return isNews ? { ...result, outage, attempt } : undefined;
}

/** Leaves out the decisions of attempts and of repeated stops, which are the same each time. An attempt hides no `block`: that is news. */
export function omitAttempts(
  cib: XmlElement | undefined,
  decisions: readonly Decision[],
): readonly Decision[] {
  return decisions.flatMap(decision => {
    const node = decision.from ?? decision.to ?? '';
    const subjects = decision.subjects.filter(
      resource =>
        !hasOpenStopAt(cib, { resource, node }) &&
        (decision.action === 'block' || findAttempt(cib, { resource, node }) === undefined),
    );
    if (subjects.length === decision.subjects.length) return decision;
    return subjects.length === 0 ? [] : { ...decision, subjects };
  });
}

/** The names of the outages that have not ended. A fence device or a replica has no downtime, but its incident lasts as long as its outage. */
export const listOpenOutages = (
  cib: XmlElement | undefined,
  isOver?: (retry: Retry) => boolean,
): readonly string[] =>
  readHealingNotes(cib).retries.flatMap(retry =>
    retry.state === 'recovered' || isOver?.(retry) ? [] : nameOutage(retry),
  );
