/**
 * Which resources an attempt may start unasked. A failed start is just when a person repairs data: a mount on node2 would destroy the
 * file system that is checked on node1. So the default of `self-heal` covers only resources that are known to hold no data.
 */

import { memoize } from '../base/memoize.ts';
import { readHealingNotes } from '../cib/healing-notes.ts';
import { isSamePlace, type Place } from '../cib/note-fields.ts';
import type { Objection } from '../cib/retry-note.ts';
import { readServiceNotes } from '../cib/service-notes.ts';
import { isSafeToRetry, mayBeStorage, mayBeUnit, type UnitTrait } from '../model/known-agents.ts';
import { stripInstanceNumber } from '../model/names.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import {
  findPlacedResource,
  findSettingOwner,
  getServiceId,
  hasOwnSetting,
} from '../status/healing-settings.ts';
import { findLastRecord } from '../status/place-records.ts';
import { hasOldStop } from '../status/unexamined-units.ts';
import {
  endsWithDiscovery,
  type Failure,
  findFamily,
  listFailedServices,
  listPrimitives,
} from './services.ts';
import { needsTicket } from './tickets.ts';

const listFamiliesWithStorage = memoize((status: ClusterStatus): ReadonlySet<string> => {
  const storage = status.resources
    .flatMap(listPrimitives)
    .filter(({ agent }) => agent && mayBeStorage(agent));
  return new Set(storage.map(({ id }) => findFamily(status, id)));
});

export const mayUseStorage = (status: ClusterStatus, id: string): boolean =>
  listFamiliesWithStorage(status).has(findFamily(status, id));

/** A person may stop a unit during its last crashes, just before the outage. */
const EARLY_HALT_MS = 60_000;

/**
 * The nodes on which a person's stop of the unit forbids a start at this place, as it would end the restarts of systemd. A stop in the
 * present outage of the family counts for all nodes. An earlier one counts for its own node, if it belongs to the failure that bars it.
 */
export function listHalts(plan: Schedule, place: Place): readonly string[] {
  const { status } = plan;
  const { resource } = place;
  const { cib, nodes } = status;
  const isInOutage = (timeMs: number): boolean =>
    readHealingNotes(cib)
      .retries.filter(({ id }) => findFamily(status, id) === findFamily(status, resource))
      // The note of the attempts begins only when the starts have failed on all nodes.
      .some(
        ({ id, since }) =>
          timeMs + EARLY_HALT_MS >= Math.min(since, readServiceNotes(cib).down.get(id) || since),
      );
  const isInRepair = (timeMs: number): boolean =>
    listFailedServices(plan)
      .flatMap(({ failures }) => failures)
      .some(
        failure => isSamePlace(failure, place) && failure.isBarring && timeMs + EARLY_HALT_MS >= failure.time,
      );
  return nodes.flatMap(({ name: node }) => {
    const haltedAt = findLastRecord(status, { resource, node })?.haltedAt;
    if (haltedAt === undefined) return [];
    return isInOutage(haltedAt * 1000) || (node === place.node && isInRepair(haltedAt * 1000)) ? node : [];
  });
}

/** With each but the first, only the probes follow. A unit has `run-by-hand` while it is a stand-in. */
const POSSIBLY_ENDLESS: readonly UnitTrait[] = ['endless', 'disruptive', 'unanswered', 'run-by-hand'];

function isCovered(plan: Schedule, place: Place): boolean {
  const { status } = plan;
  const resource = findPlacedResource(status, place.resource);
  if (resource?.agent === undefined) return false;
  // A person has decided for this resource.
  if (hasOwnSetting(status, resource)) return true;
  // A start that hangs would delay the stop that the other site waits for.
  if (needsTicket(plan, resource)) return false;
  // A running unit has no trait. To keep it is no start.
  if (mayBeUnit(resource.agent) && endsWithDiscovery(status, place)) return true;
  const readTrait = (node: string) => findLastRecord(status, { ...place, node })?.unitTrait;
  // A person may be copying a changed unit to all hosts.
  if (status.nodes.some(({ name }) => readTrait(name) === 'storage')) return false;
  // Pacemaker's remote daemon does not examine a unit, so even that of a web server may start a database.
  const isRemote = status.nodeByName.get(place.node)?.kind !== 'cluster';
  if (isRemote && mayBeUnit(resource.agent) && readTrait(place.node) === undefined) return false;
  if (isSafeToRetry(resource.agent)) return true;
  if (listHalts(plan, place).length > 0) return false;
  // Without a cluster, systemd would restart the unit during a repair, too. But it would not do so on another host with the same disk.
  const trait = hasOldStop(status, place) ? 'unanswered' : readTrait(place.node);
  const mayBeEndless = trait !== undefined && POSSIBLY_ENDLESS.includes(trait);
  return mayBeEndless && !mayUseStorage(status, resource.id);
}

/** systemd would also start a database that a person has stopped, or stop an emergency page. Only a new probe shows whether that still holds. */
export function isDisruptive(status: ClusterStatus, place: Place): boolean {
  if (findLastRecord(status, place)?.unitTrait !== 'disruptive') return false;
  const resource = findPlacedResource(status, place.resource);
  return resource === undefined || !hasOwnSetting(status, resource);
}

/** systemd has not answered the probe's questions in time, so the unit may be disruptive, or mount a disk. */
export function isUnexamined(status: ClusterStatus, place: Place): boolean {
  const resource = findPlacedResource(status, place.resource);
  if (resource?.agent === undefined || hasOwnSetting(status, resource)) return false;
  const trait = findLastRecord(status, place)?.unitTrait;
  return mayBeUnit(resource.agent) && (trait === undefined || trait === 'unanswered');
}

/** The default covers such a unit only for the probes. A failure that bars its node stays until one of them has the answer. */
export const awaitsAnswer = (status: ClusterStatus, place: Place): boolean =>
  (hasOldStop(status, place) || findLastRecord(status, place)?.unitTrait === 'unanswered') &&
  isUnexamined(status, place);

/** Without `self-heal`, a failed promotion is repeated, too, and without a pause. */
export const mayClearUnasked = (plan: Schedule, failure: Failure): boolean =>
  !failure.isBarring || isCovered(plan, failure);

/** Only the probes of an attempt show whether a person has stopped a unit to repair its data. */
export function mayClearUnprobed(plan: Schedule, failure: Failure): boolean {
  if (!failure.isBarring) return true;
  const [resource] = failure.instances;
  const holdsNoData = resource.agent !== undefined && isSafeToRetry(resource.agent);
  return (holdsNoData || hasOwnSetting(plan.status, resource)) && isCovered(plan, failure);
}

/** The hold for an attempt that would start resources at these places. */
export function findMissingSetting(plan: Schedule, places: readonly Place[]): Objection | undefined {
  const { status } = plan;
  const uncovered = places.filter(place => !isCovered(plan, place));
  const [halt] = uncovered.flatMap(place =>
    listHalts(plan, place).map(node => `${place.resource} on ${node}`),
  );
  const ids = uncovered.map(place => {
    const resource = findPlacedResource(status, place.resource);
    // A setting on the group would not replace `self-heal=false` on a member.
    return resource === undefined
      ? place.resource
      : (findSettingOwner(status, resource)?.id ?? getServiceId(resource));
  });
  return ids.length === 0
    ? undefined
    : { kind: 'no-setting', resources: [...new Set(ids.map(stripInstanceNumber))], ...(halt && { halt }) };
}
