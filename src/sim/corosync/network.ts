/**
 * Simulated network with a Corosync on each node. The Corosyncs of connected nodes form a ring, which orders their
 * messages: all members receive the same messages in the same order. When a ring breaks:
 *
 * 1. It stalls: no message is ordered or received until the ring continues, or until new rings are formed.
 * 2. Nodes that are together in the old and the new ring receive the same messages of the old one.
 * 3. The last messages from other nodes may be lost, but then for all of them. A Corosync that is stopped in order has sent
 *    its messages, and last that its process has left.
 * 4. Messages that were accepted but not yet ordered are ordered in the sender's new ring.
 * 5. After the members of a new ring have synchronized, they report it to their clients, and some time later quorum. If
 *    the ring breaks before, they never report it. Meanwhile they refuse messages.
 */
import { assert, expectDefined } from '../../core/base/assert.ts';
import type { Random } from '../../core/base/random.ts';
import type { Node, ProcessFrame, ProcessKey } from '../../core/cluster/process-frames.ts';
import type { QuorumReport } from '../../core/cluster/process-group-state.ts';
import type { ConfiguredNode } from '../../core/cluster/votes.ts';
import type { PeerMessage } from '../../core/messages/peer.ts';
import type { EventQueue } from '../base/event-queue.ts';
import { type Client, Corosync, type Entry, type Synchronization } from './corosync.ts';
import { type Partition, Quorum, type QuorumSettings } from './quorum.ts';

/** Times in milliseconds. */
export interface NetworkTimes {
  readonly base: number;
  readonly jitter: number;
  /** Share of deliveries that take up to `slow`. */
  readonly slowShare: number;
  readonly slow: number;
  /** Time until the loss of a member is detected. */
  readonly detectionTime: number;
  /** Time until connected rings merge. */
  readonly mergeTime: number;
}

export type CorosyncEnd = 'stopped' | 'killed';

interface Ring {
  readonly number: number;
  readonly stations: readonly Station[];
  /** The previous ring of each member, by its index. */
  readonly origins: ReadonlyMap<Station, Ring | undefined>;
  phase: 'synchronizing' | 'ready';
  /** Since when a member does not respond. */
  stalledAt: number | undefined;
  /** Members that have announced that they leave. */
  readonly leavers: Set<Station>;
}

interface Delivery {
  readonly time: number;
  readonly ring: Ring;
  /** Position in the total order. */
  readonly position: number;
  readonly sender: Station | undefined;
  readonly entry: Entry | Synchronization;
}

/** A node in the network. */
interface Station {
  readonly index: number;
  node: Node;
  side: number;
  frozen: boolean;
  corosync: Corosync | undefined;
  ring: Ring | undefined;
  quorum: QuorumReport;
  /** Since the start of its Corosync, the node has been in a ring with all others. */
  hasSeenAllNodes: boolean;
  /** The process of this node in the group, after all of its ordered messages. */
  process: ProcessKey | undefined;
  inbox: Delivery[];
  outgoing: Entry[];
  lastDelivery: number;
  lastQuorumDelivery: number;
  lastSend: number;
  delivered: number;
}

export interface NetworkParts {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly nodes: readonly Node[];
  readonly quorum: QuorumSettings;
  readonly times: NetworkTimes;
  readonly note: (line: string) => void;
}

const NO_QUORUM: QuorumReport = { ring: 0, quorate: false };
const MAX_OUTGOING = 100;
const MAX_DEVICE_DELAY_MS = 2000;
/** Corosync refuses messages for 20 to 70 ms while a ring is formed. */
const SYNCHRONIZATION_MS = { min: 10, max: 35 } as const;

export class Network {
  readonly #parts: NetworkParts;
  readonly #stations: readonly Station[];
  readonly #quorum: Quorum;
  #lastPosition = 0;

  constructor(parts: NetworkParts) {
    this.#parts = parts;
    this.#quorum = new Quorum(
      parts.quorum,
      parts.nodes.map(({ name }) => name),
    );
    this.#stations = parts.nodes.map((node, index) => ({
      index,
      node,
      side: 0,
      frozen: false,
      corosync: undefined,
      ring: undefined,
      quorum: NO_QUORUM,
      hasSeenAllNodes: false,
      process: undefined,
      inbox: [],
      outgoing: [],
      lastDelivery: 0,
      lastQuorumDelivery: 0,
      lastSend: 0,
      delivered: 0,
    }));
  }

  get times(): NetworkTimes {
    return this.#parts.times;
  }

  get configuredNodes(): readonly ConfiguredNode[] {
    return this.#quorum.configuredNodes;
  }

  /** Starts the Corosync of a node, which searches for the other nodes. */
  startCorosync(node: number): void {
    const station = this.#station(node);
    if (station.corosync !== undefined) return;
    station.corosync = new Corosync(station.node);
    // The node may have lost its power while it was frozen and had no Corosync.
    station.frozen = false;
    this.#formRing([station]);
    this.#scheduleReconfiguration(this.#parts.times.mergeTime);
  }

  /**
   * Ends the Corosync of a node. If it is stopped, the other nodes form a new ring at once, otherwise after a while and
   * without its unsent messages. Returns whether the stop was announced, which needs a ring and a process in the group.
   */
  endCorosync(node: number, end: CorosyncEnd): boolean {
    const station = this.#station(node);
    const { corosync, ring } = station;
    if (corosync === undefined) return false;
    const isAnnounced =
      end === 'stopped' &&
      ring?.phase === 'ready' &&
      ring.stalledAt === undefined &&
      station.process !== undefined;
    if (end === 'stopped' && ring !== undefined) {
      if (station.process !== undefined) station.outgoing.push({ kind: 'leave', key: station.process });
      this.#order(station);
      ring.leavers.add(station);
      this.#scheduleReconfiguration(this.#delay());
    }
    station.corosync = undefined;
    station.frozen = false;
    station.ring = undefined;
    station.quorum = NO_QUORUM;
    station.hasSeenAllNodes = false;
    station.process = undefined;
    station.inbox = [];
    station.outgoing = [];
    this.#updateRings();
    corosync.client?.handleLoss();
    return isAnnounced;
  }

  /** The whole node stops for a while. */
  freeze(node: number): void {
    this.#station(node).frozen = true;
    this.#updateRings();
  }

  thaw(node: number): void {
    this.#station(node).frozen = false;
    this.#updateRings();
    this.#scheduleReconfiguration(this.#parts.times.mergeTime);
  }

  /** Connects only nodes with the same number in `sides`, which is indexed by node. */
  partition(sides: readonly number[]): void {
    for (const station of this.#stations) station.side = sides[station.index] ?? 0;
    this.#updateRings();
    this.#scheduleReconfiguration(this.#parts.times.mergeTime);
  }

  heal(): void {
    this.partition(this.#stations.map(() => 0));
  }

  /** Without its device, a partition may lose quorum without a new ring. */
  setQuorumDevice(isAvailable: boolean): void {
    this.#quorum.isDeviceAvailable = isAvailable;
    this.#scheduleQuorumUpdate();
  }

  /** Changes the list of nodes on all nodes, as a reload of corosync.conf does. Without a node, removes the entry. */
  configureNode(index: number, node: Node | undefined): void {
    if (node !== undefined) this.#station(index).node = node;
    this.#quorum.configureNode(index, node?.name);
    this.#updateQuorums();
  }

  /** Whether no partition separates the nodes. */
  areConnected(left: number, right: number): boolean {
    return this.#station(left).side === this.#station(right).side;
  }

  isCorosyncRunning(node: number): boolean {
    return this.#station(node).corosync !== undefined;
  }

  connect(node: number, client: Client): void {
    const station = this.#station(node);
    const { corosync } = station;
    assert(corosync !== undefined && corosync.client === undefined, 'Corosync has one client');
    corosync.setClient(client);
    this.#accept(station, { kind: 'join', key: client.key });
    this.#reportQuorum(station);
  }

  disconnect(node: number): void {
    const station = this.#station(node);
    const client = station.corosync?.client;
    if (client === undefined) return;
    station.corosync?.setClient(undefined);
    this.#accept(station, { kind: 'leave', key: client.key });
  }

  /** Returns false if Corosync cannot accept a message now. */
  multicast(node: number, frame: ProcessFrame<PeerMessage>): boolean {
    const station = this.#station(node);
    const client = station.corosync?.client;
    if (client === undefined) return true;
    if (station.ring?.phase !== 'ready' || station.outgoing.length >= MAX_OUTGOING) return false;
    this.#accept(station, { kind: 'frame', from: client.key, frame });
    return true;
  }

  /** Indexes of the nodes in the ring of this node. A recent failure may not be detected yet. */
  ringOf(node: number): readonly number[] {
    return this.#station(node).ring?.stations.map(({ index }) => index) ?? [];
  }

  #station(node: number): Station {
    return expectDefined(this.#stations[node], `station ${node}`);
  }

  // Messages

  #accept(station: Station, entry: Entry): void {
    const { queue } = this.#parts;
    const { corosync } = station;
    station.lastSend = Math.max(queue.now + this.#delay(), station.lastSend);
    queue.schedule(station.lastSend - queue.now, () => {
      if (station.corosync !== corosync) return;
      station.outgoing.push(entry);
      this.#order(station);
    });
  }

  /** Orders the outgoing messages of the station, if its ring can. */
  #order(station: Station): void {
    const { ring, outgoing } = station;
    if (ring === undefined || ring.stalledAt !== undefined || ring.phase !== 'ready' || outgoing.length === 0)
      return;
    station.outgoing = [];
    for (const entry of outgoing) {
      if (entry.kind === 'join') station.process = entry.key;
      else if (entry.kind === 'leave') station.process = undefined;
      this.#lastPosition += 1;
      for (const receiver of ring.stations) {
        this.#addToInbox(receiver, { ring, position: this.#lastPosition, sender: station, entry });
      }
    }
    if (outgoing.length >= MAX_OUTGOING) station.corosync?.client?.handleReady();
  }

  #addToInbox(station: Station, { ring, position, sender, entry }: Omit<Delivery, 'time'>): void {
    const { queue } = this.#parts;
    station.lastDelivery = Math.max(queue.now + this.#delay(), station.lastDelivery);
    station.inbox.push({ ring, position, sender, entry, time: station.lastDelivery });
    queue.schedule(station.lastDelivery - queue.now, () => this.#deliverPending(station));
  }

  #deliverPending(station: Station): void {
    while (!station.frozen && station.ring?.stalledAt === undefined) {
      const next = station.inbox[0];
      if (next === undefined || next.time > this.#parts.queue.now) return;
      station.inbox.shift();
      station.delivered = next.position;
      station.corosync?.receive(next.entry);
    }
  }

  #reportQuorum(station: Station): void {
    const { queue } = this.#parts;
    const { corosync, quorum } = station;
    const client = corosync?.client;
    if (client === undefined) return;
    station.lastQuorumDelivery = Math.max(queue.now + this.#delay(), station.lastQuorumDelivery);
    queue.schedule(station.lastQuorumDelivery - queue.now, () => {
      if (corosync?.client === client) client.handleQuorum(quorum);
    });
  }

  #delay(): number {
    const { random, times } = this.#parts;
    if (random.chance(times.slowShare)) return random.within(times.base, times.slow);
    return times.base + (times.jitter === 0 ? 0 : random.below(times.jitter));
  }

  // Rings

  /** Stalls the rings with members that do not respond, and continues the others. */
  #updateRings(): void {
    for (const ring of new Set(this.#stations.map(station => station.ring))) {
      if (ring === undefined) continue;
      const wasStalled = ring.stalledAt !== undefined;
      const isStalled = !isIntact(ring);
      if (isStalled === wasStalled) continue;
      ring.stalledAt = isStalled ? this.#parts.queue.now : undefined;
      if (isStalled) this.#scheduleReconfiguration(this.#parts.times.detectionTime);
      else if (ring.phase === 'ready') this.#continue(ring);
      else this.#formRing(ring.stations);
    }
  }

  #continue({ stations }: Ring): void {
    for (const station of stations) {
      this.#parts.queue.schedule(0, () => {
        this.#order(station);
        this.#deliverPending(station);
      });
    }
  }

  #scheduleReconfiguration(delay: number): void {
    this.#parts.queue.schedule(delay, () => this.#reconfigure());
  }

  /** Forms a ring from each group of connected nodes. */
  #reconfigure(): void {
    const groups = new Map<number, Station[]>();
    for (const station of this.#stations) {
      if (station.corosync === undefined || station.frozen) continue;
      const group = groups.get(station.side);
      if (group === undefined) groups.set(station.side, [station]);
      else group.push(station);
    }
    for (const group of groups.values()) {
      const rings = new Set(group.map(({ ring }) => ring));
      const detectedAt = this.#parts.queue.now - this.#parts.times.detectionTime;
      const isLossDetected = [...rings].some(
        ring => ring?.stalledAt !== undefined && (ring.leavers.size > 0 || ring.stalledAt <= detectedAt),
      );
      if (rings.size > 1 || isLossDetected) this.#formRing(group);
    }
  }

  #formRing(stations: readonly Station[]): void {
    const origins = new Map(stations.map(station => [station, station.ring]));
    for (const origin of new Set(origins.values())) {
      if (origin !== undefined) this.#dropLastMessages(origin, stations);
    }
    const number = 4 + Math.max(...stations.map(({ ring }) => ring?.number ?? 0));
    const ring: Ring = {
      number,
      stations,
      origins,
      phase: 'synchronizing',
      stalledAt: undefined,
      leavers: new Set(),
    };
    for (const station of stations) station.ring = ring;
    this.#parts.note(`ring ${number}: ${stations.map(({ node }) => node.name).join(' ')}`);
    this.#continue(ring);
    this.#synchronize(ring);
  }

  #synchronize(ring: Ring): void {
    const { queue, random } = this.#parts;
    const { min, max } = SYNCHRONIZATION_MS;
    const isCurrent = () => ring.stalledAt === undefined && isIntact(ring);
    queue.schedule(random.within(min, max), () => {
      if (!isCurrent()) return;
      this.#reportRing(ring);
      queue.schedule(random.within(min, max), () => {
        if (!isCurrent()) return;
        ring.phase = 'ready';
        const isComplete = ring.stations.length === this.#stations.length;
        for (const station of ring.stations) station.hasSeenAllNodes ||= isComplete;
        this.#updateQuorum(ring);
        this.#scheduleQuorumUpdate();
        for (const station of ring.stations) {
          this.#order(station);
          station.corosync?.client?.handleReady();
        }
      });
    });
  }

  /** The quorum device may vote for another partition. */
  #scheduleQuorumUpdate(): void {
    if (this.#parts.quorum.option !== 'device') return;
    this.#parts.queue.schedule(this.#parts.random.within(0, MAX_DEVICE_DELAY_MS), () =>
      this.#updateQuorums(),
    );
  }

  #updateQuorums(): void {
    for (const ring of new Set(this.#stations.map(station => station.ring))) {
      if (ring?.phase === 'ready' && ring.stalledAt === undefined) this.#updateQuorum(ring);
    }
  }

  #updateQuorum(ring: Ring): void {
    const rings = new Set(this.#stations.map(station => station.ring));
    const partitions = [...rings].flatMap(other => (other === undefined ? [] : toPartition(other)));
    const quorate = this.#quorum.isQuorate(toPartition(ring), partitions);
    for (const station of ring.stations) {
      if (station.quorum.ring === ring.number && station.quorum.quorate === quorate) continue;
      station.quorum = { ring: ring.number, quorate };
      this.#reportQuorum(station);
    }
  }

  #reportRing(ring: Ring): void {
    const members = ring.stations.map(({ node }) => node);
    const processes = ring.stations.flatMap(({ process }) => process ?? []);
    this.#lastPosition += 1;
    for (const station of ring.stations) {
      const origin = ring.origins.get(station);
      const together = new Set(
        ring.stations.filter(other => ring.origins.get(other) === origin).map(({ node }) => node.id),
      );
      const entry = { kind: 'synchronization', ring: ring.number, members, processes, together } as const;
      this.#addToInbox(station, { ring, position: this.#lastPosition, sender: undefined, entry });
    }
  }

  /** Rule 3: drops the same last messages of other nodes from the inboxes of all nodes that stay together. */
  #dropLastMessages(ring: Ring, group: readonly Station[]): void {
    const remaining = group.filter(station => station.ring === ring);
    if (remaining.length === ring.stations.length) return;
    const delivered = Math.max(...remaining.map(station => station.delivered));
    const mayBeLost = (delivery: Delivery) =>
      delivery.ring === ring &&
      delivery.sender !== undefined &&
      !ring.leavers.has(delivery.sender) &&
      delivery.position > delivered &&
      !remaining.includes(delivery.sender);
    const positions = [
      ...new Set(
        remaining.flatMap(({ inbox }) => inbox.filter(mayBeLost).map(delivery => delivery.position)),
      ),
    ];
    if (positions.length === 0) return;
    positions.sort((left, right) => left - right);
    const from = positions[this.#parts.random.below(positions.length + 1)];
    if (from === undefined) return;
    for (const station of remaining) {
      station.inbox = station.inbox.filter(delivery => !mayBeLost(delivery) || delivery.position < from);
    }
  }
}

const toPartition = ({ stations }: Ring): Partition => ({
  members: stations.map(({ node }) => node.name),
  hasSeenAllNodes: stations.every(station => station.hasSeenAllNodes),
});

const isIntact = (ring: Ring): boolean =>
  ring.stations.every(
    station => station.ring === ring && !station.frozen && station.side === ring.stations[0]?.side,
  );
