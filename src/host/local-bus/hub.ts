/**
 * Hub of the local bus, which connects several nodes on one host. All messages and membership changes pass through the
 * hub, so every node receives them in the same order.
 *
 * 1. A node is a member while any of its processes is connected, and a peer while its `pacemakerd` is connected.
 * 2. A message is sent to all peers in the sender's partition, including the sender.
 * 3. A process that does not answer for `peerTimeout` is disconnected.
 * 4. A reconnecting node is first reported as left, then as joined, even if its old connection looked alive.
 * 5. After its start, the hub reports no membership until all nodes have connected or `reconnectTime` has passed. A
 *    restarted hub would otherwise report the nodes that reconnect last as lost.
 */
import { createServer, type Server } from 'node:net';
import { BOOLEAN, COUNT, list, name, optional, record, type TypeOf } from '../../core/base/shape.ts';
import type { Member } from '../../core/daemons/contract.ts';
import { decodeShape } from '../../core/messages/json.ts';
import { decodeVersionedShape } from '../../core/messages/versioned.ts';
import { FORMAT_VERSIONS } from '../../core/model/formats.ts';
import type { NodeName } from '../../core/model/names.ts';
import { LineChannel } from '../ipc/line-channel.ts';
import { listenAt } from '../ipc/socket-path.ts';
import { JOIN_REQUEST, type JoinRequest, type Membership, PARTITION, splitLine } from './protocol.ts';

const OPEN = { isOpen: true };
export const QUORUM_CONFIGURATION = record(
  {
    nodes: list(record({ name: name<NodeName>(), votes: optional(COUNT) }, OPEN)),
    /** In a cluster of two nodes, a single node is quorate after both have been members at the same time. */
    twoNode: optional(BOOLEAN),
  },
  OPEN,
);
export type QuorumConfiguration = TypeOf<typeof QUORUM_CONFIGURATION>;

interface Connection {
  readonly channel: LineChannel;
  join?: JoinRequest;
  receivedAt: number;
  /** The last membership that was sent, as JSON. An unchanged membership is not sent again. */
  sentMembership?: string;
}

/** Names for log messages. */
const PROCESS_NAMES = { peer: 'pacemakerd', presence: 'pacemaker-execd' } as const;

const HEARTBEAT_MS = 1000;

export class Hub {
  readonly #quorum: QuorumConfiguration;
  readonly #peerTimeout: number;
  readonly #reconnectTime: number;
  readonly #log: (text: string) => void;
  readonly #connections = new Set<Connection>();
  readonly #server: Server;
  #groups: readonly (readonly NodeName[])[] = [];
  #wereAllMembers = false;
  #isReady = false;
  #reconnectTimer: NodeJS.Timeout | undefined;
  #heartbeatTimer: NodeJS.Timeout | undefined;

  constructor(options: {
    readonly quorum: QuorumConfiguration;
    /** In milliseconds. */
    readonly peerTimeout: number;
    /** In milliseconds. */
    readonly reconnectTime: number;
    readonly log: (text: string) => void;
  }) {
    this.#quorum = options.quorum;
    this.#peerTimeout = options.peerTimeout;
    this.#reconnectTime = options.reconnectTime;
    this.#log = options.log;
    this.#server = createServer(socket => {
      const connection: Connection = {
        channel: new LineChannel(socket, {
          line: line => this.#handleLine(connection, line),
          closed: reason => this.#handleClose(connection, reason),
        }),
        receivedAt: performance.now(),
      };
      this.#connections.add(connection);
    });
  }

  listen(path: string): Promise<void> {
    this.#heartbeatTimer = setInterval(() => this.#checkConnections(), HEARTBEAT_MS);
    this.#reconnectTimer = setTimeout(() => {
      this.#isReady = true;
      this.#sendMembership();
    }, this.#reconnectTime);
    return listenAt(this.#server, path);
  }

  close(): void {
    clearInterval(this.#heartbeatTimer);
    clearTimeout(this.#reconnectTimer);
    this.#server.close();
    for (const { channel } of this.#connections) channel.abort();
  }

  /**
   * Simulates a network partition: nodes of different groups are disconnected from each other. Nodes in no group stay
   * connected to each other. An empty list heals the network.
   */
  partition(groups: readonly (readonly NodeName[])[]): void {
    this.#log(
      groups.length === 0
        ? 'network: all nodes are connected'
        : `network: partitioned into ${groups.map(group => group.join(',')).join(' | ')}`,
    );
    this.#groups = groups;
    this.#sendMembership();
  }

  #handleLine(connection: Connection, line: string): void {
    connection.receivedAt = performance.now();
    const [verb, content] = splitLine(line);
    if (connection.join === undefined) {
      const request = verb === 'join' ? decodeVersionedShape('local bus', content, JOIN_REQUEST) : undefined;
      if (request?.ok === true) this.#join(connection, request.value);
      else this.#reject(connection, request?.message ?? 'the first line is not a join');
      return;
    }
    const { node, role } = connection.join;
    if (verb === 'pong') return;
    if (role === 'control' && verb === 'partition') {
      const groups = decodeShape(content, PARTITION);
      if (groups.ok) {
        this.partition(groups.value);
        connection.channel.send('done');
      } else this.#reject(connection, groups.message);
    } else if (role === 'peer' && verb === 'cast') this.#relay(node.name, content);
    else if (role === 'peer' && verb === 'send') {
      const [to, payload] = splitLine(content);
      this.#relay(node.name, payload, to);
    } else this.#reject(connection, 'unknown verb');
  }

  #reject({ channel }: Connection, problem: string): void {
    this.#log(`closing a connection that sent an invalid line: ${problem}`);
    channel.send(`refused ${problem}`);
    channel.abort(problem);
  }

  #join(connection: Connection, join: JoinRequest): void {
    this.#closeStaleConnections(join);
    connection.join = join;
    if (join.role === 'control') return;
    connection.channel.send(`version ${FORMAT_VERSIONS['local bus']}`);
    this.#log(`${join.node.name}: ${PROCESS_NAMES[join.role]} connected`);
    this.#sendMembership();
  }

  /**
   * Closes the old connection of a restarted process, if its end was not noticed. The other nodes must learn that the
   * old process is gone, because the new one does not have its state.
   */
  #closeStaleConnections({ node, role }: JoinRequest): void {
    if (role === 'control') return;
    const staleConnections = [...this.#connections].filter(
      ({ join }) => join?.role === role && join.node.name === node.name,
    );
    if (staleConnections.length === 0) return;
    for (const connection of staleConnections) {
      this.#connections.delete(connection);
      connection.channel.abort();
    }
    this.#log(`${node.name}: ${PROCESS_NAMES[role]} has a new connection, closing the old one`);
    this.#sendMembership();
  }

  #handleClose(connection: Connection, reason: string | undefined): void {
    if (!this.#connections.delete(connection)) return;
    const { join } = connection;
    if (join === undefined || join.role === 'control') return;
    const suffix = reason === undefined ? '' : `: ${reason}`;
    this.#log(`${join.node.name}: ${PROCESS_NAMES[join.role]} disconnected${suffix}`);
    this.#sendMembership();
  }

  #checkConnections(): void {
    const now = performance.now();
    for (const connection of this.#connections) {
      if (now - connection.receivedAt > this.#peerTimeout)
        connection.channel.abort(`no answer within ${this.#peerTimeout / 1000} s`);
      else if (connection.join !== undefined && connection.join.role !== 'control')
        connection.channel.send('ping');
    }
  }

  #relay(from: NodeName, payload: string, to?: string): void {
    const line = `from ${from} ${payload}`;
    for (const { channel, join } of this.#connections) {
      if (join?.role !== 'peer' || !this.#areConnected(from, join.node.name)) continue;
      if (to === undefined || to === join.node.name) channel.send(line);
    }
  }

  /** Whether the two nodes are in the same partition. */
  #areConnected(first: NodeName, second: NodeName): boolean {
    const groupOf = (name: NodeName) => this.#groups.findIndex(group => group.includes(name));
    return first === second || groupOf(first) === groupOf(second);
  }

  #sendMembership(): void {
    this.#isReady ||= this.#quorum.nodes.every(({ name }) => this.#isPeer(name));
    if (!this.#isReady) return;
    const members = new Map<NodeName, Member>();
    for (const { join } of this.#connections) {
      if (join !== undefined && join.role !== 'control') members.set(join.node.name, join.node);
    }
    this.#wereAllMembers ||= this.#quorum.nodes.every(({ name }) => members.has(name));
    for (const connection of this.#connections) {
      if (connection.join?.role !== 'peer') continue;
      const membership = JSON.stringify(this.#membershipOf(connection.join.node.name, [...members.values()]));
      if (membership === connection.sentMembership) continue;
      connection.sentMembership = membership;
      connection.channel.send(`members ${membership}`);
    }
  }

  #isPeer(name: NodeName): boolean {
    return [...this.#connections].some(({ join }) => join?.role === 'peer' && join.node.name === name);
  }

  /** The membership from the view of one node: the nodes of its partition. */
  #membershipOf(receiver: NodeName, allMembers: readonly Member[]): Membership {
    const members = allMembers
      .filter(({ name }) => this.#areConnected(receiver, name))
      .sort((left, right) => (left.name < right.name ? -1 : 1));
    const names = members.map(({ name }) => name);
    return {
      members,
      peers: names.filter(name => this.#isPeer(name)),
      quorate: this.#isQuorate(names),
      configuredNodes: this.#quorum.nodes.map(({ name, votes = 1 }) => ({ name, votes })),
    };
  }

  #isQuorate(members: readonly NodeName[]): boolean {
    const { nodes, twoNode } = this.#quorum;
    const votes = countVotes(nodes.filter(({ name }) => members.includes(name)));
    if (twoNode === true && nodes.length === 2) return votes > 0 && this.#wereAllMembers;
    return votes * 2 > countVotes(nodes);
  }
}

const countVotes = (nodes: QuorumConfiguration['nodes']): number =>
  nodes.reduce((sum, { votes = 1 }) => sum + votes, 0);
