/** The status of the parts of a service. `cib/service-parts.ts` decides which resources those are. */

import { findServiceParts, isCompanion } from '../cib/service-parts.ts';
import { stripInstanceNumber } from '../model/names.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { getServiceId } from '../status/healing-settings.ts';
import { indexResources } from './ties.ts';

/**
 * The service of any resource or member: first its main resource, then its separate addresses. A companion stands alone, because no
 * client waits for it. Empty for an unknown id.
 */
export function findWholeService(status: ClusterStatus, id: string): readonly ResourceStatus[] {
  const resource = indexResources(status).get(stripInstanceNumber(id));
  if (resource === undefined) return [];

  const top = getServiceId(resource);
  const service = isCompanion(status.cib, top) ? undefined : findServiceParts(status.cib, top);
  const ids = service === undefined ? [top] : [service.id, ...service.addresses];
  return ids.flatMap(part => status.resourceById.get(part) ?? []);
}
