/** The processes of the host, each with the mark of the resource that has started it. */
import { readlinkSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { listProcesses, type ProcessEntry } from '../../system/process-table.ts';
import { BlockingQueue, waitAtMost } from '../agents/blocking-queue.ts';
import { isRunning, type ProcessIdentity } from './process-handle.ts';
import { findMarkInEnvironment, readMark } from './process-mark.ts';

/** For the files of a process whose memory is locked, and those on a file system that hangs. */
export const MAX_READ_MS = 3000;

export interface MarkedProcess extends ProcessEntry {
  readonly mark: bigint | undefined;
}

export const identify = ({ pid, startTime }: ProcessIdentity): string => `${pid} ${startTime}`;

export class ProcessCensus {
  /** A process keeps the mark with which it was first seen. */
  #marks = new Map<string, bigint | undefined>();
  /** The processes whose environment was read. */
  #examined = new Set<string>();
  readonly #reads = new BlockingQueue();

  /** Leaves out init, and this process with its ancestors: the administrator may have started it from a service such as sshd. */
  list(): readonly MarkedProcess[] {
    const running = listProcesses().filter(({ state }) => state !== 'ended');
    const parents = new Map(running.map(({ pid, parent }) => [pid, parent]));
    const spared = new Set([0, 1]);
    for (let pid = process.pid; !spared.has(pid); pid = parents.get(pid) ?? 0) spared.add(pid);
    const marks = new Map<string, bigint | undefined>();
    const ownMark = readMark(process.pid);
    const processes = running
      .filter(({ pid }) => !spared.has(pid))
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

  /** Like `list`, but first reads the environments of new processes, which can block. */
  async listWithEnvironments(): Promise<readonly MarkedProcess[]> {
    const processes = this.list();
    const sessions = new Map(processes.map(({ pid, session }) => [pid, session]));
    // A child in the session of its parent is found as a descendant. That also leaves out the threads of the kernel.
    const candidates = processes
      .filter(({ mark, parent, session }) => mark === undefined && sessions.get(parent) !== session)
      .filter(entry => entry.stateLetter !== 'D' && !this.#examined.has(identify(entry)));
    const reading = this.#reads.add(async () => {
      for (const entry of candidates.toReversed()) await this.#examine(entry);
    });
    await waitAtMost(reading, MAX_READ_MS);
    return processes.map(entry => ({ ...entry, mark: this.#marks.get(identify(entry)) }));
  }

  async #examine(entry: ProcessEntry): Promise<void> {
    const mark = findMarkInEnvironment(await readFile(`/proc/${entry.pid}/environ`, 'utf8').catch(() => ''));
    this.#examined.add(identify(entry));
    if (mark !== undefined && isRunning(entry)) this.#marks.set(identify(entry), mark);
  }
}

/** A container can have an executor of its own, with the same folders and resources. */
function isInOwnNamespace({ pid }: ProcessIdentity): boolean {
  try {
    return readlinkSync(`/proc/${pid}/ns/pid`) === readlinkSync('/proc/self/ns/pid');
  } catch {
    return false;
  }
}

/**
 * The processes of a service: those with its mark, those in `known`, and their descendants. A process with the mark of
 * another resource is left out, and so are its descendants.
 */
export function selectService(
  processes: readonly MarkedProcess[],
  mark: bigint,
  known: readonly ProcessIdentity[] = [],
): readonly MarkedProcess[] {
  const keys = new Set(known.map(identify));
  const isOwn = (entry: MarkedProcess) => (entry.mark ?? mark) === mark;
  const members = new Set(
    processes.filter(entry =>
      entry.mark === mark
        ? isInOwnNamespace(entry)
        : keys.size > 0 && isOwn(entry) && keys.has(identify(entry)),
    ),
  );
  if (members.size === 0) return [];
  const children = Map.groupBy(processes, ({ parent }) => parent);
  for (const { pid } of members)
    for (const child of children.get(pid) ?? []) if (isOwn(child)) members.add(child);
  return [...members];
}
