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
/** The time between two rehearsals for a failure that must stay. */
const RECHECK_MS = 900_000;

interface OldFailures {
  readonly clearings: readonly Clearing[];
  /** The failures whose deletion would move something, with the time of their next rehearsal. */
  readonly kept: HealingNotes['kept'];
  /** When the next failure can be cleared. */
  readonly due: number | undefined;
}

/** Since when the resource has worked after this failure; `undefined` while it does not work. */
function findGoodSince(status: ClusterStatus, service: Service, failure: Failure): number | undefined {
  const { instances, host, resource } = failure;

  // The hour of an instance begins with its own restart, not with the start of another one.
  const isLocal = isActiveAt(failure);
  const nodes = instances
    .filter(isWorking)
    .flatMap(({ activeOn }) => activeOn)
    .filter(node => !isLocal || node === host);
  if (nodes.length === 0) return undefined;

  // A probe that still fails is no old failure, nor is a failure that keeps an instance down.
  if (endsWithFault(status, failure) || listObstacles(service).includes(failure)) return undefined;

  const startTimes = nodes.map(
    ({ name: node }) => (findLastRecord(status, { resource, node })?.lastChange ?? 0) * 1000,
  );
  return Math.max(failure.time, Math.min(...startTimes));
}

/** The failures of working resources, each with the time at which it can be cleared. `rechecks` has the earliest time for some places. */
function listOldFailures(plan: Schedule, rechecks: ReadonlyMap<string, number>): HealingNotes['kept'] {
  const { status } = plan;
  return listFailedServices(plan).flatMap(service =>
    service.failures.flatMap(failure => {
      const since = findGoodSince(status, service, failure);
      if (since === undefined || findHold(status, service, [failure]) !== undefined) return [];

      // A person may be repairing the data on that node, and the next failover would start the service there.
      if (!mayClearUnasked(plan, failure)) return [];

      const due = Math.max(since + GOOD_RUNNING_MS, rechecks.get(formatPlace(failure)) ?? 0);
      return { resource: failure.resource, node: failure.node, due };
    }),
  );
}

/** `mayRehearse`: the cluster has no other work, which a rehearsal would delay. */
export function clearOldFailures(
  plan: Schedule,
  notes: HealingNotes,
  { mayRehearse }: { readonly mayRehearse: boolean },
): OldFailures {
  const { now } = plan.status;

  // The limit is for a clock that was set back.
  const rechecks = new Map(
    notes.kept.map(place => [formatPlace(place), Math.min(place.due, now + RECHECK_MS)]),
  );
  const oldFailures = listOldFailures(plan, rechecks);

  // A failure that was postponed before keeps its note, so that it is not rehearsed with each transition.
  const kept = oldFailures.filter(place => place.due === rechecks.get(formatPlace(place)));
  const ripe = oldFailures.filter(place => place.due <= now);
  // The time of a ripe failure has passed, and would hide that of the next one.
  const due = earliest(...oldFailures.map(place => (ripe.includes(place) ? undefined : instant(place.due))));

  const [first] = ripe;
  if (first === undefined || !mayRehearse) return { clearings: [], kept, due };

  // If the deletion of all moves something, that of the first one alone may be harmless.
  // A start counts as harm, too: only an attempt, which probes first, may start a resource.
  const choices = ripe.length === 1 ? [ripe] : [ripe, [first]];
  const clearings = choices.find(places => {
    const { interrupted, started } = rehearseClearing(plan, places);
    return interrupted.length === 0 && started.length === 0;
  });
  if (clearings !== undefined) return { clearings, kept, due };

  // The first failure must stay. It waits for its next rehearsal, so that it does not hold the others back.
  const postponed = { ...first, due: now + RECHECK_MS };
  return { clearings: [], kept: [...kept.filter(place => place !== first), postponed], due };
}
