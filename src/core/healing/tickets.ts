/** The tickets that a resource depends on: its own, and those of the resources without which it must not run. */

import type { Role } from '../model/role.ts';
import { INFINITY } from '../model/score.ts';
import type { Ticket } from '../scheduler/model/constraints.ts';
import type { Resource } from '../scheduler/model/resource.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ResourceStatus } from '../status/cluster-status.ts';

/** Each ticket comes with the role in which its resource is needed. */
function listTickets({ cluster }: Schedule, part: ResourceStatus): readonly (readonly [Ticket, Role])[] {
  const needed = new Map<Resource, Role>();
  const add = (resource: Resource | undefined, role: Role): void => {
    if (resource !== undefined && needed.get(resource) !== 'Promoted') needed.set(resource, role);
  };

  add(cluster.resourceByStatus.get(part), part.role);
  // The loop also visits the resources that it adds.
  for (const [resource, role] of needed) {
    add(resource.parent, role);
    for (const { primary, primaryRole, score } of resource.thisWithColocations)
      if (score >= INFINITY) for (const other of [primary, ...primary.children]) add(other, primaryRole);
  }

  return [...needed].flatMap(([{ tickets }, role]) => tickets.map(ticket => [ticket, role] as const));
}

export const needsTicket = (plan: Schedule, resource: ResourceStatus): boolean =>
  listTickets(plan, resource).length > 0;

/** Whether another site may run the resource now, so that it must end here. */
export const hasLostTicket = (plan: Schedule, resource: ResourceStatus): boolean =>
  listTickets(plan, resource).some(([ticket, role]) => {
    const isHeld = ticket.granted && !ticket.standby;
    if (isHeld || ticket.lossPolicy === 'freeze') return false;

    // A ticket for the primary leaves an unpromoted instance alone, except with `loss-policy=stop`.
    return ticket.role !== 'Promoted' || ticket.lossPolicy === 'stop' || role === 'Promoted';
  });
