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

/** Without `self-heal`, a failed promotion is repeated, too, and without a pause. */
export const mayClearUnasked = (plan: Schedule, failure: Failure): boolean =>
  !failure.isBarring || isCovered(plan, failure.resource);

/** The hold for an attempt that would start resources at these places. */
export function findMissingSetting(plan: Schedule, places: readonly Place[]): Objection | undefined {
  const { status } = plan;
  const uncovered = places.map(place => place.resource).filter(id => !isCovered(plan, id));
  const ids = uncovered.map(id => {
    const resource = findPlacedResource(status, id);
    if (resource === undefined) return id;
    // A setting on the group would also cover its file system, and would not replace `self-heal=false` on a member.
    const place = resource.parent?.kind === 'group' ? resource.id : getServiceId(resource);
    return findSettingOwner(status, resource)?.id ?? place;
  });
  return ids.length === 0
    ? undefined
    : { kind: 'no-setting', resources: [...new Set(ids.map(stripInstanceNumber))] };
}
