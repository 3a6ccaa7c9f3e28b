/** Whether the cluster continues after the fencing of a running node. */

import { countVotesWithout } from '../health/quorum.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';

/** The members that are absent, are still joining, or must be fenced. */
export const listLostMembers = ({ nodes }: ClusterStatus): readonly string[] =>
  nodes
    .filter(({ kind, online, unclean, pending }) => kind === 'cluster' && (!online || unclean || pending))
    .map(({ name }) => name);

export function continuesWithout(status: ClusterStatus, lost: readonly string[]): boolean {
  const hasSurvivor = status.nodes.some(({ kind, name }) => kind === 'cluster' && !lost.includes(name));
  if (!hasSurvivor) return false;
  return status.options.noQuorumPolicy === 'ignore' || countVotesWithout(status, lost).isQuorate;
}
