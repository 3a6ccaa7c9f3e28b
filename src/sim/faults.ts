/** Injects random faults into a simulated cluster, and repairs it. */

import type { Random } from '../core/base/random.ts';
import { hasMajority } from '../core/cluster/votes.ts';
import { isWorking } from './checkers/outages.ts';
import { addHost, exchangeHost, replaceDisk, restoreSnapshotLater, type Successor } from './host-changes.ts';
import { ALL_FAULTS, type FaultKind } from './settings.ts';
import { Checker } from './world/checker.ts';
import { DISK_ERRORS } from './world/disk.ts';
import { type LastingFault, RELEASED_PROTOCOL, type SimNode } from './world/node.ts';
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
      world.notifyCheckers(checker => checker.hostChanged());
    }
    injectFaults(world, random);
  });
}

const MAX_UPGRADE_DELAY_MS = 500;
const HOUR_MS = 3_600_000;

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
    const node = pickNode(world, random, isUp);
    const process = node?.executor?.process;
    node?.reportInterruption();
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

const LASTING_INJECTORS = {
  'crash-loop': (world, random) => beginLastingFault(world, random, 'crash-loop')?.endSupervisor(false),
  'lose-executor': (world, random) => beginLastingFault(world, random, 'no-executor')?.endExecutor(),
  // Always the same disk: without a majority of working disks, no change is acknowledged.
  'break-disk': (world, random) => {
    const { nodes, network, settings } = world;
    const node = world.node(settings.seed % nodes.length);
    const others = nodes.filter(other => other !== node).map(({ member }) => member.name);
    if (nodes.length === 2 || hasMajority(others, network.configuredNodes))
      node.disk.failForEver(random.pick(DISK_ERRORS));
  },
} satisfies Readonly<Partial<Record<FaultKind, Injector>>>;

const exchangeHostWith =
  (successor: Successor): Injector =>
  (world, random) => {
    const node = pickNode(world, random, node => isUp(node) && node.lastingFault === undefined);
    if (node !== undefined) exchangeHost(node, successor, random);
  };

const RARE_INJECTORS = {
  'remove-host': exchangeHostWith('empty'),
  'replace-host': exchangeHostWith('renamed'),
  'add-foreign-host': exchangeHostWith('foreign'),
  'restore-snapshot': (world, random) => restoreSnapshotLater(random.pick(world.nodes), random),
  'step-clock-by-hours': (world, random) => random.pick(world.nodes).setClock(random.within(-6, 6) * HOUR_MS),
  'orphan-agents': orphanNextStart,
  // A paused `pacemakerd` loses its unread messages with its connection to Corosync.
  'lose-messages': (world, random) => {
    const node = pickNode(world, random, isUp);
    const process = node?.supervisor;
    const pause = random.pick([500, 3000, 8000]);
    process?.suspend();
    node?.schedule(pause, () => world.isRepaired || node.restartCorosync('killed', 100));
    world.queue.schedule(pause + random.within(1, 3000), () => process?.resume());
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
    world.nodes.find(({ member }) => member.name === node)?.executor?.watches.handleEnd(service);
  },
  'lose-disk': (world, random) => {
    const node = pickNode(world, random, isUp);
    if (node !== undefined) replaceDisk(node, undefined);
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
  ...LASTING_INJECTORS,
  ...RARE_INJECTORS,
};

/** The node has joined, and does not shut down. One that has left in order is not fenced, even if it has left services running. */
function isServing(node: SimNode): boolean {
  const { join, shutdown } = node.supervisor?.process.state.controller ?? {};
  return isUp(node) && join?.phase === 'joined' && shutdown === undefined;
}

/** One node at most, and only one without which the others have quorum. */
function beginLastingFault(world: World, random: Random, fault: LastingFault): SimNode | undefined {
  if (world.nodes.some(({ lastingFault }) => lastingFault !== undefined)) return undefined;
  const { configuredNodes } = world.network;
  const isDispensable = ({ member }: SimNode) =>
    world.settings.quorum.option === 'device' ||
    hasMajority(
      configuredNodes.map(({ name }) => name).filter(name => name !== member.name),
      configuredNodes,
    ) ||
    world.settings.quorum.option === 'two-node';
  const node = pickNode(world, random, node => isServing(node) && isDispensable(node));
  if (node === undefined) return undefined;
  node.note(`has the lasting fault ${fault}`);
  node.lastingFault = fault;
  return node;
}

/** Ends the executor during the next start of a service. Its agents continue. */
function orphanNextStart(world: World, random: Random): void {
  const trap = new Checker();
  trap.actionStarted = ({ node: name, action }) => {
    if (action !== 'start') return;
    world.removeChecker(trap);
    const node = world.findNode(name);
    node?.schedule(random.below(world.settings.agents.start >> 1), () => {
      if (!world.isRepaired) node.endExecutor({ leavesAgents: true });
    });
  };
  world.addChecker(trap);
}

function keepPoweredOff(world: World, random: Random, node: SimNode): void {
  world.keptPoweredOff.add(node.index);
  node.powerOff();
  world.queue.schedule(random.within(10_000, 120_000), () => {
    world.keptPoweredOff.delete(node.index);
    node.powerOn();
  });
}

/** Ends all but the lasting faults: connects the network, and starts all nodes and daemons. The cluster must then recover by itself. */
export function repairAll(world: World): void {
  world.note('repair');
  world.stopFaults();
  world.keptPoweredOff.clear();
  world.network.heal();
  for (const node of world.nodes) {
    addHost(node);
    if (Math.abs(node.clockOffset) >= HOUR_MS) correctClock(node);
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

function correctClock(node: SimNode): void {
  node.world.notifyCheckers(checker => checker.faultInjected('step-clock-by-hours'));
  node.setClock(0);
}

/** An administrator repairs the daemons of the node. */
export function endLastingFault(node: SimNode): void {
  node.note('is repaired');
  node.lastingFault = undefined;
  node.world.keptPoweredOff.delete(node.index);
  node.powerOn();
  node.startExecutor();
  node.startSupervisor();
}

/** Switches nodes on again that fencing has switched off, and reboots those that it has cut off. */
export function repairPeriodically(world: World, random: Random): void {
  world.queue.schedule(random.within(30_000, 90_000), () => {
    for (const index of world.keptPoweredOff) world.node(index).powerOn();
    world.keptPoweredOff.clear();
    const rebootsAll = wouldFenceOthers(world);
    for (const node of world.nodes) {
      // A node that was cut off during its boot continues when it is unfenced.
      if (rebootsAll && node.isPowered) node.reset();
      else if (node.isFenced && !node.isCutOff && isWorking(node)) node.unmarkAsFenced();
      else if (node.isPowered && node.isFenced) node.reset();
      else node.powerOn();
      if (world.isRepaired) node.startSupervisor();
    }
    repairPeriodically(world, random);
  });
}

/**
 * With `no-quorum-policy=fence`, the reboot of nodes that are cut off can cost the others their quorum, so that those are
 * cut off next, without an end. An administrator reboots all of them.
 */
function wouldFenceOthers({ isRepaired, settings, nodes, network }: World): boolean {
  if (
    !isRepaired ||
    settings.noQuorumPolicy !== 'fence' ||
    !nodes.some(node => node.isPowered && node.isCutOff)
  )
    return false;
  const others = nodes.filter(node => node.isPowered && !node.isCutOff).map(({ member }) => member.name);
  return nodes.length > 2 && !hasMajority(others, network.configuredNodes);
}
