import type { ClusterStatus, NodeStatus } from './cluster-status.ts';

/**
 * The nodes outside a partition without quorum. They can be off, or form a partition that runs the services: the CIB of
 * this partition does not show which.
 */
export const listUnreachableNodes = ({ quorate, options, nodes }: ClusterStatus): readonly NodeStatus[] =>
  quorate || options.noQuorumPolicy === 'ignore'
    ? []
    : nodes.filter(({ kind, online, pending }) => kind === 'cluster' && !online && !pending);
