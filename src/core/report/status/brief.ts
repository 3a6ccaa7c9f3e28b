import { compareNames } from '../../base/text.ts';
import type { NodeStatus, ResourceStatus } from '../../status/cluster-status.ts';
import { formatAgent, isActive } from './resource-properties.ts';
import type { View } from './view.ts';

/** Primitives counted by agent and node: `2/3 (ocf:heartbeat:Dummy): Active node1`. */
export function briefLines(
  resources: readonly ResourceStatus[],
  { inactive, byNode, withTotal = inactive }: View & { readonly withTotal?: boolean },
): readonly string[] {
  const byAgent = Map.groupBy(resources, formatAgent);
  return [...byAgent.keys()].sort().flatMap(agent => {
    const of = byAgent.get(agent) ?? [];
    const total = byNode || !withTotal ? '' : `/${of.length}`;
    const active = of.filter(resource => isActive(resource, 'any'));
    if (active.length === 0) return withTotal ? [`0${total}\t(${agent}):\tActive`] : [];
    const perNode = new Map<NodeStatus | undefined, number>();
    for (const { activeOn } of active) perNode.set(activeOn[0], (perNode.get(activeOn[0]) ?? 0) + 1);
    const inOrder = [...perNode].sort(([left], [right]) => compareNames(left?.name ?? '', right?.name ?? ''));
    return inOrder.map(
      ([node, count]) => `${count}${total}\t(${agent}):\tActive ${byNode ? '' : (node?.name ?? '')}`,
    );
  });
}
