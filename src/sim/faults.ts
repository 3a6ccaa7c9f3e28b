/** Injects random faults into a simulated cluster, and repairs it. */

import type { Random } from '../core/base/random.ts';
import { sectionOf } from '../core/cib/sections.ts';
import { hasMajority } from '../core/cluster/votes.ts';
import { attribute, type XmlElement } from '../core/xml/element.ts';
import { ALL_FAULTS, type FaultKind } from './settings.ts';
import { DISK_ERRORS } from './world/disk.ts';
import { RELEASED_PROTOCOL, type SimNode } from './world/node.ts';
import type { World } from './world/world.ts';

/** Exponentially distributed delay, at most ten times the mean. */
export const drawDelay = (random: Random, mean: number): number =>
  Math.min(10 * mean, Math.ceil(-Math.log(1 - random.fraction()) * mean));

export function pickWeighted<Kind extends string>(
  random: Random,
  kinds: readonly Kind[],
  weights: Readonly<Partial<Record<Kind, number>>>,
): Kind | undefined {
  const total = kinds.reduce((sum, kind) => sum + (weights[kind] ?? 0), 0);
  if (total === 0) return undefined;
  let remainder = random.below(total);
  for (const kind of kinds) {
    remainder -= weights[kind] ?? 0;
    if (remainder < 0) return kind;
  }
  return undefined;
}

/** Injects faults at random times until the cluster is repaired. */
export function injectFaults(world: World, random: Random): void {
  world.queue.schedule(drawDelay(random, world.settings.faultInterval), () => {
    if (world.isRepaired) return;
    const kind = pickWeighted(random, ALL_FAULTS, world.settings.faults);
    if (kind !== undefined) {
      world.note(`fault ${kind}`);
      world.notifyCheckers(checker => checker.faultInjected(kind));
      INJECTORS[kind](world, random);
    }
    injectFaults(world, random);
  });
}

const MAX_UPGRADE_DELAY_MS = 500;

type Injector = (world: World, random: Random) => void;

function pickNode(world: World, random: Random, isSuitable: (node: SimNode) => boolean): SimNode | undefined {
  const nodes = world.nodes.filter(isSuitable);
  return nodes.length === 0 ? undefined : random.pick(nodes);
}

const isUp = (node: SimNode): boolean => node.isPowered && !node.isFrozen;

const COROSYNC_INJECTORS = {
  'kill-corosync': (world, random) =>
    pickNode(world, random, isUp)?.restartCorosync('killed', random.pick([100, 1000, 5000, 30_000])),
  'restart-corosync': (world, random) =>
    pickNode(world, random, isUp)?.restartCorosync('stopped', random.pick([100, 1000, 5000, 30_000])),
  // The other nodes have not noticed the loss when the node is back.
  'reboot-quickly': (world, random) => pickNode(world, random, isUp)?.reset(random.within(50, 900)),
  'hang-pacemakerd': (world, random) => {
    const process = pickNode(world, random, isUp)?.supervisor;
    process?.suspend();
    world.queue.schedule(random.pick([1000, 5000, 15_000, 25_000, 60_000]), () => process?.resume());
  },
  'install-other-release': (world, random) =>
    pickNode(world, random, isUp)?.installRelease({ version: 2, oldest: random.within(1, 2) }),
  'fail-quorum-device': (world, random) => {
    world.network.setQuorumDevice(false);
    world.queue.schedule(random.within(1000, 30_000), () => world.network.setQuorumDevice(true));
  },
} satisfies Readonly<Partial<Record<FaultKind, Injector>>>;

const HOST_INJECTORS = {
  'fail-disk': (world, random) => {
    const { disk } = pickNode(world, random, () => true) ?? {};
    disk?.fail(random.pick(DISK_ERRORS));
    world.queue.schedule(random.pick([1000, 10_000, 60_000]), () => disk?.repair());
  },
  'hang-disk': (world, random) =>
    pickNode(world, random, () => true)?.disk.hang(world.now + random.pick([1000, 10_000, 60_000])),
  'hang-executor': (world, random) => {
    const process = pickNode(world, random, isUp)?.executor?.process;
    process?.suspend();
    world.queue.schedule(random.pick([1000, 15_000, 60_000]), () => process?.resume());
  },
  'fail-fork': (world, random) => {
    const node = pickNode(world, random, isUp);
    node?.failForks(world.now + random.pick([1000, 10_000, 30_000]));
  },
  'cut-power': (world, random) => {
    for (const node of world.nodes)
      if (!world.keptPoweredOff.has(node.index)) node.reset(random.within(3000, 30_000));
  },
} satisfies Readonly<Partial<Record<FaultKind, Injector>>>;

const INJECTORS: Readonly<Record<FaultKind, Injector>> = {
  'crash-node': (world, random) => {
    const node = pickNode(world, random, isUp);
    if (node === undefined) return;
    if (random.chance(0.7)) node.reset();
    else keepPoweredOff(world, random, node);
  },
  'freeze-node': (world, random) => {
    const node = pickNode(world, random, isUp);
    if (node === undefined) return;
    node.freeze();
    world.queue.schedule(random.pick([100, 800, 4000, 15_000, 60_000]), () => node.thaw());
  },
  'crash-pacemakerd': (world, random) => pickNode(world, random, isUp)?.endSupervisor(false),
  'crash-executor': (world, random) => pickNode(world, random, isUp)?.endExecutor(),
  partition: (world, random) => {
    const sides = random.chance(0.8) ? 2 : 3;
    world.network.partition(world.nodes.map(() => random.below(sides)));
  },
  isolate: (world, random) => {
    const isolatedNode = random.below(world.nodes.length);
    world.network.partition(world.nodes.map((_, index) => (index === isolatedNode ? 1 : 0)));
  },
  // A node loses and regains its connection several times.
  flap: (world, random) => {
    const isolatedNode = random.below(world.nodes.length);
    for (let turn = random.within(1, 4), i = 0; turn > 0; turn -= 1) {
      world.queue.schedule(i, () => {
        if (!world.isRepaired)
          world.network.partition(world.nodes.map((_, index) => (index === isolatedNode ? 1 : 0)));
      });
      i += random.within(200, 6000);
      world.queue.schedule(i, () => world.network.heal());
      i += random.within(200, 6000);
    }
  },
  'heal-network': world => world.network.heal(),
  'end-service': (world, random) => {
    const running = world.truth
      .services()
      .flatMap(service => [...world.truth.activeOn(service).keys()].map(node => ({ service, node })));
    if (running.length === 0) return;
    const { service, node } = random.pick(running);
    world.note(`${service} on ${node} ends unexpectedly`);
    world.truth.set(service, node, undefined);
    world.notifyCheckers(watcher => watcher.serviceChanged(service));
  },
  'lose-disk': (world, random) => {
    const node = pickNode(world, random, isUp);
    if (node === undefined) return;
    // A majority keeps its disks. Otherwise acknowledged changes could be lost.
    const remaining = world.nodes.filter(
      other => other !== node && hasConfiguration(world, other.disk.durable),
    );
    const names = remaining.map(({ member }) => member.name);
    if (!hasMajority(names, world.network.configuredNodes)) return;
    world.notifyCheckers(watcher => watcher.diskLost(node.index));
    node.reset();
    node.disk.erase();
  },
  'step-clock': (world, random) => {
    const node = pickNode(world, random, () => true);
    node?.setClock(random.within(-30, 30) * 1000);
  },
  'stop-node': (world, random) => {
    const node = pickNode(world, random, isUp);
    node?.supervisor?.handle({ kind: 'shut-down' });
    world.queue.schedule(random.within(20_000, 100_000), () => node?.startSupervisor());
  },
  // An upgrade of all nodes at the same time.
  'replace-pacemakerds': (world, random) => {
    for (const node of world.nodes.filter(isUp))
      node.schedule(random.below(MAX_UPGRADE_DELAY_MS), () => node.endSupervisor(false));
  },
  // One node after the other: only when all nodes are in the cluster.
  'upgrade-corosync': (world, random) => {
    if (world.isComplete) pickNode(world, random, isUp)?.restartCorosync('stopped', random.within(100, 4000));
  },
  ...COROSYNC_INJECTORS,
  ...HOST_INJECTORS,
};

/** Whether the CIB has the configured resources. A node with an empty disk may have stored a CIB without them. */
function hasConfiguration({ settings }: World, cib: XmlElement | undefined): boolean {
  const resources = cib === undefined ? undefined : sectionOf(cib, 'resources');
  const ids = new Set((resources?.children ?? []).map(child => attribute(child, 'id')));
  return settings.resources.every(({ id }) => ids.has(id));
}

function keepPoweredOff(world: World, random: Random, node: SimNode): void {
  world.keptPoweredOff.add(node.index);
  node.powerOff();
  world.queue.schedule(random.within(10_000, 120_000), () => {
    world.keptPoweredOff.delete(node.index);
    node.powerOn();
  });
}

/** Ends all faults: connects the network, and starts all nodes and daemons. The cluster must then recover by itself. */
export function repairAll(world: World): void {
  world.note('repair');
  world.stopFaults();
  world.keptPoweredOff.clear();
  world.network.heal();
  for (const node of world.nodes) {
    node.thaw();
    node.supervisor?.resume();
    node.executor?.process.resume();
    node.disk.repair();
    node.failForks(0);
    node.installRelease(RELEASED_PROTOCOL);
    node.powerOn();
    node.startSupervisor();
  }
}

/** Switches nodes on again that fencing has switched off. */
export function repairPeriodically(world: World, random: Random): void {
  world.queue.schedule(random.within(30_000, 90_000), () => {
    for (const index of world.keptPoweredOff) world.node(index).powerOn();
    world.keptPoweredOff.clear();
    for (const node of world.nodes) {
      node.powerOn();
      if (world.isRepaired) node.startSupervisor();
    }
    repairPeriodically(world, random);
  });
}
