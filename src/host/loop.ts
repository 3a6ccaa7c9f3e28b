/**
 * Event loop of a daemon: passes each event to the machine, then performs the effects that the machine returned.
 * Results of effects are posted as new events. Events are handled one at a time. A machine enforces its timeouts
 * at a tick, which follows the results that have already arrived.
 */
import type { Machine } from '../core/daemons/contract.ts';
import { now } from '../system/clock.ts';
import { DeadlineTimer } from '../system/deadline-timer.ts';

/** One function for each kind of effect. A missing kind is a type error. */
export type Performers<Effect extends { readonly kind: string }> = {
  readonly [Kind in Effect['kind']]: (effect: Extract<Effect, { readonly kind: Kind }>) => void;
};

interface Tick {
  readonly kind: 'tick';
}

const TIMER_TICK: Tick = { kind: 'tick' };

export class Loop<
  State,
  Event extends { readonly kind: string },
  Effect extends { readonly kind: string },
  Env,
> {
  readonly #machine: Machine<State, Event | Tick, Effect, Env>;
  readonly #performers: Performers<Effect>;
  readonly #env: (isReading: boolean) => Env;
  readonly #isReading: (() => boolean) | undefined;
  readonly #queue: (Event | Tick)[] = [];
  #state: State;
  #running = false;
  #stopped = false;
  #timer: DeadlineTimer | undefined;
  /** Time at which the timer fires. */
  #timerAt = Number.POSITIVE_INFINITY;

  constructor(options: {
    readonly machine: Machine<State, Event | Tick, Effect, Env>;
    readonly performers: Performers<Effect>;
    /** `isReading`: see `StepTime`. */
    readonly env: (isReading: boolean) => Env;
    /** Whether a result has arrived whose event is not posted yet. The tick waits for it. */
    readonly isReading?: () => boolean;
  }) {
    this.#machine = options.machine;
    this.#performers = options.performers;
    this.#env = options.env;
    this.#isReading = options.isReading;
    this.#state = options.machine.initial;
  }

  get state(): State {
    return this.#state;
  }

  /** Handles an event. If called while another event is handled (from a performer), the event is queued. */
  post(event: Event | Tick): void {
    this.#queue.push(event);
    if (this.#running || this.#stopped) return;
    this.#running = true;
    try {
      for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) this.#handle(next);
    } finally {
      this.#running = false;
    }
    this.#setTimer();
  }

  /** Drops all queued events. No event is handled and no effect performed from now on. */
  stop(): void {
    this.#stopped = true;
    this.#queue.length = 0;
    this.#timer?.cancel();
  }

  #handle(event: Event | Tick): void {
    const [state, effects] = this.#machine.step(this.#state, event, this.#env(event !== TIMER_TICK));
    this.#state = state;
    for (const effect of effects) {
      if (this.#stopped) return;
      this.#perform(effect);
    }
  }

  #perform<Kind extends Effect['kind']>(effect: Effect & { readonly kind: Kind }): void {
    const kind: Kind = effect.kind;
    this.#performers[kind](effect as Extract<Effect, { readonly kind: Kind }>);
  }

  /** Leaves the timer if it fires early enough, because almost every event moves the deadline. */
  #setTimer(): void {
    const deadline = this.#stopped ? undefined : this.#machine.deadline(this.#state);
    if (deadline === undefined || deadline >= this.#timerAt) return;
    this.#timer?.cancel();
    this.#timerAt = deadline;
    // At least 1 ms, so that sockets are served even if the machine keeps returning a deadline in the past.
    const delay = Math.max(deadline - now(), 1);
    this.#timer = new DeadlineTimer(delay, () => this.#handleTimer(), this.#isReading);
  }

  #handleTimer(): void {
    this.#timerAt = Number.POSITIVE_INFINITY;
    const deadline = this.#machine.deadline(this.#state);
    if (deadline !== undefined && now() >= deadline) this.post(TIMER_TICK);
    else this.#setTimer();
  }
}
