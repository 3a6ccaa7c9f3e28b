import type { EventOf } from '../../core/daemons/daemon-messages.ts';
import type { NodeName } from '../../core/model/names.ts';
import type { GraphAction } from '../../core/transition/graph.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker, type ComputedPlan } from '../world/checker.ts';
import type { World } from '../world/world.ts';

/** A transition, with the facts that its DC had. */
export interface Plan {
  /** The time, by the clock of the world. */
  readonly computedAt: number;
  readonly cib: XmlElement;
  readonly membership: EventOf<'membership'>;
  readonly actions: readonly GraphAction[];
}

export const isMember = ({ members }: Plan['membership'], node: NodeName): boolean =>
  members.some(({ name }) => name === node);

/** Finds the transition that an action belongs to. An action may run long after the cluster has changed. */
export class Plans extends Checker {
  readonly #world: World;
  readonly #byDc = new Map<NodeName, Plan>();
  /** By operation, service and node. */
  readonly #byAction = new Map<string, Plan>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  override transitionComputed({ dc, cib, membership, graph }: ComputedPlan): void {
    const plan = {
      computedAt: this.#world.now,
      cib,
      membership,
      actions: graph.synapses.flatMap(({ actions }) => actions),
    };
    this.#byDc.set(dc, plan);
    for (const { operation, resource, node } of plan.actions) {
      if (resource === undefined || (operation !== 'start' && operation !== 'stop')) continue;
      this.#byAction.set(`${operation} ${this.#world.serviceOf(resource.id)} ${node?.name}`, plan);
    }
  }

  findLastOf(dc: NodeName): Plan | undefined {
    return this.#byDc.get(dc);
  }

  /** The last transition with this start or stop. */
  findFor({ action, service, node }: AgentRun): Plan | undefined {
    return this.#byAction.get(`${action} ${service} ${node}`);
  }
}
