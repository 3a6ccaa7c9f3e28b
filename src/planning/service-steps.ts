/** A person who chooses "Delete" or "Move" for a service means the whole service, and not one of its objects. */

import { findResourcePart } from '../core/cib/resource-index.ts';
import { findServiceParts, isCompanion } from '../core/cib/service-parts.ts';
import { stripInstanceNumber } from '../core/model/names.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { idOf } from '../core/xml/element.ts';
import { listClientServices } from './service-list.ts';
import type { Step } from './steps.ts';

/** The steps for these two verbs. A member of a group, a single address and a fence device stand for themselves. */
export function findServiceSteps(
  status: ClusterStatus,
  resource: string,
): Readonly<Record<'delete' | 'move', Step>> {
  const { cib } = status;
  const subject = stripInstanceNumber(resource);
  const { xml, top } = findResourcePart(cib, subject) ?? {};
  const id = (top && idOf(top)) ?? subject;
  const main = status.resourceById.get(id);

  // A clone ends with its only member.
  const isWhole = subject === id || (main?.kind === 'clone' && top?.children.some(member => member === xml));
  const service = isWhole ? listClientServices(status).find(other => other.id === id) : undefined;
  const isRemovable = service !== undefined || (isWhole && isCompanion(cib, id));

  // A clone without a primary runs everywhere. Only its address has a place, unless other services share that.
  const isStateless = main?.kind === 'clone' && !main.flags.promotable;
  const address = isStateless
    ? service?.addresses.find(own => findServiceParts(cib, own) === service)
    : undefined;
  return {
    delete: isRemovable ? { verb: 'remove', subject: id } : { verb: 'delete', subject },
    move: { verb: 'move', subject: address ?? subject },
  };
}
