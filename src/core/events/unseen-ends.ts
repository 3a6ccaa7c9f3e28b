/** When all hosts are reset at once, no node is left to record a loss. Only the missing stops show the fault. */
import type { RecordedAbsence } from './absences.ts';
import type { ClusterEvent, EventOfKind } from './event.ts';
import { followLosses, type NodeLoss } from './node-losses.ts';

/** A primitive that ran on a node until the record has a new start of that node. */
export interface UnseenEnd {
  readonly resource: string;
  readonly join: ClusterEvent;
}

function followResult(places: Map<string, Set<string>>, event: EventOfKind<'result'>): void {
  const { resource, node, isAvailable, isAlone, operation } = event;
  if (isAvailable) places.set(resource, new Set(isAlone ? [] : places.get(resource)).add(node));
  else if (operation === 'stop') places.get(resource)?.delete(node);
}

/** The record has neither a stop of these primitives, nor an exit or a loss of their node. */
export function listSuspectedEnds(events: readonly ClusterEvent[]): readonly UnseenEnd[] {
  const ends: UnseenEnd[] = [];
  const places = new Map<string, Set<string>>();
  let losses: readonly NodeLoss[] = [];
  for (const event of events) {
    if (event.kind === 'result') followResult(places, event);
    else if (event.kind === 'left' || (event.kind === 'joined' && event.how === 'start')) {
      const isSeen = event.kind === 'left' || losses.some(({ node }) => node === event.node);
      for (const [resource, nodes] of places)
        if (nodes.delete(event.node) && !isSeen) ends.push({ resource, join: event });
    }
    losses = followLosses(losses, event);
  }
  return ends;
}

/** In the incident of the join, the cluster has had to start the primitive, or has left it down. */
export const isProvenEnd = (
  { resource }: UnseenEnd,
  events: readonly ClusterEvent[],
  absences: readonly RecordedAbsence[],
): boolean =>
  absences.some(absence => absence.hasUnknownBegin && absence.resource === resource) ||
  events
    .filter(event => event.kind === 'settled')
    .findLast(({ hasQuorum }) => hasQuorum)
    ?.troubled?.includes(resource) === true;
