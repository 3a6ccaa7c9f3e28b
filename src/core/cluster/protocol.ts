/** The protocol between the nodes. docs/internals/formats.md has that of each release. */
import type { NodeName } from '../model/names.ts';
import type { Greeting, ProcessKey, Protocol } from './process-frames.ts';

export const PROTOCOL: Protocol = { version: 5, oldest: 3 };

/** The first protocol with each ability. An entry is deleted, with the code for its absence, when `oldest` reaches it. */
const ABILITIES = {
  /** A fencer accepts the message `device-answers`. */
  'retries-fencing': 4,
  /** A controller keeps the record of a stop during a repeated probe, and its cleanup releases the brake of `self-heal`. */
  heals: 4,
  /** A DC obeys and supervises the shields of `cib/deletion-request.ts`. */
  'shields-resources': 4,
  /** A host has the agent `ocf:pacemaker:gate`. */
  'runs-gates': 5,
  /** A node accepts the messages of `daemons/task-relay`. */
  'runs-tasks': 5,
} as const;

export interface PeerProtocols {
  /** The protocol of a peer, known before its first message is handled. Absent: all peers have this release. */
  readonly protocolOf?: (node: NodeName) => number | undefined;
}

/** The only way to find out what a peer can do. A node whose protocol is unknown counts as one of the oldest release. */
export const peerCan = (
  { protocolOf }: PeerProtocols,
  node: NodeName,
  ability: keyof typeof ABILITIES,
): boolean =>
  (protocolOf === undefined ? PROTOCOL.version : (protocolOf(node) ?? PROTOCOL.oldest)) >= ABILITIES[ability];

/**
 * Rule 5 of `process-group.ts`: the processes that can use one protocol version. Of all versions, it is the one that
 * most processes of the present membership with quorum can use, then the one that most processes can use, then the
 * oldest. So a node with another release cannot displace a running cluster.
 */
export function selectCompatible(
  greetings: ReadonlyMap<ProcessKey, Greeting>,
): ReadonlyMap<ProcessKey, Greeting> {
  const versions = new Set([...greetings.values()].map(({ protocol }) => protocol.version));
  if (versions.size === 1) return greetings;
  let selected: ReadonlyMap<ProcessKey, Greeting> = new Map();
  for (const version of [...versions].sort((left, right) => left - right)) {
    const compatible = new Map(
      [...greetings].filter(([, { protocol }]) => protocol.oldest <= version && version <= protocol.version),
    );
    if (rank(compatible) > rank(selected)) selected = compatible;
  }
  return selected;
}

/** More processes than Corosync supports in one ring. */
const MAX_PROCESSES = 1000;

const rank = (processes: ReadonlyMap<ProcessKey, Greeting>): number =>
  [...processes.values()].filter(({ isEstablished }) => isEstablished).length * MAX_PROCESSES +
  processes.size;
