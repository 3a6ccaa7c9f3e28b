/**
 * `verify-stop`: ends the processes that are left after an agent has reported its stop as done. Invariants:
 *
 * 1. While a main process runs, nothing gets a signal before the stop was repeated, unless the timeout has no room for that.
 * 2. Then each process gets SIGTERM after a grace, and later SIGKILL. A main process may be saving its data, so it has most of
 *    the timeout for that.
 * 3. SIGKILL comes before the timeout, also if the repeated stop hangs. No signal follows the timeout.
 */
import { formatList } from '../../core/daemons/executor/run-log.ts';
import type { ProcessEntry } from '../../system/process-table.ts';
import type { Log } from '../log.ts';
import { describeProcess, signalProcess, waitForEnd } from './process-handle.ts';

const GRACE_MS = 1000;
/** From SIGTERM to SIGKILL. */
const TERM_MS = 5000;
const MIN_TIME_FOR_REPETITION_MS = 6000;
/** The end of the timeout is kept for the kill: this share of the time left, and at least that time. */
const KILL_RESERVE = { share: 0.25, minMs: 1500 };
const MAX_LOGGED_PROCESSES = 20;

export interface Remains {
  /** The service itself, unlike its workers and the programs that it has started. */
  readonly main: readonly ProcessEntry[];
  /** Only the processes that the service does not share may get a signal. */
  readonly own: readonly ProcessEntry[];
}

interface StopOptions {
  readonly timeLeftMs: number;
  readonly isRepetition: boolean;
  readonly find: () => Promise<Remains>;
  /** Waits until the agent can stop these main processes, or they have ended. */
  readonly settle: (main: readonly ProcessEntry[], limitMs: number) => Promise<void>;
  /** Returns the descriptions of the killed processes. Never rejects. */
  readonly kill: (signal: AbortSignal) => Promise<readonly string[]>;
  readonly log: Log['write'];
}

const formatProcesses = (entries: readonly ProcessEntry[]): string =>
  formatList(entries.map(describeProcess), MAX_LOGGED_PROCESSES);

/** For one run of the agent, from its beginning. */
export class VerifiedStop {
  readonly #options: StopOptions;
  readonly #deadline: number;
  readonly #timer: NodeJS.Timeout | undefined;
  #killing: Promise<void> | undefined;

  constructor(options: StopOptions) {
    this.#options = options;
    this.#deadline = performance.now() + options.timeLeftMs;
    if (options.isRepetition)
      this.#timer = setTimeout(() => void this.#kill(), this.#timeUntilKill()).unref();
  }

  /** At any end of the agent. */
  endAgent(): void {
    clearTimeout(this.#timer);
  }

  /** Returns the processes for which the stop must be repeated, or fails. */
  async endRemains(): Promise<readonly ProcessEntry[]> {
    const { find, settle, isRepetition, log } = this.#options;
    await this.#killing;
    let remains = await find();
    if (remains.main.length > 0 && !isRepetition && this.#timeLeft() >= MIN_TIME_FOR_REPETITION_MS) {
      log('info', `waits for ${formatProcesses(remains.main)}`);
      await settle(remains.main, this.#timeLeft() / 2);
      remains = await find();
      if (remains.main.length > 0) return [...new Set([...remains.main, ...remains.own])];
    }
    const killAt = performance.now() + this.#timeUntilKill();
    const steps: readonly ((left: Remains) => Promise<void>)[] = [
      ({ own }) => waitForEnd(own, Math.min(GRACE_MS, this.#timeUntilKill() / 2)),
      left => this.#terminate(left, killAt),
      () => this.#kill(),
    ];
    for (const step of steps) {
      if (remains.own.length === 0 || this.#timeLeft() === 0) break;
      await step(remains);
      remains = await find();
    }
    if (remains.own.length === 0 && remains.main.length > 0)
      log('warning', `spares ${formatProcesses(remains.main)}, which others may use`);
    return remains.own;
  }

  async #terminate({ main, own }: Remains, killAt: number): Promise<void> {
    this.#options.log('notice', `sends SIGTERM to ${formatProcesses(own)}`);
    // A stopped process handles no signal.
    for (const signal of ['SIGTERM', 'SIGCONT'] as const)
      for (const entry of own) signalProcess(entry, signal);
    await waitForEnd(own, Math.min(TERM_MS, killAt - performance.now()));
    const ownMain = main.filter(entry => own.includes(entry));
    await waitForEnd(ownMain, killAt - performance.now());
  }

  #kill(): Promise<void> {
    const { kill, log } = this.#options;
    this.#killing = kill(AbortSignal.timeout(this.#timeLeft())).then(killed => {
      if (killed.length > 0) log('warning', `has killed ${formatList(killed, MAX_LOGGED_PROCESSES)}`);
    });
    return this.#killing;
  }

  #timeLeft(): number {
    return Math.min(Math.max(0, Math.floor(this.#deadline - performance.now())), 2 ** 31 - 1);
  }

  #timeUntilKill(): number {
    const timeLeft = this.#timeLeft();
    return Math.max(0, timeLeft - Math.max(timeLeft * KILL_RESERVE.share, KILL_RESERVE.minMs));
  }
}
