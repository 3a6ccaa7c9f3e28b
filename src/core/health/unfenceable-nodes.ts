/** Finds the nodes that the configuration gives no means to fence. */
import { findFenceCoverage } from '../scheduler/fence-coverage.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';

export interface UnfenceableNode {
  readonly node: string;
  /** The obstacle, as a sentence. */
  readonly reason: string;
}

/** A single node is left out: no other node would take over its services. A guest is fenced by its stop. */
export function listUnfenceableNodes(status: ClusterStatus): readonly UnfenceableNode[] {
  if (!status.options.fencingEnabled) return [];
  const hasPeers = status.nodes.filter(({ kind }) => kind === 'cluster').length > 1;
  const nodes = status.nodes.filter(({ kind }) => kind === 'remote' || (kind === 'cluster' && hasPeers));
  return nodes.flatMap(({ name: node }) => {
    const coverage = findFenceCoverage(status, node);
    if (coverage.obstacle === undefined) return [];
    const reason =
      coverage.obstacle === 'no-level'
        ? `Each of its fencing levels has a device that no other node can use for it: ${coverage.devices.join(', ')}.`
        : `No fence device that another node may use has ${node} as a target.`;
    return { node, reason };
  });
}
