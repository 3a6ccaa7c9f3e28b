import { findAttempt } from '../../core/cib/healing-notes.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import type { ExecutorRequest, ExecutorResult } from '../../core/messages/executor.ts';
import type { PeerMessage } from '../../core/messages/peer.ts';
import { type NodeName, stripInstanceNumber } from '../../core/model/names.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { isAddressOf } from '../checkers/coverage.ts';
import {
  type Failure,
  findPrimitive,
  listFailedStops,
  listFailures,
  listPrimitives,
} from '../checkers/failures.ts';
import { isFailedResult } from '../checkers/operations.ts';
import { isWorking } from '../checkers/outages.ts';
import { compareWithGroundTruth } from '../checkers/settled.ts';
import { isIdle } from '../checkers/unjustified-stop.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import { findDc, readCibOfDc } from '../world/dc.ts';
import type { SimNode } from '../world/node.ts';
import type { World } from '../world/world.ts';

/** Half of the shortest pause before a retry. */
const IDLE_MS = 5000;
const SAMPLE_MS = 500;

export interface Rest {
  readonly since: number;
  readonly status: ClusterStatus;
  /** `SERVICE NODE` of each running service. */
  readonly copies: ReadonlySet<string>;
  /** The addresses whose application, which has its own setting, does not run. */
  readonly unusedAddresses: ReadonlySet<string>;
  /**
   * A failed stop suspends the work of an attempt or a recovery, which continues when that stop succeeds. Each service that this work has
   * started has the rest in which the work began, or `undefined` if a fault or a request began it.
   */
  readonly suspended: ReadonlyMap<string, Rest | undefined>;
}

/** Returns the rest in which the present work on a service has begun. */
export const findOrigin = (rest: Rest | undefined, service: string): Rest | undefined =>
  rest?.suspended.has(service) ? rest.suspended.get(service) : rest;

const isStaying = (node: SimNode): boolean =>
  isWorking(node) && node.supervisor?.process.state.controller.shutdown === undefined;

const hasNoWork = (node: SimNode): boolean =>
  isIdle(node) && node.supervisor?.process.state.controller.dcState?.transitionRequest === undefined;

const isBlocked = (status: ClusterStatus, resource: string): boolean =>
  listPrimitives(status).some(
    ({ id, flags }) => flags.blocked && stripInstanceNumber(id) === stripInstanceNumber(resource),
  );

const hasFailedStop = (failedStops: readonly Failure[], id: string): boolean =>
  failedStops.some(({ resource }) => resource === stripInstanceNumber(id));

/**
 * Separates the work of the healing from other work. The cluster is at rest when it has dealt with all faults and requests. Whatever it does
 * from then until the next one, it does to heal itself. A failed start or stop in an attempt is no new fault.
 */
export class Rests extends Checker {
  readonly #world: World;
  #rest: Rest | undefined;
  /** The copies at the last rest without a failed stop. */
  #settledCopies: readonly string[] = [];
  #busyAt = 0;
  #inspectedAt = 0;

  constructor(world: World) {
    super();
    this.#world = world;
    this.#samplePeriodically();
  }

  /** The last rest, if nothing has disturbed the cluster since. */
  get last(): Rest | undefined {
    return this.#isWhole && !this.#hasLeavingRemote ? this.#rest : undefined;
  }

  get isIdle(): boolean {
    return this.#world.now - this.#busyAt >= IDLE_MS;
  }

  /** A blocked resource keeps its node from leaving, as in Pacemaker. */
  get hasStalledShutdown(): boolean {
    const { nodes } = this.#world;
    return nodes.every(hasNoWork) && !nodes.every(isStaying);
  }

  get #isWhole(): boolean {
    const { isComplete, nodes } = this.#world;
    return isComplete && nodes.every(isStaying);
  }

  /** Pacemaker's daemon requests its shutdown only once. If that is lost with the connection, the cluster is idle nevertheless. */
  get #hasLeavingRemote(): boolean {
    return this.#world.remoteHosts.some(({ daemon }) => daemon?.isShuttingDown);
  }

  #samplePeriodically(): void {
    const { nodes, now, queue } = this.#world;
    if (this.#hasLeavingRemote) this.#rest = undefined;
    if (!this.#isWhole) this.#disturb();
    else if (!nodes.every(hasNoWork)) this.#busyAt = now;
    else if (this.isIdle && this.#inspectedAt <= this.#busyAt) {
      this.#inspectedAt = now;
      this.#rest = this.#inspect();
    }
    queue.schedule(SAMPLE_MS, () => this.#samplePeriodically());
  }

  #inspect(): Rest | undefined {
    const world = this.#world;
    const [cib, now] = [readCibOfDc(world), findDc(world)?.clock()];
    if (cib === undefined || now === undefined) return undefined;
    const status = readClusterStatus({ cib, now });
    if (status.nodes.some(({ unclean }) => unclean)) return undefined;
    // The expiry of a failure may move services, as the configuration requires.
    const awaitsExpiry = listFailures(status).some(
      ({ resource }) => findPrimitive(status, resource)?.failureTimeout,
    );
    // After a failed stop, a service counts as active, whether it is or not. It does not count as running.
    const stuck = listFailedStops(status);
    const isCertain = (id: string): boolean => !hasFailedStop(stuck, id);
    if (awaitsExpiry || compareWithGroundTruth(world, status, isCertain).length > 0) return undefined;

    world.note('the cluster is at rest');
    return this.#describe(status, stuck);
  }

  #describe(status: ClusterStatus, stuck: readonly Failure[]): Rest {
    const { truth, now } = this.#world;
    const active = truth
      .services()
      .flatMap(id => [...truth.activeOn(id).keys()].map(node => ({ id, node, copy: `${id} ${node}` })));
    if (stuck.length === 0) this.#settledCopies = active.map(({ copy }) => copy);

    // Until a failed stop succeeds, the attempt has not ended. The members of a group that it has started may be stopped again.
    const earlier = stuck.length > 0 ? this.#rest?.copies : undefined;
    const running = active.filter(({ id, node, copy }) => {
      const localStops = stuck.filter(failure => failure.node === node);
      const isSettled = localStops.length === 0 || this.#settledCopies.includes(copy);
      return !hasFailedStop(localStops, id) && isSettled && (earlier?.has(copy) ?? true);
    });
    const suspended = active.filter(entry => !running.includes(entry) && !hasFailedStop(stuck, entry.id));

    const isDown = ({ id, activeOn }: ResourceStatus): boolean =>
      activeOn.length === 0 || hasFailedStop(stuck, id);
    return {
      since: now,
      status,
      copies: new Set(running.map(({ copy }) => copy)),
      unusedAddresses: new Set(truth.services().filter(id => isAddressOf(status, id, isDown))),
      suspended: new Map(suspended.map(({ id }) => [id, findOrigin(this.#rest, id)])),
    };
  }

  #disturb(): void {
    this.#rest = undefined;
    this.#busyAt = this.#world.now;
  }

  /** A start in an attempt creates a new copy of the service, so its entry from the last rest is outdated. */
  override actionStarted({ action, service, node }: AgentRun): void {
    const cib = action === 'start' ? readCibOfDc(this.#world) : undefined;
    if (cib !== undefined && findAttempt(cib, { resource: service, node }) !== undefined)
      this.#settledCopies = this.#settledCopies.filter(copy => copy !== `${service} ${node}`);
  }

  override executorRequested(_node: number, request: ExecutorRequest): void {
    if (request.kind === 'execute' && request.action.asker === 'controller') this.#busyAt = this.#world.now;
  }

  override resultReported(_node: NodeName, result: ExecutorResult): void {
    const { operation, resource, interval } = result.action;
    const status = this.#rest?.status;
    // The next success of a failed monitor ends a block.
    const endsBlock = interval > 0 && status && isBlocked(status, resource);
    const isRetry =
      (operation === 'start' || operation === 'stop') &&
      status &&
      listFailures(status).some(failure => failure.resource === stripInstanceNumber(resource));
    if (isFailedResult(result) ? !isRetry : endsBlock) this.#disturb();
  }

  override clientRequested(request: ClientRequest): void {
    if (!('operation' in request && ['query', 'dc'].includes(request.operation))) this.#disturb();
  }

  override messageSent(_node: NodeName, { to, body }: PeerMessage): void {
    if (to === 'fencer' && body.kind === 'result') this.#disturb();
  }

  override membershipReported(): void {
    this.#disturb();
  }

  override daemonInterrupted(): void {
    this.#disturb();
  }

  override faultInjected(): void {
    this.#disturb();
  }

  override remoteFaultInjected(): void {
    this.#disturb();
  }
}
