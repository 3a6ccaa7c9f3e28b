/**
 * Runs the scheduler in a worker thread, because a transition of a large cluster can take seconds and `pacemakerd` must
 * respond meanwhile. Requests are computed one at a time, in order. A node that is not the DC releases the thread.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Worker } from 'node:worker_threads';
import type { Instant } from '../../core/base/time.ts';
import type { ComputedTransition, DevicePlacement, EffectId } from '../../core/daemons/contract.ts';
import type { Assessment, AssessmentRequest } from '../../core/events/weaknesses.ts';
import type { NodeName } from '../../core/model/names.ts';
import type { Synapse } from '../../core/transition/graph.ts';
import { withChildren, type XmlElement } from '../../core/xml/element.ts';
import { createCrashedAssessment, createCrashedTransition } from './crash-replies.ts';
import { InputSeries } from './input-series.ts';
import type { InputText } from './input-text.ts';
import { placeDevicesQuickly } from './quick-placement.ts';
import { findTreeChanges, type TreeChanges } from './tree-changes.ts';
import { SOURCE_PROGRAM, type WorkerProgram } from './worker-program.ts';

/** In the place of an id: the recorder has one request at a time. */
const ASSESSMENT = 'assessment';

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
    }
  | {
      readonly kind: 'assessment';
      readonly effect: typeof ASSESSMENT;
      readonly cib: XmlElement;
      readonly now: Instant;
      readonly request: AssessmentRequest;
    };

export type SchedulerReply =
  | { readonly kind: 'transition'; readonly effect: EffectId; readonly result: ComputedTransition }
  | { readonly kind: 'device-placement'; readonly effect: EffectId; readonly placement: DevicePlacement }
  | { readonly kind: 'assessment'; readonly effect: typeof ASSESSMENT; readonly assessment: Assessment };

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
  /** Default: the source. */
  readonly program?: WorkerProgram;
  /** In milliseconds, for tests. */
  readonly timeout?: number;
}

/** Maximum time for one request. The largest clusters need some seconds. */
const TIMEOUT_MS = 120_000;

/**
 * Each change of the configuration causes a new placement of the fence devices on every node. Changes often come in groups.
 */
const MIN_PLACEMENT_INTERVAL_MS = 100;

/** The election after the start of a cluster, and a series of changes, find the thread still running. */
const MIN_IDLE_MS = 15_000;
const START_RETRY_MS = 1000;

export class SchedulerThread {
  readonly #options: SchedulerThreadOptions;
  readonly #program: WorkerProgram;
  #usedAt = performance.now();
  #timer: NodeJS.Timeout | undefined;
  readonly #pendingRequests = new Map<SchedulerRequest['effect'], SchedulerRequest>();
  #worker: Worker | undefined;
  readonly #inputs: InputSeries;
  /** The last CIB that the worker has got. */
  #sentCib: XmlElement | undefined;
  #nextPlacementAt = 0;
  #placementTimer: NodeJS.Timeout | undefined;

  constructor(options: SchedulerThreadOptions) {
    this.#options = options;
    this.#inputs = new InputSeries(options.inputFolder);
    this.#program = options.program ?? SOURCE_PROGRAM;
    // Also on a node that will not be the DC: the parts of Node.js that a thread needs are locked in memory at their first use.
    this.#worker = this.#start();
  }

  /** Ends a thread that has had no work for a while. The next request starts another one. */
  releaseIfIdle(now: number = performance.now()): void {
    if (!this.#program.isInMemory || this.#pendingRequests.size > 0 || now < this.#usedAt + MIN_IDLE_MS)
      return;
    void this.#worker?.terminate();
    this.#worker = undefined;
    this.#sentCib = undefined;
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
      const placement = placeDevicesQuickly(request);
      if (placement !== undefined) {
        this.#placementTimer = setTimeout(() =>
          this.#options.computed({ kind: request.kind, effect: request.effect, placement }),
        );
        return;
      }
    }
    this.#pendingRequests.set(request.effect, request);
    if (this.#worker === undefined) this.#startForPendingRequests();
    else {
      if (this.#pendingRequests.size === 1) this.#startTimer();
      this.#worker.postMessage(this.#encode(request));
    }
  }

  assess({
    cib,
    now,
    request,
  }: Pick<Extract<SchedulerRequest, { readonly kind: 'assessment' }>, 'cib' | 'now' | 'request'>): void {
    this.compute({ kind: 'assessment', effect: ASSESSMENT, cib, now, request });
  }

  #startForPendingRequests(): void {
    try {
      this.#worker = this.#start();
    } catch (error) {
      this.#retryStart(error as Error);
      return;
    }
    this.#startTimer();
    for (const request of this.#pendingRequests.values()) this.#worker.postMessage(this.#encode(request));
  }

  /** The host lacks memory, threads or descriptors. With an empty result, the DC would leave a recovery until its next recheck. */
  #retryStart({ message }: Error): void {
    this.#options.crashed(`cannot start its thread, and tries again: ${message}`);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#startForPendingRequests(), START_RETRY_MS);
  }

  #encode({ cib, ...request }: SchedulerRequest): WorkerRequest {
    const previous = this.#sentCib;
    const isStatus = ({ name }: XmlElement) => name === 'status';
    // A placement reads no status. The worker keeps that of its last transition, for the next one.
    const sections = [
      ...cib.children.filter(part => !isStatus(part)),
      ...(previous?.children.filter(isStatus) ?? []),
    ];
    this.#sentCib = request.kind === 'device-placement' ? withChildren(cib, sections) : cib;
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
    this.#usedAt = performance.now();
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
    this.#sentCib = undefined;
    const worker = this.#program.start();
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
    if ((error as NodeJS.ErrnoException).code === 'ERR_WORKER_INIT_FAILED') {
      this.#retryStart(error);
      return;
    }
    this.#options.crashed(error.stack ?? error.message);
    const [failedRequest, ...nextRequests] = this.#pendingRequests.values();
    if (failedRequest === undefined) return;
    this.#pendingRequests.clear();
    this.#options.computed(emptyReply(failedRequest, error.message));
    for (const request of nextRequests) this.compute(request);
  }
}

function emptyReply(request: SchedulerRequest, message: string): SchedulerReply {
  if (request.kind === 'assessment')
    return { kind: 'assessment', effect: ASSESSMENT, assessment: createCrashedAssessment(request) };
  const { effect } = request;
  if (request.kind === 'device-placement') return { kind: 'device-placement', effect, placement: [] };
  return { kind: 'transition', effect, result: createCrashedTransition(request, message) };
}
