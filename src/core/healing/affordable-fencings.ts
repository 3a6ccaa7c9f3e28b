/** Whether the cluster continues after the fencing of a running node. */

import { countVotesWithout } from '../health/quorum.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';

/** The members that are absent, or must be fenced. */
export const listLostMembers = ({ nodes }: ClusterStatus): readonly string[] =>
  nodes.flatMap(({ kind, name, online, unclean, pending }) =>
    kind !== 'cluster' || (online && !unclean && !pending) ? [] : name,
  );

export function continuesWithout(status: ClusterStatus, lost: readonly string[]): boolean {
  const members = status.nodes.filter(({ kind }) => kind === 'cluster');
  return (
    members.some(({ name }) => !lost.includes(name)) &&
    (status.options.noQuorumPolicy === 'ignore' || countVotesWithout(status, lost).isQuorate)
  );
}
