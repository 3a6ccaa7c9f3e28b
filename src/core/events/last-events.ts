/** Facts about a service that is down, which the event history has and the scheduler lacks. */
import { type ClusterEvent, type EventOfKind, listSubjects } from './event.ts';
import { isCause } from './incidents.ts';

/** By an administrator, to one of these objects. */
export const findLastChange = (events: readonly ClusterEvent[], ids: ReadonlySet<string>) =>
  events.findLast(
    (event): event is EventOfKind<'configuration'> =>
      event.kind === 'configuration' && isCause(event) && listSubjects(event).some(id => ids.has(id)),
  );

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
