import { attribute } from '../xml/element.ts';
import type { ClusterStatus, NodeStatus } from './cluster-status.ts';

/**
 * The nodes outside a partition without quorum. They can be off, or form a partition that runs the services: the CIB of
 * this partition does not show which.
 */
const listNodesOutsideMinority = ({ quorate, nodes }: ClusterStatus): readonly NodeStatus[] =>
  quorate ? [] : nodes.filter(({ kind, online, pending }) => kind === 'cluster' && !online && !pending);

/**
 * Whether nodes outside the partition may run the services. The CIB of a node with an empty disk lacks those nodes. A file that was
 * written by hand has no `have-quorum`, and describes the whole cluster.
 */
export const isMinority = (status: ClusterStatus): boolean =>
  attribute(status.cib, 'have-quorum') === undefined
    ? listNodesOutsideMinority(status).length > 0
    : !status.quorate;

/** With `no-quorum-policy=ignore`, the partition fences those nodes and runs all services itself. */
export const listUnreachableNodes = (status: ClusterStatus): readonly NodeStatus[] =>
  status.options.noQuorumPolicy === 'ignore' ? [] : listNodesOutsideMinority(status);
