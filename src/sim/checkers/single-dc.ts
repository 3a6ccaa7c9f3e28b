import type { NodeName } from '../../core/model/names.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

/**
 * While the membership is unchanged, a node that was replaced as DC does not act as DC again. Another node may take over,
 * but two nodes must not act as DC in turns.
 */
export class DcChecker extends Checker {
  readonly #world: World;
  /** For each membership, the nodes that acted as DC, in order. */
  readonly #dcs = new Map<string, NodeName[]>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  override transitionRequested(node: NodeName, index: number): void {
    const { layer, membership } = this.#world.node(index).supervisor ?? {};
    if (membership === undefined || layer === undefined || layer.view === '') return;
    // Before a membership with nodes that rejoin, one without them is reported.
    const key = `${layer.view} ${membership.peers.join()}`;
    const dcs = this.#dcs.get(key) ?? [];
    this.#dcs.set(key, dcs);
    this.#world.verdicts.judge('single-dc');
    if (dcs.at(-1) === node) return;
    if (dcs.includes(node)) {
      this.#world.fail(
        'single-dc',
        `${[...dcs, node].join(', then ')} acted as DC without a membership change`,
      );
    }
    dcs.push(node);
  }
}
