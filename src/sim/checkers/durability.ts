import { hasMajority } from '../../core/cluster/votes.ts';
import type { EventOf } from '../../core/daemons/daemon-messages.ts';
import type { NodeName } from '../../core/model/names.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import type { WriteAcknowledgement } from '../clients.ts';
import { COUNTERS, type Counter, readCounter } from '../counters.ts';
import type { FaultKind } from '../settings.ts';
import { Checker } from '../world/checker.ts';
import type { SimNode } from '../world/node.ts';
import type { Excuse } from '../world/verdicts.ts';
import type { World } from '../world/world.ts';

interface Change {
  readonly counter: Counter;
  readonly value: number;
  /** Half of the nodes have acknowledged it, or one of two disks has failed. */
  readonly lacksMajority: boolean;
  /** Its majority needed a node that has lost a disk: two majorities may then have no node that knows both CIBs. */
  readonly needsClocks: boolean;
}

/** No change of the CIB that was confirmed is lost; a provisional one can be. Changes are counters that clients increment. */
export class DurabilityChecker extends Checker {
  readonly #world: World;
  /** The changes that must be in the last CIB. */
  #changes: readonly Change[] = [];
  /** Nodes that lost their disk at least once. */
  readonly #nodesWithLostDisk = new Set<NodeName>();
  /** The highest value of each counter that a lost disk had. */
  readonly #lostValues = new Map<Counter, number>();
  #wasClockSet = false;

  constructor(world: World) {
    super();
    this.#world = world;
  }

  acknowledged(counter: Counter, value: number, { peers }: WriteAcknowledgement): void {
    const { verdicts, network, nodes } = this.#world;
    verdicts.judge('durability');
    const { configuredNodes } = network;
    const isOnOneDisk = configuredNodes.length === 2 && nodes.some(hasFailingDisk);
    const intactPeers = peers.filter(name => !this.#nodesWithLostDisk.has(name));
    const lacksMajority = isOnOneDisk || !hasMajority(peers, configuredNodes);
    const needsClocks = intactPeers.length < peers.length && !hasMajority(intactPeers, configuredNodes);
    const change = { counter, value, lacksMajority, needsClocks };
    this.#changes = [...this.#changes, change];
    if (needsClocks && this.#wasClockSet) this.#drop('lost-disk-and-clocks', other => other === change);
    this.hostChanged();
    if (!hasMajority(peers, configuredNodes) && this.#wasClockSet && hasLaterTermElsewhere(nodes, peers))
      this.#drop('quorum-passed', other => other === change);
    // A disk can be lost between its node's report and the reply to the client.
    if (value <= (this.#lostValues.get(counter) ?? 0))
      this.#drop('lost-disks', other => other === change && !this.#isOnMajority(change, nodes));
  }

  override hostChanged(): void {
    const { nodes } = this.#world;
    if (nodes.length === 2 && nodes.every(({ isCutOff }) => isCutOff))
      this.#drop('mutual-fencing', change => findHolders(change, nodes).length < nodes.length);
  }

  override faultInjected(kind: FaultKind): void {
    if (!kind.startsWith('step-clock')) return;
    this.#wasClockSet = true;
    this.#drop('lost-disk-and-clocks', ({ needsClocks }) => needsClocks);
  }

  override membershipReported({ quorate, peers, members, configuredNodes }: EventOf<'membership'>): void {
    if (!quorate) return;
    // Peers without a majority wait for a host that runs only Corosync.
    const awaited = hasMajority(peers, configuredNodes) ? peers : members.map(({ name }) => name);
    const nodes = this.#world.nodes.filter(({ member }) => awaited.includes(member.name));
    this.#drop('quorum-passed', change => change.lacksMajority && findHolders(change, nodes).length === 0);
  }

  override diskLost(lost: number): void {
    const { member, disk } = this.#world.node(lost);
    this.#nodesWithLostDisk.add(member.name);
    for (const counter of COUNTERS) {
      const value = Math.max(this.#lostValues.get(counter) ?? 0, readCounter(disk.durable, counter));
      this.#lostValues.set(counter, value);
    }
    const remaining = this.#world.nodes.filter(({ index }) => index !== lost);
    this.#drop('lost-disks', change => !this.#isOnMajority(change, remaining));
  }

  #isOnMajority(change: Change, nodes: readonly SimNode[]): boolean {
    return hasMajority(findHolders(change, nodes), this.#world.network.configuredNodes);
  }

  #drop(excuse: Excuse, isExcused: (change: Change) => boolean): void {
    const excused = this.#changes.filter(isExcused);
    for (const _ of excused) this.#world.verdicts.revoke(excuse);
    this.#changes = this.#changes.filter(change => !excused.includes(change));
  }

  /** Returns a message for each counter with a lost change or with a value that no client has sent. */
  findWrongCounters(cib: XmlElement, lastSent: ReadonlyMap<Counter, number>): readonly string[] {
    return COUNTERS.flatMap(counter => {
      const value = readCounter(cib, counter);
      const minimum = this.#changes.findLast(change => change.counter === counter)?.value ?? 0;
      const maximum = lastSent.get(counter) ?? 0;
      if (value < minimum) return [`counter ${counter} is ${value}, but ${minimum} was acknowledged`];
      return value > maximum ? [`counter ${counter} is ${value}, but the last value sent is ${maximum}`] : [];
    });
  }
}

const hasFailingDisk = ({ supervisor }: SimNode): boolean =>
  supervisor?.process.state.cib.storageProblem !== undefined;

/** The nodes that have the change on their disks. */
const findHolders = ({ counter, value }: Change, nodes: readonly SimNode[]): readonly NodeName[] =>
  nodes.filter(({ disk }) => readCounter(disk.durable, counter) >= value).map(({ member }) => member.name);

/** An absent node has acted alone before, in a term that the clocks of the peers have not reached. */
const hasLaterTermElsewhere = (nodes: readonly SimNode[], peers: readonly NodeName[]): boolean =>
  findTerm(nodes, peers, false) >= findTerm(nodes, peers, true);

/** The highest term on the disks of the peers, or of the other nodes. */
const findTerm = (nodes: readonly SimNode[], peers: readonly NodeName[], isPeer: boolean): number =>
  Math.max(
    ...nodes
      .filter(({ member }) => peers.includes(member.name) === isPeer)
      .map(({ disk }) => disk.stored?.lineage?.term ?? 0),
  );
