/**
 * Which resources an attempt may start unasked. A failed start is just when a person repairs data: a mount on node2 would destroy the
 * file system that is checked on node1. So a resource is covered by its own `self-heal=true`, or by the table of agents without data.
 * Only the CIB decides that, never the content of a unit.
 */

import type { Place } from '../cib/note-fields.ts';
import type { Objection } from '../cib/retry-note.ts';
import { isSafeToRetry } from '../model/known-agents.ts';
import { stripInstanceNumber } from '../model/names.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import {
  findPlacedResource,
  findSettingOwner,
  getServiceId,
  hasOwnSetting,
} from '../status/healing-settings.ts';
import type { Failure } from './services.ts';
import { needsTicket } from './tickets.ts';

function isCovered(plan: Schedule, id: string): boolean {
  const resource = findPlacedResource(plan.status, id);
  if (resource?.agent === undefined) return false;

  // A person has decided for this resource.
  if (hasOwnSetting(plan.status, resource)) return true;
  // A start that hangs would delay the stop that the other site waits for.
  return isSafeToRetry(resource.agent) && !needsTicket(plan, resource);
}

/** A failure that bars no node needs no setting. Without `self-heal`, a failed promotion is repeated, too, and without a pause. */
export const mayClearUnasked = (plan: Schedule, failure: Failure): boolean =>
  !failure.isBarring || isCovered(plan, failure.resource);

/** The hold for an attempt that would start resources at these places. It names the resources on which a person must set `self-heal`. */
export function findMissingSetting(plan: Schedule, places: readonly Place[]): Objection | undefined {
  const uncovered = places.map(place => place.resource).filter(id => !isCovered(plan, id));
  if (uncovered.length === 0) return undefined;

  const ids = uncovered.map(id => stripInstanceNumber(chooseSettingOwner(plan, id)));
  return { kind: 'no-setting', resources: [...new Set(ids)] };
}

function chooseSettingOwner({ status }: Schedule, id: string): string {
  const resource = findPlacedResource(status, id);
  if (resource === undefined) return id;

  const owner = findSettingOwner(status, resource);
  if (owner !== undefined) return owner.id;

  // A setting on the group would also cover its file system.
  return resource.parent?.kind === 'group' ? resource.id : getServiceId(resource);
}
