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

export function observeRetries(turn: Turn, before: XmlElement, after: XmlElement): void {
  const earlier = new Map(readHealingNotes(before).retries.map(retry => [nameOutage(retry), retry]));
  for (const retry of readHealingNotes(after).retries) {
    const [outage, { id: resource, attempts }] = [nameOutage(retry), retry];
    const old = earlier.get(outage);
    if (old !== undefined && attempts > old.attempts)
      turn.effects.push({
        kind: 'log',
        level: 'notice',
        text: `${resource} is tried again (attempt ${attempts})`,
      });
    const text = describeRequest(retry);
    if (old !== undefined && text !== undefined && text !== describeRequest(old))
      turn.effects.push({ kind: 'log', level: 'warning', text });
    const state = summarize(retry);
    if (state !== (old && summarize(old)))
      observeFact(turn, `${outage} ${attempts} ${state}`, {
        kind: 'healing',
        resource,
        state,
        attempts,
        outage,
        ...(state === 'recovered' && old?.state === 'trying' && old.isRequested && { isRequested: true }),
      });
  }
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
  if (result.outcome === 'failed' && isStopRepeated(cib, result)) return undefined;
  const retry = findAttempt(cib, result);
  if (retry === undefined) return result;
  const { resource, node, operation, outcome } = result;
  // The resource is blocked now.
  if (operation === 'stop' && outcome === 'failed') return result;
  const [outage, attempt] = [nameOutage(retry), retry.attempts];
  const isEarlierResult = (event: ClusterEvent): boolean =>
    event.kind === 'result' &&
    event.outage === outage &&
    event.attempt === attempt &&
    event.resource === resource &&
    event.node === node;
  const isNews =
    (outcome !== 'failed' && (operation !== 'stop' || leavesPlace(retry, result))) ||
    listKnownEvents(turn).some(isEarlierResult);
  return isNews ? { ...result, outage, attempt } : undefined;
}

/** The decisions of an attempt are the same each time. */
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

/** A fence device or a replica has no downtime, but its incident lasts as long as its outage. */
export const listOpenOutages = (
  cib: XmlElement | undefined,
  isOver?: (retry: Retry) => boolean,
): readonly string[] =>
  readHealingNotes(cib).retries.flatMap(retry =>
    retry.state === 'recovered' || isOver?.(retry) ? [] : nameOutage(retry),
  );
