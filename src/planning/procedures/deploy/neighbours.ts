/** The services that constraints tie to that of a deployment. */

import { sectionOf } from '../../../core/cib/sections.ts';
import { findServiceParts } from '../../../core/cib/service-parts.ts';
import { getPrimitiveId, listPrimitiveIds, listTies, traceDependents } from '../../../core/health/ties.ts';
import type { ClusterStatus, ResourceStatus } from '../../../core/status/cluster-status.ts';
import { attribute, idOf, walk, type XmlElement } from '../../../core/xml/element.ts';
import { hasPrimary, holdsData } from '../roll/bad-release.ts';

const findServices = (status: ClusterStatus, primitives: readonly string[]): readonly ResourceStatus[] =>
  [...new Set(primitives.flatMap(id => findServiceParts(status.cib, id)?.id ?? []))].flatMap(
    id => status.resourceById.get(id) ?? [],
  );

function listDependents(
  status: ClusterStatus,
  id: string,
  kinds: readonly string[],
): readonly ResourceStatus[] {
  const ties = listTies(status).filter(({ kind }) => kinds.includes(kind));
  const dependents = [...traceDependents(ties)(listPrimitiveIds(status, id))].map(getPrimitiveId);
  return findServices(status, dependents).filter(other => other.id !== id);
}

/** They restart with the service. One with a primary is left to a roll, which moves it safely. */
export const listFollowers = (status: ClusterStatus, id: string): readonly string[] =>
  listDependents(status, id, ['order', 'colocation']).flatMap(top => (hasPrimary(top) ? [] : top.id));

function listNamedServices(status: ClusterStatus, constraint: XmlElement): readonly ResourceStatus[] {
  const ids = [
    ...['rsc', 'with-rsc', 'first', 'then'].flatMap(name => attribute(constraint, name) ?? []),
    ...[...walk(constraint)].flatMap(part => (part.name === 'resource_ref' && idOf(part)) || []),
  ];
  return findServices(
    status,
    ids.flatMap(id => listPrimitiveIds(status, id)),
  );
}

/**
 * Whether the service has storage, or a constraint ties it directly to storage or a primary. It reaches the data behind another
 * application only through that one, and the disk of a service that starts after it not at all.
 */
export function touchesData(status: ClusterStatus, top: ResourceStatus): boolean {
  const later = listDependents(status, top.id, ['order']).filter(other => !hasPrimary(other));
  const neighbours = (sectionOf(status.cib, 'constraints')?.children ?? [])
    .map(constraint => listNamedServices(status, constraint))
    .flatMap(services => (services.includes(top) ? services : []))
    .filter(other => !later.includes(other));
  return [top, ...neighbours].some(other => holdsData(status, other));
}
