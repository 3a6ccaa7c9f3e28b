/** Runs the simulation of one seed: start, faults, repair, and the final checks. */

import { Random } from '../core/base/random.ts';
import { versionOf } from '../core/cib/version.ts';
import type { Bug } from './bugs.ts';
import { AgentInputChecker } from './checkers/agent-input.ts';
import { AttributeChecker, ExactFailCountChecker } from './checkers/attributes.ts';
import { ClientViewChecker } from './checkers/client-view.ts';
import { ConstraintOrderChecker } from './checkers/constraint-order.ts';
import { DurabilityChecker } from './checkers/durability.ts';
import { ExclusivityChecker } from './checkers/exclusivity.ts';
import { ExplanationChecker } from './checkers/explanations.ts';
import { FirstTerms } from './checkers/first-terms.ts';
import { GroupOrderChecker } from './checkers/group-order.ts';
import { HistoryChecker } from './checkers/history.ts';
import { watchJoins } from './checkers/joins.ts';
import { DispatchChecker, FailCountChecker, MonitorChecker } from './checkers/operations.ts';
import { Outages } from './checkers/outages.ts';
import { Plans } from './checkers/plans.ts';
import { ProgressChecker } from './checkers/progress.ts';
import { findRecoveryProblems } from './checkers/recovery.ts';
import { RepeatedOrderChecker } from './checkers/repeated-orders.ts';
import { type NodeReplies, SettledChecker } from './checkers/settled.ts';
import { DcChecker } from './checkers/single-dc.ts';
import { TicketChecker } from './checkers/tickets.ts';
import { UnjustifiedFencingChecker } from './checkers/unjustified-fencing.ts';
import { UnjustifiedStopChecker } from './checkers/unjustified-stop.ts';
import { Clients } from './clients.ts';
import { copyLimitsOf } from './configuration.ts';
import { runDrill } from './drills.ts';
import { addExecutorOptions } from './executor-options.ts';
import { endLastingFault, injectFaults, repairAll, repairPeriodically } from './faults.ts';
import { findIncidentProblems } from './incident-ends.ts';
import { LostConfiguration } from './lost-configuration.ts';
import { RemoteScenario } from './remote/scenario.ts';
import { HealingJudge } from './self-heal/healing-judge.ts';
import {
  causeLastAccident,
  drawQuietTime,
  injectAilments,
  injectPassingFaults,
} from './self-heal/random-accidents.ts';
import { compareRuns } from './self-heal/random-comparison.ts';
import { addSelfHeal } from './self-heal/settings.ts';
import { UrlChecker } from './self-heal/url-checker.ts';
import { describeSettings, drawSettings, primitivesOf, type Settings } from './settings.ts';
import type { SimNode } from './world/node.ts';
import { addRemotes } from './world/remote/settings.ts';
import type { VerdictCounts } from './world/verdicts.ts';
import { Watchdog } from './world/watchdog.ts';
import { CheckFailure, World } from './world/world.ts';

export interface RunOptions {
  readonly seed: number;
  readonly nodes?: number;
  /** Adds remote and guest nodes, with their faults. */
  readonly hasRemotes?: boolean;
  /** Sets `early-monitor`, `monitor-retries` and `stop-escalation`. */
  readonly hasExecutorOptions?: boolean;
  /** Sets `self-heal`, adds faults that end by themselves, and leaves out the cleanup. */
  readonly hasSelfHeal?: boolean;
  readonly bug?: Bug;
  /** Changes the random settings. */
  readonly adjust?: (settings: Settings) => Settings;
  /** Called for the settings and for each line of the history. */
  readonly print?: (line: string) => void;
}

export interface Outcome {
  readonly seed: number;
  /** Hash of the history. Always the same for a seed. */
  readonly digest: string;
  readonly lines: number;
  /** Virtual time in milliseconds. */
  readonly duration: number;
  readonly verdicts: VerdictCounts;
  readonly violation?: { readonly checker: string; readonly text: string };
}

/** Times after the repair. */
const REJOIN_MS = 30_000;
const CLEAN_UP_AFTER_MS = 90_000;
/** Shorter than `cluster-recheck-interval`, which would hide a missing transition. */
const MAX_SETTLE_MS = 12 * 60_000;
/** The time from the end of all other faults until the recovery from a lasting one. */
const MAX_RECOVERY_MS = 8 * 60_000;
const QUERY_INTERVAL_MS = 5000;
/** The cluster must stay unchanged for this time. */
const STABLE_MS = 60_000;

export function run({
  seed,
  nodes,
  hasRemotes,
  hasExecutorOptions,
  bug,
  hasSelfHeal,
  adjust = settings => settings,
  print,
}: RunOptions): Outcome {
  const cluster = hasRemotes ? addRemotes(drawSettings(seed, nodes)) : drawSettings(seed, nodes);
  const drawn = hasExecutorOptions ? addExecutorOptions(cluster) : cluster;
  const settings = adjust({
    ...(hasSelfHeal ? addSelfHeal(drawn) : drawn),
    faults: bug?.faults ?? drawn.faults,
  });
  for (const line of describeSettings(settings)) print?.(line);
  const world = new World({
    settings,
    ...(bug === undefined ? {} : { bug }),
    ...(print === undefined ? {} : { print }),
  });
  try {
    if (settings.selfHeal && !hasRemotes) compareRuns(world, new Random(seed ^ 0xc03a));
    new Simulation(world, settings).run();
  } catch (error) {
    if (!(error instanceof CheckFailure)) throw error;
    world.note(`FAILED ${error.checker}: ${error.message}`);
    return { ...toOutcome(world), violation: { checker: error.checker, text: error.message } };
  }
  return toOutcome(world);
}

const toOutcome = ({ settings, history, now, verdicts }: World): Outcome => ({
  seed: settings.seed,
  digest: history.digest(),
  lines: history.lines,
  duration: now,
  verdicts: verdicts.counts,
});

class Simulation {
  readonly #world: World;
  readonly #settings: Settings;
  readonly #random: Random;
  readonly #clients: Clients;
  readonly #durabilityChecker: DurabilityChecker;
  readonly #failCountChecker: FailCountChecker;
  readonly #exactFailCountChecker: ExactFailCountChecker;
  readonly #attributeChecker: AttributeChecker;
  readonly #monitorChecker: MonitorChecker;
  readonly #settledChecker: SettledChecker;
  readonly #historyChecker: HistoryChecker;
  readonly #explanationChecker: ExplanationChecker;
  readonly #firstTerms: FirstTerms;
  readonly #remotes: RemoteScenario | undefined;
  readonly #healing: HealingJudge | undefined;
  readonly #urlChecker: UrlChecker;

  constructor(world: World, settings: Settings) {
    this.#world = world;
    this.#settings = settings;
    this.#random = new Random(settings.seed ^ 0xfa17);
    this.#durabilityChecker = new DurabilityChecker(world);
    this.#clients = new Clients(world, this.#random.fork(), this.#durabilityChecker);
    this.#failCountChecker = new FailCountChecker(world);
    this.#exactFailCountChecker = new ExactFailCountChecker(world);
    this.#attributeChecker = new AttributeChecker(world);
    this.#monitorChecker = new MonitorChecker(world);
    this.#settledChecker = new SettledChecker(world);
    this.#firstTerms = new FirstTerms(world);
    world.addChecker(this.#firstTerms);
    const facts = { outages: new Outages(world), plans: new Plans(world) };
    world.addChecker(facts.outages);
    world.addChecker(facts.plans);
    this.#remotes = settings.remotes && new RemoteScenario(world, settings.remotes, this.#clients);
    if (this.#remotes !== undefined) world.addChecker(this.#remotes);
    // Before ExclusivityChecker, because it needs the possibly active nodes before the action.
    world.addChecker(this.#failCountChecker);
    world.addChecker(new ExclusivityChecker(world, copyLimitsOf(settings)));
    world.addChecker(new ConstraintOrderChecker(world, facts.plans));
    world.addChecker(this.#attributeChecker);
    world.addChecker(this.#exactFailCountChecker);
    world.addChecker(new DcChecker(world));
    world.addChecker(new DispatchChecker(world));
    world.addChecker(new RepeatedOrderChecker(world));
    world.addChecker(new ProgressChecker(world));
    world.addChecker(new TicketChecker(world, facts.plans));
    world.addChecker(new GroupOrderChecker(world, settings.resources));
    world.addChecker(new ClientViewChecker(world, copyLimitsOf(settings)));
    world.addChecker(new AgentInputChecker(world));
    world.addChecker(new UnjustifiedFencingChecker(world, facts));
    world.addChecker(new UnjustifiedStopChecker(world, facts));
    world.addChecker(this.#durabilityChecker);
    world.addChecker(this.#monitorChecker);
    this.#historyChecker = new HistoryChecker(world, copyLimitsOf(settings));
    world.addChecker(this.#historyChecker);
    this.#explanationChecker = new ExplanationChecker(world);
    world.addChecker(this.#explanationChecker);
    this.#healing = settings.selfHeal && new HealingJudge(world);
    this.#urlChecker = new UrlChecker(world);
    if (settings.selfHeal) world.addChecker(this.#urlChecker);
  }

  run(): void {
    const world = this.#world;
    const healing = this.#healing;
    const hasAccidents = healing !== undefined && !this.#settings.remotes?.isHarmless;
    const configuration = new LostConfiguration(world);
    world.addChecker(configuration);
    for (const node of world.nodes) world.queue.schedule(this.#random.below(3000), () => node.powerOn());
    if (this.#settings.watchdogs) for (const node of world.nodes) new Watchdog(node).start();
    const faultFreeTime = this.#random.pick([0, 20_000, 60_000]);
    world.queue.schedule(faultFreeTime, () => {
      injectFaults(world, this.#random.fork());
      this.#remotes?.injectFaults();
      this.#clients.start();
      if (hasAccidents) injectPassingFaults({ world, healing }, this.#random.fork());
      if (hasAccidents) injectAilments({ world, healing }, new Random(this.#settings.seed ^ 0xa11));
    });
    repairPeriodically(world, this.#random.fork());
    this.#runFor(faultFreeTime + this.#settings.faultDuration);
    repairAll(world);
    this.#remotes?.repair();
    for (const node of world.nodes) if (node.lastingFault !== undefined) this.#waitUntilRecovered(node);
    watchJoins(world, this.#firstTerms);
    world.queue.schedule(REJOIN_MS, () => {
      this.#clients.restoreConfiguration();
      this.#remotes?.restoreConfiguration();
    });
    world.queue.schedule(CLEAN_UP_AFTER_MS, () => {
      this.#inspectFailures();
      if (healing === undefined) this.#clients.cleanUpFailures();
    });
    this.#waitUntilSettled(CLEAN_UP_AFTER_MS);
    // A cluster at rest can still record an event, such as a lasting problem, and its message needs time to reach all nodes.
    if (!this.#historyChecker.hasEqualRecords()) this.#runFor(QUERY_INTERVAL_MS);
    this.#expectNone('history', this.#historyChecker.findProblems());
    this.#expectNone('history', findIncidentProblems(world));
    if (configuration.hasLostFenceDevices) return;
    // These two check statements about a resource, and a renamed service is two resources.
    if (this.#settings.drill === 'renamed-service')
      for (const checker of [this.#historyChecker, this.#explanationChecker]) world.removeChecker(checker);
    runDrill(world, this.#random.fork());
    if (!hasAccidents) return;
    this.#checkLastAccident(healing);
    this.#checkLastAilment();
  }

  #checkLastAilment(): void {
    const copies = this.#urlChecker.judgeSettledCluster();
    if (copies.length === 0) return;
    this.#urlChecker.afflictAndJudge(this.#random.pick(copies), this.#random);
    this.#waitUntilSettled(0);
    this.#urlChecker.judgeSettledCluster();
  }

  #checkLastAccident(healing: HealingJudge): void {
    const world = this.#world;
    causeLastAccident({ world, healing }, this.#random);
    this.#waitUntilSettled(healing.causesEndAt - world.now);
    const quietMs = drawQuietTime(this.#random);
    if (quietMs === 0) return;
    this.#runFor(quietMs);
    this.#waitUntilSettled(0);
  }

  /** Runs until the other nodes have taken over from the broken one, and then repairs it. */
  #waitUntilRecovered(brokenNode: SimNode): void {
    const world = this.#world;
    const deadline = world.now + MAX_RECOVERY_MS;
    for (;;) {
      this.#clients.endMaintenance();
      if (this.#settings.faults['add-foreign-host'] === undefined) this.#firstTerms.chooseCibIfRefused();
      this.#runFor(QUERY_INTERVAL_MS);
      const problems = findRecoveryProblems(world, brokenNode);
      if (problems.length === 0) break;
      if (world.now > deadline) this.#expectNone('recovery', problems);
    }
    world.verdicts.judge('recovery');
    endLastingFault(brokenNode);
  }

  /** Runs until the cluster has been stable for `STABLE_MS`. */
  #waitUntilSettled(firstLookMs: number): void {
    const world = this.#world;
    const healing = this.#healing;
    const deadline = Math.max(world.now, healing?.causesEndAt ?? 0) + MAX_SETTLE_MS;
    let settledSince: number | undefined;
    let lastVersion: string | undefined;
    let isCleanUpRepeated = false;
    this.#runFor(firstLookMs + QUERY_INTERVAL_MS);
    for (;;) {
      const replies = this.#settledChecker.queryNodes();
      this.#runFor(1000);
      const [cib] = replies.cibs;
      const problems = this.#findProblems(replies);
      const version = cib === undefined ? undefined : JSON.stringify(versionOf(cib));
      // A cluster at rest writes nothing.
      const isAtRest = version === lastVersion;
      if (!isAtRest) settledSince = undefined;
      lastVersion = version;
      // A slow fencing can delay a first monitor, and with it a failure, until after the clean-up.
      if (!healing && isAtRest && !isCleanUpRepeated && cib && this.#settledChecker.hasLateFailure(cib)) {
        isCleanUpRepeated = true;
        this.#clients.cleanUpFailures();
      }
      if (problems.length === 0 && cib !== undefined) {
        settledSince ??= world.now;
        this.#expectNone(
          'durability',
          this.#durabilityChecker.findWrongCounters(cib, this.#clients.lastSent),
        );
        this.#expectNone('attributes', this.#attributeChecker.findLostValues(cib));
        this.#expectNone('fail-counts', this.#failCountChecker.findExcessiveCounts(cib));
      } else settledSince = undefined;
      if (settledSince !== undefined && world.now - settledSince > STABLE_MS) break;
      if (world.now > deadline) {
        world.fail(
          'settling',
          problems.length > 0 ? problems.join('; ') : 'the cluster settles, but does not stay stable',
        );
      }
      this.#runFor(QUERY_INTERVAL_MS);
    }
    healing?.conclude();
    if (isCleanUpRepeated) world.verdicts.excuse('late-failure');
    else world.verdicts.judge('settling');
    this.#expectNone('monitors', this.#monitorChecker.findUnmonitored(monitorIntervals(this.#settings)));
  }

  #findProblems(replies: NodeReplies): readonly string[] {
    const [cib] = replies.cibs;
    const mayBeOffline = (name: string): boolean =>
      this.#healing?.leavesSomethingDown === true && this.#world.findRemoteHost(name) !== undefined;
    return [
      ...(this.#healing?.visit(cib) ?? []),
      ...this.#settledChecker.findProblems(replies, mayBeOffline),
      ...((cib && this.#remotes?.findProblems(cib)) ?? []),
      ...(cib ? this.#urlChecker.findWrongAttributes(cib) : []),
    ];
  }

  /** Runs before the clients delete the failures and their counts. */
  #inspectFailures(): void {
    const cibs = this.#world.nodes.flatMap(({ supervisor }) => supervisor?.process.state.cib.cib ?? []);
    this.#expectNone('fail-counts', this.#exactFailCountChecker.findWrongCounts(cibs));
    for (const cib of cibs) {
      this.#expectNone('fail-counts', this.#failCountChecker.findExcessiveCounts(cib));
      this.#settledChecker.noteFailures(cib);
    }
  }

  #expectNone(checker: string, messages: readonly string[]): void {
    if (messages.length > 0) this.#world.fail(checker, messages.join('; '));
  }

  #runFor(duration: number): void {
    this.#world.queue.runFor(duration);
  }
}

/** Interval of the monitor of each service, in milliseconds. */
function monitorIntervals({ resources }: Settings): ReadonlyMap<string, number> {
  // The monitor of the second role has a longer interval, see `primitiveElement`.
  const specs = resources.flatMap(primitivesOf);
  return new Map(specs.map(({ id, monitorInterval }) => [id, monitorInterval + 1000]));
}
