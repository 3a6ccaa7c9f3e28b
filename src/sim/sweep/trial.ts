/** One run of the sweep: an operation, with faults at some of its steps. No administrator cleans up. */
import { expectDefined } from '../../core/base/assert.ts';
import { isConfigured } from '../../core/cib/resource-index.ts';
import type { EffectOf } from '../../core/daemons/daemon-messages.ts';
import type { ExecutorAction, ExecutorRequest, ExecutorResult } from '../../core/messages/executor.ts';
import type { NodeName } from '../../core/model/names.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { ExclusivityChecker } from '../checkers/exclusivity.ts';
import { isFailedResult, MonitorChecker } from '../checkers/operations.ts';
import { SettledChecker } from '../checkers/settled.ts';
import { type BadAttempt, bringDown, playBadAttempt, steadyDuration } from '../self-heal/bad-attempts.ts';
import { judgeRuns } from '../self-heal/comparison.ts';
import { HealingJudge } from '../self-heal/healing-judge.ts';
import { Checker } from '../world/checker.ts';
import { findDc, readCibOfDc } from '../world/dc.ts';
import type { CopyLimit } from '../world/ground-truth.ts';
import { Guests } from '../world/remote/guests.ts';
import { CheckFailure } from '../world/world.ts';
import { MEMBERS, SweptCluster } from './cluster.ts';
import { type Fault, injectFault, type Scene } from './faults.ts';
import { Judge } from './judge.ts';
import type { Operation } from './operations.ts';

/** The step is its number from 0, or its text, such as `begin migrate_to vm n2`. */
export type Injection = readonly [step: number | string, fault: Fault | ((scene: Scene) => void)];

export interface TrialResult {
  /** The beginning and the end of each action that does not recur, and each fencing. */
  readonly steps: readonly string[];
  /** The injections whose step has not occurred. */
  readonly missed: readonly Injection[];
  /** The justifications of the stops and fencings, and the excuses of the checker `healing`. */
  readonly allowances: readonly string[];
  readonly violation: string | undefined;
}

type Print = (line: string) => void;

const BUNDLED_SERVICE = 'store';
const COPY_LIMITS: ReadonlyMap<string, CopyLimit> = new Map([
  ['db', { copies: 4, promoted: 1 }],
  [BUNDLED_SERVICE, { copies: 2, promoted: 1 }],
]);
/** From a request to the executor until its agent runs, also on a remote node. */
const SPAWN_MS = 15;
const MONITOR_INTERVAL_MS = 10_000;
/** Long enough to show that a monitor is missing. */
const REST_MS = 13_000;
/** Far below `cluster-recheck-interval`, which would hide a missing transition. */
const MAX_DURATION_MS = 300_000;

export function runTrial(operation: Operation, injections: readonly Injection[], print?: Print): TrialResult {
  const trial = new Trial(operation, injections, print);
  const { steps, missed } = trial;
  try {
    trial.run();
    return { steps, missed, allowances: trial.allowances, violation: undefined };
  } catch (error) {
    if (!(error instanceof CheckFailure)) throw error;
    return { steps, missed, allowances: trial.allowances, violation: `${error.checker}: ${error.message}` };
  }
}

class Trial extends Checker {
  readonly steps: string[] = [];
  readonly missed: Injection[];
  readonly #operation: Operation;
  readonly #cluster: SweptCluster;
  readonly #monitors: MonitorChecker;
  readonly #settled: SettledChecker;
  readonly #print: Print | undefined;
  /** Such a failure bans the resource from its node until a cleanup or a retry. */
  readonly #failedStarts: { readonly service: string; readonly member: string }[] = [];
  readonly #injected: { readonly time: number; readonly inject: (scene: Scene) => void }[] = [];
  /** Present from the beginning of the operation. */
  #scene: Scene | undefined;
  #lastStepAt = Number.POSITIVE_INFINITY;

  constructor(operation: Operation, injections: readonly Injection[], print: Print | undefined) {
    super();
    const cluster = new SweptCluster(operation);
    this.missed = [...injections];
    this.#operation = operation;
    this.#cluster = cluster;
    this.#monitors = new MonitorChecker(cluster);
    this.#settled = new SettledChecker(cluster);
    this.#print = print && (line => print(`${(cluster.now / 1000).toFixed(3)} ${line}`));
    for (const checker of [
      this,
      new Guests(cluster),
      this.#monitors,
      new ExclusivityChecker(cluster, COPY_LIMITS),
    ])
      cluster.addChecker(checker);
  }

  get allowances(): readonly string[] {
    const { judged: _, ...excuses } = this.#cluster.verdicts.counts.healing ?? {};
    return [...(this.#scene?.judge.allowances ?? []), ...Object.keys(excuses)];
  }

  run(): void {
    const { attempt, begin } = this.#operation;
    const scene = this.#startCluster();
    scene.cluster.addChecker(scene.judge);
    if (attempt === undefined) {
      this.#scene = scene;
      begin(scene);
    } else this.#compareRuns(scene, attempt);
    this.#runUntilSettled();
    scene.healing?.conclude();
  }

  /** The run without `self-heal` lacks most steps, so it gets each fault at the same time. */
  #compareRuns(scene: Scene, attempt: BadAttempt): void {
    const twin = new Trial({ ...this.#operation, selfHeal: false }, [], undefined).#startCluster();
    for (const each of [scene, twin]) {
      each.cluster.findDuration = steadyDuration;
      this.#operation.begin(each);
      bringDown(each.cluster, attempt.victim);
    }
    this.#scene = scene;
    const begin = scene.cluster.now;
    const healed = playBadAttempt(scene.cluster, attempt);
    for (const { time, inject } of this.#injected) twin.cluster.after(time - begin, () => inject(twin));
    const plain = playBadAttempt(twin.cluster, attempt, healed);
    // A fault of the next agent that has found no agent there leaves two runs with different faults.
    if (twin.cluster.nextRun === undefined) judgeRuns(scene.cluster, attempt, { healed, plain });
  }

  #startCluster(): Scene {
    const cluster = this.#cluster;
    for (const node of cluster.nodes) node.powerOn();
    cluster.findRemoteHost('r1')?.powerOn();
    cluster.queue.runFor(MAX_DURATION_MS, () => cluster.now - this.#lastStepAt > 5000);
    const cib = expectDefined(readCibOfDc(cluster), 'the CIB of the DC');
    const { resources } = readClusterStatus({ cib, now: cluster.node(0).clock() });
    const migratable = resources.filter(({ flags }) => flags.migratable).map(({ id }) => id);
    const { stops = [], disconnects } = this.#operation;
    const judge = new Judge(cluster, { stops, migratable, disconnects });
    this.#lastStepAt = cluster.now;
    return { cluster, judge, healing: this.#operation.selfHeal ? new HealingJudge(cluster) : undefined };
  }

  #runUntilSettled(): void {
    const cluster = this.#cluster;
    let problem: string | undefined = 'the actions do not end';
    const begin = Math.max(cluster.now, this.#scene?.healing?.causesEndAt ?? 0);
    // After attempts that hang, the next pause can be as long again.
    const limitMs = this.#operation.attempt === undefined ? MAX_DURATION_MS : 2 * MAX_DURATION_MS;
    for (const end = begin + limitMs; problem !== undefined;) {
      if (cluster.now > end) cluster.fail('settling', problem);
      cluster.queue.runFor(REST_MS / 3);
      if (cluster.now - this.#lastStepAt < REST_MS || cluster.now < Math.max(cluster.disturbedUntil, begin))
        continue;
      for (const node of cluster.nodes) if (node.isStopped) node.startSupervisor();
      [problem] = this.#findProblems();
    }
  }

  #findProblems(): readonly string[] {
    const { truth, queue } = this.#cluster;
    const replies = this.#settled.queryNodes();
    queue.runFor(100);
    // Neither deleted services, nor the containers and addresses of a bundle, which need not all have a place.
    const services = truth.services().filter(id => isConfigured(replies.cibs[0], id));
    const isServing = (id: string): boolean =>
      [...truth.activeOn(id).values()].includes(COPY_LIMITS.has(id) ? 'promoted' : 'started');
    return [
      ...(this.#scene?.healing?.visit(replies.cibs[0]) ?? []),
      ...services.filter(id => this.#hasPlace(id) && !isServing(id)).map(id => `${id} is down`),
      ...this.#settled.findProblems(
        replies,
        name => !this.#hasPlace(name) || name === this.#operation.disconnects || name.startsWith('cell-'),
      ),
      ...this.#monitors.findUnmonitored(new Map(services.map(id => [id, MONITOR_INTERVAL_MS]))),
    ];
  }

  /** `id`: a service, or a remote node, which needs a member for its connection or machine. */
  #hasPlace(id: string): boolean {
    const cluster = this.#cluster;
    const parts = [id, cluster.findRemoteHost(id)?.launcher];
    const isNeeded = (service: string): boolean =>
      parts.includes(service) || (id === BUNDLED_SERVICE && service.startsWith('cell-'));
    const healing = this.#scene?.healing;
    if (healing?.leavesSomethingDown) return false;
    const bans = healing === undefined ? this.#failedStarts : [];
    return MEMBERS.some(
      name =>
        !cluster.nodesInStandby.has(name) &&
        !bans.some(({ service, member }) => member === name && isNeeded(service)),
    );
  }

  override executorRequested(index: number, request: ExecutorRequest): void {
    if (request.kind === 'execute')
      this.#addAction('begin', request.action, this.#cluster.node(index).member.name);
  }

  override resultReported(node: NodeName, result: ExecutorResult): void {
    const { action } = result;
    if (action.operation === 'start' && isFailedResult(result)) this.#addFailedStart(action.resource, node);
    this.#addAction('end', action, node);
  }

  override powerSwitchedOff(target: NodeName): void {
    this.#addStep(`fence ${target}`);
  }

  override logged(node: NodeName, { level, text }: EffectOf<'log'>): void {
    if (this.#print === undefined || this.#scene === undefined || level === 'debug') return;
    if (node === findDc(this.#cluster)?.member.name) this.#print(`    ${node}: ${text}`);
  }

  /** The service of a bundle cannot leave its container, and a member has at most one container. */
  #addFailedStart(resource: string, node: NodeName): void {
    const cluster = this.#cluster;
    const service = cluster.serviceOf(resource);
    const container = service === BUNDLED_SERVICE ? cluster.findRemoteHost(node)?.launcher : undefined;
    for (const member of container === undefined ? [node] : cluster.truth.activeOn(container).keys())
      this.#failedStarts.push({ service, member });
  }

  #addAction(phase: 'begin' | 'end', action: ExecutorAction, member: NodeName): void {
    const { asker, interval, operation, resource, agent, node = member } = action;
    if (asker !== 'controller' || interval > 0 || operation === 'meta-data' || agent.standard === 'stonith')
      return;
    this.#addStep(`${phase} ${operation === 'monitor' ? 'probe' : operation} ${resource} ${node}`);
  }

  #addStep(step: string): void {
    const scene = this.#scene;
    this.#lastStepAt = this.#cluster.now;
    if (scene === undefined) return;
    this.#print?.(`step ${this.steps.length}: ${step}`);
    for (
      let [next] = this.missed;
      next?.[0] === step || next?.[0] === this.steps.length;
      [next] = this.missed
    ) {
      const [, fault] = next;
      this.missed.shift();
      scene.cluster.after(
        step.startsWith('begin') && !String(fault).startsWith('agent') ? SPAWN_MS : 0,
        () => {
          this.#print?.(`fault ${fault}`);
          const inject = typeof fault === 'string' ? (target: Scene) => injectFault(target, fault) : fault;
          this.#injected.push({ time: scene.cluster.now, inject });
          inject(scene);
        },
      );
    }
    this.steps.push(step);
  }
}
