/** The processes of the host, each with the mark of the resource that has started it. */
import { readFile } from 'node:fs/promises';
import { setTimeout as wait } from 'node:timers/promises';
import { BlockingQueue, SharedReads, waitAtMost } from '../../system/blocking-queue.ts';
import { listProcessIds, type ProcessEntry, readProcess } from '../../system/process-table.ts';
import { isRunning, type ProcessIdentity } from './process-handle.ts';
import { findMarkInEnvironment, readMark } from './process-mark.ts';

/** The time limit for the files of a process whose memory is locked, and those on a file system that hangs. */
export const MAX_READ_MS = 3000;
const MAX_PASSES = 3;
/** The pause after a search, as a multiple of its duration. */
const PAUSE_FACTOR = 8;
const MAX_PAUSE_MS = 250;

export interface MarkedProcess extends ProcessEntry {
  readonly mark: bigint | undefined;
}

export function identify({ pid, startTime }: ProcessIdentity): string {
  return `${pid} ${startTime}`;
}

export class ProcessCensus {
  /** A process keeps the mark with which it was first seen. */
  #marks = new Map<string, bigint | undefined>();
  /** The processes whose environment was read. */
  #examined = new Set<string>();
  readonly #reads = new BlockingQueue('', { threads: 2 });
  readonly #sharedReads = new SharedReads<void>();
  #next: Promise<readonly MarkedProcess[]> | undefined;
  #pauseEnd = 0;

  /**
   * Oldest first. Leaves out init, and this process with its ancestors: the administrator may have started it from a service
   * such as sshd.
   */
  list(): readonly MarkedProcess[] {
    const running = listRunning();
    const parents = new Map(running.map(({ pid, parent }) => [pid, parent]));
    const spared = new Set([0, 1]);
    for (let pid = process.pid; !spared.has(pid); pid = parents.get(pid) ?? 0) spared.add(pid);
    const marks = new Map<string, bigint | undefined>();
    const [ownMark, ownImage] = [readMark(process.pid), readProcess(process.pid)?.image];
    const processes = running
      .filter(({ pid, image }) => !spared.has(pid) && (image === undefined || image !== ownImage))
      .map(entry => {
        const key = identify(entry);
        const mark = this.#marks.has(key) ? this.#marks.get(key) : readMark(entry.pid);
        // All agents have inherited the mark of this process.
        marks.set(key, mark === ownMark ? undefined : mark);
        return { ...entry, mark: marks.get(key) };
      });
    this.#marks = marks;
    this.#examined = new Set([...this.#examined].filter(key => marks.has(key)));
    return processes;
  }

  /** Like `list`, but also reads the environments of new processes. Callers share a search, which begins after their call. */
  search(): Promise<readonly MarkedProcess[]> {
    this.#next ??= wait(Math.max(0, this.#pauseEnd - performance.now())).then(() => {
      this.#next = undefined;
      const beganAt = performance.now();
      const processes = this.list();
      const endedAt = performance.now();
      this.#pauseEnd = endedAt + Math.min(PAUSE_FACTOR * (endedAt - beganAt), MAX_PAUSE_MS);
      return this.#addEnvironments(processes);
    });
    return this.#next;
  }

  async #addEnvironments(processes: readonly MarkedProcess[]): Promise<readonly MarkedProcess[]> {
    const sessions = new Map(processes.map(({ pid, session }) => [pid, session]));
    // A child in the session of its parent is found as a descendant. That also leaves out the threads of the kernel.
    const candidates = processes
      .filter(({ mark, parent, session }) => mark === undefined && sessions.get(parent) !== session)
      .filter(entry => entry.stateLetter !== 'D' && !this.#examined.has(identify(entry)));
    if (candidates.length === 0) return processes;
    for (const entry of candidates.toReversed()) {
      if (this.#examined.has(identify(entry))) continue;
      const reading = this.#sharedReads.read(identify(entry), () =>
        this.#reads.add(() => this.#examine(entry)),
      );
      const isRead = await waitAtMost(
        reading.then(() => true),
        MAX_READ_MS,
      );
      // A read that hangs delays only this search.
      this.#examined.add(identify(entry));
      if (!isRead) break;
    }
    return processes.map(entry => ({ ...entry, mark: entry.mark ?? this.#marks.get(identify(entry)) }));
  }

  async #examine(entry: ProcessEntry): Promise<void> {
    const mark = findMarkInEnvironment(await readFile(`/proc/${entry.pid}/environ`, 'utf8').catch(() => ''));
    if (mark !== undefined && isRunning(entry)) this.#marks.set(identify(entry), mark);
  }
}

/** A process that has ended during a pass can have left a child, which only the next pass finds. */
function listRunning(): readonly ProcessEntry[] {
  const [seen, running] = [new Set<number>(), [] as ProcessEntry[]];
  for (let pass = 0, hasEnds = true; hasEnds && pass < MAX_PASSES; pass += 1) {
    hasEnds = false;
    for (const pid of listProcessIds().filter(id => !seen.has(id))) {
      seen.add(pid);
      const entry = readProcess(pid);
      if (entry === undefined || entry.state === 'ended') hasEnds = true;
      else running.push(entry);
    }
  }
  return running.sort((left, right) => Number(left.startTime) - Number(right.startTime));
}
