/** When all hosts are reset at once, no node is left to record a loss. Only the missing stops show the fault. */
import { memoize } from '../base/memoize.ts';
import type { RecordedAbsence } from './absences.ts';
import type { ClusterEvent, EventOfKind } from './event.ts';
import { followLosses, type NodeLoss } from './node-losses.ts';

/** A primitive that ran on a node until the record has a new start of that node. */
export interface UnseenEnd {
  readonly resource: string;
  /** The join, or the later gain of the quorum. */
  readonly join: ClusterEvent;
}

function followResult(places: Map<string, Set<string>>, event: EventOfKind<'result'>): void {
  const { resource, node, isAvailable, isAlone, operation, awaySince } = event;
  if (isAvailable) places.set(resource, new Set(isAlone ? [] : places.get(resource)).add(node));
  else if (operation === 'stop' || operation === 'demote' || awaySince !== undefined)
    places.get(resource)?.delete(node);
}

/** A node can exit before its last events are stored, so the request counts already. */
const isShutdown = (event: EventOfKind<'attribute'>): boolean =>
  event.name === 'shutdown' && Number(event.value) > 0;

/** The record has neither an end of these primitives, nor a shutdown or a loss of their node. */
export function listSuspectedEnds(events: readonly ClusterEvent[]): readonly UnseenEnd[] {
  const ends: UnseenEnd[] = [];
  const places = new Map<string, Set<string>>();
  let losses: readonly NodeLoss[] = [];
  for (const event of events) {
    if (event.kind === 'result') followResult(places, event);
    else if (event.kind === 'attribute' && isShutdown(event))
      for (const nodes of places.values()) nodes.delete(event.node);
    else if (event.kind === 'left' || (event.kind === 'joined' && event.how === 'start')) {
      const isSeen = event.kind === 'left' || losses.some(({ node }) => node === event.node);
      for (const [resource, nodes] of places)
        if (nodes.delete(event.node) && !isSeen) ends.push({ resource, join: event });
    }
    losses = followLosses(losses, event);
  }
  return ends;
}

/** A node that has settled without quorum starts nothing, so the proof is in the incident that brings the quorum. */
export function deferToQuorum(end: UnseenEnd, events: readonly ClusterEvent[]): UnseenEnd {
  let hasWaited = false;
  for (const event of events.slice(events.indexOf(end.join))) {
    if (event.kind === 'result' && event.resource === end.resource) break;
    if (event.kind !== 'quorum' && event.kind !== 'settled') continue;
    if (event.hasQuorum) return hasWaited && event.kind === 'quorum' ? { ...end, join: event } : end;
    hasWaited ||= event.kind === 'settled';
  }
  return end;
}

export const listSettledWithQuorum = memoize((events: readonly ClusterEvent[]) =>
  events.filter(event => event.kind === 'settled').filter(({ hasQuorum }) => hasQuorum),
);

/** In the incident of the join, no probe has found the primitive, and the cluster has had to start it, or has left it down. */
export function isProvenEnd(
  { resource, join }: UnseenEnd,
  events: readonly ClusterEvent[],
  absences: readonly RecordedAbsence[],
): boolean {
  const later = events.slice(events.indexOf(join));
  const first = later
    .filter(event => event.kind === 'result')
    .find(event => event.resource === resource && event.isAvailable);
  if (first?.outcome === 'active') return false;
  const last = listSettledWithQuorum(later).at(-1);
  return (
    absences.some(absence => absence.hasUnknownBegin && absence.resource === resource) ||
    last?.down?.includes(resource) === true
  );
}
