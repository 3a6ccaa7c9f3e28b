/** The steps of the page's buttons "Delete", "Move" and "Copies", whose dialogs show the object that they act on. */

import { findResourcePart } from '../../core/cib/resource-index.ts';
import { isCompanion } from '../../core/cib/service-parts.ts';
import { findDeclaredCopies } from '../../core/health/plain-clones.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { idOf } from '../../core/xml/element.ts';
import { listMovedAddresses } from '../base/service-steps.ts';
import type { Step } from '../base/steps.ts';
import { listClientServices } from '../services/service-list.ts';

/** A member of a group, a single address and a fence device stand for themselves. */
export function findButtonSteps(
  status: ClusterStatus,
  resource: string,
): Readonly<Record<'delete' | 'move', Step> & { scale?: Step }> {
  const { cib } = status;
  const subject = stripInstanceNumber(resource);
  const { xml, top } = findResourcePart(cib, subject) ?? {};
  const id = (top && idOf(top)) ?? subject;
  const main = status.resourceById.get(id);

  // A clone ends with its only member.
  const isWhole = subject === id || (main?.kind === 'clone' && top?.children.some(member => member === xml));
  const isService = isWhole && listClientServices(status).some(other => other.id === id);
  const isRemovable = isService || (isWhole && isCompanion(cib, id));

  const [address] = isService ? listMovedAddresses(status, id) : [];
  const copies = isService && main !== undefined ? findDeclaredCopies(main) : undefined;
  return {
    delete: isRemovable ? { verb: 'remove', subject: id } : { verb: 'delete', subject },
    move: { verb: 'move', subject: address?.id ?? subject },
    ...(copies !== undefined && { scale: { verb: 'scale', subject: id, copies } }),
  };
}
