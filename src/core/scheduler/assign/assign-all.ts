import { MINUS_INFINITY } from '../../model/score.ts';
import { CandidateTable } from '../model/candidates.ts';
import type { Cluster } from '../model/cluster.ts';
import type { Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import { findCurrentNode } from '../model/tree.ts';
import { assignResource } from './assign.ts';
import { addColocatedScores } from './colocated-scores.ts';
import { sortNodes } from './node-scores.ts';

/** Assigns every resource to a node. Connections to remote nodes come first: they decide which nodes are online. */
export function assignAll(cluster: Cluster): void {
  if (cluster.status.options.placementStrategy !== 'default') sortByPriority(cluster);

  // A connection that is half migrated prefers its target, so that the migration can be completed.
  if (cluster.hasRemoteNodes) {
    for (const resource of cluster.resources) {
      if (!resource.flags.remoteConnection) continue;
      assignResource(resource, resource.partialMigration?.target, true);
    }
  }

  for (const resource of cluster.resources) {
    if (!resource.flags.remoteConnection) assignResource(resource, undefined, true);
  }
}

/** With utilization, the first resources get the capacity: sorts them by priority, then by their node scores. */
function sortByPriority(cluster: Cluster): void {
  const nodes = sortNodes(cluster);

  const scoresByResource = new Map<Resource, CandidateTable>();
  const scoresOf = (resource: Resource): CandidateTable => {
    const cached = scoresByResource.get(resource);
    if (cached !== undefined) return cached;
    const total = addColocatedScores(resource, undefined, {
      target: undefined,
      colocation: undefined,
      factor: 1,
      thisWith: true,
      nonnegative: false,
      active: false,
    });
    const scores = total ?? CandidateTable.of([]);
    scoresByResource.set(resource, scores);
    return scores;
  };

  const scoreOn = (resource: Resource, node: Node | undefined): number =>
    (node === undefined ? undefined : scoresOf(resource).peek(node)?.score) ?? MINUS_INFINITY;
  const currentScore = (resource: Resource): number =>
    resource.activeOn.length > 0 ? scoreOn(resource, findCurrentNode(resource)) : MINUS_INFINITY;

  cluster.resources.sort((left, right) => {
    if (left.priority !== right.priority) return right.priority - left.priority;

    // A stopped resource has -INFINITY here, so it does not take the capacity of a running one with the same priority.
    const byCurrent = currentScore(right) - currentScore(left);
    if (byCurrent !== 0) return byCurrent;

    for (const node of nodes) {
      const byNode = scoreOn(right, node) - scoreOn(left, node);
      if (byNode !== 0) return byNode;
    }
    return 0;
  });
}
