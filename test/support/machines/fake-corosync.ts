/** For tests of the cluster layer: the event streams of Corosync on several nodes, which a test delivers one by one. */
import { Random } from '../../../src/core/base/random.ts';
import { type Instant, instant, milliseconds } from '../../../src/core/base/time.ts';
import type { Node, ProcessFrame, ProcessKey } from '../../../src/core/cluster/process-frames.ts';
import * as processGroup from '../../../src/core/cluster/process-group.ts';
import { createInitial, type Event, type Membership } from '../../../src/core/cluster/process-group-state.ts';
import type { ConfiguredNode } from '../../../src/core/cluster/votes.ts';
import { nodeId, nodeName } from '../../../src/core/model/names.ts';

export function nodesNamed(...names: readonly string[]): readonly Node[] {
  return names.map((name, index) => ({ id: nodeId(String(index + 1)), name: nodeName(name) }));
}
export const NODES = nodesNamed('a', 'b', 'c');

type Stream = Extract<Event<string>, { readonly kind: 'frame' | 'processes' | 'ring' }>;

/** One `pacemakerd` and the part of Corosync that serves it. */
export class Host {
  readonly node: Node;
  readonly cluster: FakeCorosync;
  readonly random: Random;
  state = createInitial<string>();
  key: ProcessKey | undefined;
  /** The node list of this host, if it differs from that of the cluster. */
  configuredNodes: readonly ConfiguredNode[] | undefined;
  boot = 1;
  side = 0;
  ring = 0;
  inbox: Stream[] = [];
  quorumInbox: { ring: number; quorate: boolean }[] = [];
  /** The membership in which each payload was delivered. */
  readonly delivered = new Map<string, string>();
  readonly memberships: Membership[] = [];
  /** With the peers at that time. */
  readonly ringChanges: string[] = [];
  readonly logs: string[] = [];

  constructor(cluster: FakeCorosync, node: Node, seed: number) {
    this.cluster = cluster;
    this.node = node;
    this.random = new Random(seed);
  }

  toString(): string {
    return this.node.name;
  }

  get membership(): Membership | undefined {
    return this.memberships.at(-1);
  }

  /** The node as the node list of this host names it. */
  identify(node: Node): Node {
    const entry = node === this.node ? undefined : this.configuredNodes?.find(({ id }) => id === node.id);
    return { id: node.id, name: (entry ?? node).name };
  }

  handle(event: Event<string>): void {
    const [state, effects] = processGroup.step(this.state, event, {
      now: this.cluster.now,
      random: this.random,
      node: this.node,
      boot: `boot ${this.boot}`,
      protocol: this.cluster.protocolOf(this.node),
      configuredNodes: this.configuredNodes ?? this.cluster.configuredNodes,
      reconnectTime: milliseconds(1000),
    });
    this.state = state;
    for (const effect of effects) {
      if (effect.kind === 'transmit') this.cluster.transmit(this, effect.frame);
      else if (effect.kind === 'membership') this.memberships.push(effect.membership);
      else if (effect.kind === 'message') this.delivered.set(effect.payload, JSON.stringify(this.membership));
      else if (effect.kind === 'ring-change')
        this.ringChanges.push(
          `${effect.isPending ? 'pending' : 'complete'} ${this.membership?.peers.join(' ')}`,
        );
      else this.logs.push(effect.text);
    }
  }
}

/** Rings of connected nodes with one order of events, and quorum by majority in an order of its own. */
export class FakeCorosync {
  readonly hosts: readonly Host[];
  readonly protocols = new Map<string, { version: number; oldest: number }>();
  readonly configuredNodes: readonly ConfiguredNode[];
  now: Instant = instant(1_000_000);
  #lastRing = 0;
  #lastPid = 100;
  #lastPayload = 0;

  constructor(nodes: readonly Node[] = NODES) {
    this.configuredNodes = nodes.map(({ name }) => ({ name, votes: 1 }));
    this.hosts = nodes.map((node, index) => new Host(this, node, index + 1));
  }

  protocolOf(node: Node) {
    return this.protocols.get(node.name) ?? { version: 1, oldest: 1 };
  }

  start(host: Host, pid?: number): void {
    if (host.key !== undefined) return;
    this.#lastPid += 1;
    host.key = `${host.node.id}:${pid ?? this.#lastPid}`;
    if (host.ring === 0) this.#formRings();
    host.inbox = [];
    host.handle({ kind: 'connected', self: host.key });
    const members = this.#ringOf(host);
    this.#announceProcesses(members, { joined: [host.key], ringChanged: false });
    // A new client receives the current ring and quorum.
    host.inbox.push({
      kind: 'ring',
      ring: host.ring,
      members: members.map(({ node }) => host.identify(node)),
    });
    host.quorumInbox.push(this.#quorumOf(host));
  }

  /** Ends the process; with its memory, the daemons' state is lost. */
  stop(host: Host): void {
    if (host.key === undefined) return;
    host.key = undefined;
    host.state = createInitial();
    host.inbox = [];
    host.quorumInbox = [];
    this.#announceProcesses(this.#ringOf(host), { joined: [], ringChanged: false });
  }

  partition(sides: readonly number[]): void {
    this.hosts.forEach((host, index) => {
      host.side = sides[index] ?? 0;
    });
    this.#formRings();
  }

  transmit(from: Host, frame: ProcessFrame<string>): void {
    if (from.key === undefined) return;
    for (const host of this.#ringOf(from)) {
      if (host.key !== undefined) host.inbox.push({ kind: 'frame', from: from.key, frame });
    }
  }

  send(host: Host): void {
    this.#lastPayload += 1;
    if (host.key !== undefined) host.handle({ kind: 'send', payload: `payload ${this.#lastPayload}` });
  }

  /** Delivers the next event of a stream: 0 for the ordered stream, 1 for quorum. */
  deliver(host: Host, stream: number): boolean {
    const quorum = stream === 1 ? host.quorumInbox.shift() : undefined;
    const event = stream === 1 ? undefined : host.inbox.shift();
    if (quorum !== undefined) host.handle({ kind: 'quorum', ...quorum });
    if (event !== undefined) host.handle(event);
    return quorum !== undefined || event !== undefined;
  }

  settle(): void {
    for (let busy = true; busy;) {
      busy = false;
      for (const host of this.hosts) for (const stream of [0, 1]) busy = this.deliver(host, stream) || busy;
    }
  }

  tick(duration: number): void {
    this.now = instant(this.now + duration);
    for (const host of this.hosts) if (host.key !== undefined) host.handle({ kind: 'tick' });
  }

  #ringOf(host: Host): readonly Host[] {
    return this.hosts.filter(({ ring }) => ring === host.ring);
  }

  #quorumOf({ ring }: Host) {
    return { ring, quorate: this.hosts.filter(host => host.ring === ring).length * 2 > this.hosts.length };
  }

  #announceProcesses(
    ring: readonly Host[],
    change: { readonly joined: readonly ProcessKey[]; readonly ringChanged: boolean },
  ): void {
    const present = ring.flatMap(({ key }) => key ?? []);
    for (const host of ring)
      if (host.key !== undefined) host.inbox.push({ kind: 'processes', present, ...change });
  }

  #formRings(): void {
    const previousRings = new Map(
      this.hosts.map(host => [host, host.ring === 0 ? [host] : this.#ringOf(host)]),
    );
    for (const side of new Set(this.hosts.map(host => host.side))) {
      const members = this.hosts.filter(host => host.side === side);
      const isUnchanged = members.every(
        host => host.ring !== 0 && String(previousRings.get(host)) === String(members),
      );
      if (!isUnchanged) this.#formRing(members, previousRings);
    }
  }

  #formRing(members: readonly Host[], previousRings: ReadonlyMap<Host, readonly Host[]>): void {
    this.#lastRing += 1;
    const present = members.flatMap(({ key }) => key ?? []);
    for (const host of members) {
      host.ring = this.#lastRing;
      if (host.key === undefined) continue;
      const previous = previousRings.get(host) ?? [];
      const joined = members.filter(member => !previous.includes(member)).flatMap(({ key }) => key ?? []);
      host.inbox.push({ kind: 'processes', present, joined, ringChanged: true });
    }
    for (const host of members) {
      if (host.key === undefined) continue;
      host.inbox.push({
        kind: 'ring',
        ring: host.ring,
        members: members.map(({ node }) => host.identify(node)),
      });
      host.quorumInbox.push(this.#quorumOf(host));
    }
  }
}
