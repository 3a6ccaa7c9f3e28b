import { memoize } from '../../core/base/memoize.ts';
import { nodeName, resourceId, stripInstanceNumber } from '../../core/model/names.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { isCovered } from '../checkers/coverage.ts';
import { listFailedStops, listFinalFailures, listPrimitives } from '../checkers/failures.ts';
import { sendToNode } from '../clients.ts';
import { findDc, readCibOfDc } from '../world/dc.ts';
import type { Excuse } from '../world/verdicts.ts';
import type { World } from '../world/world.ts';
import { BrakeChecker } from './brake-checker.ts';
import { type Gain, hasRoomForCopy, isDue, listGains } from './outlook.ts';
import { Repairs } from './repairs.ts';
import { Rests } from './rests.ts';
import { RetryChecker } from './retry-checker.ts';

/** A person leaves the cluster the time for two retries that it must not make. */
const PATIENCE_MS = 40_000;

interface Cleanup {
  /** Absent for a resource that `self-heal` does not cover. */
  readonly excuse?: Excuse;
  readonly resource: string;
  readonly node?: string;
}

/** Adds the checkers for `self-heal=true`, and judges the end. Its administrator cleans up only the failures that the healing must leave to a person. */
export class HealingJudge {
  readonly rests: Rests;
  readonly repairs: Repairs;
  /** Until this virtual time, a person or a fault without a `Defect` is at work. */
  busyUntil = 0;
  readonly #world: World;
  readonly #brakes: BrakeChecker;
  /** The copies by hand for which the configuration has no room. If the cluster keeps one, the person cleans up, as the status advises. */
  readonly misplaced = new Set<Required<Omit<Cleanup, 'excuse'>>>();
  #waitingSince: number | undefined;
  #gains: readonly Gain[] = [];
  readonly #readStatus = memoize((cib: XmlElement) => readClusterStatus({ cib, now: this.#dc.clock() }));
  readonly #listGains = memoize((cib: XmlElement) => listGains(cib, this.#readStatus(cib), this.#dc.clock()));

  constructor(world: World) {
    this.#world = world;
    this.rests = new Rests(world);
    this.repairs = new Repairs(world);
    this.#brakes = new BrakeChecker(world);
    for (const checker of [this.rests, this.repairs, this.#brakes, new RetryChecker(world, this.rests)])
      world.addChecker(checker);
  }

  get #dc() {
    return findDc(this.#world) ?? this.#world.node(0);
  }

  /** When the last cause of a failure ends. */
  get causesEndAt(): number {
    return Math.max(this.busyUntil, ...this.#world.defects.map(({ until }) => until));
  }

  /** Call it every few seconds. Returns the reasons why the cluster has not healed. */
  visit(cib: XmlElement | undefined): readonly string[] {
    const { now } = this.#world;
    if (now < this.causesEndAt) return ['a fault lasts'];
    const { isIdle, hasStalledShutdown } = this.rests;
    const cleanups = cib && (isIdle || hasStalledShutdown) ? this.#listCleanups(cib) : [];
    if (cleanups.length > 0) return this.#awaitPerson(cleanups);
    if (cib === undefined || !isIdle) return ['the cluster is not idle'];
    const [stuck] = listFailedStops(this.#readStatus(cib));
    if (stuck !== undefined)
      return [`not healed; the stop of ${stuck.resource} on ${stuck.node} is not repeated`];
    this.#gains = this.#listGains(cib);
    const due = this.#gains.find(isDue);
    const uncovered = this.#gains.find(({ interrupts }) => !interrupts);
    if (due === undefined && uncovered !== undefined) return this.#awaitPerson(uncovered.cleared);
    this.#waitingSince = undefined;
    return due === undefined ? [] : [`not healed; ${due.text}`];
  }

  #awaitPerson(cleanups: readonly Cleanup[]): readonly string[] {
    const { now } = this.#world;
    this.#waitingSince ??= now;
    if (now - this.#waitingSince >= PATIENCE_MS) {
      this.#waitingSince = undefined;
      for (const cleanup of cleanups) this.#cleanUp(cleanup);
    }
    return cleanups.map(
      ({ resource, excuse = 'not covered' }) => `${resource} waits for a person (${excuse})`,
    );
  }

  /** Whether the cluster must try to start this service without a person. */
  expectsRetry(service: string): boolean {
    const cib = readCibOfDc(this.#world);
    if (cib === undefined || this.#listCleanups(cib).length > 0) return false;
    return this.#listGains(cib).some(gain => isDue(gain) && gain.started.includes(service));
  }

  /** Whether the service is down, and the cluster must leave that to a person. */
  staysDown(service: string): boolean {
    const { last, isIdle } = this.rests;
    return (
      isIdle &&
      last !== undefined &&
      this.#world.truth.activeOn(service).size === 0 &&
      !isCovered(last.status, service)
    );
  }

  /** Whether a copy on this node would leave itself and all running services in place, by the scheduler alone. */
  hasRoom(service: string, node: string): boolean {
    const cib = readCibOfDc(this.#world);
    return cib === undefined || hasRoomForCopy(cib, this.#readStatus(cib), { resource: service, node });
  }

  /** After the last visit: whether something stays down, because its return would interrupt a service. */
  get leavesSomethingDown(): boolean {
    return this.#gains.length > 0;
  }

  conclude(): void {
    if (this.leavesSomethingDown) this.#world.verdicts.excuse('interrupting-retry');
    else this.#world.verdicts.judge('healing');
  }

  #listCleanups(cib: XmlElement): readonly Cleanup[] {
    const status = this.#readStatus(cib);
    return [
      ...listFinalFailures(status).map((failure): Cleanup => ({ ...failure, excuse: 'final-failure' })),
      ...this.#listIgnored(status).map((failure): Cleanup => ({ ...failure, excuse: 'ignored-failure' })),
      ...this.#brakes.listBraked().map((resource): Cleanup => ({ resource, excuse: 'engaged-brake' })),
      ...[...this.misplaced]
        .filter(({ resource, node }) =>
          status.nodeByName.get(node)?.activeResources.some(({ id }) => id === resource),
        )
        .map(({ resource }) => ({ resource })),
    ];
  }

  /** The services that have ended, and count as running because of `on-fail=ignore`. */
  #listIgnored(status: ClusterStatus): readonly Omit<Cleanup, 'excuse'>[] {
    const world = this.#world;
    return listPrimitives(status)
      .filter(({ flags }) => flags.failureIgnored)
      .flatMap(({ id, activeOn }) =>
        activeOn
          .filter(({ name }) => world.truth.roleOn(world.serviceOf(id), nodeName(name)) === undefined)
          .map(({ name }) => ({ resource: stripInstanceNumber(id), node: name })),
      );
  }

  #cleanUp({ excuse, resource, node }: Cleanup): void {
    this.#world.note(`a person cleans up ${resource}: ${excuse ?? 'not covered'}`);
    if (excuse !== undefined) this.#world.verdicts.excuse(excuse);
    if (excuse === 'engaged-brake') this.#brakes.release(resource);
    for (const copy of this.misplaced) if (copy.resource === resource) this.misplaced.delete(copy);
    const selection = { resource: resourceId(resource), ...(node !== undefined && { node: nodeName(node) }) };
    sendToNode(
      this.#dc,
      { kind: 'controller', operation: 'refresh', failuresOnly: true, ...selection },
      () => {},
    );
  }
}
