/**
 * Random settings of a simulation. Each seed uses only some kinds of faults (swarm testing), because a fault that always
 * happens can hide problems that only occur without it.
 */

import { Random } from '../core/base/random.ts';
import type { NetworkTimes } from './corosync/network.ts';
import type { QuorumSettings } from './corosync/quorum.ts';
import type { ExecutorOptionSettings } from './executor-options.ts';
import { type Drill, drawLongActions, type LongAction } from './long-actions.ts';
import type { SelfHealSettings } from './self-heal/configuration.ts';
import type { AgentBehaviour } from './world/agents.ts';
import type { FencingBehaviour } from './world/fence-devices.ts';
import type { RemoteSettings } from './world/remote/settings.ts';

const FAULTS = [
  'crash-node',
  'freeze-node',
  'crash-pacemakerd',
  'crash-executor',
  'partition',
  'isolate',
  'flap',
  'heal-network',
  'end-service',
  'lose-disk',
  'step-clock',
  'stop-node',
] as const;
/** Faults of Corosync, and faults that Corosync does not notice. */
const COROSYNC_FAULTS = [
  'kill-corosync',
  'restart-corosync',
  'reboot-quickly',
  'hang-pacemakerd',
  'install-other-release',
  'fail-quorum-device',
] as const;
/** Drawn after all other settings, so that older seeds keep theirs. */
const UPGRADE_FAULTS = ['replace-pacemakerds', 'upgrade-corosync'] as const;
/** Faults of disks and processes, and a power cut of all nodes at once: only the disks have the CIB then. */
const HOST_FAULTS = ['fail-disk', 'hang-disk', 'hang-executor', 'cut-power', 'fail-fork'] as const;
/** Faults that the repair does not end. */
const LASTING_FAULTS = ['crash-loop', 'lose-executor', 'break-disk'] as const;
/** Other hosts, other disks, and faults that need a certain moment. */
const RARE_FAULTS = [
  'remove-host',
  'replace-host',
  'add-foreign-host',
  'restore-snapshot',
  'step-clock-by-hours',
  'orphan-agents',
  'lose-messages',
] as const;
export const ALL_FAULTS = [
  ...FAULTS,
  ...COROSYNC_FAULTS,
  ...UPGRADE_FAULTS,
  ...HOST_FAULTS,
  ...LASTING_FAULTS,
  ...RARE_FAULTS,
] as const;
export type FaultKind = (typeof ALL_FAULTS)[number];

/** Faults after which every node has left in order, or reaches the others and has its `pacemakerd` back within seconds. */
export const HARMLESS_FAULTS: readonly FaultKind[] = [
  'crash-pacemakerd',
  'replace-pacemakerds',
  'upgrade-corosync',
  'heal-network',
  'step-clock',
  'stop-node',
  'fail-disk',
  'hang-disk',
  'break-disk',
  'step-clock-by-hours',
  'remove-host',
  'replace-host',
  'add-foreign-host',
];

export const CLIENT_ACTIONS = [
  'counter',
  'standby',
  'move',
  'clear',
  'target-role',
  'attribute',
  'cleanup',
  'parameter',
  'fence',
  'maintenance',
  'add-resource',
  'remove-resource',
] as const;
export type ClientAction = (typeof CLIENT_ACTIONS)[number];

export interface PrimitiveSpec {
  readonly kind: 'primitive';
  readonly id: string;
  /** In milliseconds. */
  readonly monitorInterval: number;
  readonly migratable: boolean;
  readonly stickiness: number;
  readonly migrationThreshold: number;
  readonly onFail: 'restart' | 'fence' | 'block' | 'ignore' | 'stop' | 'standby';
}

export type ResourceSpec =
  | PrimitiveSpec
  /** Containers with an address each. */
  | { readonly kind: 'bundle'; readonly id: string; readonly replicas: number }
  | { readonly kind: 'group'; readonly id: string; readonly members: readonly PrimitiveSpec[] }
  | {
      readonly kind: 'clone';
      readonly id: string;
      readonly child: PrimitiveSpec;
      readonly max: number | undefined;
      readonly interleave: boolean;
      readonly notify: boolean;
    }
  | {
      readonly kind: 'promotable';
      readonly id: string;
      readonly child: PrimitiveSpec;
      readonly max: number | undefined;
      readonly notify: boolean;
    };

/** The configured primitives. Those of a bundle are implicit. */
export function primitivesOf(spec: ResourceSpec): readonly PrimitiveSpec[] {
  if (spec.kind === 'bundle') return [];
  if (spec.kind === 'group') return spec.members;
  return spec.kind === 'primitive' ? [spec] : [spec.child];
}

export interface ConstraintSpec {
  readonly kind: 'location' | 'colocation' | 'order';
  readonly first: string;
  /** Id of a resource, or for `location` the number of a node. */
  readonly second: string;
  readonly score: string;
}

/** Rarely used features of the configuration. */
export interface Features {
  /** `failure-timeout` of all resources in seconds; 0: none. */
  readonly failureTimeout: number;
  /** `start-delay` of all monitors in milliseconds. */
  readonly startDelay: number;
  readonly shutdownLock: boolean;
  /** With two fence devices: both are needed to fence a node. */
  readonly needsBothDevices: boolean;
  /** The group is cloned. */
  readonly clonesGroup: boolean;
  /** `on-fail` of monitors, instead of that of the resource; `demote` only for the promoted role. */
  readonly onFail: 'default' | 'standby' | 'demote';
  /** Resources and nodes have a size, and resources are placed accordingly. */
  readonly placement: 'default' | 'utilization' | 'minimal' | 'balanced';
  /** The first resource avoids nodes with a high value of the attribute `load`, which clients set. */
  readonly avoidsLoad: boolean;
  /** The first resource needs a ticket, which clients grant and revoke. */
  readonly ticketLossPolicy: 'none' | 'stop' | 'freeze' | 'demote';
  /** The instances of the clone are different services. */
  readonly isCloneUnique: boolean;
}

export interface Settings {
  readonly seed: number;
  readonly nodes: number;
  readonly times: NetworkTimes;
  readonly quorum: QuorumSettings;
  /** Maximum duration of a disk write in milliseconds. */
  readonly diskDelay: number;
  readonly agents: AgentBehaviour;
  readonly fencing: FencingBehaviour;
  readonly fencingAction: 'reboot' | 'off';
  readonly fenceDevices: 'one' | 'per-node' | 'two-levels';
  /** The fence devices have to unfence a node before it runs resources (`provides=unfencing`). */
  readonly unfencing: boolean;
  /** The fence devices cut a node off from its storage, and leave it running. Requires `unfencing`. */
  readonly fabricFencing?: boolean;
  /** The fencer runs a reboot as `off` and a later `on`. No seed draws this: `split-reboots.long.test.ts` sets it. */
  readonly splitsReboots?: boolean;
  /** The nodes have watchdogs instead of fence devices. */
  readonly watchdogs: boolean;
  readonly noQuorumPolicy: 'stop' | 'freeze' | 'ignore' | 'demote' | 'fence';
  readonly faults: Readonly<Partial<Record<FaultKind, number>>>;
  readonly clients: Readonly<Partial<Record<ClientAction, number>>>;
  /** Mean time in milliseconds between two faults, and between two client requests. */
  readonly faultInterval: number;
  readonly requestInterval: number;
  /** Duration of the fault injection in milliseconds. */
  readonly faultDuration: number;
  /** Encodes and decodes all messages between nodes, as on a real network. */
  readonly encodeMessages: boolean;
  /** The nodes that send their messages as JSON objects, as the next release does. */
  readonly jsonSenders?: readonly string[];
  readonly features: Features;
  readonly resources: readonly ResourceSpec[];
  readonly constraints: readonly ConstraintSpec[];
  /** Until the repair, these operations take minutes. */
  readonly longActions?: readonly LongAction[];
  /** The experiment on the settled cluster, see `drills.ts`. */
  readonly drill?: Drill | undefined;
  /** These settings exist only with `--remotes`. */
  readonly remotes?: RemoteSettings;
  /** These settings exist only with `--executor-options`. */
  readonly executorOptions?: ExecutorOptionSettings;
  /** These settings exist only with `--self-heal`. */
  readonly selfHeal?: SelfHealSettings;
}

export function drawSettings(seed: number, nodes?: number): Settings {
  const random = new Random(seed);
  const count = nodes ?? random.pick([2, 3, 3, 3, 3, 4, 5, 5, 6, 7]);
  const resources = drawResources(random, count);
  const settings: Omit<Settings, 'quorum'> = {
    features: drawFeatures(new Random(seed ^ 0xfea7)),
    seed,
    nodes: count,
    times: drawTimes(random),
    diskDelay: random.pick([3, 10, 100, 800]),
    agents: drawAgents(random),
    fencing: drawFencing(random),
    fencingAction: random.chance(0.8) ? 'reboot' : 'off',
    fenceDevices: random.pick(['one', 'per-node', 'two-levels']),
    noQuorumPolicy: random.pick(['stop', 'stop', 'stop', 'freeze', 'ignore', 'demote', 'fence']),
    faults: drawWeights(random, FAULTS),
    clients: drawWeights(random, CLIENT_ACTIONS),
    faultInterval: random.pick([2000, 5000, 10_000, 20_000]),
    requestInterval: random.pick([1000, 4000, 15_000]),
    faultDuration: random.within(20, 90) * 1000,
    encodeMessages: random.chance(0.05),
    resources,
    constraints: drawConstraints(random, resources, count),
    unfencing: random.chance(0.15),
    watchdogs: random.chance(0.1),
  };
  const faults = { ...settings.faults, ...drawWeights(random, COROSYNC_FAULTS) };
  const drawnQuorum = drawQuorum(random, count);
  // Both halves of a cluster of two nodes have quorum, so that no watchdog would reset one of them.
  const quorum: QuorumSettings =
    settings.watchdogs && drawnQuorum.option === 'two-node'
      ? { ...drawnQuorum, option: 'device' }
      : drawnQuorum;
  const upgradeFaults = drawWeights(random, UPGRADE_FAULTS);
  // In some simulations only, so that older seeds keep their history.
  const hostFaults = random.chance(0.4) ? drawWeights(random, HOST_FAULTS) : {};
  const drawn = {
    ...settings,
    resources: avoidOscillation(settings),
    quorum,
    faults: { ...faults, ...upgradeFaults, ...hostFaults },
  };
  const complete = random.chance(0.1) ? addBundle(drawn, random) : drawn;
  const extended = addRareFaults(complete, new Random(seed ^ 0x7a7e));
  const all = { ...extended, ...drawLongActions(new Random(seed ^ 0x510e), resources.flatMap(primitivesOf)) };
  return random.chance(0.15) ? keepNodesTogether(all) : all;
}

function addRareFaults(settings: Settings, random: Random): Settings {
  const lasting = random.chance(0.2) ? { [random.pick(LASTING_FAULTS)]: 5 } : {};
  const rare = random.chance(0.35) ? drawWeights(random, RARE_FAULTS) : {};
  const faults = { ...settings.faults, ...lasting, ...rare };
  const hasFabric = settings.unfencing && !settings.watchdogs && random.chance(0.5);
  return { ...settings, faults, ...(hasFabric ? { fabricFencing: true, fencingAction: 'off' } : {}) };
}

/** The excuse `oscillating-placement`: a promoted copy and a primitive without stickiness can move for ever. */
function avoidOscillation({
  resources,
  constraints,
  features,
}: Omit<Settings, 'quorum'>): readonly ResourceSpec[] {
  if (features.placement === 'default') return resources;
  const isWithPromotable = (id: string) =>
    constraints.some(
      ({ kind, first, second }) => kind === 'colocation' && first === id && second === 'promotable',
    );
  return resources.map(spec =>
    spec.kind === 'primitive' && spec.stickiness === 0 && isWithPromotable(spec.id)
      ? { ...spec, stickiness: 100 }
      : spec,
  );
}

const addBundle = (settings: Settings, random: Random): Settings => ({
  ...settings,
  resources: [...settings.resources, { kind: 'bundle', id: 'bundle', replicas: random.within(1, 2) }],
});

/** Otherwise a node is lost within seconds, which is a cause for fencings and stops that would hide needless ones. */
function keepNodesTogether(settings: Settings): Settings {
  const { fence: _, ...clients } = settings.clients;
  const kinds: readonly string[] = [...HARMLESS_FAULTS, 'end-service'];
  const faults = Object.entries(settings.faults).filter(([kind]) => kinds.includes(kind));
  return { ...settings, clients, faults: Object.fromEntries(faults) };
}

const drawFeatures = (random: Random): Features => ({
  failureTimeout: random.pick([0, 0, 0, 20, 120]),
  startDelay: random.pick([0, 0, 0, 3000]),
  shutdownLock: random.chance(0.1),
  needsBothDevices: random.chance(0.3),
  placement: random.pick(['default', 'default', 'default', 'default', 'utilization', 'minimal', 'balanced']),
  avoidsLoad: random.chance(0.2),
  onFail: random.pick(['default', 'default', 'default', 'default', 'standby', 'demote']),
  clonesGroup: random.chance(0.2),
  ticketLossPolicy: random.pick(['none', 'none', 'none', 'none', 'none', 'none', 'stop', 'freeze', 'demote']),
  isCloneUnique: random.chance(0.25),
});

export function drawWeights<Kind extends string>(
  random: Random,
  kinds: readonly Kind[],
): Readonly<Partial<Record<Kind, number>>> {
  const weights: Partial<Record<Kind, number>> = {};
  for (const kind of kinds) {
    if (random.chance(0.5)) weights[kind] = random.within(1, 5);
  }
  return weights;
}

function drawQuorum(random: Random, nodes: number): QuorumSettings {
  const votes = Array<number>(nodes).fill(1);
  if (nodes === 2) return { votes, option: random.pick(['two-node', 'device']) };
  if (random.chance(0.1)) return { votes: votes.map(() => random.within(1, 3)), option: 'none' };
  return { votes, option: nodes % 2 === 0 && random.chance(0.5) ? 'device' : 'none' };
}

const drawTimes = (random: Random): NetworkTimes => ({
  base: 1,
  jitter: random.pick([1, 5, 30]),
  slowShare: random.pick([0, 0, 0.02]),
  slow: 400,
  detectionTime: random.pick([1000, 3000]),
  mergeTime: random.pick([200, 1500]),
});

function drawAgents(random: Random): AgentBehaviour {
  const orZero = (share: number) => (random.chance(0.4) ? share : 0);
  return {
    monitor: 40,
    start: random.pick([100, 1000, 3000]),
    stop: random.pick([100, 1000, 3000]),
    slowShare: orZero(0.02),
    hangShare: orZero(0.01),
    startFailureShare: orZero(0.05),
    stopFailureShare: orZero(0.03),
    promoteFailureShare: orZero(0.05),
    monitorFailureShare: orZero(0.01),
    migrateFailureShare: orZero(0.2),
  };
}

function drawFencing(random: Random): FencingBehaviour {
  const orZero = (share: number) => (random.chance(0.4) ? share : 0);
  return {
    duration: random.pick([300, 2000, 8000]),
    slowShare: orZero(0.1),
    hangShare: orZero(0.1),
    failureShare: orZero(0.3),
    lostReplyShare: orZero(0.2),
  };
}

function drawPrimitive(random: Random, id: string): PrimitiveSpec {
  return {
    kind: 'primitive',
    id,
    monitorInterval: random.pick([5000, 10_000, 20_000]),
    migratable: random.chance(0.2),
    stickiness: random.pick([0, 0, 1, 100]),
    migrationThreshold: random.pick([0, 0, 0, 1, 3]),
    onFail: random.pick(['restart', 'restart', 'restart', 'restart', 'fence', 'ignore', 'block', 'stop']),
  };
}

function drawResources(random: Random, nodes: number): readonly ResourceSpec[] {
  const drawn: ResourceSpec[] = [];
  for (let count = random.within(1, 2); count > 0; count -= 1) {
    drawn.push(drawPrimitive(random, `single-${count}`));
  }
  if (random.chance(0.5)) {
    const members = [...Array(random.within(2, 3)).keys()].map(index =>
      drawPrimitive(random, `member-${index + 1}`),
    );
    drawn.push({ kind: 'group', id: 'group', members });
  }
  // Without stickiness, each transition may move the instances of a clone.
  const child = (id: string): PrimitiveSpec => {
    const drawn = drawPrimitive(random, id);
    return { ...drawn, migratable: false, stickiness: Math.max(1, drawn.stickiness) };
  };
  if (random.chance(0.4)) {
    const max = random.chance(0.5) ? undefined : random.within(1, nodes);
    const interleave = random.chance(0.5);
    drawn.push({
      kind: 'clone',
      id: 'clone',
      child: child('copy'),
      max,
      interleave,
      notify: random.chance(0.2),
    });
  }
  if (random.chance(0.4)) {
    const max = random.chance(0.5) ? undefined : random.within(2, nodes);
    drawn.push({
      kind: 'promotable',
      id: 'promotable',
      child: child('database'),
      max,
      notify: random.chance(0.3),
    });
  }
  return drawn;
}

function drawConstraints(
  random: Random,
  resources: readonly ResourceSpec[],
  nodes: number,
): readonly ConstraintSpec[] {
  const drawn: ConstraintSpec[] = [];
  const ids = resources.map(({ id }) => id);
  for (let count = random.below(3); count > 0; count -= 1) {
    const score = random.pick(['50', '100', 'INFINITY', '-INFINITY']);
    drawn.push({ kind: 'location', first: random.pick(ids), second: String(random.within(1, nodes)), score });
  }
  // A resource depends only on earlier ones, so that there are no cycles.
  for (let count = random.below(3); count > 0 && ids.length > 1; count -= 1) {
    const laterIndex = random.within(1, ids.length - 1);
    const earlierIndex = random.below(laterIndex);
    drawn.push({
      kind: random.pick(['colocation', 'order']),
      first: ids[earlierIndex] as string,
      second: ids[laterIndex] as string,
      score: random.pick(['INFINITY', 'INFINITY', '100']),
    });
  }
  return drawn;
}

/** Formats the settings, one per line. */
export function describeSettings(settings: Settings): readonly string[] {
  const { resources, constraints, ...rest } = settings;
  return [
    ...Object.entries(rest).map(([name, value]) => `${name} ${JSON.stringify(value)}`),
    ...resources.map(resource => `resource ${JSON.stringify(resource)}`),
    ...constraints.map(constraint => `constraint ${JSON.stringify(constraint)}`),
  ];
}
