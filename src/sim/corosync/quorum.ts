import type { ConfiguredNode } from '../../core/cluster/votes.ts';
import type { NodeName } from '../../core/model/names.ts';

export interface QuorumSettings {
  /** Votes of each node, by index. */
  readonly votes: readonly number[];
  /**
   * `two-node`: after both nodes have been members at the same time, each of them has quorum alone. `device`: a quorum
   * device outside of the cluster gives one vote to one partition.
   */
  readonly option: 'none' | 'two-node' | 'device';
}

/** A partition that may have quorum. */
export interface Partition {
  readonly members: readonly NodeName[];
  /** With `two-node`: all members of the partition have been together with the other node. */
  readonly hasSeenAllNodes: boolean;
}

/** Decides like Corosync's `votequorum`. */
export class Quorum {
  /** The nodes by index of the node. Undefined for a node that was removed. */
  readonly #nodes: (ConfiguredNode | undefined)[] = [];
  #configuredNodes: readonly ConfiguredNode[] = [];
  readonly #votes: readonly number[];
  readonly #option: QuorumSettings['option'];
  isDeviceAvailable = true;

  constructor({ votes, option }: QuorumSettings, names: readonly NodeName[]) {
    this.#votes = votes;
    this.#option = option;
    for (const [index, name] of names.entries()) this.configureNode(index, name);
  }

  get configuredNodes(): readonly ConfiguredNode[] {
    return this.#configuredNodes;
  }

  /** Without a name, removes the node. */
  configureNode(index: number, name: NodeName | undefined): void {
    this.#nodes[index] = name === undefined ? undefined : { name, votes: this.#votes[index] ?? 1 };
    this.#configuredNodes = this.#nodes.filter(node => node !== undefined);
  }

  isQuorate(partition: Partition, allPartitions: readonly Partition[]): boolean {
    if (this.#option === 'two-node') return partition.hasSeenAllNodes;
    const votes = this.#countVotes(partition);
    const allVotes = this.configuredNodes.reduce((sum, node) => sum + node.votes, 0);
    if (this.#option === 'none') return 2 * votes > allVotes;
    const deviceVotes = this.isDeviceAvailable && this.#hasDeviceVote(partition, allPartitions) ? 1 : 0;
    return 2 * (votes + deviceVotes) > allVotes + 1;
  }

  /** The device votes for the partition with the most votes, or for the one with the first node. */
  #hasDeviceVote(partition: Partition, allPartitions: readonly Partition[]): boolean {
    const rank = (other: Partition) =>
      this.#countVotes(other) -
      this.configuredNodes.findIndex(({ name }) => other.members.includes(name)) / 100;
    return allPartitions.every(other => rank(other) <= rank(partition));
  }

  #countVotes({ members }: Partition): number {
    return this.configuredNodes.reduce(
      (sum, { name, votes }) => sum + (members.includes(name) ? votes : 0),
      0,
    );
  }
}
