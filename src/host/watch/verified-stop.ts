/**
 * `verify-stop`: ends the processes that are left after an agent has reported its stop as done. Invariants:
 *
 * 1. While a main process runs, nothing gets a signal before the stop was repeated, unless the timeout has no room for that.
 * 2. Then each process gets SIGTERM after a grace, and SIGKILL only near the end of the timeout. Any of them may be saving
 *    data: below a start script, a database is not the main process.
 * 3. SIGKILL comes before the timeout, also if the repeated stop hangs. No signal follows the timeout.
 */
import { formatList } from '../../core/daemons/executor/run-log.ts';
import { findKillReserve } from '../../core/daemons/executor/verify-stop.ts';
import type { ProcessEntry } from '../../system/process-table.ts';
import type { Log } from '../log.ts';
import { identify } from './process-census.ts';
import { describeProcess, signalProcess, waitForEnd } from './process-handle.ts';

const GRACE_MS = 1000;
const MIN_TIME_FOR_REPETITION_MS = 6000;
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

/** The verification of one run of the agent, from its beginning. */
export class VerifiedStop {
  readonly #options: StopOptions;
  readonly #deadline: number;
  readonly #awaited = new Set<string>();
  readonly #killed = new Set<string>();
  readonly #timer: NodeJS.Timeout | undefined;
  #killing: Promise<void> | undefined;

  constructor(options: StopOptions) {
    this.#options = options;
    this.#deadline = performance.now() + options.timeLeftMs;
    if (options.isRepetition)
      this.#timer = setTimeout(() => void this.#kill(), this.#timeUntilKill()).unref();
  }

  /** Runs at any end of the agent. */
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
      const beganAt = performance.now();
      await settle(remains.main, this.#timeLeft() / 2);
      if (performance.now() - beganAt >= GRACE_MS) this.#recordWait(remains.main);
      remains = await find();
      if (remains.main.length > 0) return [...new Set([...remains.main, ...remains.own])];
    }
    remains = await this.#terminate(remains);
    if (remains.own.length > 0 && this.#timeLeft() > 0) {
      await this.#kill();
      remains = await find();
    }
    if (remains.own.length === 0 && remains.main.length > 0)
      log('warning', `spares ${formatProcesses(remains.main)}, which others may use`);
    return remains.own;
  }

  /** The awaited and the killed processes, for the event `exited`. */
  listDelays(): Readonly<Record<'awaited' | 'killed', readonly string[]>> {
    const toParts = (processes: ReadonlySet<string>) => [...processes].map(text => `process ${text}`);
    return { awaited: toParts(this.#awaited), killed: toParts(this.#killed) };
  }

  /** A process can leave its last work to a new one, which gets the same treatment. Returns the processes that are left for SIGKILL. */
  async #terminate(first: Remains): Promise<Remains> {
    const { find, log } = this.#options;
    const killAt = performance.now() + this.#timeUntilKill();
    const signalled = new Set<string>();
    let remains = first;
    while (performance.now() < killAt && remains.own.some(entry => !signalled.has(identify(entry)))) {
      await waitForEnd(remains.own, Math.min(GRACE_MS, (killAt - performance.now()) / 2));
      remains = await find();
      const { own } = remains;
      if (own.length === 0 || this.#timeLeft() === 0) break;
      log('notice', `sends SIGTERM to ${formatProcesses(own)}`);
      // A stopped process handles no signal.
      for (const signal of ['SIGTERM', 'SIGCONT'] as const)
        for (const entry of own) signalProcess(entry, signal);
      for (const entry of own) signalled.add(identify(entry));
      this.#recordWait(own);
      await waitForEnd(own, killAt - performance.now());
      remains = await find();
    }
    return remains;
  }

  #recordWait(entries: readonly ProcessEntry[]): void {
    for (const entry of entries) this.#awaited.add(describeProcess(entry));
  }

  #kill(): Promise<void> {
    const { kill, log } = this.#options;
    this.#killing = kill(AbortSignal.timeout(this.#timeLeft())).then(killed => {
      for (const text of killed) this.#killed.add(text);
      if (killed.length > 0) log('warning', `has killed ${formatList(killed, MAX_LOGGED_PROCESSES)}`);
    });
    return this.#killing;
  }

  #timeLeft(): number {
    return Math.min(Math.max(0, Math.floor(this.#deadline - performance.now())), 2 ** 31 - 1);
  }

  #timeUntilKill(): number {
    const timeLeft = this.#timeLeft();
    return Math.max(0, timeLeft - findKillReserve(timeLeft));
  }
}
