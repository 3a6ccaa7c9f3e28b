/** Connection of `pacemakerd` to the cluster: implemented by the local bus and by Corosync. */
import type { NamesById } from '../core/cluster/node-identity.ts';
import type { HostProperties, Member, SupervisorEvent } from '../core/daemons/contract.ts';
import type { DownLink } from '../core/model/down-links.ts';
import type { NodeName } from '../core/model/names.ts';

export interface ClusterLayer {
  /** Sends a message to all peers, including this node, in one order that is the same on all nodes. */
  readonly multicast: (payload: string) => void;
  /** Sends a message to one peer, in the same order. */
  readonly send: (to: NodeName, payload: string) => void;
  /** See `PeerProtocols`. */
  readonly protocolOf: (node: NodeName) => number | undefined;
  /** Reports to the peers that this node has left the cluster in order, so that they do not wait for its return. */
  readonly leave?: () => void;
  readonly close: () => void;
}

/** Receives memberships and messages in their order. */
export interface ClusterHandlers {
  readonly membership: (
    membership: Omit<Extract<SupervisorEvent, { readonly kind: 'membership' }>, 'kind'>,
  ) => void;
  readonly message: (from: NodeName, payload: string) => void;
}

export interface NodeHandlers extends ClusterHandlers {
  /** See the event `ring-change`. */
  readonly ringChange: (isPending: boolean) => void;
  readonly quorumRules: (text: string | undefined) => void;
  readonly deviceVote: (isMissing: boolean) => void;
  readonly downLinks: (links: readonly DownLink[]) => void;
  /** See the event `delivery`. */
  readonly delivery: (isStalled: boolean) => void;
  /** The names that the CIB has for the ids of nodes. */
  readonly listKnownNames: () => NamesById;
  /** The host has become another node. `pacemakerd` must start again. */
  readonly replaced: (reason: string) => void;
}

/** A cluster that this node can join. */
export interface Cluster {
  /** This node. */
  readonly node: Member;
  /** Differs between any two runs of the node's operating system. */
  readonly boot: string;
  readonly infrastructure: HostProperties['clusterInfrastructure'];
  readonly name?: HostProperties['clusterName'];
  /** Ends the membership of this host: its vote no longer counts for the quorum, and DLM no longer waits for it. */
  readonly endMembership?: () => void;
  readonly join: (handlers: NodeHandlers) => ClusterLayer;
}
