import type { ClientRequest } from '../../core/messages/client.ts';
import type { ExecutorResult } from '../../core/messages/executor.ts';
import { type NodeName, stripInstanceNumber } from '../../core/model/names.ts';
import { isFailedResult } from '../checkers/operations.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

const MAX_FENCINGS = 2;

interface FailedStop {
  readonly node: NodeName;
  /** Identifies the boot of the node. */
  readonly powerLosses: number;
  /** `uncertain`: a fault may have lost the record of it, or a person may have cleared it. */
  state: 'failed' | 'fenced' | 'uncertain';
}

/** `fencing-loop`: a service whose stops have caused two fencings, without a good start in between, is not started again. */
export class BrakeChecker extends Checker {
  readonly #world: World;
  /** By resource, since its last good start. */
  readonly #failedStops = new Map<string, readonly FailedStop[]>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  /** The resources that may wait for a person. */
  listBraked(): readonly string[] {
    return [...this.#failedStops].filter(([, stops]) => stops.length >= MAX_FENCINGS).map(([id]) => id);
  }

  release(resource: string): void {
    this.#failedStops.delete(resource);
  }

  override resultReported(node: NodeName, result: ExecutorResult): void {
    const { operation, resource } = result.action;
    const id = stripInstanceNumber(resource);
    if (operation === 'start' && !isFailedResult(result)) this.release(id);
    if (operation !== 'stop' || !isFailedResult(result)) return;
    const stops = this.#failedStops.get(id) ?? [];
    const powerLosses = this.#world.truth.countPowerLosses(node);
    if (!stops.some(stop => stop.node === node && stop.powerLosses === powerLosses))
      this.#failedStops.set(id, [
        ...stops,
        {
          node,
          powerLosses,
          state: this.#world.isComplete || this.#world.isRepaired ? 'failed' : 'uncertain',
        },
      ]);
  }

  override powerSwitchedOff(target: NodeName): void {
    for (const stop of [...this.#failedStops.values()].flat())
      if (stop.node === target && stop.state === 'failed') stop.state = 'fenced';
  }

  override actionStarted({ service, node, action }: AgentRun): void {
    const stops = this.#failedStops.get(stripInstanceNumber(service));
    if (action !== 'start' || stops === undefined) return;
    const fenced = stops.filter(({ state }) => state === 'fenced').map(stop => stop.node);
    if (fenced.length >= MAX_FENCINGS)
      this.#world.fail(
        'fencing-loop',
        `${service} is started on ${node}, although it has had ${fenced.join(' and ')} fenced`,
      );
    this.#world.verdicts.judge('fencing-loop');
  }

  override clientRequested(request: ClientRequest): void {
    const isCleanup = request.kind === 'controller' && request.operation === 'refresh';
    if (isCleanup || (request.kind === 'cib' && request.section === 'resources')) this.faultInjected();
  }

  override faultInjected(): void {
    for (const stop of [...this.#failedStops.values()].flat()) stop.state = 'uncertain';
  }
}
