import type { ClientRequest } from '../../core/messages/client.ts';
import type { ExecutorResult } from '../../core/messages/executor.ts';
import { type NodeName, stripInstanceNumber } from '../../core/model/names.ts';
import { EXECUTION } from '../../core/model/operation-status.ts';
import { isFailedResult } from '../checkers/operations.ts';
import { primitivesOf } from '../settings.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

const MAX_FENCINGS = 2;

/** A failed stop, or a failure with `on-fail=fence`. */
interface FatalFailure {
  readonly resource: string;
  readonly node: NodeName;
  /** Identifies the boot of the node. */
  readonly powerLosses: number;
  /** `uncertain`: a fault may have lost the record of it, a person may have cleared it, or a start has followed. */
  state: 'failed' | 'fenced' | 'uncertain';
  hasRunElsewhere: boolean;
}

/** `fencing-loop`: a service that has caused two fencings, without a good start in between, is not started again. */
export class BrakeChecker extends Checker {
  readonly #world: World;
  #failures: readonly FatalFailure[] = [];
  /** `RESOURCE NODE`, if the last start has failed. */
  readonly #failedStarts = new Set<string>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  /** The resources that may wait for a person, on all nodes or on one. */
  listBraked(): readonly string[] {
    const isPair = (left: FatalFailure, right: FatalFailure): boolean =>
      left !== right && (left.node === right.node || !(left.hasRunElsewhere || right.hasRunElsewhere));
    const paired = this.#failures.filter(failure =>
      this.#listOf(failure.resource).some(other => isPair(failure, other)),
    );
    return [...new Set(paired.map(({ resource }) => resource))];
  }

  release(resource: string): void {
    this.#failures = this.#failures.filter(failure => failure.resource !== resource);
  }

  #listOf(resource: string): readonly FatalFailure[] {
    return this.#failures.filter(failure => failure.resource === resource);
  }

  override resultReported(node: NodeName, result: ExecutorResult): void {
    const { operation, interval, parameters } = result.action;
    const id = stripInstanceNumber(result.action.resource);
    if (isFailedResult(result)) {
      const spec = this.#world.settings.resources.flatMap(primitivesOf).find(other => other.id === id);
      if (operation === 'start') this.#failedStarts.add(`${id} ${node}`);
      // Each instance of a clone has its own good start.
      const isStartedInstance = 'CRM_meta_clone' in parameters && !this.#failedStarts.has(`${id} ${node}`);
      // A node without its connection is fenced for that.
      const isLost = result.status === EXECUTION.notConnected;
      if (operation === 'stop' || (/^(?:monitor|demote)$/.test(operation) && spec?.onFail === 'fence'))
        this.#addFailure(id, node, { isCertain: operation === 'stop' && !isLost && !isStartedInstance });
    } else if (operation === 'start') {
      this.#failedStarts.delete(`${id} ${node}`);
      for (const failure of this.#listOf(id)) failure.state = 'uncertain';
    } else if (interval > 0 && result.status === EXECUTION.done) {
      this.#failures = this.#failures.filter(failure => failure.resource !== id || failure.node !== node);
      for (const failure of this.#listOf(id)) failure.hasRunElsewhere = true;
    }
  }

  #addFailure(resource: string, node: NodeName, { isCertain }: { readonly isCertain: boolean }): void {
    const { truth, isComplete, isRepaired } = this.#world;
    const powerLosses = truth.countPowerLosses(node);
    if (this.#listOf(resource).some(other => other.node === node && other.powerLosses === powerLosses))
      return;
    const runsElsewhere = [...truth.activeOn(resource).keys()].some(other => other !== node);
    const state = isCertain && !runsElsewhere && (isComplete || isRepaired) ? 'failed' : 'uncertain';
    this.#failures = [...this.#failures, { resource, node, powerLosses, state, hasRunElsewhere: false }];
  }

  /** A guest is fenced by the stop of its machine or container. */
  override actionEnded({ service, action }: AgentRun): void {
    const guest = this.#world.remoteHosts.find(({ launcher }) => launcher === service);
    if (action === 'stop' && guest?.isPowered === false) this.powerSwitchedOff(guest.name);
  }

  override powerSwitchedOff(target: NodeName): void {
    for (const failure of this.#failures)
      if (failure.node === target && failure.state === 'failed') failure.state = 'fenced';
  }

  override actionStarted({ service, node, action }: AgentRun): void {
    const failures = action === 'start' ? this.#listOf(service) : [];
    if (failures.length === 0) return;
    const fenced = failures.filter(({ state }) => state === 'fenced').map(failure => failure.node);
    if (fenced.length >= MAX_FENCINGS)
      this.#world.fail(
        'fencing-loop',
        `${service} is started on ${node}, although it has had ${fenced.join(' and ')} fenced`,
      );
    this.#world.verdicts.judge('fencing-loop');
  }

  override clientRequested(request: ClientRequest): void {
    const isCleanup = request.kind === 'controller' && request.operation === 'refresh';
    if (isCleanup) this.#failedStarts.clear();
    if (isCleanup || (request.kind === 'cib' && request.section === 'resources')) this.faultInjected();
  }

  override remoteFaultInjected(): void {
    this.faultInjected();
  }

  override faultInjected(): void {
    for (const failure of this.#failures) failure.state = 'uncertain';
  }
}
