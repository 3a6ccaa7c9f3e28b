import type { PeerMessage } from '../../core/messages/peer.ts';
import type { NodeName } from '../../core/model/names.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

/** Ends a refusal between two clusters that arose from one CIB without an identity. Any other refusal lasts, and fails. */
export class FirstTerms extends Checker {
  readonly #world: World;
  /** The peers of each partition without a majority that has requested the first term. */
  readonly #founders = new Set<string>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  override messageSent(node: NodeName, { to, body }: PeerMessage): void {
    if (to !== 'cib' || body.kind !== 'position' || body.lineage.term > 0 || body.termRequest === undefined)
      return;
    this.#founders.add(this.#world.findNode(node)?.supervisor?.membership?.peers.join() ?? node);
  }

  /** Chooses the CIB with the latest term, as the nodes would if they had one identity. */
  chooseCibIfRefused(): void {
    if (this.#founders.size === 0) return;
    const supervisors = this.#world.nodes.flatMap(({ supervisor }) => supervisor ?? []);
    const [latest] = supervisors.sort(
      (left, right) => right.process.state.cib.lineage.term - left.process.state.cib.lineage.term,
    );
    // A restart ends the refusal for a moment, and the choice would be lost.
    const isRefused = supervisors.every(({ process }) => process.state.cib.agreement.kind === 'refused');
    if (latest === undefined || !isRefused) return;
    this.#founders.clear();
    this.#world.verdicts.excuse('two-first-terms');
    latest.request({ kind: 'cib', operation: 'bump' }, 'sim', () => {});
  }
}
