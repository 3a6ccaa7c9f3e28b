/** A procedure waits for, and fails on, only the changed resources, their prerequisites and their dependents. */

import { findServiceParts } from '../../core/cib/service-parts.ts';
import {
  getPrimitiveId,
  listPrimitiveIds,
  listTies,
  reverseTie,
  traceDependents,
} from '../../core/health/ties.ts';
import { findBundleId, stripInstanceNumber } from '../../core/model/names.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import type { Service } from './copies.ts';

/** Whether a primitive, or one of its instances, concerns the procedure. */
export type Scope = (resource: string) => boolean;

export const WHOLE_CLUSTER: Scope = () => true;

export const selectServices = (services: readonly Service[], isInScope: Scope): readonly Service[] =>
  services.filter(({ copies }) => copies.some(({ resource }) => isInScope(resource)));

/** `ids` name the changed services, or parts of them. */
export function findScope(status: ClusterStatus, ids: readonly string[]): Scope {
  const own = ids
    .flatMap(id => {
      const parts = findServiceParts(status.cib, id);
      return parts === undefined ? [id] : [parts.id, ...parts.addresses, ...parts.companions];
    })
    .flatMap(id => listPrimitiveIds(status, id));

  const ties = listTies(status)
    .filter(({ kind }) => kind !== 'ticket')
    .map(tie => ({
      ...tie,
      dependent: getPrimitiveId(tie.dependent),
      required: getPrimitiveId(tie.required),
    }));
  const carried = traceDependents(ties)(own);
  // A carried resource moves or restarts, too, and then needs its own requirements.
  const concerned = traceDependents(ties.map(reverseTie))([...carried]);

  // The resources on a remote node or a guest need its connection, which no constraint shows.
  const isConnection = (id: string): boolean => status.nodeByName.has(id);
  return resource => {
    const id = stripInstanceNumber(resource);
    const bundle = findBundleId(resource);
    const inBundle = bundle === undefined ? [] : listPrimitiveIds(status, bundle);
    if (bundle !== undefined && inBundle.length > 0) return inBundle.some(part => concerned.has(part));
    return concerned.has(id) || isConnection(id);
  };
}
