/** The states that a person has requested for a while, and can forget. They are no faults, so they only get a reminder. */

import { findServiceParts } from '../cib/service-parts.ts';
import type { RequestedState } from '../events/reminders.ts';
import { isTrue } from '../model/boolean.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { findTicketProblems } from './tickets.ts';
import { indexResources } from './ties.ts';

/** The status also marks a node as in standby while it joins, and after a failure with `on-fail=standby`. */
export const hasRequestedStandby = ({ attributes }: NodeStatus): boolean => isTrue(attributes.get('standby'));

export function listRequestedStates(status: ClusterStatus): readonly RequestedState[] {
  const cluster = {
    id: 'maintenance-mode',
    text: 'the cluster is still in maintenance mode',
    command: 'crm configure property maintenance-mode=false',
  };
  return [
    ...(status.options.maintenanceMode ? [cluster] : []),
    ...status.nodes.flatMap(listStatesOfNode),
    ...listMaintainedResources(status),
    ...listTicketStandbys(status),
  ];
}

function listStatesOfNode(node: NodeStatus): readonly RequestedState[] {
  const { name, online, attributes } = node;
  const absence = online ? '' : ', and offline';
  const standby = {
    id: `standby ${name}`,
    text: `${name} is still in standby${absence}`,
    command: `crm node online ${name}`,
  };
  const maintenance = {
    id: `node-maintenance ${name}`,
    text: `${name} is still in maintenance${absence}`,
    command: `crm node ready ${name}`,
  };
  return [
    ...(hasRequestedStandby(node) ? [standby] : []),
    ...(isTrue(attributes.get('maintenance')) ? [maintenance] : []),
  ];
}

const isMaintained = (resource: ResourceStatus | undefined): boolean =>
  isTrue(resource?.meta.get('maintenance'));

function isMaintainedWithService(status: ClusterStatus, id: string): boolean {
  const main = findServiceParts(status.cib, id)?.id ?? id;
  return main !== id && isMaintained(status.resourceById.get(main));
}

/** The members of a group or a clone inherit the attribute, and the other parts of a service get it with that. Both are left out. */
const listMaintainedResources = (status: ClusterStatus): readonly RequestedState[] =>
  [...indexResources(status)]
    .filter(([, resource]) => isMaintained(resource) && !isMaintained(resource.parent))
    .filter(([id]) => !isMaintainedWithService(status, id))
    .map(([id]) => ({
      id: `maintenance ${id}`,
      text: `${id} is still in maintenance`,
      command: `crm resource maintenance ${id} off`,
    }));

const listTicketStandbys = (status: ClusterStatus): readonly RequestedState[] =>
  findTicketProblems(status)
    .filter(({ kind }) => kind === 'ticket-standby')
    .map(({ weakness, text, command = '' }) => ({ id: weakness?.id ?? text, text, command }));
