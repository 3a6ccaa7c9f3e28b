/** Messages that the `pacemakerd` processes of a cluster exchange over Corosync, around those of the daemons. */
import { BOOLEAN, COUNT, list, name, optional, record, TEXT, type TypeOf, variants } from '../base/shape.ts';
import type { NodeId, NodeName } from '../model/names.ts';
import { CONFIGURED_NODE } from './votes.ts';

/** Process of the group: Corosync's node id and the process id, such as `1:4711`. */
export type ProcessKey = string;

const OPEN = { isOpen: true };

const NODE = record({ id: name<NodeId>(), name: name<NodeName>() }, OPEN);
export type Node = TypeOf<typeof NODE>;

/** The version that a process uses, and the oldest version that it supports. */
const PROTOCOL = record({ version: COUNT, oldest: COUNT }, OPEN);
export type Protocol = TypeOf<typeof PROTOCOL>;

/** All frames except those with a message of a daemon. */
export const CONTROL_FRAME = variants('kind', {
  /** Sent by every process after each change of the ring, when a process has joined, and when its quorum or node list has changed. */
  greeting: record(
    {
      node: NODE,
      /** Differs between any two runs of a process, even if the process id is the same. */
      incarnation: TEXT,
      /** Number of this greeting in its incarnation. */
      number: COUNT,
      /** Differs between any two runs of the node's operating system. */
      boot: TEXT,
      protocol: PROTOCOL,
      /** The nodes as configured on the sender's node. */
      configuredNodes: list(CONFIGURED_NODE),
      /** Number of the current ring. A greeting that arrives in a later ring has no effect. */
      ring: COUNT,
      /** The reports of Corosync to the sender about this ring. */
      quorate: BOOLEAN,
      /** The sender's last membership before this ring, and the messages it has received in it. Empty: none. */
      previous: TEXT,
      /** The sender is in a membership with quorum. */
      isEstablished: BOOLEAN,
      /** With the milliseconds that remain for their return, see `absent-nodes.ts`. */
      absentNodes: optional(list(record({ node: NODE, remainingTime: COUNT }, OPEN))),
    },
    OPEN,
  ),
  /** Sent in regular intervals. */
  alive: record({}, OPEN),
  /** The node has left the cluster in order: this process ends, and none replaces it. */
  farewell: record({}, OPEN),
  /** The process has not sent anything for too long. */
  exclude: record({ process: TEXT, incarnation: TEXT }, OPEN),
});
type ControlFrame = TypeOf<typeof CONTROL_FRAME>;
export type Greeting = Extract<ControlFrame, { readonly kind: 'greeting' }>;

export type ProcessFrame<Payload> =
  | ControlFrame
  /** Message of a daemon, to all peers or to one. */
  | { readonly kind: 'payload'; readonly to?: NodeName; readonly payload: Payload };
