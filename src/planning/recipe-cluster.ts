import type { TargetCluster } from '../core/crm-language/recipes/definition.ts';
import { findGatePlace } from '../core/health/gates.ts';
import { listServices } from '../core/health/settings.ts';
import { mayBeUnit } from '../core/model/known-agents.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { readQuorumRules } from '../core/status/voters.ts';

const stripSuffix = (unit: string): string => unit.replace(/\.service$/, '');

const findUnitOwner = (status: ClusterStatus, unit: string): string | undefined =>
  listServices(status).find(
    ([, { agent }]) => agent && mayBeUnit(agent) && stripSuffix(agent.type) === stripSuffix(unit),
  )?.[0];

/** The facts that a recipe can depend on. */
export function describeTargetCluster(status: ClusterStatus): TargetCluster {
  const voters = status.nodes.filter(({ kind }) => kind === 'cluster');

  // A single node gets `two_node` with the next one that joins.
  const hasOneQuorum = voters.length > 1 && !readQuorumRules(voters).isTwoNode;
  return {
    hasOneQuorum,
    findUnitOwner: unit => findUnitOwner(status, unit),
    findGatePlace: service => findGatePlace(status, service),
  };
}
