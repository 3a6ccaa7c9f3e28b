import { COUNT, name, optional, record, type TypeOf } from '../base/shape.ts';
import type { NodeId, NodeName } from '../model/names.ts';

/** A node of the cluster's configuration. In a membership, only a node that all peers have in their node lists has an id. */
export const CONFIGURED_NODE = record(
  { id: optional(name<NodeId>()), name: name<NodeName>(), votes: COUNT },
  { isOpen: true },
);
export type ConfiguredNode = TypeOf<typeof CONFIGURED_NODE>;

/**
 * Whether the nodes have more than half of all votes. Any two such groups have a node in common, so one of them knows
 * the decisions of the other. Quorum does not guarantee that: a quorum device, or the option `two_node` of Corosync,
 * gives it to half of the nodes or fewer.
 */
export function hasMajority(nodes: Iterable<NodeName>, configuredNodes: readonly ConfiguredNode[]): boolean {
  const names = new Set(nodes);
  let votes = 0;
  let allVotes = 0;
  for (const node of configuredNodes) {
    allVotes += node.votes;
    if (names.has(node.name)) votes += node.votes;
  }
  return 2 * votes > allVotes;
}
