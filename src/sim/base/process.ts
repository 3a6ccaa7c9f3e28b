import { assert } from '../../core/base/assert.ts';
import type { Instant } from '../../core/base/time.ts';
import type { Machine } from '../../core/daemons/contract.ts';
import { recordEffect } from './effect-hash.ts';
import type { ScheduledEvent } from './event-queue.ts';

/** How a process is observed. Without it, a process has no trace, and a failure throws. */
export interface Tracing<Event, Effect> {
  readonly note?: (line: string) => void;
  /** Returns undefined for events that are not logged. */
  readonly describeEvent?: (event: Event) => string | undefined;
  readonly describeEffect?: (effect: Effect) => string | undefined;
  /** Reports an exception of the machine, or an endless series of ticks. */
  readonly fail?: (message: string) => void;
  /** Called in the place of each step. */
  readonly observe?: (event: Event, step: () => void) => void;
}

export interface ProcessContext<Event, Effect, Env> extends Tracing<Event, Effect> {
  readonly env: () => Env & { readonly now: Instant };
  readonly tick: Event;
  readonly perform: (effect: Effect) => void;
  /** Schedules a function, which is dropped if the node loses its power. */
  readonly schedule: (delay: number, run: () => void) => ScheduledEvent;
}

const MAX_LATE_TICKS = 200;

/** Runs a machine from the start of its process to its exit or crash. */
export class Process<State, Event, Effect, Env> {
  readonly #machine: Machine<State, Event, Effect, Env>;
  readonly #context: ProcessContext<Event, Effect, Env>;
  #state: State;
  #isAlive = true;
  /** Events that arrive while the effects of another one are performed. */
  readonly #waiting: Event[] = [];
  #isBusy = false;
  #isSuspended = false;
  #timer: { readonly due: Instant; readonly event: ScheduledEvent } | undefined;
  #lateTicks = 0;
  #steps = 0;

  constructor(machine: Machine<State, Event, Effect, Env>, context: ProcessContext<Event, Effect, Env>) {
    this.#machine = machine;
    this.#context = context;
    this.#state = machine.initial;
  }

  get state(): State {
    return this.#state;
  }

  /** Events that the machine has handled. */
  get steps(): number {
    return this.#steps;
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get isSuspended(): boolean {
    return this.#isSuspended;
  }

  /** From now on the process does not respond. Its events wait. */
  suspend(): void {
    this.#isSuspended = true;
  }

  /** Deletes the events that wait for the suspended process. */
  dropWaiting(isLost: (event: Event) => boolean): void {
    this.#waiting.splice(0, this.#waiting.length, ...this.#waiting.filter(event => !isLost(event)));
  }

  resume(): void {
    this.#isSuspended = false;
    this.#handleWaiting();
  }

  handle(event: Event): void {
    this.#waiting.push(event);
    this.#handleWaiting();
  }

  #handleWaiting(): void {
    if (this.#isBusy || this.#isSuspended) return;
    this.#isBusy = true;
    const { observe } = this.#context;
    for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) {
      const event = next;
      if (observe === undefined) this.#step(event);
      else observe(event, () => this.#step(event));
    }
    this.#isBusy = false;
  }

  #step(event: Event): void {
    if (!this.#isAlive) return;
    this.#steps += 1;
    const context = this.#context;
    const description = context.describeEvent?.(event);
    if (description !== undefined) context.note?.(`< ${description}`);

    // As on a host, only a tick enforces a timeout.
    const env = { ...context.env(), isReading: event !== context.tick };
    let effects: readonly Effect[];
    try {
      [this.#state, effects] = this.#machine.step(this.#state, event, env);
    } catch (error) {
      if (!(error instanceof Error) || context.fail === undefined) throw error;
      context.fail(`${error.stack ?? error.message}\nafter the event ${description}`);
      return;
    }

    for (const effect of effects) {
      if (!this.#isAlive) return;
      recordEffect(env.now, effect);
      const line = context.describeEffect?.(effect);
      if (line !== undefined) context.note?.(`> ${line}`);
      context.perform(effect);
    }
    if (this.#isAlive) this.#updateTimer();
  }

  end(): void {
    this.#isAlive = false;
    this.#cancelTimer();
  }

  /** Schedules a tick for the deadline of the current state. */
  #updateTimer(): void {
    const due = this.#machine.deadline(this.#state);
    if (due === undefined) {
      this.#cancelTimer();
      return;
    }
    if (this.#timer?.due === due) return;
    const { now } = this.#context.env();
    this.#cancelTimer();
    const event = this.#context.schedule(Math.max(due - now, 1), () => this.#handleTimer(event));
    this.#timer = { due, event };
  }

  #handleTimer(event: ScheduledEvent): void {
    if (this.#timer?.event !== event) return;
    this.#timer = undefined;
    this.handle(this.#context.tick);
    if (!this.#isAlive) return;
    const due = this.#machine.deadline(this.#state);
    const { now } = this.#context.env();
    this.#lateTicks = due !== undefined && due <= now ? this.#lateTicks + 1 : 0;
    if (this.#lateTicks > MAX_LATE_TICKS) {
      const message = `endless ticks: the deadline ${due} is still in the past at ${now}`;
      assert(this.#context.fail !== undefined, message);
      this.#context.fail(message);
    }
  }

  #cancelTimer(): void {
    if (this.#timer !== undefined) this.#timer.event.run = undefined;
    this.#timer = undefined;
  }
}
