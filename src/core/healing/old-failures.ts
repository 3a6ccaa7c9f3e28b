/** Clears the failures of a resource that has worked for an hour, if that moves nothing. Rare crashes then never reach a threshold. */

import { earliest, instant } from '../base/time.ts';
import type { Clearing, HealingNotes } from '../cib/healing-notes.ts';
import { formatPlace } from '../cib/note-fields.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { findLastRecord } from '../status/place-records.ts';
import { mayClearUnasked } from './coverage.ts';
import { findHold } from './holds.ts';
import { rehearseClearing } from './rehearse.ts';
import {
  endsWithFault,
  type Failure,
  isActiveAt,
  isWorking,
  listFailedServices,
  listObstacles,
  type Service,
} from './services.ts';

export const GOOD_RUNNING_MS = 3_600_000;
const RECHECK_MS = 900_000;

interface Forgetting {
  readonly clearings: readonly Clearing[];
  readonly kept: HealingNotes['kept'];
  readonly due: number | undefined;
}

/** `undefined` while the resource does not work. A probe that still fails is no old failure. */
function findGoodSince(status: ClusterStatus, service: Service, failure: Failure): number | undefined {
  const { instances, host, resource } = failure;
  const isLocal = isActiveAt(failure);
  const nodes = instances
    .filter(isWorking)
    .flatMap(({ activeOn }) => activeOn)
    .filter(node => !isLocal || node === host);
  if (nodes.length === 0 || endsWithFault(status, failure) || listObstacles(service).includes(failure))
    return undefined;
  const starts = nodes.map(
    ({ name: node }) => (findLastRecord(status, { resource, node })?.lastChange ?? 0) * 1000,
  );
  return Math.max(failure.time, Math.min(...starts));
}

/** `mayRehearse`: the cluster has no other work. */
export function clearOldFailures(
  plan: Schedule,
  notes: HealingNotes,
  { mayRehearse }: { readonly mayRehearse: boolean },
): Forgetting {
  const { status } = plan;
  const rechecks = new Map(
    notes.kept.map(place => [formatPlace(place), Math.min(place.due, status.now + RECHECK_MS)]),
  );
  const old = listFailedServices(plan).flatMap(service =>
    service.failures.flatMap(failure => {
      const since = findGoodSince(status, service, failure);
      if (since === undefined || findHold(status, service, [failure]) !== undefined) return [];
      // A person may be repairing the data on that node, and the next failover would start the service there.
      if (!mayClearUnasked(plan, failure)) return [];
      const { resource, node } = failure;
      return {
        resource,
        node,
        due: Math.max(since + GOOD_RUNNING_MS, rechecks.get(formatPlace(failure)) ?? 0),
      };
    }),
  );
  const kept = old.filter(
    place => rechecks.has(formatPlace(place)) && place.due === rechecks.get(formatPlace(place)),
  );
  const ripe = old.filter(({ due }) => due <= status.now);
  const due = earliest(...old.map(place => (ripe.includes(place) ? undefined : instant(place.due))));
  const [first] = ripe;
  if (first === undefined || !mayRehearse) return { clearings: [], kept, due };
  const clearings = (ripe.length === 1 ? [ripe] : [ripe, [first]]).find(places => {
    const { interrupted, started } = rehearseClearing(plan, places);
    return interrupted.length + started.length === 0;
  });
  if (clearings !== undefined) return { clearings, kept, due };
  return {
    clearings: [],
    kept: [...kept.filter(place => place !== first), { ...first, due: status.now + RECHECK_MS }],
    due,
  };
}
