/**
 * Decides when the input of a transition is saved. Its compression costs several times as much as the transition.
 *
 * 1. The input of a transition with actions is saved at once.
 * 2. Of successive transitions without actions, only the last input is saved.
 * 3. That input waits longer, by its length, if its decisions and problems are those of the previous transition with a saved
 *    input. The event history names only the inputs of new decisions.
 */
import type { ComputedTransition } from '../../core/daemons/contract.ts';

const IDLE_DELAY_MS = 1000;
/** A megabyte takes about 0.15 s to print and compress, so that inputs without news get 0.25 % of a processor. */
const PAUSE_MS_PER_CHARACTER = 0.06;

export class InputPace {
  readonly #now: () => number;
  #timer: NodeJS.Timeout | undefined;
  /** The last saved input, if all transitions since then have had its findings and no actions. */
  #saved: { readonly findings: string; readonly at: number } | undefined;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** `length`: the characters of the input. */
  add({ graph, decisions, problems }: ComputedTransition, length: number, save: () => void): void {
    clearTimeout(this.#timer);
    if (graph.synapses.some(({ actions }) => actions.some(({ kind }) => kind !== 'pseudo_event'))) {
      this.#saved = undefined;
      save();
      return;
    }
    const findings = JSON.stringify([decisions, problems]);
    if (this.#saved?.findings !== findings) this.#saved = undefined;
    const pause = this.#saved ? this.#saved.at + length * PAUSE_MS_PER_CHARACTER - this.#now() : 0;
    this.#timer = setTimeout(
      () => {
        this.#saved = { findings, at: this.#now() };
        save();
      },
      Math.max(IDLE_DELAY_MS, pause),
    );
  }
}
