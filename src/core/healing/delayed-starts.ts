/**
 * A node is lost after the probes of an attempt, so its start waits for the fencing, the quorum or a join. That can take hours, in which
 * a person starts the service by hand. So the probes are repeated before that start. The failures are cleared by then, and only the
 * scheduler's order keeps the start behind the probes.
 */

import { listResources, readHealingNotes, withHealingNotes } from '../cib/healing-notes.ts';
import { hasDelayedStart, type Retry, type Trying } from '../cib/retry-note.ts';
import { isStoppedOnPurpose } from '../health/expectations.ts';
import { getTopResource } from '../report/status/resource-properties.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { findPlacedResource, getPlaceId } from '../status/healing-settings.ts';
import type { XmlElement } from '../xml/element.ts';
import { listUnfencedNodes } from './holds.ts';
import { dropImpossibleProbes, listOutstanding, renewPlace, requestProbes } from './probes.ts';
import { listExecutedActions } from './services.ts';

const runsOn = (node: NodeStatus | undefined, id: string): boolean =>
  node !== undefined && !node.unclean && node.activeResources.some(part => getPlaceId(part) === id);

/**
 * The number of copies up to which a start needs current probes.
 * With an instance for each node, no further start can exceed `clone-max`, so only the first one counts.
 */
function countGuardedCopies({ nodes }: ClusterStatus, resource: ResourceStatus): number {
  const { clone } = getTopResource(resource);
  return clone !== undefined && !resource.flags.unique && clone.max < nodes.length ? clone.max : 1;
}

/** The resources that the attempt has yet to start. */
const listUnstarted = ({ status }: Schedule, { places }: Trying): readonly string[] =>
  listResources(places).filter(id => {
    const resource = findPlacedResource(status, id);
    if (resource === undefined || !resource.flags.managed || isStoppedOnPurpose(resource)) return false;
    return status.nodes.filter(node => runsOn(node, id)).length < countGuardedCopies(status, resource);
  });

/** Whether a start of the attempt waits for a fencing, the quorum or a join. */
function isDelayed(plan: Schedule, retry: Trying): boolean {
  const { nodes, quorate } = plan.status;
  const isFencing = listUnfencedNodes(plan.status).length > 0;
  const isJoining = nodes.some(({ pending }) => pending);
  if (!isFencing && quorate && !isJoining) return false;

  const unstarted = listUnstarted(plan, retry);
  if (unstarted.length === 0) return false;

  // A start that waits for a fencing is in the graph. One that waits for the quorum or a join is not.
  const hasStart = listExecutedActions(plan).some(
    ({ operation, resource }) => operation === 'start' && unstarted.includes(resource?.id ?? ''),
  );
  return isFencing || !hasStart;
}

/** Updates `probes` in the note: `outdated` during the delay, `repeated` until the new probes have ended, and then absent. */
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
      unstarted.includes(place.resource) && !runsOn(plan.status.nodeByName.get(place.node), place.resource)
        ? renewPlace(plan.status, place)
        : place,
    );
    return { ...retry, probes: 'repeated', places };
  };
  return requestProbes(
    withHealingNotes(cib, { retries: retries.map(retry => (isDue(retry) ? repeat(retry) : retry)) }),
  );
}
