import { instant } from '../../core/base/time.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import type { ExecutorResult } from '../../core/messages/executor.ts';
import type { NodeName } from '../../core/model/names.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, element, walk, type XmlElement } from '../../core/xml/element.ts';
import { copyLimitsOf } from '../configuration.ts';
import { type FaultKind, primitivesOf } from '../settings.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { CopyLimit } from '../world/ground-truth.ts';
import type { SimNode } from '../world/node.ts';
import type { RemoteHost } from '../world/remote/host.ts';
import { residentOf } from '../world/remote/settings.ts';
import type { Cause } from '../world/verdicts.ts';
import type { World } from '../world/world.ts';
import { isAddressOfDownService } from './coverage.ts';
import { Families, type Family } from './families.ts';
import { isFailedResult } from './operations.ts';
import { isWorking, type Outage, type Outages } from './outages.ts';
import type { Plans } from './plans.ts';

/** A cause ends when the cluster has been idle for this time. Until then, the cluster may have been unable to act on it. */
const IDLE_MS = 10_000;
/** The longest time until the probes of the next attempt of `self-heal`. */
const LONGEST_PAUSE_MS = 300_000;

/** The largest difference of two clocks after the fault `step-clock`. */
const MAX_SKEW_MS = 60_000;

const FAMILY_CAUSES = ['failed-operation', 'changed-resource', 'surplus-copy'] as const;
const NODE_CAUSES = ['evacuated-node', 'lost-quorum', 'lost-node'] as const;

const LOSSES: readonly Outage[] = [
  'power-loss',
  'switched-off',
  'frozen',
  'corosync-lost',
  'corosync-away',
  'pacemakerd-hangs',
  'executor-missing',
  'repeated-restarts',
  'other-release',
];

/**
 * Each stop has a cause that concerns the family of the service (`families.ts`), or a node on which that family runs.
 * Restarts of `pacemakerd`, failing disks and changed clocks are no causes.
 */
export class UnjustifiedStopChecker extends Checker {
  readonly #world: World;
  readonly #outages: Outages;
  readonly #plans: Plans;
  readonly #families: Families;
  readonly #copyLimits: ReadonlyMap<string, CopyLimit>;
  /** The sum of the times in which the cluster was idle. All other times here are values of it. */
  #idleTime = 0;
  /** The end of each cause, by its target. */
  readonly #causes = new Map<Family | NodeName, Map<Cause, number>>();
  /** Until when a family counts as running on a node. */
  readonly #locations = new Map<Family, Map<NodeName, number>>();
  /** Until when the move of a connection changes the load of the cluster nodes. */
  #connectionMoveEnd = -1;
  /** The end of the cause `misplaced-copy`, by `SERVICE NODE`. */
  readonly #misplaced = new Map<string, number>();
  /** By `SERVICE NODE`. After an attempt, such a stop is repeated with long pauses. */
  readonly #failedStops = new Set<string>();
  readonly #failedCalls = new Set<string>();
  readonly #failedFamilies = new Set<Family>();
  /** Nodes that a failure may keep in standby. */
  readonly #failedNodes = new Set<NodeName>();

  constructor(world: World, { outages, plans }: { readonly outages: Outages; readonly plans: Plans }) {
    super();
    this.#world = world;
    this.#outages = outages;
    this.#plans = plans;
    this.#families = new Families(world.settings);
    this.#copyLimits = copyLimitsOf(world.settings);
    for (const { member } of world.nodes) this.#add(member.name, 'new-node');
    outages.observers.add(elapsedMs => this.#sample(elapsedMs));
  }

  override actionStarted(run: AgentRun): void {
    const { node, service, action } = run;
    if (action === 'start') this.#recordLocation(service, node);
    if (action !== 'stop') return;
    const { verdicts } = this.#world;
    this.#sample(0);
    const event = `${service} is stopped on ${node}`;
    const cause = this.#findCause(run);
    if (cause !== undefined) verdicts.justify(cause, event);
    else if (this.#isRebalancing(run)) verdicts.excuse('rebalancing');
    else this.#world.fail('unjustified-stop', `${event} without a cause`);
  }

  override copyMisplaced(service: string, node: string): void {
    this.#misplaced.set(`${service} ${node}`, this.#idleTime + LONGEST_PAUSE_MS + IDLE_MS);
  }

  #findCause(run: AgentRun): Cause | undefined {
    const { node, service } = run;
    if (this.#world.truth.roleOn(service, node) === undefined) return 'inactive-service';
    if (this.#failedStops.has(`${service} ${node}`)) return 'failed-operation';
    const misplacedUntil = this.#misplaced.get(`${service} ${node}`) ?? -1;
    this.#misplaced.delete(`${service} ${node}`);
    if (misplacedUntil >= this.#idleTime) return 'misplaced-copy';
    const family = this.#families.of(service);
    const nodes = this.#listLocations(family);
    return (
      FAMILY_CAUSES.find(cause => this.#has(family, cause)) ??
      NODE_CAUSES.find(cause => nodes.some(name => this.#has(name, cause))) ??
      (this.#findDestinations(run).some(name => this.#has(name, 'new-node')) ? 'new-node' : undefined) ??
      (this.#followsFailedApplication(run) ? 'failed-operation' : undefined)
    );
  }

  /** With `self-heal`, the failure of an application is the cause for the moves of its address, for as long as it is down. */
  #followsFailedApplication(run: AgentRun): boolean {
    const plan = this.#plans.findFor(run);
    if (plan === undefined || !this.#failedFamilies.has(this.#families.of(run.service))) return false;
    return isAddressOfDownService(readClusterStatus({ cib: plan.cib, now: instant(0) }), run.service);
  }

  /** The nodes to which the transition of the stop moves services of the family, if that is not pinned. */
  #findDestinations(run: AgentRun): readonly NodeName[] {
    const family = this.#families.of(run.service);
    if (family.isPinned) return [];
    return (this.#plans.findFor(run)?.actions ?? []).flatMap(({ operation, resource, node }) => {
      const isArrival = operation === 'start' || operation === 'migrate_from';
      const isMove = isArrival && resource !== undefined && this.#families.of(resource.id) === family;
      return isMove && node !== undefined && node.name !== run.node ? [node.name as NodeName] : [];
    });
  }

  /** Whether the transition of the stop takes a service of the family from one node, and starts it on another. */
  #leavesNode(run: AgentRun): boolean {
    const family = this.#families.of(run.service);
    const actions = this.#plans.findFor(run)?.actions ?? [];
    return actions.some(({ operation, resource, node }) => {
      if (operation !== 'stop' || resource === undefined || this.#families.of(resource.id) !== family)
        return false;
      const arrivals = actions.filter(
        other =>
          other.resource?.id === resource.id &&
          ['start', 'migrate_from'].includes(other.operation) &&
          other.node !== undefined,
      );
      return arrivals.length > 0 && arrivals.every(arrival => arrival.node?.name !== node?.name);
    });
  }

  #isRebalancing(run: AgentRun): boolean {
    const { service, node } = run;
    const host = this.#world.findRemoteHost(node);
    const isAtHome = service === residentOf(node);
    if (host?.launcher === undefined && (this.#families.of(service).isPinned || isAtHome)) return false;
    // The move of a connection must not restart the services of its node in place.
    const isMove = host === undefined || this.#leavesNode(run);
    if (this.#connectionMoveEnd >= this.#idleTime && isMove) return true;
    return [...this.#causes.values()].some(causes => [...causes.values()].some(end => end >= this.#idleTime));
  }

  #has(target: Family | NodeName, cause: Cause): boolean {
    return (this.#causes.get(target)?.get(cause) ?? -1) >= this.#idleTime;
  }

  #add(target: Family | NodeName, cause: Cause, extraMs = 0): void {
    const causes = this.#causes.get(target) ?? new Map<Cause, number>();
    const end = Math.max(causes.get(cause) ?? 0, this.#idleTime + IDLE_MS + extraMs);
    this.#causes.set(target, causes.set(cause, end));
  }

  // States of the cluster

  override transitionRequested(): void {
    this.#sample(0);
  }

  #sample(elapsedMs: number): void {
    const { nodes, truth } = this.#world;
    if (this.#world.isComplete && nodes.every(isIdle)) this.#idleTime += elapsedMs;
    for (const node of nodes) this.#sampleNode(node);
    for (const host of this.#world.remoteHosts) this.#sampleRemoteHost(host);
    for (const service of truth.services()) {
      const active = truth.activeOn(service);
      for (const nodes of [active, truth.possiblyActiveOn(service)])
        for (const node of nodes.keys()) this.#recordLocation(service, node);
      if (active.size > (this.#copyLimits.get(service)?.copies ?? 1))
        this.#add(this.#families.of(service), 'surplus-copy');
    }
  }

  #sampleNode(node: SimNode): void {
    const { nodes } = this.#world;
    const { name } = node.member;
    const { shutdown } = node.supervisor?.process.state.controller ?? {};
    const isLost =
      this.#outages.find(node, LOSSES) !== undefined ||
      nodes.some(other => this.#actsWithout(other, name) && this.#outages.explainsAbsence(other, node));
    if (isLost) this.#add(name, 'lost-node');
    if (shutdown !== undefined || node.isStopped) this.#add(name, 'evacuated-node');
    if (isLost || node.isStopped) this.#add(name, 'new-node');
    if (node.supervisor?.membership?.quorate !== false) return;
    if (nodes.some(other => this.#outages.wasDisconnected(other))) this.#add(name, 'lost-quorum');
  }

  /** A remote node needs its host, a cluster node for its connection, and a guest also its machine. */
  #sampleRemoteHost({ name, launcher, isDisturbed, daemon }: RemoteHost): void {
    const members = this.#world.nodes.map(({ member }) => member.name);
    const family = this.#families.of(name);
    const carriers = launcher === undefined ? [] : this.#listLocations(family);
    const hasNoHolder = members.every(member => NODE_CAUSES.some(cause => this.#has(member, cause)));
    const isEvacuated =
      hasNoHolder ||
      FAMILY_CAUSES.some(cause => this.#has(family, cause)) ||
      NODE_CAUSES.some(cause => carriers.some(carrier => this.#has(carrier, cause)));
    if (isDisturbed) this.#add(name, 'lost-node');
    // These causes end with those from which they follow.
    if (isEvacuated) this.#add(name, 'evacuated-node', -IDLE_MS);
    if (members.some(member => this.#has(member, 'lost-quorum'))) this.#add(name, 'lost-quorum', -IDLE_MS);
    if (isDisturbed || isEvacuated || daemon?.newestClient === undefined) this.#add(name, 'new-node');
  }

  #listLocations(family: Family): readonly NodeName[] {
    return [...(this.#locations.get(family) ?? [])].flatMap(([name, end]) =>
      end >= this.#idleTime ? name : [],
    );
  }

  /** Whether the partition of the node may recover the services of the absent node. */
  #actsWithout({ supervisor }: SimNode, absent: NodeName): boolean {
    const membership = supervisor?.membership;
    if (membership === undefined || membership.peers.includes(absent)) return false;
    return membership.quorate || this.#world.settings.noQuorumPolicy === 'ignore';
  }

  #recordLocation(service: string, node: NodeName): void {
    const family = this.#families.of(service);
    const nodes = this.#locations.get(family) ?? new Map<NodeName, number>();
    this.#locations.set(family, nodes.set(node, this.#idleTime + IDLE_MS));
  }

  // Failures

  override resultReported(node: NodeName, result: ExecutorResult): void {
    const { resource, operation, call } = result.action;
    const key = `${resource} ${node} ${call}`;
    if (this.#world.settings.selfHeal !== undefined) this.#followFailedStop(node, result);
    // The next success of a monitor ends a block, and only then the fail count takes effect.
    if (isFailedResult(result)) this.#failedCalls.add(key);
    else if (!this.#failedCalls.delete(key)) return;
    this.#recordFailure(node, resource, operation);
  }

  #followFailedStop(node: NodeName, result: ExecutorResult): void {
    const { resource, operation } = result.action;
    const place = `${this.#world.serviceOf(resource)} ${node}`;
    if (operation === 'stop' && isFailedResult(result)) this.#failedStops.add(place);
    // The stops that have waited for this one follow now.
    else if (operation === 'stop' && this.#failedStops.delete(place))
      this.#add(this.#families.of(resource), 'failed-operation');
    else if (['start', 'migrate_from'].includes(operation)) this.#failedStops.delete(place);
  }

  override actionEnded({ node, service, action }: AgentRun, status: number | undefined): void {
    if (status === undefined && action !== 'meta-data') this.#recordFailure(node, service, action);
  }

  /** The expiry of a failure lets the resource return to the node. */
  #recordFailure(node: NodeName, resource: string, operation: string): void {
    const { features, resources } = this.#world.settings;
    const family = this.#families.of(resource);
    const expiryMs = this.#expiryMs;
    this.#failedFamilies.add(family);
    this.#add(family, 'failed-operation', expiryMs);
    const spec = resources.flatMap(primitivesOf).find(({ id }) => id === resource.split(':')[0]);
    if (operation !== 'stop' && spec?.onFail !== 'fence' && features.onFail !== 'standby') return;
    this.#add(node, 'evacuated-node');
    this.#add(node, 'new-node', expiryMs);
    if (features.onFail === 'standby') this.#failedNodes.add(node);
  }

  get #expiryMs(): number {
    const { features, faults } = this.#world.settings;
    const skewMs = faults['step-clock'] === undefined ? 0 : MAX_SKEW_MS;
    return features.failureTimeout === 0 ? 0 : features.failureTimeout * 1000 + skewMs;
  }

  /** Failures expire by the clock of the DC. */
  override faultInjected(kind: FaultKind): void {
    if (kind.startsWith('step-clock') && this.#expiryMs > 0) this.#recordCleanUp(this.#expiryMs);
  }

  #recordCleanUp(extraMs = 0): void {
    for (const family of this.#failedFamilies) this.#add(family, 'failed-operation', extraMs);
    for (const node of this.#failedNodes) this.#add(node, 'new-node', extraMs);
  }

  // Requests of clients

  override clientRequested(request: ClientRequest): void {
    const { resources, features } = this.#world.settings;
    const first = resources[0]?.id ?? '';
    if (request.kind === 'attribute' && request.name === 'load' && features.avoidsLoad) this.#change(first);
    else if (request.kind === 'fencer' && request.operation === 'fence')
      this.#add(request.target, 'evacuated-node');
    else if (request.kind === 'controller' && request.operation === 'refresh') {
      if (request.resource === undefined) this.#recordCleanUp();
      else if (!this.#isConnection(request.resource)) this.#change(request.resource);
    } else if (request.kind === 'cib' && request.input !== undefined) {
      if (request.section === 'status') this.#change(first);
      else for (const object of walk(request.input)) this.#recordObject(object);
    }
  }

  #recordObject(object: XmlElement): void {
    const id = attribute(object, 'id') ?? '';
    // Resources that need an unfencing restart when their node is unfenced with other parameters.
    if (id === 'fencing' && this.#world.settings.unfencing)
      for (const { member } of this.#world.nodes) this.#add(member.name, 'evacuated-node');
    else if (['primitive', 'group', 'clone', 'bundle'].includes(object.name)) this.#change(id);
    else if (object.name === 'rsc_location') {
      const resource = id.replace('cli-prefer-', '');
      if (this.#isConnection(resource)) this.#connectionMoveEnd = this.#idleTime + IDLE_MS;
      else {
        this.#families.of(resource).isPinned = false;
        this.#change(resource);
      }
    } else if (object.name === 'node') {
      const node = this.#world.nodes.find(({ member }) => member.id === id);
      // The request may be lost again when partitions merge, so that both of its values take effect.
      for (const cause of ['evacuated-node', 'new-node'] as const)
        if (node) this.#add(node.member.name, cause);
    }
  }

  /** Neither a move nor a refresh of a connection stops a service of its remote node. */
  #isConnection(resource: string): boolean {
    return this.#world.findRemoteHost(resource) !== undefined;
  }

  #change(resource: string): void {
    this.#add(this.#families.of(resource), 'changed-resource');
  }
}

/** The node takes part in a cluster that manages its resources, and runs nothing but monitors. */
export function isIdle(node: SimNode): boolean {
  const { view, dcState, cib } = node.supervisor?.process.state.controller ?? {};
  // A change can wait for a slow disk.
  if (node.supervisor?.process.state.cib.unsent.length !== 0) return false;
  if (!isWorking(node) || !view?.quorate || !node.executor?.isOnlyMonitoring) return false;
  return dcState === undefined || (dcState.activeTransition === undefined && !isInMaintenance(cib));
}

const isInMaintenance = (cib: XmlElement | undefined): boolean =>
  [...walk((cib && sectionOf(cib, 'crm_config')) ?? element('crm_config'))].some(
    pair => attribute(pair, 'name') === 'maintenance-mode' && attribute(pair, 'value') === 'true',
  );
