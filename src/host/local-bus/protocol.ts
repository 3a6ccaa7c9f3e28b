/**
 * Protocol of the local bus: one message per line, a verb followed by its arguments. The hub does not parse payloads.
 *
 * | sent by | messages |
 * | --- | --- |
 * | a node | `join JSON` (first), `cast PAYLOAD` (to all peers), `send NODE PAYLOAD`, `pong` |
 * | the hub | `version N` (first), `members JSON`, `from NODE PAYLOAD`, `ping`, `refused REASON` (last) |
 * | the demo | `join JSON` (first), `partition JSON`, answered by `done` |
 *
 * The join can have a `version`. Without one, it has version 1.
 */
import { BOOLEAN, list, name, oneOf, record, type TypeOf } from '../../core/base/shape.ts';
import { CONFIGURED_NODE } from '../../core/cluster/votes.ts';
import type { NodeId, NodeName } from '../../core/model/names.ts';

const NODE = name<NodeName>();
const MEMBER = record({ id: name<NodeId>(), name: NODE });

/**
 * `peer`: sends and receives messages (pacemakerd). `presence`: only keeps the node a member (pacemaker-execd).
 * `control`: changes partitions (the demo).
 */
const CONNECTION_ROLE = oneOf('peer', 'presence', 'control');
export type ConnectionRole = TypeOf<typeof CONNECTION_ROLE>;

export const JOIN_REQUEST = record({ node: MEMBER, role: CONNECTION_ROLE });
export type JoinRequest = TypeOf<typeof JOIN_REQUEST>;

/** Groups of nodes that are disconnected from each other. */
export const PARTITION = list(list(NODE));

/** Sent to each peer after every change, in order with the messages. */
export const MEMBERSHIP = record({
  members: list(MEMBER),
  /** Members whose `pacemakerd` is connected. */
  peers: list(NODE),
  quorate: BOOLEAN,
  configuredNodes: list(CONFIGURED_NODE),
});
export type Membership = TypeOf<typeof MEMBERSHIP>;

/** Splits a line at its first space. */
export function splitLine(line: string): readonly [word: string, remainder: string] {
  const space = line.indexOf(' ');
  return space < 0 ? [line, ''] : [line.slice(0, space), line.slice(space + 1)];
}
