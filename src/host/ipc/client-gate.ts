/**
 * Holds back the requests of clients around a restart of `pacemakerd`. Before a hand-over, the running requests get their replies,
 * and the held ones are returned to their clients, which send them to the next process. That process holds requests until it has
 * joined: before, it has neither the status nor the latest configuration.
 */

interface Entry {
  /** The connection of the request. */
  readonly owner: object;
  /** The caller calls `leave` after the reply. */
  readonly run: () => void;
  /** Reports to the client that the request has had no effect. */
  readonly giveBack: () => void;
}

const POLL_MS = 10;
/** Agents call tools, and their timeouts continue meanwhile. */
export const MAX_HOLD_MS = 5000;

export class ClientGate {
  #state: 'open' | 'holding' | 'closed' = 'open';
  #held: Entry[] = [];
  readonly #runningCounts = new Map<object, number>();
  #timer: NodeJS.Timeout | undefined;

  enter(entry: Entry): void {
    if (this.#state === 'closed') entry.giveBack();
    else if (this.#state === 'holding') this.#held.push(entry);
    else {
      this.#runningCounts.set(entry.owner, (this.#runningCounts.get(entry.owner) ?? 0) + 1);
      entry.run();
    }
  }

  leave(owner: object): void {
    const count = this.#runningCounts.get(owner) ?? 0;
    if (count > 1) this.#runningCounts.set(owner, count - 1);
    else this.#runningCounts.delete(owner);
  }

  /** Drops the requests of a connection that is closed. */
  drop(owner: object): void {
    this.#runningCounts.delete(owner);
    this.#held = this.#held.filter(entry => entry.owner !== owner);
  }

  get isIdle(): boolean {
    return this.#runningCounts.size === 0;
  }

  /** Calls `finish` when the condition holds or the time is over. Unless that closes the gate, the held requests run then. */
  holdUntil(isDone: () => boolean, finish?: () => void): void {
    if (this.#state === 'closed') return;
    clearInterval(this.#timer);
    this.#state = 'holding';
    const end = performance.now() + MAX_HOLD_MS;
    this.#timer = setInterval(() => {
      if (!isDone() && performance.now() < end) return;
      finish?.();
      if (this.#state === 'holding') this.#release('open');
    }, POLL_MS);
  }

  close(): void {
    this.#release('closed');
  }

  #release(state: 'open' | 'closed'): void {
    clearInterval(this.#timer);
    this.#state = state;
    for (const entry of this.#held.splice(0)) this.enter(entry);
  }
}
