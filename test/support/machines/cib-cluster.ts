/** CIB managers of several nodes, which exchange messages and store their CIB. */
import assert from 'node:assert/strict';
import { Random } from '../../../src/core/base/random.ts';
import { instant } from '../../../src/core/base/time.ts';
import { fingerprintOf } from '../../../src/core/cib/digest.ts';
import { emptyCib } from '../../../src/core/cib/empty.ts';
import type { Lineage } from '../../../src/core/cib/lineage.ts';
import { PROTOCOL } from '../../../src/core/cluster/protocol.ts';
import * as manager from '../../../src/core/daemons/cib-manager/cib-manager.ts';
import type { CibBackup, SupervisorEnv } from '../../../src/core/daemons/contract.ts';
import type { CibRequest, ClientReply } from '../../../src/core/messages/client.ts';
import type { PeerMessage } from '../../../src/core/messages/peer.ts';
import { type NodeName, nodeId, nodeName } from '../../../src/core/model/names.ts';
import { element, type XmlElement } from '../../../src/core/xml/element.ts';
import { select } from '../../../src/core/xml/select.ts';
import { TEST_HOST } from './host-properties.ts';

interface Envelope {
  readonly from: NodeName;
  readonly to?: NodeName;
  readonly message: PeerMessage;
}

interface Disk {
  readonly cib?: XmlElement;
  readonly lineage?: Lineage;
}

export interface Node {
  readonly name: NodeName;
  state: manager.State;
  isUp: boolean;
  /** The disk refuses all writes. */
  hasFullDisk: boolean;
  disk: Disk;
  /** The files under `/run`. */
  saved: Map<string, XmlElement | undefined>;
  /** Replaced CIBs that the node has kept. */
  backups: CibBackup[];
  log: string[];
  effects: manager.Effect[];
  /** Writes to disk that are not finished. */
  stores: { readonly effect: number; readonly disk: Disk; readonly backup: CibBackup | undefined }[];
  /** Messages to deliver, in the order of the node's partition. */
  inbox: Envelope[];
}

const IDENTITY = { user: 'root', groups: [], name: 'test' };
const MAX_NODES = 5;

/** Nodes in partitions. All nodes of a partition receive the same messages in the same order, each at its own pace. */
export class CibCluster {
  readonly random: Random;
  readonly nodes: readonly Node[];
  readonly replies = new Map<number, ClientReply>();
  readonly daemonReplies = new Map<number, ClientReply>();
  /** Requests that a node has answered with success, and not as provisional. */
  readonly confirmed = new Set<number>();
  partitions: (readonly NodeName[])[];
  now = 1_000_000;
  validate: SupervisorEnv['validate'] = () => [];
  protocolOf = (_: NodeName) => PROTOCOL.version;
  /** All hosts are up, so that there is quorum, whether `pacemakerd` runs on them or not. */
  hostsHaveQuorum = false;
  /** Each partition has quorum, as with Corosync's `two_node`. */
  allHaveQuorum = false;
  /** The node lists of hosts whose `corosync.conf` does not have all nodes. */
  readonly nodeLists = new Map<NodeName, readonly NodeName[]>();

  constructor(seed: number, count = MAX_NODES) {
    this.random = new Random(seed);
    this.nodes = Array.from({ length: count }, (_, index) => ({
      name: nodeName(`n${index + 1}`),
      state: manager.initial,
      isUp: false,
      hasFullDisk: false,
      disk: {},
      saved: new Map(),
      backups: [],
      log: [],
      effects: [],
      stores: [],
      inbox: [],
    }));
    this.partitions = [this.nodes.map(({ name }) => name)];
  }

  findNode(name: NodeName): Node {
    const node = this.nodes.find(node => node.name === name);
    assert.ok(node);
    return node;
  }

  partitionOf(name: NodeName): readonly NodeName[] {
    return (this.partitions.find(partition => partition.includes(name)) ?? [])
      .filter(nodeName => this.findNode(nodeName).isUp)
      .sort();
  }

  step(node: Node, event: manager.Event): void {
    this.now += 1;
    const env = {
      now: instant(this.now),
      node: { id: nodeId(node.name), name: node.name },
      random: this.random,
      host: TEST_HOST,
      validate: this.validate,
      protocolOf: this.protocolOf,
    };
    const [state, effects] = manager.step(node.state, event, env);
    node.state = state;
    node.effects.push(...effects);
    for (const effect of effects) this.perform(node, effect);
  }

  perform(node: Node, effect: manager.Effect): void {
    if (effect.kind === 'multicast') {
      for (const to of this.partitionOf(node.name)) {
        this.findNode(to).inbox.push({ from: node.name, message: effect.message });
      }
    } else if (effect.kind === 'send') {
      const receiver = this.partitionOf(node.name).find(nodeName => nodeName === effect.to);
      if (receiver !== undefined)
        this.findNode(receiver).inbox.push({ from: node.name, to: receiver, message: effect.message });
    } else if (effect.kind === 'store-cib') {
      node.stores.push({
        effect: effect.effect,
        disk: { cib: effect.cib, lineage: effect.lineage },
        backup: effect.backup,
      });
    } else if (effect.kind === 'save-status') {
      node.saved.set(effect.name, effect.content);
    } else if (effect.kind === 'send-write-result') {
      this.daemonReplies.set(effect.body.request, effect.body.outcome);
    } else if (effect.kind === 'log') {
      node.log.push(effect.text);
    } else if (effect.kind === 'reply') {
      assert.ok(!this.replies.has(effect.request), 'a request is answered once');
      this.replies.set(effect.request, effect.reply);
      if (effect.reply.ok && effect.reply.provisional === undefined) this.confirmed.add(effect.request);
    }
  }

  deliver(node: Node): void {
    const envelope = node.inbox.shift();
    if (envelope === undefined || envelope.message.to !== 'cib') return;
    this.step(node, { kind: 'message', from: envelope.from, body: envelope.message.body });
  }

  finishStore(node: Node): void {
    const store = node.stores.shift();
    if (store === undefined) return;
    if (node.hasFullDisk) {
      this.step(node, { kind: 'cib-not-stored', effect: store.effect, reason: 'disk full' });
      return;
    }
    node.disk = store.disk;
    if (store.backup !== undefined) node.backups.push(store.backup);
    this.step(node, { kind: 'cib-stored', effect: store.effect });
  }

  /** Before the view changes, nodes that stay together receive the same messages; pending ones may be lost. */
  changeView(change: () => void): void {
    const before = new Map(this.nodes.map(({ name }) => [name, this.partitionOf(name)]));
    change();
    const hasChanged = (name: NodeName) => this.partitionOf(name).join(' ') !== before.get(name)?.join(' ');
    const changed = this.nodes.filter(({ name, isUp }) => isUp && hasChanged(name));
    for (const previous of new Set(before.values())) {
      for (const next of this.partitions) {
        this.flush(changed.filter(({ name }) => previous.includes(name) && next.includes(name)));
      }
    }
    for (const node of changed) node.inbox = [];
    for (const node of changed) this.sendView(node);
  }

  setPartitions(partitions: (readonly NodeName[])[]): void {
    this.changeView(() => {
      this.partitions = partitions;
    });
  }

  /** Delivers messages until all given nodes have received the same ones. */
  flush(nodes: readonly Node[]): void {
    if (nodes.length === 0) return;
    const least = Math.min(...nodes.map(({ inbox }) => multicasts(inbox)));
    const remaining = this.random.below(least + 1);
    for (const node of nodes) while (multicasts(node.inbox) > remaining) this.deliver(node);
  }

  sendView(node: Node): void {
    const peers = this.partitionOf(node.name);
    const names = this.nodeLists.get(node.name) ?? this.nodes.map(({ name }) => name);
    const members = (this.hostsHaveQuorum ? names : peers).map(name => ({ id: nodeId(name), name }));
    const quorate = this.allHaveQuorum || members.length * 2 > names.length;
    const configuredNodes = names.map(name => ({ name, votes: 1 }));
    this.step(node, { kind: 'membership', members, peers, quorate, configuredNodes });
  }

  start(node: Node): void {
    node.state = manager.initial;
    node.inbox = [];
    const status = [...node.saved.values()].filter(part => part !== undefined);
    this.step(node, { kind: 'started', ...node.disk, status, problems: [] });
    this.changeView(() => {
      node.isUp = true;
    });
  }

  stop(node: Node): void {
    this.crash(node);
    node.saved.clear();
  }

  /** Only `pacemakerd` ends: the files under `/run` stay. */
  crash(node: Node): void {
    node.stores = [];
    node.inbox = [];
    this.changeView(() => {
      node.isUp = false;
    });
  }

  request(node: Node, request: number, body: CibRequest): void {
    this.step(node, { kind: 'client-request', client: 1, request, identity: IDENTITY, body });
  }

  writeAsDaemon(node: Node, request: number, body: CibRequest): void {
    this.step(node, { kind: 'cib-write', from: 'controller', request, body });
  }

  /** Advances the time, and delivers the messages that result. No store finishes. */
  tick(durationMs: number): void {
    this.now += durationMs;
    for (const node of this.nodes) if (node.isUp) this.step(node, { kind: 'tick' });
    this.settleMessages();
  }

  settleMessages(): void {
    while (this.nodes.some(({ inbox }) => inbox.length > 0))
      for (const node of this.nodes) this.deliver(node);
  }

  /** Advances the time until a node has sent a message that it delays. Returns whether there was one. */
  sendDelayedMessage(): boolean {
    const sendTime = ({ state }: Node) => state.sendAt ?? state.confirmation?.sendAt;
    const node = this.nodes.find(node => node.isUp && sendTime(node) !== undefined);
    if (node === undefined) return false;
    this.now = Math.max(this.now, sendTime(node) ?? 0);
    this.step(node, { kind: 'tick' });
    return true;
  }

  /** Delivers messages and finishes stores until none is left. */
  settle(): void {
    for (let rounds = 0; rounds < 10_000; rounds += 1) {
      const busy = this.nodes.filter(
        ({ isUp, inbox, stores }) => isUp && (inbox.length > 0 || stores.length > 0),
      );
      if (busy.length === 0) {
        if (this.sendDelayedMessage()) continue;
        return;
      }
      const node = this.random.pick(busy);
      if (node.inbox.length > 0 && (node.stores.length === 0 || this.random.chance(0.7))) this.deliver(node);
      else this.finishStore(node);
    }
    assert.fail('the nodes never become idle');
  }
}

const multicasts = (inbox: readonly Envelope[]): number => inbox.filter(({ to }) => to === undefined).length;

export const addNode = (id: string): CibRequest => ({
  kind: 'cib',
  operation: 'create',
  section: 'nodes',
  input: element('node', { id, uname: id }),
});

export const addStatus = (id: string): CibRequest => ({
  kind: 'cib',
  operation: 'create',
  section: 'status',
  input: element('node_state', { id }),
});

export const hasMatch = (cib: XmlElement | undefined, xpath: string): boolean => {
  const selection = select(cib ?? element('cib'), xpath);
  return selection.ok && selection.matches.length > 0;
};

export function startCibCluster(seed: number, count = 3): CibCluster {
  const cluster = new CibCluster(seed, count);
  for (const node of cluster.nodes) cluster.start(node);
  cluster.settle();
  return cluster;
}

export const firstNode = (cluster: CibCluster): Node => cluster.nodes[0] as Node;

export const assertSameCib = (cluster: CibCluster, message = 'all nodes have the same CIB'): void => {
  const prints = new Set(
    cluster.nodes.filter(({ isUp }) => isUp).map(({ state }) => fingerprintOf(state.cib ?? emptyCib())),
  );
  assert.equal(prints.size, 1, message);
};
