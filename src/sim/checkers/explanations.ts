import { readRemoteStates } from '../../core/cib/remote-states.ts';
import type { DcState } from '../../core/daemons/controller/dc/dc-state.ts';
import { heal } from '../../core/healing/heal.ts';
import type { ExecutorResult } from '../../core/messages/executor.ts';
import type { NodeName } from '../../core/model/names.ts';
import { OCF } from '../../core/model/operation-status.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker, type ComputedPlan } from '../world/checker.ts';
import type { ActiveRole } from '../world/ground-truth.ts';
import type { SimNode } from '../world/node.ts';
import type { World } from '../world/world.ts';
import { isFailedResult } from './operations.ts';
import { isWorking } from './outages.ts';
import { compareExplanations, compareHealth, type Facts } from './statements.ts';

const POLL_MS = 2000;
/** A transition that has run nothing for this time will not keep a promise. */
const STALL_MS = 20_000;
/** Until the result of a monitor is in the CIB of the DC, with slow messages. */
const REPORT_MS = 3000;
/** Each comparison costs a scheduler run and all explanations. */
const MAX_COMPARISONS = 3;
const MAX_IDLE_COMPARISONS = 1;

/** A transition from its input to its end. */
interface Observation {
  readonly plan: ComputedPlan;
  readonly dc: SimNode;
  readonly dcState: DcState;
  /** By service and node; absent if the service is stopped. */
  readonly roles: ReadonlyMap<string, ActiveRole | 'unknown'>;
  /** The remote nodes whose holder was a peer of the DC. */
  readonly connected: readonly NodeName[];
  readonly runs: AgentRun[];
  lastRunAt: number;
}

/**
 * The statements of `--why` and the findings of `core/health` about the input of a transition are true, and the
 * transition does what they announce (`statements.ts`). A transition that a fault, a failure or a client has
 * interrupted proves nothing.
 */
export class ExplanationChecker extends Checker {
  readonly #world: World;
  /** The role that the last agent has found or left, by service and node; absent if it is stopped. */
  readonly #reported = new Map<string, ActiveRole | 'unknown'>();
  /** When a probe or a monitor has last reported a new result, by service and node. */
  readonly #monitoredAt = new Map<string, number>();
  #observation: Observation | undefined;
  #candidates = 0;
  #comparisons = 0;
  #idleComparisons = 0;

  constructor(world: World) {
    super();
    this.#world = world;
  }

  override actionStarted(run: AgentRun): void {
    const { service, node, action } = run;
    if (['monitor', 'notify', 'meta-data'].includes(action)) return;
    this.#reported.set(keyOf(service, node), 'unknown');
    // Another partition has transitions of its own.
    if (this.#observation === undefined || !this.#listServedNodes(this.#observation.plan).includes(node))
      return;
    this.#observation.runs.push(run);
    this.#observation.lastRunAt = this.#world.now;
  }

  override actionEnded({ service, node, action }: AgentRun, status: number | undefined): void {
    if (action === 'notify' || action === 'meta-data') return;
    const role = readReportedRole(action, status);
    if (role === undefined) this.#reported.delete(keyOf(service, node));
    else this.#reported.set(keyOf(service, node), role);
  }

  override resultReported(node: NodeName, result: ExecutorResult): void {
    const { resource, operation } = result.action;
    if (operation === 'monitor')
      this.#monitoredAt.set(keyOf(this.#world.serviceOf(resource), node), this.#world.now);
    if (isFailedResult(result)) this.#interrupt();
  }

  override faultInjected(): void {
    this.#interrupt();
  }

  override remoteFaultInjected(): void {
    this.#interrupt();
  }

  override daemonInterrupted(): void {
    this.#interrupt();
  }

  override transitionComputed(plan: ComputedPlan): void {
    this.#interrupt();
    const dc = this.#world.findNode(plan.dc);
    const dcState = dc && getDcState(dc);
    if (dc === undefined || dcState === undefined || this.#comparisons >= MAX_COMPARISONS) return;
    // The graph is dropped, or long actions hold a part of it.
    if (dcState.transitionRequest !== undefined || dcState.activeTransition !== undefined) return;
    if (!this.#isIntact(plan, dc)) return;
    const observation = {
      plan,
      dc,
      dcState,
      roles: this.#readRoles(),
      connected: this.#listConnected(plan),
      runs: [],
      lastRunAt: this.#world.now,
    };
    this.#observation = observation;
    this.#poll(observation);
  }

  /** The follow-up of a transition shows that it has ended without an abort. */
  override transitionRequested(node: NodeName): void {
    const observation = this.#observation;
    if (observation?.dc.member.name !== node) return;
    const dcState = getDcState(observation.dc);
    const isFollowUp =
      dcState?.followUps === observation.dcState.followUps + 1 && dcState.activeTransition === undefined;
    if (isFollowUp) this.#conclude(observation);
    else this.#interrupt();
  }

  #poll(observation: Observation): void {
    this.#world.queue.schedule(POLL_MS, () => {
      if (this.#observation !== observation) return;
      const { dcState, view } = observation.dc.supervisor?.process.state.controller ?? {};
      const { activeTransition, transitionRequest, stallDeadline } = dcState ?? {};
      // The wait for a `pacemakerd` ends with an abort.
      const isWaiting = view?.graceEnds.size !== 0;
      const isStalled =
        stallDeadline !== undefined && !isWaiting && this.#world.now - observation.lastRunAt > STALL_MS;
      if (transitionRequest !== undefined || (activeTransition?.abortPriority ?? 0) > 0)
        this.#poll(observation);
      else if (activeTransition === undefined || isStalled) this.#conclude(observation);
      else this.#poll(observation);
    });
  }

  /** The peers of the DC, and the remote nodes to which one of them is connected. */
  #listServedNodes({ membership: { peers } }: ComputedPlan): readonly NodeName[] {
    const remotes = this.#world.remoteHosts.filter(({ daemon }) =>
      peers.some(peer => peer === daemon?.newestClient?.name),
    );
    return [...peers, ...remotes.map(({ name }) => name)];
  }

  /** The peers of the DC work, and no fault that the DC has not noticed yet separates them from it. */
  #isIntact({ membership }: ComputedPlan, dc: SimNode): boolean {
    return (
      dc.supervisor?.membership === membership &&
      this.#world.remoteHosts.every(
        ({ isDisturbed, isPowered, launcher }) => !isDisturbed || (launcher !== undefined && !isPowered),
      ) &&
      membership.peers.every(name => {
        const node = this.#world.findNode(name);
        return (
          node !== undefined &&
          isWorking(node) &&
          !node.isFenced &&
          this.#world.network.areConnected(node.index, dc.index)
        );
      })
    );
  }

  #listConnected({ cib, membership }: ComputedPlan): readonly NodeName[] {
    return this.#world.remoteHosts.flatMap(({ name, daemon }) => {
      const { holder } = readRemoteStates(cib).get(name) ?? {};
      const isHeld = holder !== undefined && holder === daemon?.newestClient?.name;
      return isHeld && membership.peers.includes(holder) ? name : [];
    });
  }

  #readRoles(): Observation['roles'] {
    const { truth } = this.#world;
    const actual = new Map(
      truth
        .services()
        .flatMap(service =>
          [...truth.activeOn(service)].map(([node, role]) => [keyOf(service, node), role] as const),
        ),
    );
    const keys = new Set([...actual.keys(), ...this.#reported.keys()]);
    const roles = new Map<string, ActiveRole | 'unknown'>();
    for (const key of keys)
      roles.set(key, (actual.get(key) === this.#reported.get(key) && actual.get(key)) || 'unknown');
    for (const [key, time] of this.#monitoredAt)
      if (this.#world.now - time < REPORT_MS) roles.set(key, 'unknown');
    return roles;
  }

  #interrupt(): void {
    if (this.#observation !== undefined) this.#world.verdicts.excuse('interrupted-transition');
    this.#observation = undefined;
  }

  #conclude(observation: Observation): void {
    const { plan, dc, dcState, roles, runs, connected } = observation;
    const present = getDcState(dc);
    const failures = dc.supervisor?.process.state.controller.fencingFailures;
    const hasFailedFencing = plan.graph.synapses.length > 0 && failures?.size !== 0;
    if (present?.run !== dcState.run || hasFailedFencing || !this.#isIntact(plan, dc)) {
      this.#interrupt();
      return;
    }
    this.#observation = undefined;
    const isIdle = runs.length === 0 && plan.membership.peers.length === this.#world.nodes.length;
    if (isIdle && this.#idleComparisons >= MAX_IDLE_COMPARISONS) return;
    // The seed selects every second transition, so that the comparisons reach beyond the start of the cluster.
    this.#candidates += 1;
    if ((this.#candidates + this.#world.settings.seed) % 2 === 0) return;
    this.#idleComparisons += Number(isIdle);
    this.#comparisons += 1;
    const remotes = this.#world.remoteHosts.map(({ name }) => name);
    const facts: Facts = {
      serviceOf: resource => this.#world.serviceOf(resource),
      peers: [...plan.membership.peers, ...connected],
      members: [...plan.membership.members.map(({ name }) => name), ...remotes],
      isQuorate: plan.membership.quorate,
      nodes: [...this.#world.nodes.map(({ member }) => member.name), ...remotes],
      roleOn: (service, node) => roles.get(keyOf(service, node)) ?? 'stopped',
      nodesOf: (service, operation) =>
        runs.filter(run => run.service === service && run.action === operation).map(({ node }) => node),
    };
    // The tools also read the healing notes that the DC writes before the first action, such as a deferred fencing.
    const result = heal({ cib: plan.cib, now: plan.now }).plan;
    for (const { statement, contradiction } of [
      ...compareExplanations(result, facts),
      ...compareHealth(result, facts),
    ]) {
      if (contradiction !== undefined) {
        const text = `"${statement}" is wrong for transition ${plan.graph.id} of ${plan.dc}: ${contradiction}`;
        this.#world.fail('explanations', text);
      }
    }
    this.#world.verdicts.judge('explanations');
  }
}

/** The role that the exit status of an agent states; `undefined` for a stopped service. */
function readReportedRole(action: string, status: number | undefined): ActiveRole | 'unknown' | undefined {
  if (action === 'monitor' && status === OCF.notRunning) return undefined;
  if (action === 'monitor' && status === OCF.runningPromoted) return 'promoted';
  // Only the stop that follows shows that a migration has left nothing on its source.
  if (status !== OCF.ok || action === 'migrate_to') return 'unknown';
  if (action === 'stop') return undefined;
  return action === 'promote' ? 'promoted' : 'started';
}

const keyOf = (service: string, node: string): string => `${service} ${node}`;
const getDcState = ({ supervisor }: SimNode): DcState | undefined =>
  supervisor?.process.state.controller.dcState;
