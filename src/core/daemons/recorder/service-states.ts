/** The states of services for the recorder. It cannot afford to read the whole status, so it takes them from the notes of the DC. */

import { memoize } from '../../base/memoize.ts';
import type { Retry } from '../../cib/retry-note.ts';
import { sectionOf } from '../../cib/sections.ts';
import { findBrokenProbation, identifyRun, readServiceNotes } from '../../cib/service-notes.ts';
import { listAllAbsences } from '../../events/absences.ts';
import type { ClusterEvent } from '../../events/event.ts';
import { listPrimitives } from '../../events/trouble.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import {
  concernsPrimary,
  isPending,
  type OperationRecord,
  readOperationRecords,
} from '../../operation-history/operation-record.ts';
import { idOf, walk, type XmlElement } from '../../xml/element.ts';
import { listOpenOutages } from './retries.ts';
import { findLastAction, getBundleId, isCloned, isProvidedElsewhere } from './services.ts';
import type { Turn } from './state.ts';

const indexServices = memoize(
  ({ children }: XmlElement) =>
    new Map(
      children.flatMap(top =>
        [...walk(top)].flatMap(part => (part.name === 'primitive' ? [[idOf(part), idOf(top)] as const] : [])),
      ),
    ),
);

const findService = (cib: XmlElement, resource: string): string =>
  indexServices(sectionOf(cib, 'resources') ?? cib).get(stripInstanceNumber(resource)) ??
  getBundleId(resource);

interface FailedMonitor {
  readonly cib: XmlElement;
  readonly node: string;
  /** The element `lrm_resource`. */
  readonly history: XmlElement;
  readonly record: OperationRecord;
}

/** The primitive whose earlier failure a failed monitor continues, if it falls into the probation after that one. */
export function findRelapse({ cib, node, history, record }: FailedMonitor, now: number): string | undefined {
  const { probations } = readServiceNotes(cib);
  const action = findLastAction(readOperationRecords(history));
  if (probations.length === 0 || action === undefined || isPending(action)) return undefined;

  // A monitor can report one failure with several exit statuses.
  if (probations.some(({ run }) => run === identifyRun(node, action))) return undefined;

  // Only an unpromoted instance has a probation for its node. Any other resource takes its own along.
  const resource = idOf(history) ?? '';
  const place = { resource, node: isCloned(cib, resource) && !concernsPrimary(record) ? node : '' };
  return findBrokenProbation(probations, { ...place, service: findService(cib, resource) }, now)?.resource;
}

const listUnstable = (cib: XmlElement | undefined): readonly string[] => [
  ...new Set(
    readServiceNotes(cib).probations.flatMap(({ resource, isUnstable }) => (isUnstable ? resource : [])),
  ),
];

/** Whether the service of the primitive is down, or has an unstable part. */
export function isInTrouble(cib: XmlElement, resource: string): boolean {
  const { down, probations } = readServiceNotes(cib);
  const id = findService(cib, resource);
  return down.has(id) || probations.some(({ service, isUnstable }) => isUnstable && service === id);
}

/** Whether the primitive runs again after a failure, but not yet for long enough to rule out a crash loop. */
export const isOnProbation = (cib: XmlElement, resource: string, now: number): boolean =>
  readServiceNotes(cib).probations.some(
    probation => probation.until > now && probation.resource === stripInstanceNumber(resource),
  );

function listTroubled({ cib, foundDown }: Turn['state'], events: readonly ClusterEvent[]): readonly string[] {
  if (cib === undefined || foundDown.size + readServiceNotes(cib).down.size + listUnstable(cib).length === 0)
    return [];
  return [...new Set(events.flatMap(listPrimitives))]
    .filter(id => isInTrouble(cib, id) || foundDown.has(findService(cib, id)))
    .sort();
}

/**
 * Whether a clone has served again since the begin of its outage.
 * Its alert has reported the whole clone as down, so the attempts for further instances must not keep that open.
 */
const hasCloneReturned = (cib: XmlElement, { id, since }: Retry, events: readonly ClusterEvent[]): boolean =>
  listAllAbsences(events).some(
    ({ resource, to = 0 }) => to >= since && findService(cib, resource) === id && isCloned(cib, resource),
  );

/** The states for an event `settled`. */
export function describeTroubles(state: Turn['state'], events: readonly ClusterEvent[]) {
  const { cib } = state;
  const unstable = listUnstable(cib);
  const troubled = listTroubled(state, events);
  const outages = listOpenOutages(cib, retry => cib !== undefined && hasCloneReturned(cib, retry, events));
  const down = troubled.filter(
    id => cib !== undefined && state.foundDown.has(findService(cib, id)) && !isProvidedElsewhere(cib, id, []),
  );
  return {
    ...(unstable.length > 0 && { unstable }),
    ...(troubled.length > 0 && { troubled }),
    ...(down.length > 0 && { down }),
    ...(outages.length > 0 && { outages }),
  };
}

const listDown = (cib: XmlElement): readonly string[] => [...readServiceNotes(cib).down.keys()];

/**
 * Whether the last event `settled` is outdated.
 * The notes can arrive after the end of their transition, and no other event marks the end of a probation.
 */
export const haveTroublesChanged = ({
  before,
  after,
}: Readonly<Record<'before' | 'after', XmlElement>>): boolean =>
  [listUnstable, listDown, listOpenOutages].some(list => list(before).join() !== list(after).join());
