/** Experiments on the settled cluster at the end of a simulation. No other fault disturbs them, so that they can measure times. */
import type { Random } from '../core/base/random.ts';
import { lookUp } from '../core/base/table.ts';
import { hasMajority } from '../core/cluster/votes.ts';
import type { NodeName } from '../core/model/names.ts';
import { predictFailovers } from '../core/rehearsal/failover-times.ts';
import { answerLines, describeAnswer } from '../core/report/explanation/answer.ts';
import { explain } from '../core/scheduler/explain/explain.ts';
import { schedule } from '../core/scheduler/schedule.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { element, withChildren, type XmlElement } from '../core/xml/element.ts';
import { sendToNode } from './clients.ts';
import { primitiveElement, withLongTimeout } from './configuration.ts';
import type { AgentRun } from './world/agents.ts';
import { Checker } from './world/checker.ts';
import { findDc } from './world/dc.ts';
import type { SimNode } from './world/node.ts';
import { PROCESSORS } from './world/supervisor-process.ts';
import { WATCHDOG_TIMEOUT } from './world/watchdog.ts';
import type { World } from './world/world.ts';

export function runDrill(world: World, random: Random): void {
  const { drill } = world.settings;
  if (drill === undefined) return;
  const runs = new Runs(world);
  world.addChecker(runs);
  world.note(`drill ${drill}`);
  const check = {
    'long-action': checkRecoveryDuringLongAction,
    'failover-time': checkFailoverTime,
    'failing-services': checkWorkBesideFailures,
    'renamed-service': checkRenaming,
  }[drill];
  check(world, random, runs);
}

/** The agents that have started and ended since the begin of a drill. */
class Runs extends Checker {
  readonly #world: World;
  readonly #started = new Map<string, AgentRun>();
  readonly #endedAt = new Map<string, number>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  override actionStarted(run: AgentRun): void {
    this.#started.set(`${run.service} ${run.action}`, run);
  }

  override actionEnded({ service, action }: AgentRun): void {
    this.#endedAt.set(`${service} ${action}`, this.#world.now);
  }

  /** `SERVICE OPERATION` */
  findNode(run: string): NodeName | undefined {
    return this.#started.get(run)?.node;
  }

  findEnd(run: string): number | undefined {
    return this.#endedAt.get(run);
  }

  clear(): void {
    this.#started.clear();
    this.#endedAt.clear();
  }
}

const STEP_MS = 250;

/** Returns whether the condition has come true in time. */
function runUntil(world: World, limitMs: number, isDone: () => boolean): boolean {
  for (const deadline = world.now + limitMs; !isDone(); world.queue.runFor(STEP_MS))
    if (world.now > deadline) return false;
  return true;
}

function readInput(world: World) {
  const dc = findDc(world);
  const cib = dc?.supervisor?.process.state.cib.cib;
  if (dc === undefined || cib === undefined)
    world.fail('settling', 'the cluster has lost its DC without a fault');
  return { cib, now: dc.clock() };
}

function configure(world: World, sections: Readonly<Record<string, readonly XmlElement[]>>): void {
  const input = element(
    'configuration',
    {},
    Object.entries(sections).map(([name, objects]) => element(name, {}, objects)),
  );
  sendToNode(
    world.node(0),
    { kind: 'cib', operation: 'modify', section: 'configuration', input, allowCreate: true },
    () => {},
  );
}

function waitUntilIdle(world: World): void {
  world.queue.runFor(3000);
  runUntil(world, 120_000, () => {
    const { activeTransition, computing, transitionRequest } =
      findDc(world)?.supervisor?.process.state.controller.dcState ?? {};
    return (activeTransition ?? computing ?? transitionRequest) === undefined;
  });
}

/** The nodes without which the others have quorum at once. */
const listDispensable = ({ nodes, network: { configuredNodes }, settings }: World): readonly SimNode[] =>
  nodes.filter(({ member }) => {
    const others = configuredNodes.map(({ name }) => name).filter(name => name !== member.name);
    return settings.quorum.option !== 'device' && hasMajority(others, configuredNodes);
  });

/** The node stays off, also after its fencing. */
function destroy(node: SimNode): void {
  node.isInstalled = false;
  node.powerOff();
  node.world.notifyCheckers(checker => checker.faultInjected('crash-node'));
  node.world.notifyCheckers(checker => checker.hostChanged());
}

// Recovery during a long action

const MONITOR_MS = 1000;
const QUICK_AGENT_MS = 100;
const RECOVERY_MS = 3000;
const LONG_ACTION_MS = 150_000;

const createService = (id: string): XmlElement =>
  primitiveElement(
    {
      kind: 'primitive',
      id,
      monitorInterval: MONITOR_MS,
      migratable: false,
      stickiness: 1000,
      migrationThreshold: 0,
      onFail: 'restart',
    },
    [],
  );

/** The time that slow disks and messages add to the writes of a recovery. */
const getDelays = ({ settings: { diskDelay, times } }: World): number =>
  4 * diskDelay + 20 * times.jitter + (times.slowShare > 0 ? 10 * times.slow : 0);

/**
 * While `slow` starts, `bystander` and `dependent` crash. The first is back within the limit, the second waits, and
 * `--why` names the start. Then a node is lost, and its fencing does not wait either.
 */
function checkRecoveryDuringLongAction(world: World, random: Random, runs: Runs): void {
  const fail = (text: string) => world.fail('long-actions', `during the start of slow, ${text}`);
  world.findDuration = ({ service, action }) =>
    service === 'slow' && action === 'start' ? LONG_ACTION_MS : QUICK_AGENT_MS;
  configure(world, { resources: ['bystander', 'dependent'].map(createService) });
  waitUntilIdle(world);
  const link = random.pick([
    element(
      'rsc_order',
      Object.fromEntries([
        ['id', 'link'],
        ['first', 'dependent'],
        ['then', 'slow'],
        ['kind', 'Optional'],
      ]),
    ),
    element('rsc_colocation', { id: 'link', rsc: 'slow', 'with-rsc': 'dependent', score: -1 }),
  ]);
  configure(world, { resources: [withLongTimeout(createService('slow'), 'start')], constraints: [link] });
  const isReady = () =>
    runs.findNode('slow start') !== undefined && world.truth.activeOn('bystander').size > 0;
  // Failures from before the drill can keep all nodes in standby.
  if (!runUntil(world, 30_000, isReady)) return;
  world.queue.runFor(random.within(2000, 10_000));
  const slowNode = runs.findNode('slow start');
  runs.clear();
  for (const service of ['dependent', 'bystander']) crash(world, service);
  const limitMs = RECOVERY_MS + getDelays(world);
  if (!runUntil(world, limitMs, () => runs.findEnd('bystander start') !== undefined))
    fail(`bystander is not back within ${limitMs} ms`);
  world.queue.runFor(limitMs);
  if (runs.findNode('dependent stop') !== undefined) fail('dependent was stopped');
  // `--why` leaves out the operations of the present second, and the clock of their node can be ahead.
  const why = [0, 1000].map(delay => askWhy(world, 'dependent', delay)).join(' ');
  if (!why.includes(`waits for the start of slow on ${slowNode}`))
    fail(`--why does not name that start: ${why}`);
  const victims = listDispensable(world).filter(({ member }) => member.name !== slowNode);
  const fencingLimitMs = getDetectionTime(world) + 2 * limitMs;
  if (victims.length > 0 && !isFencedAfterLoss(random.pick(victims), fencingLimitMs))
    fail(`the lost node is not fenced within ${fencingLimitMs} ms`);
  world.verdicts.judge('long-actions');
}

/** Destroys the node. Returns whether the DC requests its fencing within the limit. */
function isFencedAfterLoss(victim: SimNode, limitMs: number): boolean {
  const { world, member } = victim;
  const listFencings = () => findDc(world)?.supervisor?.process.state.fencer.history ?? [];
  const earlierFencings = new Set(listFencings().map(({ id }) => id));
  destroy(victim);
  // A fast device needs less than one step.
  const isRequested = () =>
    (findDc(world)?.supervisor?.process.state.controller.dcState?.fencingRequests.size ?? 0) > 0 ||
    listFencings().some(({ id, target }) => target === member.name && !earlierFencings.has(id));
  return runUntil(world, limitMs, () => victim.isFenced || isRequested());
}

function crash(world: World, service: string): void {
  for (const node of [...world.truth.activeOn(service).keys()]) world.truth.set(service, node, undefined);
  world.notifyCheckers(checker => checker.faultInjected('end-service'));
  world.notifyCheckers(checker => checker.serviceChanged(service));
}

function askWhy(world: World, resource: string, delayMs: number): string {
  world.queue.runFor(delayMs);
  const explanations = explain(schedule(readInput(world)), { about: 'resource', resource });
  if ('unknown' in explanations) return '';
  return explanations
    .flatMap(explanation => answerLines(describeAnswer(explanation), { scores: false }))
    .join(' ');
}

// Services that fail for ever

/** The starts never end together, so one of them is always running. */
const FAILING_STARTS_MS: Readonly<Record<string, number>> = { shop: 31_000, wiki: 47_000 };
/** Work waits for one start, and for the one that its own plan repeats. */
const MAX_WAIT_MS = 120_000;

/** Two services die after each start. Meanwhile another one recovers, all nodes are unfenced again, and a node shuts down. */
function checkWorkBesideFailures(world: World, random: Random, runs: Runs): void {
  const expect = (work: string, isDone: () => boolean) => {
    if (!runUntil(world, MAX_WAIT_MS + getDelays(world), isDone))
      world.fail('long-actions', `while two services restart in turns, ${work} does not end`);
  };
  world.findDuration = ({ service, action }) =>
    (action === 'start' && lookUp(FAILING_STARTS_MS, service)) || QUICK_AGENT_MS;
  const killer = new Checker();
  killer.actionEnded = ({ service, action }) => {
    if (action === 'start' && service in FAILING_STARTS_MS)
      world.queue.schedule(1, () => crash(world, service));
  };
  world.addChecker(killer);
  const failing = Object.keys(FAILING_STARTS_MS).map(id => withLongTimeout(createService(id), 'start'));
  configure(world, { resources: [createService('bystander'), ...failing] });
  // Failures from before the drill can keep all nodes in standby.
  if (!runUntil(world, 30_000, () => runs.findEnd('bystander start') !== undefined)) return;
  world.queue.runFor(random.within(2000, 60_000));
  runs.clear();
  crash(world, 'bystander');
  expect('the recovery of a third one', () => runs.findEnd('bystander start') !== undefined);
  if (world.settings.unfencing && !world.settings.watchdogs && world.settings.fenceDevices === 'one') {
    const unfenced = new Set<string>();
    const { on } = world.powerSwitches;
    Object.assign(world.powerSwitches, {
      on: (name: NodeName) => {
        unfenced.add(name);
        on(name);
      },
    });
    const pair = element('nvpair', { id: 'fencing-params-key', name: 'key', value: 'new' });
    const parameters = element('instance_attributes', { id: 'fencing-params' }, [pair]);
    configure(world, { resources: [element('primitive', { id: 'fencing' }, [parameters])] });
    expect('the unfencing', () => unfenced.size === world.nodes.length);
  }
  const leaving = listDispensable(world).filter(node => node === findDc(world) || random.chance(0.3));
  if (leaving.length === 0) return;
  const node = random.pick(leaving);
  world.notifyCheckers(checker => checker.faultInjected('stop-node'));
  node.supervisor?.handle({ kind: 'shut-down' });
  expect(`the shutdown of ${node.member.name}`, () => node.supervisor === undefined);
  world.verdicts.judge('long-actions');
}

// A renamed service

/** A service gets another id during or after its start, and may be disabled at first. The checkers count its copies. */
function checkRenaming(world: World, random: Random, runs: Runs): void {
  const durations: Readonly<Record<string, number>> = {
    start: random.pick([3000, 60_000]),
    stop: random.pick([100, 15_000]),
  };
  world.findDuration = ({ service, action }) => (service === 'named' && durations[action]) || QUICK_AGENT_MS;
  const define = (id: string) => withLongTimeout(createService(id), 'start');
  configure(world, { resources: [define('named')] });
  if (!runUntil(world, 30_000, () => runs.findNode('named start') !== undefined)) return;
  world.queue.runFor(random.below(10_000));
  if (random.chance(0.3)) findDc(world)?.endSupervisor(false);
  runUntil(world, 30_000, () => world.isComplete && findDc(world) !== undefined);
  const setRole = (value: string) => {
    const pair = element('nvpair', { id: 'named-role', name: 'target-role', value });
    return element('meta_attributes', { id: 'named-roles' }, [pair]);
  };
  const renamed = define('named-renamed');
  const input = withChildren(renamed, [...renamed.children, setRole(random.pick(['Started', 'Stopped']))]);
  sendToNode(
    world.node(0),
    { kind: 'cib', operation: 'replace', xpath: "//primitive[@id='named']", input },
    () => {},
  );
  world.queue.runFor(random.below(20_000));
  configure(world, { resources: [element('primitive', { id: 'named-renamed' }, [setRole('Started')])] });
  world.queue.runFor(100_000);
  waitUntilIdle(world);
  if (world.truth.activeOn('named').size !== 1) world.fail('long-actions', 'a renamed service does not run');
  world.verdicts.judge('long-actions');
}

// The predicted failover time

/** The token timeout, and the default consensus timeout. */
const getDetectionTime = ({ settings }: World): number => 2.2 * settings.times.detectionTime;

/** Nine tenths of the default timeout. */
const SLOWEST_AGENT_MS = 18_000;
/** A run takes up to twice this time, which is nine tenths of the default timeout. */
const SLOWEST_FENCING_MS = 27_000;
const LOAD_CHECK_MS = 31_000;

/** A node is lost, and all agents need nearly their timeouts. Each service is back within the time of `crm cluster health`. */
function checkFailoverTime(world: World, random: Random, runs: Runs): void {
  if (listDispensable(world).length === 0) return;
  // The prediction is for hosts without a high load.
  const threshold = element('nvpair', { id: 'drill-load', name: 'load-threshold', value: '10000%' });
  configure(world, { crm_config: [element('cluster_property_set', { id: 'drill' }, [threshold])] });
  world.queue.runFor(LOAD_CHECK_MS);
  waitUntilIdle(world);
  const tokenMs = world.settings.times.detectionTime;
  const predictions = predictFailovers(readClusterStatus(readInput(world)), {
    corosync: {
      nodeCount: world.nodes.length,
      tokenMs,
      consensusMs: getDetectionTime(world) - tokenMs,
      quorumDeviceMs: 0,
      deviceTimeoutMs: 0,
      isTwoNode: false,
    },
    sbd: { watchdogMs: WATCHDOG_TIMEOUT },
    processors: PROCESSORS,
  }).filter(({ times }) => times !== undefined);
  const victims = listDispensable(world).filter(({ member }) =>
    predictions.some(({ node }) => node === member.name),
  );
  if (victims.length === 0) return;
  const victim = random.pick(victims);
  const services = predictions
    .filter(({ node }) => node === victim.member.name)
    .map(({ resource, times }) => {
      const service = world.serviceOf(resource);
      const isPromoted = world.truth.roleOn(service, victim.member.name) === 'promoted';
      return {
        service,
        run: `${service} ${isPromoted ? 'promote' : 'start'}`,
        limitMs: (times?.slowestMs ?? 0) + getDelays(world),
      };
    });
  world.findDuration = ({ action }) =>
    ['start', 'stop', 'promote', 'demote'].includes(action) ? SLOWEST_AGENT_MS : undefined;
  world.fencingDuration = SLOWEST_FENCING_MS;
  runs.clear();
  const lostAt = world.now;
  destroy(victim);
  for (const { service, run, limitMs } of services.toSorted((left, right) => left.limitMs - right.limitMs)) {
    if (!runUntil(world, lostAt + limitMs - world.now, () => runs.findEnd(run) !== undefined))
      world.fail(
        'failover-time',
        `${service} is not back ${limitMs} ms after the loss of ${victim.member.name}`,
      );
    world.note(`${service} is back after ${(runs.findEnd(run) ?? 0) - lostAt} of ${limitMs} ms`);
    world.verdicts.judge('failover-time');
  }
}
