/**
 * Keeps a worker thread from being terminated inside koffi, which would abort the whole process. The worker holds the lock
 * while it loads its modules, and during native calls.
 */

const [HELD, FREE, TERMINATING] = [0, 1, 2];

/** Shared by both threads. A new lock is held by the worker. */
export type TerminationLock = Int32Array<SharedArrayBuffer>;

export const createTerminationLock = (): TerminationLock => new Int32Array(new SharedArrayBuffer(4));

export function releaseLock(lock: TerminationLock): void {
  Atomics.compareExchange(lock, 0, HELD, FREE);
  Atomics.notify(lock, 0);
}

/** In the worker. Does nothing if the termination has begun. */
export function runWithLock(lock: TerminationLock, work: () => void): void {
  if (Atomics.compareExchange(lock, 0, FREE, HELD) !== FREE) return;
  try {
    work();
  } finally {
    releaseLock(lock);
  }
}

/** Blocks until the worker releases the lock, or until the timeout: the worker may be waiting for a disk that hangs. */
export function prepareTermination(lock: TerminationLock, timeoutMs: number): void {
  const end = performance.now() + timeoutMs;
  while (Atomics.compareExchange(lock, 0, FREE, TERMINATING) === HELD) {
    if (Atomics.wait(lock, 0, HELD, end - performance.now()) === 'timed-out') return;
  }
}
