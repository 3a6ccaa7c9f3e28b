import { Checker } from '../world/checker.ts';
import { RELEASED_PROTOCOL, type SimNode } from '../world/node.ts';
import type { World } from '../world/world.ts';

/** Time after the end of an outage in which the cluster may still act on it. */
export const AFTERMATH_MS = 20_000;
/** The daemons tolerate 10 s without `pacemakerd`. A part of that time passes until Corosync has formed its ring. */
const TOLERATED_MS = 7000;
const SAMPLE_INTERVAL_MS = 500;

interface Condition {
  /** `restartingMs`: since when the node has not worked, if a daemon or Corosync has ended or hung several times meanwhile. */
  readonly holds: (node: SimNode, restartingMs: number) => boolean;
  /** Shorter outages do not count. */
  readonly minimumMs?: number;
}

/** States of a host that only faults and fence devices produce. */
const CONDITIONS = {
  'power-loss': { holds: node => !node.isPowered && !node.isFenced },
  'switched-off': { holds: node => node.isFenced },
  frozen: { holds: node => node.isFrozen },
  'corosync-restart': { holds: node => node.corosyncEnd !== undefined },
  'corosync-lost': { holds: node => node.corosyncEnd === 'unannounced' },
  'corosync-away': { holds: node => node.corosyncEnd !== undefined, minimumMs: TOLERATED_MS },
  'pacemakerd-hangs': {
    holds: ({ supervisor }) => supervisor?.process.isSuspended === true,
    minimumMs: TOLERATED_MS,
  },
  'executor-missing': {
    holds: ({ isPowered, executor }) => isPowered && (executor?.process.isSuspended ?? true),
    minimumMs: TOLERATED_MS,
  },
  'repeated-restarts': {
    holds: (node, restartingMs) => restartingMs >= TOLERATED_MS || node.lastingFault === 'crash-loop',
  },
  'other-release': { holds: ({ protocol }) => protocol.version !== RELEASED_PROTOCOL.version },
  stopped: { holds: node => node.isStopped },
} satisfies Readonly<Record<string, Condition>>;

export type Outage = keyof typeof CONDITIONS;
const OUTAGES = Object.entries(CONDITIONS) as readonly (readonly [Outage, Condition])[];

/** Outages that remove a node from the memberships of the others, and the others from its own. */
const DISCONNECTIONS: readonly Outage[] = [
  'power-loss',
  'switched-off',
  'frozen',
  'corosync-restart',
  'pacemakerd-hangs',
  'other-release',
];

/** The node has joined a DC, and all its processes run. */
export const isWorking = ({ supervisor, executor, isFrozen, corosyncEnd }: SimNode): boolean =>
  supervisor?.process.state.controller.join?.phase === 'joined' &&
  !supervisor.process.isSuspended &&
  executor?.connected === true &&
  !executor.process.isSuspended &&
  !isFrozen &&
  corosyncEnd === undefined;

interface Period {
  /** Undefined after the end. */
  since: number | undefined;
  /** The last time at which the outage counted. */
  lastSeen: number;
}

/** Records the outages of each node and the partitions of the network: the facts with which checkers compare decisions. */
export class Outages extends Checker {
  /** Called after each sample, with the time since the previous one. */
  readonly observers = new Set<(elapsedMs: number) => void>();
  readonly #world: World;
  /** The periods of the outages, by index of the node. */
  readonly #periods: readonly Map<Outage, Period>[];
  /** When two nodes were last on different sides of a partition, by their indexes. */
  readonly #separations: readonly number[][];
  readonly #interruptions = new Map<SimNode, { readonly count: number; readonly since: number }>();
  #lastSample = 0;

  constructor(world: World) {
    super();
    this.#world = world;
    this.#periods = world.nodes.map(() => new Map());
    this.#separations = world.nodes.map(() => world.nodes.map(() => Number.NEGATIVE_INFINITY));
    this.#samplePeriodically();
  }

  /** The first of these outages that the node has now, or had within `AFTERMATH_MS`. */
  find<Kind extends Outage>({ index }: SimNode, outages: readonly Kind[]): Kind | undefined {
    return outages.find(outage => this.#isRecent(this.#periods[index]?.get(outage)?.lastSeen));
  }

  /** Whether a partition separates the nodes now, or did within `AFTERMATH_MS`. */
  wereSeparated(left: SimNode, right: SimNode): boolean {
    return this.#isRecent(this.#separations[left.index]?.[right.index]);
  }

  /** Whether a fault explains that the target is no peer of the observer, although the target itself may work. */
  explainsAbsence(observer: SimNode, target: SimNode): boolean {
    return (
      this.wereSeparated(observer, target) ||
      this.find(observer, DISCONNECTIONS) !== undefined ||
      this.hadMixedReleases
    );
  }

  /** After a restart of all `pacemakerd`, the first of them decides which release forms the cluster. */
  get hadMixedReleases(): boolean {
    return this.#world.nodes.some(node => this.find(node, ['other-release']));
  }

  /** Whether the node could not reach some other node, because of a partition or an outage of its own. */
  wasDisconnected(node: SimNode): boolean {
    return (
      this.find(node, DISCONNECTIONS) !== undefined ||
      this.#world.nodes.some(other => this.wereSeparated(node, other))
    );
  }

  override daemonInterrupted(index: number): void {
    const node = this.#world.node(index);
    const earlier = isWorking(node) ? undefined : this.#interruptions.get(node);
    this.#interruptions.set(node, {
      count: 1 + (earlier?.count ?? 0),
      since: earlier?.since ?? this.#world.now,
    });
  }

  override hostChanged(): void {
    const { nodes, network, now } = this.#world;
    for (const node of nodes) {
      if (isWorking(node) || !node.isPowered || node.isStopped) this.#interruptions.delete(node);
      const { count = 0, since = now } = this.#interruptions.get(node) ?? {};
      for (const [outage, { holds, minimumMs = 0 }] of OUTAGES)
        this.#update(node, outage, { isPresent: holds(node, count > 1 ? now - since : 0), minimumMs });
      const separations = this.#separations[node.index] ?? [];
      for (const { index } of nodes) if (!network.areConnected(node.index, index)) separations[index] = now;
    }
    for (const observe of this.observers) observe(now - this.#lastSample);
    this.#lastSample = now;
  }

  #update(
    node: SimNode,
    outage: Outage,
    { isPresent, minimumMs }: { isPresent: boolean; minimumMs: number },
  ): void {
    const periods = this.#periods[node.index];
    const previous = periods?.get(outage);
    if (!isPresent) {
      if (previous !== undefined) previous.since = undefined;
      return;
    }
    const { now } = this.#world;
    const period = previous ?? { since: now, lastSeen: Number.NEGATIVE_INFINITY };
    period.since ??= now;
    if (now - period.since >= minimumMs) period.lastSeen = now;
    periods?.set(outage, period);
  }

  #isRecent(time: number | undefined): boolean {
    return time !== undefined && this.#world.now - time <= AFTERMATH_MS;
  }

  #samplePeriodically(): void {
    this.#world.queue.schedule(SAMPLE_INTERVAL_MS, () => {
      this.hostChanged();
      this.#samplePeriodically();
    });
  }
}
