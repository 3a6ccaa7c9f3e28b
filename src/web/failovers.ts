/** Keeps the rehearsed losses of nodes up to date while someone reads the health. The thread of the planner computes them. */

import { estimateRehearsal, listLosableNodes } from '../core/rehearsal/loss-findings.ts';
import type { NodeLoss } from '../core/rehearsal/node-loss.ts';
import type { Cluster, ClusterState } from './cluster.ts';
import type { QueryPlanner } from './services.ts';

const MIN_PAUSE_MS = 1000;
/** The pause for each unit of `estimateRehearsal`, so that sweeps take about 5 % of a processor while the cluster keeps changing. */
const PAUSE_MS_PER_UNIT = 0.5;
/** Rules can depend on the time. */
const MAX_AGE_MS = 10 * 60_000;
/** Without a reader for this time, a change costs nothing, and the thread can end. */
const INTEREST_MS = 15 * 60_000;

export class FailoverWatch {
  readonly #cluster: Cluster;
  readonly #queryPlanner: QueryPlanner;
  #last: { readonly version: string; readonly time: number } | undefined;
  #readAt = Number.NEGATIVE_INFINITY;
  /** This is set during a sweep and its pause. */
  #isBusy = false;

  constructor(cluster: Cluster, queryPlanner: QueryPlanner) {
    this.#cluster = cluster;
    this.#queryPlanner = queryPlanner;
  }

  start(): void {
    this.#cluster.on('update', () => this.#check());
    this.#cluster.on('read', () => {
      this.#readAt = performance.now();
      this.#check();
    });
  }

  #check(): void {
    const time = performance.now();
    const state = this.#isBusy || time - this.#readAt > INTEREST_MS ? undefined : this.#cluster.state;
    if (state === undefined) return;
    const { version, resources } = state.overview;
    const isRecent = this.#last !== undefined && time - this.#last.time < MAX_AGE_MS;
    // A recovery needs the processor, and changes the result anyway.
    if (isRecent && (version === this.#last?.version || resources.some(row => row.state === 'busy'))) return;
    this.#isBusy = true;
    void this.#sweep(state);
  }

  async #sweep({ cib, status, overview: { version } }: ClusterState): Promise<void> {
    const time = performance.now();
    const losses: NodeLoss[] = [];
    try {
      // One question for each node, so that the plan of a user waits for one rehearsal at most.
      for (const node of listLosableNodes(status))
        losses.push(await this.#queryPlanner(cib, 'loss', { nodes: [node] }));
      this.#last = { version, time };
      this.#cluster.setLosses(losses);
      this.#cluster.setSweepError(undefined);
    } catch (error) {
      // The planner is overloaded. The last result stays until the next attempt.
      this.#cluster.setSweepError(error instanceof Error ? error.message : String(error));
    }
    const resume = (): void => {
      this.#isBusy = false;
      this.#check();
    };
    setTimeout(
      resume,
      Math.max(MIN_PAUSE_MS, PAUSE_MS_PER_UNIT * status.nodes.length * estimateRehearsal(status)),
    ).unref();
  }
}
