/** The utilization `memory`: the need of a service and the capacity of a node, both in MiB. */

import { formatList } from '../base/text.ts';
import type { ClusterStatus, NodeStatus } from '../status/cluster-status.ts';
import { findBarredPrimitives } from './barred-primitives.ts';
import type { Finding } from './problems.ts';
import { listServices } from './settings.ts';

export const MEMORY = 'memory';

export const hasCapacity = ({ utilization }: NodeStatus): boolean => utilization.has(MEMORY);

export const countsMemory = ({ options, nodes }: ClusterStatus): boolean =>
  options.placementStrategy !== 'default' && nodes.some(hasCapacity);

/** The scheduler gives such a node the capacity 0. Nothing shows that before a failover needs the node. */
export function findMissingCapacities(status: ClusterStatus): readonly Finding[] {
  if (status.options.placementStrategy === 'default') return [];

  const sized = listServices(status).flatMap(([id, { utilization }]) =>
    Number(utilization.get(MEMORY)) > 0 ? id : [],
  );
  const hosts = status.nodes.filter(({ connection }) => connection?.parent?.kind !== 'bundle');
  return hosts.flatMap((node): Finding | readonly [] => {
    const ids = hasCapacity(node) ? [] : sized.filter(id => !findBarredPrimitives(status).get(node)?.has(id));
    if (ids.length === 0) return [];
    return {
      kind: 'no-capacity',
      severity: 'attention',
      subject: node.name,
      text: `${node.name} has no capacity for memory`,
      details: `So it cannot run ${formatList(ids)}.`,
      command: 'crm cluster capacity',
    };
  });
}
