import type { TargetCluster } from '../core/crm-language/recipes/definition.ts';
import { findGatePlace } from '../core/health/gates.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { readQuorumRules } from '../core/status/voters.ts';

/** The facts that a recipe can depend on. */
export function describeTargetCluster(status: ClusterStatus): TargetCluster {
  const voters = status.nodes.filter(({ kind }) => kind === 'cluster');

  // A single node gets `two_node` with the next one that joins.
  const hasOneQuorum = voters.length > 1 && !readQuorumRules(voters).isTwoNode;
  return { hasOneQuorum, findGatePlace: service => findGatePlace(status, service) };
}
