/**
 * Finds and kills the processes of a service that an agent has started. Invariants:
 *
 * 1. Only a process that descends from an agent of the resource is killed. Its mark proves that. So does a pid file, but
 *    only as it was at the end of the start, and for a process that began during the start: an older file can be stale,
 *    or come from another host.
 * 2. A signal goes to a process, not to its id.
 * 3. A guess is good enough for a watch: a wrong hint costs one monitor.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { COUNT, list, record, TEXT, type TypeOf } from '../../core/base/shape.ts';
import type { Service } from '../../core/daemons/contract.ts';
import type { Kill } from '../../core/daemons/executor/repetitions.ts';
import { type ProcessEntry, readProcess, readProcessFile } from '../../system/process-table.ts';
import { BlockingQueue, waitAtMost } from '../agents/blocking-queue.ts';
import { readCommandLine, TICKS_PER_SECOND } from '../agents/process-tree.ts';
import { RecordFolder } from '../record-folder.ts';
import { listPidFiles, readPidFile } from './pid-files.ts';
import { identify, MAX_READ_MS, type MarkedProcess, ProcessCensus, selectService } from './process-census.ts';
import { isRunning, signalProcess } from './process-handle.ts';
import { computeMark } from './process-mark.ts';

const OPEN = { isOpen: true };
const STARTED = record({ processes: list(record({ pid: COUNT, startTime: TEXT }, OPEN)) }, OPEN);

const MAX_FREEZE_ROUNDS = 20;
const MAX_END_MS = 5000;
const END_POLL_MS = 10;

export function describeProcess({ pid, name }: Pick<ProcessEntry, 'pid' | 'name'>): string {
  return `${pid} (${name.replace(/\p{Cc}/gu, '?')})`;
}

/** In the unit of `startTime`. */
export function readUptimeTicks(): number {
  return Math.round(Number.parseFloat(readFileSync('/proc/uptime', 'utf8')) * TICKS_PER_SECOND);
}

export class ServiceProcesses {
  readonly #stateFolder: string;
  readonly #census = new ProcessCensus();
  readonly #started: RecordFolder<TypeOf<typeof STARTED>>;
  readonly #reads = new BlockingQueue();

  constructor(stateFolder: string, reportUnreadable: (message: string) => void) {
    this.#stateFolder = stateFolder;
    this.#started = new RecordFolder({
      path: `${stateFolder}/services`,
      format: 'service processes',
      shape: STARTED,
      // The records of active resources are in the same place: the executor logs the problem for both.
      reportProblem: () => undefined,
      reportUnreadable,
    });
  }

  markOf(resource: string): bigint {
    return computeMark(this.#stateFolder, resource);
  }

  /** At the end of an agent that has run since `beganAt`, by `readUptimeTicks`. */
  async recordStart(service: Service, beganAt: number): Promise<void> {
    const endedAt = readUptimeTicks();
    const named = (await this.#readPidFiles(service)).filter(
      ({ pid, startTime }) =>
        Number(startTime) >= beganAt && Number(startTime) <= endedAt && !isInOtherUnit(pid),
    );
    if (named.length === 0) return;
    const processes = [...this.#readStarted(service).filter(isRunning), ...named];
    this.#started.save(encodeURIComponent(service.resource), {
      processes: processes.map(({ pid, startTime }) => ({ pid, startTime })),
    });
  }

  /** For each service, the processes whose end is a hint: not their workers. */
  async findMainProcesses(services: readonly Service[]): Promise<readonly (readonly ProcessEntry[])[]> {
    const processes = await this.#census.listWithEnvironments();
    let commands: Promise<ReadonlyMap<MarkedProcess, readonly string[]>> | undefined;
    const findMain = async (service: Service): Promise<readonly ProcessEntry[]> => {
      const members = selectService(processes, this.markOf(service.resource));
      const pids = new Set(members.map(({ pid }) => pid));
      // A child of this process is a running agent.
      const roots = members.filter(({ parent }) => !pids.has(parent) && parent !== process.pid);
      const main = [...roots, ...(await this.#readPidFiles(service))];
      const paths = Object.values(service.parameters).filter(value => /^\/.*\/./.test(value));
      if (main.length > 0 || paths.length === 0) return main;
      // A daemon from before the option was set often has its configuration file in its command line.
      commands ??= this.#readCommandsOfDaemons(processes);
      return [...(await commands)].flatMap(([entry, words]) =>
        paths.some(path => words.includes(path)) ? entry : [],
      );
    };
    const found: (readonly ProcessEntry[])[] = [];
    for (const service of services) found.push(await findMain(service));
    return found;
  }

  /** All processes are stopped first, so that none creates a child that would lose its parent and escape. */
  async kill(service: Service, signal: AbortSignal): Promise<Kill> {
    await this.#census.listWithEnvironments();
    signal.throwIfAborted();
    const [mark, started] = [this.markOf(service.resource), this.#readStarted(service)];
    const found = new Map<string, ProcessEntry>();
    for (let round = 0; round < MAX_FREEZE_ROUNDS; round += 1) {
      const members = selectService(this.#census.list(), mark, [...started, ...found.values()]);
      const added = members.filter(entry => !found.has(identify(entry)));
      if (added.length === 0) break;
      for (const entry of added) {
        found.set(identify(entry), entry);
        signalProcess(entry, 'SIGSTOP');
      }
    }
    const killed = [...found.values()].filter(entry => signalProcess(entry, 'SIGKILL'));
    const left = await waitForEnd([...found.values()]);
    return {
      processes: killed.map(describeProcess),
      ...(left.length > 0 && { problem: `${left.slice(0, 5).map(describeProcess).join(', ')} did not end` }),
    };
  }

  #readStarted({ resource }: Service): TypeOf<typeof STARTED>['processes'] {
    return this.#started.read(encodeURIComponent(resource))?.processes ?? [];
  }

  async #readPidFiles(service: Service): Promise<readonly ProcessEntry[]> {
    const paths = listPidFiles(service);
    if (paths.length === 0) return [];
    const entries: ProcessEntry[] = [];
    const reading = this.#reads.add(async () => {
      for (const path of paths) {
        const pid = await readPidFile(path);
        const entry = pid === undefined ? undefined : readProcess(pid);
        if (entry !== undefined && entry.state !== 'ended') entries.push(entry);
      }
    });
    await waitAtMost(reading, MAX_READ_MS);
    return [...entries];
  }

  async #readCommandsOfDaemons(
    processes: readonly MarkedProcess[],
  ): Promise<ReadonlyMap<MarkedProcess, readonly string[]>> {
    const commands = new Map<MarkedProcess, readonly string[]>();
    const daemons = processes.filter(
      ({ parent, mark, stateLetter }) => parent === 1 && mark === undefined && stateLetter !== 'D',
    );
    const reading = this.#reads.add(async () => {
      for (const entry of daemons)
        commands.set(entry, (await readCommandLine(entry.pid)).join(' ').split(/[ =]/));
    });
    await waitAtMost(reading, MAX_READ_MS);
    return commands;
  }
}

/** `su` moves a process to the scope of a session, but never to another service of systemd. */
function isInOtherUnit(pid: number): boolean {
  const readUnit = (id: number) => /[^/\n]+\.service(?=\/|$)/m.exec(readProcessFile(id, 'cgroup') ?? '')?.[0];
  const unit = readUnit(pid);
  return unit !== undefined && unit !== readUnit(process.pid);
}

/** Returns the processes that still run. */
async function waitForEnd(processes: readonly ProcessEntry[]): Promise<readonly ProcessEntry[]> {
  let left = processes.filter(isRunning);
  for (const end = performance.now() + MAX_END_MS; left.length > 0 && performance.now() < end; ) {
    await wait(END_POLL_MS);
    left = left.filter(isRunning);
  }
  return left;
}
