/**
 * Ends an outdated executor between two actions, so that the init system starts the installed one. It uses only signals
 * and the request `list`, which every release supports. Invariants:
 *
 * 1. The executor is killed only while it is paused and none of its agents has a process. So no action is interrupted.
 * 2. No request or result has passed between its last listing and its end. So that listing is its whole state.
 * 3. It is paused only for a small part of the shortest timeout of a monitor, because the pause counts towards it.
 */
import { setTimeout as wait } from 'node:timers/promises';
import { canBeTakenOver } from '../../core/daemons/executor/takeover.ts';
import type { ExecutorListing } from '../../core/messages/executor.ts';
import { listProcesses, readProcess, readProcessFile, sendSignal } from '../../system/process-table.ts';

/** An attempt starts after this time without a request or result. */
const QUIET_MS = 1000;
const MAX_PAUSE_MS = 1000;
const PAUSE_PER_TIMEOUT = 0.1;
const POLL_MS = 25;
const ATTEMPTS_BEFORE_WARNING = 300;

export interface OutdatedExecutor {
  readonly pid: number;
  /** Number of requests and replies so far, without pings and acknowledgements. */
  readonly countMessages: () => number;
  /** Resolves without a listing if the connection ends. */
  readonly list: () => Promise<ExecutorListing | undefined>;
  /** Called in the same turn of the event loop as the kill. */
  readonly killed: (listing: ExecutorListing) => void;
  readonly staysBusy: () => void;
}

export class ExecutorReplacement {
  readonly #executor: OutdatedExecutor;
  #isPaused = false;
  #isOver = false;

  constructor(executor: OutdatedExecutor) {
    this.#executor = executor;
  }

  /** Resolves when the executor was killed, or after `cancel`. */
  async run(): Promise<void> {
    for (let attempt = 1; !this.#isOver; attempt += 1) {
      await this.#attempt();
      this.#resume();
      if (attempt === ATTEMPTS_BEFORE_WARNING && !this.#isOver) this.#executor.staysBusy();
    }
  }

  cancel(): void {
    this.#isOver = true;
    this.#resume();
  }

  async #attempt(): Promise<void> {
    const { pid, countMessages, list, killed } = this.#executor;
    const messages = countMessages();
    const isQuiet = () => !this.#isOver && countMessages() === messages;
    await wait(QUIET_MS, undefined, { ref: false });
    const listing = isQuiet() ? await list() : undefined;
    if (listing === undefined || !isQuiet() || !canBeTakenOver(listing)) return;
    this.#isPaused = sendSignal(pid, 'SIGSTOP');
    let hasSeenOnlyMonitors = false;
    for (const end = performance.now() + findPauseLimit(listing); performance.now() < end;) {
      // Replies that the executor has sent before the pause arrive in this time.
      const wasPaused = readProcess(pid)?.state === 'stopped';
      await wait(POLL_MS);
      if (!isQuiet()) return;
      if (!wasPaused) continue;
      const { agents, isAnyRunning } = findAgents(pid);
      hasSeenOnlyMonitors ||= agents.every(isMonitor);
      if (!hasSeenOnlyMonitors) return;
      if (isAnyRunning) continue;
      this.#isOver = true;
      this.#isPaused = false;
      sendSignal(pid, 'SIGKILL');
      killed(listing);
      return;
    }
  }

  #resume(): void {
    if (this.#isPaused) sendSignal(this.#executor.pid, 'SIGCONT');
    this.#isPaused = false;
  }
}

const findPauseLimit = ({ recurring }: ExecutorListing): number =>
  recurring.reduce(
    (limit, { timeout }) => (timeout > 0 ? Math.min(limit, timeout * PAUSE_PER_TIMEOUT) : limit),
    MAX_PAUSE_MS,
  );

/** Each agent is a child of the executor, in a session of its own. */
function findAgents(executor: number): {
  readonly agents: readonly number[];
  readonly isAnyRunning: boolean;
} {
  const processes = listProcesses();
  const agents = processes.filter(({ parent }) => parent === executor).map(({ pid }) => pid);
  const isAnyRunning = processes.some(
    ({ pid, session, state }) => state !== 'ended' && (agents.includes(session) || agents.includes(pid)),
  );
  return { agents, isAnyRunning };
}

/**
 * The successor repeats a monitor. Any other child can be an alert agent, behind which further alerts wait; also a child
 * that has ended, because it has no command line.
 */
const isMonitor = (pid: number): boolean =>
  /\0(?:monitor|status)\0$/.test(readProcessFile(pid, 'cmdline') ?? '');
