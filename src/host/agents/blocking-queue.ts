/** Runs one task at a time, so that tasks that block occupy only one of the few threads of Node.js. */
export class BlockingQueue {
  static readonly #MAX_LENGTH = 100;
  #last: Promise<void> = Promise.resolve();
  #length = 0;

  /** Never rejects. Drops the task if too many wait. */
  add(task: () => Promise<void>): Promise<void> {
    if (this.#length >= BlockingQueue.#MAX_LENGTH) return Promise.resolve();
    this.#length += 1;
    this.#last = this.#last
      .then(task)
      .catch(() => undefined)
      .then(() => {
        this.#length -= 1;
      });
    return this.#last;
  }
}

/** Waits for work that can block, but only for `limitMs`. Returns `undefined` then. */
export function waitAtMost<Result>(work: Promise<Result>, limitMs: number): Promise<Result | undefined> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => resolve(undefined), limitMs);
    work.finally(() => clearTimeout(timer)).then(resolve, reject);
  });
}
