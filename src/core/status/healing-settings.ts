/** `self-heal` of a resource, and the ids under which the notes have that resource. */

import { isTrue } from '../model/boolean.ts';
import { isServiceAddress } from '../model/known-agents.ts';
import { stripInstanceNumber } from '../model/names.ts';
import type { ClusterStatus, ResourceStatus } from './cluster-status.ts';
import { readAttributeSets } from './configuration/attribute-sets.ts';

/** The connection of a guest has the setting of its machine. */
export function healsItself({ meta, launcher, flags }: ResourceStatus): boolean {
  if (launcher !== undefined && flags.remoteConnection) return healsItself(launcher);
  return !flags.removed && isTrue(meta.get('self-heal'));
}

const getOwner = ({ parent, launcher, flags }: ResourceStatus): ResourceStatus | undefined =>
  parent ?? (flags.remoteConnection ? launcher : undefined);

/** The resource, or the nearest group, clone or bundle around it, on which a person has set `self-heal` to any value. */
export function findSettingOwner(
  status: ClusterStatus,
  resource: ResourceStatus,
): ResourceStatus | undefined {
  for (let part: ResourceStatus | undefined = resource; part !== undefined; part = getOwner(part)) {
    const meta = new Map<string, string>();
    readAttributeSets(status.rules, part.xml, 'meta_attributes', meta, { agent: resource.agent });
    if (meta.has('self-heal')) return part;
  }
  return undefined;
}

/** `self-heal` is true, and not only by `rsc_defaults`. */
export const hasOwnSetting = (status: ClusterStatus, resource: ResourceStatus): boolean =>
  healsItself(resource) && findSettingOwner(status, resource) !== undefined;

/** An attempt for its group can take an address along, unless a person has set `self-heal=false` on it. */
export const mayFollowAttempt = (status: ClusterStatus, part: ResourceStatus): boolean =>
  part.agent !== undefined &&
  isServiceAddress(part.agent) &&
  (healsItself(part) || findSettingOwner(status, part) === undefined);

/** The top-level resource that is retried for this one. */
export function getServiceId(resource: ResourceStatus): string {
  const owner = getOwner(resource);
  return owner === undefined ? resource.id : getServiceId(owner);
}

/** The id in the operation history and in the names of fail counts. */
export const getPlaceId = ({ id, flags }: ResourceStatus): string =>
  flags.unique ? id : stripInstanceNumber(id);

/** The resource with such an id; of an anonymous clone, any instance. */
export const findPlacedResource = (
  { resourceById, resourceByHistoryId }: ClusterStatus,
  id: string,
): ResourceStatus | undefined =>
  resourceById.get(id) ?? resourceByHistoryId.get(id) ?? resourceById.get(`${id}:0`);
