/**
 * A node is lost after the probes of an attempt, so its start waits for the fencing, the quorum or a join. That can take hours, in which
 * a person starts the service by hand. So the probes are repeated before that start. The failures are cleared by then, and only the
 * scheduler's order keeps the start behind the probes.
 */

import { listResources, readHealingNotes, withHealingNotes } from '../cib/healing-notes.ts';
import { hasDelayedStart, type Retry, type Trying } from '../cib/retry-note.ts';
import { isStoppedOnPurpose } from '../health/expectations.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import { findPlacedResource, getPlaceId } from '../status/healing-settings.ts';
import type { XmlElement } from '../xml/element.ts';
import { dropImpossibleProbes, listOutstanding, renewPlace, requestProbes } from './probes.ts';
import { listExecutedActions } from './services.ts';

/** The resources that the attempt has yet to start. */
const listUnstarted = ({ status }: Schedule, { places }: Trying): readonly string[] =>
  listResources(places).filter(id => {
    const resource = findPlacedResource(status, id);
    if (resource === undefined || !resource.flags.managed || isStoppedOnPurpose(resource)) return false;
    return status.nodes.every(
      ({ unclean, activeResources }) => unclean || !activeResources.some(part => getPlaceId(part) === id),
    );
  });

function isDelayed(plan: Schedule, retry: Trying): boolean {
  const { nodes, quorate, options } = plan.status;
  const isFencing = options.fencingEnabled && nodes.some(({ unclean, kind }) => unclean && kind !== 'guest');
  if (!isFencing && quorate && !nodes.some(({ pending }) => pending)) return false;
  const unstarted = listUnstarted(plan, retry);
  const hasStart = listExecutedActions(plan).some(
    ({ operation, resource }) => operation === 'start' && unstarted.includes(resource?.id ?? ''),
  );
  return unstarted.length > 0 && (isFencing || !hasStart);
}

export function followDelay(plan: Schedule, retry: Trying): Trying {
  if (isDelayed(plan, retry)) return { ...retry, probes: 'outdated' };
  if (retry.probes === 'repeated' && listOutstanding(plan.status.cib, retry).length > 0)
    return dropImpossibleProbes(plan, retry);
  return { ...retry, probes: undefined };
}

/** The scheduler's input with new probes for each attempt whose delay has ended. */
export function repeatOutdatedProbes(cib: XmlElement, plan: Schedule): XmlElement {
  const { retries } = readHealingNotes(cib);
  const isDue = (retry: Retry): retry is Trying => hasDelayedStart(retry) && !isDelayed(plan, retry);
  if (!retries.some(isDue)) return cib;
  const repeat = (retry: Trying): Trying => {
    const unstarted = listUnstarted(plan, retry);
    const places = retry.places.map(place =>
      unstarted.includes(place.resource) ? renewPlace(plan.status, place) : place,
    );
    return { ...retry, probes: 'repeated', places };
  };
  return requestProbes(
    withHealingNotes(cib, { retries: retries.map(retry => (isDue(retry) ? repeat(retry) : retry)) }),
  );
}
