/**
 * A disk or a name service can stop answering. So a daemon uses them only from the threads of Node.js, each through a queue
 * of its own: a stalled one then occupies one thread, and leaves the others to the rest. `bin/launch` sets their number.
 */

const MAX_WAITING_TASKS = 100;
/** A healthy disk under load answers sooner. */
const STALL_MS = 5000;
const DISK = 'the disk of ';

interface Task {
  readonly subject: string;
  readonly ended: Promise<unknown>;
  /** Absent while the task waits for a thread. */
  startedAt?: number;
}

/** The tasks of all queues of this process. */
const unfinishedTasks = new Set<Task>();

export const diskOf = (path: string): string => `${DISK}${path}`;

interface QueueLimits {
  readonly threads?: number;
  readonly maxWaiting?: number;
}

export class BlockingQueue {
  readonly #subject: string;
  readonly #waiting: (() => void)[] = [];
  readonly #maxWaiting: number;
  #freeThreads: number;

  /** `subject` names the disk or service that the tasks wait for, in the health. With one thread, they run in the order of the calls. */
  constructor(subject = '', { threads = 1, maxWaiting = MAX_WAITING_TASKS }: QueueLimits = {}) {
    this.#maxWaiting = maxWaiting;
    this.#subject = subject;
    this.#freeThreads = threads;
  }

  /** `work` makes only a few blocking calls at a time. Rejects at once if too many tasks wait. */
  async run<Result>(work: () => Promise<Result>, subject: string = this.#subject): Promise<Result> {
    if (this.#waiting.length >= this.#maxWaiting) throw new Error(`${subject || 'the host'} does not answer`);
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    const task: Task = { subject, ended };
    unfinishedTasks.add(task);
    if (this.#freeThreads > 0) this.#freeThreads -= 1;
    else await new Promise<void>(resolve => this.#waiting.push(resolve));
    task.startedAt = performance.now();
    try {
      return await work();
    } finally {
      unfinishedTasks.delete(task);
      end();
      const next = this.#waiting.shift();
      if (next === undefined) this.#freeThreads += 1;
      else next();
    }
  }

  /** Like `run`, but never rejects. */
  add(work: () => Promise<void>): Promise<void> {
    return this.run(work).catch(() => undefined);
  }
}

/** While a read is unfinished, further calls with its key get the same result, and so need no further thread. */
export class SharedReads<Result> {
  readonly #reads = new Map<string, Promise<Result>>();

  read(key: string, begin: () => Promise<Result>): Promise<Result> {
    const read = this.#reads.get(key) ?? begin().finally(() => this.#reads.delete(key));
    this.#reads.set(key, read);
    return read;
  }
}

/** The subjects for which a thread of this process has waited for a long time. */
export function listStalls(now: number = performance.now()): readonly string[] {
  const stalled = [...unfinishedTasks].filter(({ startedAt = now }) => now - startedAt >= STALL_MS);
  return [...new Set(stalled.flatMap(({ subject }) => subject || []))].sort();
}

export const hasTasksBesidesDisks = (): boolean =>
  [...unfinishedTasks].some(({ subject }) => !subject.startsWith(DISK));

/** Resolves when the disks have finished the present tasks. */
export async function waitForDisks(): Promise<void> {
  await Promise.all([...unfinishedTasks].map(({ subject, ended }) => subject.startsWith(DISK) && ended));
}

/** Waits for work that can block, but only for `limitMs`. Returns `undefined` then. */
export function waitAtMost<Result>(work: Promise<Result>, limitMs: number): Promise<Result | undefined> {
  return new Promise((resolve, reject) => {
    // The event loop handles a result that has already arrived before an immediate.
    const timer = setTimeout(() => setImmediate(() => resolve(undefined)), limitMs);
    work.finally(() => clearTimeout(timer)).then(resolve, reject);
  });
}
