/** Facts about a service that is down, which the event history has and the scheduler lacks. */

import type { RecordedAbsence } from './absences.ts';
import { type ClusterEvent, type EventOfKind, listSubjects } from './event.ts';
import { isCause, listRecordedIncidents } from './incidents.ts';

export interface Downtime extends RecordedAbsence {
  /** The `order` of the first event of its incident. The service has run after each earlier change. */
  readonly firstOrder: number;
}

/** The downtimes that have not ended. */
export const listDowntimes = (events: readonly ClusterEvent[]): readonly Downtime[] =>
  listRecordedIncidents(events).flatMap(({ absences, events: [first] }) =>
    absences.flatMap(absence =>
      absence.to === undefined ? { ...absence, firstOrder: first?.order ?? 0 } : [],
    ),
  );

/** A fence device has no downtime, so its last start counts. */
function findFirstSuspect(events: readonly ClusterEvent[], ids: ReadonlySet<string>): number {
  const orders = listDowntimes(events).flatMap(({ resource, firstOrder }) =>
    ids.has(resource) ? firstOrder : [],
  );
  if (orders.length > 0) return Math.min(...orders);
  const [id] = ids;
  return (
    events.findLast(
      event =>
        event.kind === 'result' &&
        event.resource === id &&
        event.operation === 'start' &&
        event.outcome === 'ok',
    )?.order ?? 0
  );
}

/** By an administrator, to one of these objects, unless the service has run since. The first id is that of the service. */
export function findLastChange(
  events: readonly ClusterEvent[],
  ids: ReadonlySet<string>,
): ClusterEvent | undefined {
  const change = events.findLast(
    event => event.kind === 'configuration' && isCause(event) && listSubjects(event).some(id => ids.has(id)),
  );
  return change !== undefined && change.order >= findFirstSuspect(events, ids) ? change : undefined;
}

/** The output of the last failed agent of these resources, unless that resource has started since. */
export function findLastOutput(
  events: readonly ClusterEvent[],
  ids: ReadonlySet<string>,
): EventOfKind<'output'> | undefined {
  const position = events.findLastIndex(event => event.kind === 'output' && ids.has(event.resource));
  const output = events[position];
  if (output?.kind !== 'output') return undefined;
  const isReturn = (event: ClusterEvent): boolean =>
    event.kind === 'result' && event.resource === output.resource && event.isAvailable === true;
  return events.slice(position).some(isReturn) ? undefined : output;
}

/** The last fencing or unfencing of each of these nodes, if it has failed. */
export const listFailedFencings = (
  events: readonly ClusterEvent[],
  nodes: readonly string[],
): readonly ClusterEvent[] =>
  nodes.flatMap(node => {
    const last = events.findLast(event => event.kind === 'fencing' && event.node === node);
    return last?.kind === 'fencing' && last.failure !== undefined ? last : [];
  });
