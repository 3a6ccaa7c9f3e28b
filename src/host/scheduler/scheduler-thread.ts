/**
 * Runs the scheduler in a worker thread, because a transition of a large cluster can take seconds and `pacemakerd` must
 * respond meanwhile. Requests are computed one at a time, in order.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import type { Instant } from '../../core/base/time.ts';
import type { ComputedTransition, DevicePlacement, EffectId } from '../../core/daemons/contract.ts';
import type { NodeName } from '../../core/model/names.ts';
import type { Synapse } from '../../core/transition/graph.ts';
import { withChildren, type XmlElement } from '../../core/xml/element.ts';
import { InputSeries } from './input-series.ts';
import type { InputText } from './input-text.ts';
import { findTreeChanges, type TreeChanges } from './tree-changes.ts';

type SchedulerRequest =
  | {
      readonly kind: 'transition';
      readonly effect: EffectId;
      readonly cib: XmlElement;
      readonly now: Instant;
      readonly transition: number;
    }
  | {
      readonly kind: 'device-placement';
      readonly effect: EffectId;
      readonly cib: XmlElement;
      readonly now: Instant;
      readonly node: NodeName;
    };

export type SchedulerReply =
  | { readonly kind: 'transition'; readonly effect: EffectId; readonly result: ComputedTransition }
  | { readonly kind: 'device-placement'; readonly effect: EffectId; readonly placement: DevicePlacement };

type WithChanges<Request> = Request extends SchedulerRequest
  ? Omit<Request, 'cib'> & { readonly changes: TreeChanges }
  : never;
export type WorkerRequest = WithChanges<SchedulerRequest>;

/** `parts`: the synapses of a large graph, as lists in JSON. */
type WorkerReply = SchedulerReply & { readonly parts?: readonly string[] };

/** Follows the reply to a transition request. */
interface InputMessage {
  readonly kind: 'input';
  readonly transition: number;
  readonly text: InputText;
}

export type WorkerMessage = WorkerReply | InputMessage;

interface SchedulerThreadOptions {
  /** Folder for the saved inputs: see `input-series.ts`. */
  readonly inputFolder: string;
  readonly computed: (reply: SchedulerReply) => void;
  readonly inputSaved: (report: { readonly transition: number; readonly path: string }) => void;
  readonly inputNotSaved: (report: { readonly transition: number; readonly error: string }) => void;
  readonly crashed: (error: string) => void;
  /** In milliseconds, for tests. */
  readonly timeout?: number;
}

/** Maximum time for one request. The largest clusters need some seconds. */
const TIMEOUT_MS = 120_000;

/**
 * Each change of the configuration causes a new placement of the fence devices on every node. Changes often come in groups.
 */
const MIN_PLACEMENT_INTERVAL_MS = 100;

export class SchedulerThread {
  readonly #options: SchedulerThreadOptions;
  #timer: NodeJS.Timeout | undefined;
  readonly #pendingRequests = new Map<EffectId, SchedulerRequest>();
  #worker: Worker | undefined;
  readonly #inputs: InputSeries;
  /** The last CIB that the worker has got. */
  #sentCib: XmlElement | undefined;
  #nextPlacementAt = 0;
  #placementTimer: NodeJS.Timeout | undefined;

  constructor(options: SchedulerThreadOptions) {
    this.#options = options;
    this.#inputs = new InputSeries(options.inputFolder);
    this.#worker = this.#start();
  }

  compute(request: SchedulerRequest): void {
    if (request.kind === 'device-placement') {
      const delay = this.#nextPlacementAt - performance.now();
      if (delay > 0) {
        // The fencer has one request at a time.
        this.#placementTimer = setTimeout(() => this.compute(request), delay);
        return;
      }
      this.#nextPlacementAt = performance.now() + MIN_PLACEMENT_INTERVAL_MS;
    }
    this.#pendingRequests.set(request.effect, request);
    if (this.#pendingRequests.size === 1) this.#startTimer();
    this.#worker ??= this.#start();
    this.#worker.postMessage(this.#encode(request));
  }

  #encode({ cib, ...request }: SchedulerRequest): WorkerRequest {
    const previous = this.#sentCib;
    const isStatus = ({ name }: XmlElement) => name === 'status';
    // A placement reads no status. The worker keeps that of its last transition, for the next one.
    const sections = [
      ...cib.children.filter(part => !isStatus(part)),
      ...(previous?.children.filter(isStatus) ?? []),
    ];
    this.#sentCib = request.kind === 'transition' ? cib : withChildren(cib, sections);
    return { ...request, changes: findTreeChanges(previous, this.#sentCib) };
  }

  #handleMessage(message: WorkerMessage): void {
    if (message.kind === 'input') this.#saveInput(message);
    else if (message.kind === 'transition' && message.parts?.length)
      void this.#readParts(message, message.parts);
    else this.#reply(message);
  }

  /** Other events are handled between the parts. */
  async #readParts(
    { kind, effect, result }: Extract<SchedulerReply, { readonly kind: 'transition' }>,
    parts: readonly string[],
  ): Promise<void> {
    const lists: Synapse[][] = [];
    for (const part of parts) {
      lists.push(JSON.parse(part));
      await nextTurn();
    }
    this.#reply({ kind, effect, result: { ...result, graph: { ...result.graph, synapses: lists.flat() } } });
  }

  #reply({ parts: _, ...reply }: WorkerReply): void {
    if (!this.#pendingRequests.delete(reply.effect)) return;
    this.#startTimer();
    this.#options.computed(reply);
  }

  #saveInput({ transition, text }: InputMessage): void {
    void this.#inputs.save(text).then(
      path => this.#options.inputSaved({ transition, path }),
      (error: Error) => this.#options.inputNotSaved({ transition, error: error.message }),
    );
  }

  stop(): void {
    const worker = this.#worker;
    this.#pendingRequests.clear();
    clearTimeout(this.#timer);
    clearTimeout(this.#placementTimer);
    this.#worker = undefined;
    void worker?.terminate();
  }

  #start(): Worker {
    // `npm run build` makes a bundle of the worker, too, with the extension cjs.
    const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'cjs';
    this.#sentCib = undefined;
    const worker = new Worker(new URL(`./scheduler-worker.${extension}`, import.meta.url), {
      resourceLimits: { maxOldGenerationSizeMb: 2048 },
    });
    worker.on('message', (message: WorkerMessage) => this.#handleMessage(message));
    worker.on('error', error => this.#handleCrash(worker, error as Error));
    return worker;
  }

  /** Watches the first pending request. A thread that computes for too long is replaced. */
  #startTimer(): void {
    clearTimeout(this.#timer);
    if (this.#pendingRequests.size === 0) return;
    const timeout = this.#options.timeout ?? TIMEOUT_MS;
    this.#timer = setTimeout(() => {
      const worker = this.#worker;
      if (worker === undefined) return;
      void worker.terminate();
      this.#handleCrash(worker, new Error(`no result within ${timeout / 1000} s`));
    }, timeout);
  }

  /** Answers the request that crashed the scheduler with an empty result, then starts a new thread for the others. */
  #handleCrash(worker: Worker, error: Error): void {
    if (this.#worker !== worker) return;
    clearTimeout(this.#timer);
    this.#worker = undefined;
    this.#options.crashed(error.stack ?? error.message);
    const [failedRequest, ...nextRequests] = this.#pendingRequests.values();
    if (failedRequest === undefined) return;
    this.#pendingRequests.clear();
    this.#options.computed(emptyReply(failedRequest, error.message));
    for (const request of nextRequests) this.compute(request);
  }
}

function emptyReply(request: SchedulerRequest, message: string): SchedulerReply {
  const { effect } = request;
  if (request.kind === 'device-placement') return { kind: 'device-placement', effect, placement: [] };
  const graph = { id: request.transition, settings: {}, synapses: [] };
  return { kind: 'transition', effect, result: { graph, problems: [message] } };
}
