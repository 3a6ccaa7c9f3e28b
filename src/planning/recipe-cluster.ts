import type { TargetCluster } from '../core/crm-language/recipes/definition.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { readQuorumRules } from '../core/status/voters.ts';

/** The facts that a recipe can depend on. */
export function describeTargetCluster({ cib, nodes }: ClusterStatus): TargetCluster {
  const voters = nodes.filter(({ kind }) => kind === 'cluster');

  // A single node gets `two_node` with the next one that joins.
  return { cib, hasOneQuorum: voters.length > 1 && !readQuorumRules(voters).isTwoNode };
}
