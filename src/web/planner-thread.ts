/** Runs the planner in a thread, one question at a time, so that a plan does not delay the answers to load balancers. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { createPatchset } from '../core/cib/patchset/create.ts';
import type { XmlElement } from '../core/xml/element.ts';
import type { Argument, Kind } from '../planning/planner.ts';
import { ApiError } from './errors.ts';
import type { QueryPlanner } from './services.ts';

export interface ThreadRequest {
  /** The CIB, or a patchset for the previous one. Absent if the CIB is unchanged. */
  readonly document: XmlElement | undefined;
  readonly kind: Kind;
  readonly argument: Argument<Kind>;
}

const MAX_WAITING = 20;
const TIMEOUT_MS = 120_000;
/** After this time without questions, the thread ends and releases its memory. */
const IDLE_MS = 120_000;

export class PlannerThread {
  readonly #program: URL;
  #worker: Worker | undefined;
  #sentCib: XmlElement | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  #waiting = 0;
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(program: URL) {
    this.#program = program;
  }

  readonly query: QueryPlanner = async (cib, kind, argument) => {
    if (this.#waiting >= MAX_WAITING) throw new ApiError(429, 'busy', 'Too many plans are waiting');
    this.#waiting += 1;
    const result = this.#queue.then(() => this.#run(cib, { kind, argument }));
    this.#queue = result.catch(() => undefined);
    return result;
  };

  async #run(cib: XmlElement, question: Omit<ThreadRequest, 'document'>) {
    clearTimeout(this.#idleTimer);
    try {
      this.#worker ??= new Worker(this.#program, { resourceLimits: { maxOldGenerationSizeMb: 2048 } });
      const document = this.#sentCib === undefined ? cib : createPatchset(this.#sentCib, cib);
      this.#sentCib = cib;
      this.#worker.postMessage({ document, ...question } satisfies ThreadRequest);
      return (await once(this.#worker, 'message', { signal: AbortSignal.timeout(TIMEOUT_MS) }))[0];
    } catch (error) {
      this.#stop();
      throw new ApiError(503, 'no-plan', `The scheduler gave no answer: ${(error as Error).message}`);
    } finally {
      this.#waiting -= 1;
      this.#idleTimer = setTimeout(() => this.#stop(), IDLE_MS).unref();
    }
  }

  #stop(): void {
    void this.#worker?.terminate();
    this.#worker = undefined;
    this.#sentCib = undefined;
  }
}
