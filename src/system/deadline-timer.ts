/**
 * A timer for deadlines. After a pause of the process, Node.js runs the timers first, although a result that was in time can
 * wait in a socket. This timer expires only after a short turn of the event loop, which has found little left to read.
 */
import { limitDelay } from './timers.ts';

/** Less than the time for which the connection to Corosync reads in one turn. */
const SHORT_TURN_MS = 40;
/** A process that is always busy must still enforce its deadlines. */
const MAX_READING_MS = 1000;
const MIN_TURNS = 2;
/**
 * A timer that is so late waits as long again. The sender of a result may have been paused too, and the result of a systemd
 * unit takes several queries.
 */
const PAUSE_MS = 500;

export class DeadlineTimer {
  readonly #expire: () => void;
  readonly #isReading: () => boolean;
  #timer: NodeJS.Timeout;
  #isCancelled = false;

  /** `isReading`: whether a result has arrived that takes further turns to read. */
  constructor(delayMs: number, expire: () => void, isReading: () => boolean = () => false) {
    this.#expire = expire;
    this.#isReading = isReading;
    const deadline = performance.now() + delayMs;
    const read = (): void => this.#waitForTurn(performance.now(), 1);
    this.#timer = setTimeout(() => {
      if (performance.now() - deadline < PAUSE_MS) read();
      else this.#timer = setTimeout(read, PAUSE_MS);
    }, limitDelay(delayMs));
  }

  cancel(): void {
    this.#isCancelled = true;
    clearTimeout(this.#timer);
  }

  #waitForTurn(firstStart: number, turn: number): void {
    const start = performance.now();
    setImmediate(() => {
      if (this.#isCancelled) return;
      const end = performance.now();
      const isAllRead = end - start < SHORT_TURN_MS && !this.#isReading();
      if (isAllRead || (turn >= MIN_TURNS && end - firstStart >= MAX_READING_MS)) this.#expire();
      else this.#timer = setTimeout(() => this.#waitForTurn(firstStart, turn + 1), 1);
    });
  }
}
