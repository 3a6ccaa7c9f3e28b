import { hasMajority } from '../../core/cluster/votes.ts';
import type { NodeName } from '../../core/model/names.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import type { WriteAcknowledgement } from '../clients.ts';
import { COUNTERS, type Counter, readCounter } from '../counters.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

/**
 * No acknowledged change of the CIB is lost. Changes are counters that clients increment. Exceptions:
 *
 * 1. Changes that were acknowledged without quorum.
 * 2. Changes that are no longer on the disks of a majority, because disks were lost. That can happen between a node's report
 *    of its disk and the reply to the client.
 * 3. In simulations that change the clocks: changes that were not acknowledged by a majority of nodes which have never lost
 *    a disk. Otherwise two majorities may have no node that knows both CIBs, and only the clocks show which is newer.
 */
export class DurabilityChecker extends Checker {
  readonly #world: World;
  /** The minimum value of each counter at the end. */
  readonly #requiredValues = new Map<Counter, number>();
  /** Nodes that lost their disk at least once. */
  readonly #nodesWithLostDisk = new Set<NodeName>();
  /** The highest value of each counter that a lost disk had. */
  readonly #lostValues = new Map<Counter, number>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  acknowledged(counter: Counter, value: number, { quorate, peers }: WriteAcknowledgement): void {
    if (!quorate || !this.#canRecognizeNewest(peers)) return;
    this.#requiredValues.set(counter, value);
    if (value <= (this.#lostValues.get(counter) ?? 0)) this.#limitToMajority(counter, this.#world.nodes);
  }

  /** Whether these peers can recognize the newest CIB: see exception 3. */
  #canRecognizeNewest(peers: readonly NodeName[]): boolean {
    const { settings, network } = this.#world;
    if (settings.faults['step-clock'] === undefined) return true;
    return hasMajority(
      peers.filter(name => !this.#nodesWithLostDisk.has(name)),
      network.configuredNodes,
    );
  }

  override diskLost(lost: number): void {
    const { member, disk } = this.#world.node(lost);
    this.#nodesWithLostDisk.add(member.name);
    const remaining = this.#world.nodes.filter(({ index }) => index !== lost);
    for (const counter of COUNTERS) {
      this.#lostValues.set(
        counter,
        Math.max(this.#lostValues.get(counter) ?? 0, readCounter(disk.durable, counter)),
      );
      this.#limitToMajority(counter, remaining);
    }
  }

  /** Requires no more than the disks of a majority have: see exception 2. */
  #limitToMajority(counter: Counter, nodes: World['nodes']): void {
    const stored = nodes.map(({ disk, member }) => ({
      name: member.name,
      value: readCounter(disk.durable, counter),
    }));
    const isOnMajority = (minimum: number) =>
      hasMajority(
        stored.filter(({ value }) => value >= minimum).map(({ name }) => name),
        this.#world.network.configuredNodes,
      );
    const values = stored.map(({ value }) => value).filter(isOnMajority);
    this.#requiredValues.set(
      counter,
      Math.min(this.#requiredValues.get(counter) ?? 0, Math.max(0, ...values)),
    );
  }

  /** Returns a message for each counter with a lost change or with a value that no client has sent. */
  findWrongCounters(cib: XmlElement, lastSent: ReadonlyMap<Counter, number>): readonly string[] {
    return COUNTERS.flatMap(counter => {
      const value = readCounter(cib, counter);
      const [minimum, maximum] = [this.#requiredValues.get(counter) ?? 0, lastSent.get(counter) ?? 0];
      if (value < minimum) return [`counter ${counter} is ${value}, but ${minimum} was acknowledged`];
      return value > maximum ? [`counter ${counter} is ${value}, but the last value sent is ${maximum}`] : [];
    });
  }
}
