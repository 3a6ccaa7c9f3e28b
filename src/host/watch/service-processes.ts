/**
 * Records, lists and kills the processes of a service that an agent has started. Invariants:
 *
 * 1. Only a member of the service that is not shared is killed: see `membership.ts`.
 * 2. A pid file makes a member only as it was at the end of the start, and only of a process that began during the start: an
 *    older file can be stale, or come from another host.
 * 3. Each search renews the record, so that a member is still found when its parent has ended.
 * 4. A signal goes to a process, not to its id.
 */
import { setTimeout as wait } from 'node:timers/promises';
import type { Service } from '../../core/daemons/contract.ts';
import type { Kill } from '../../core/daemons/executor/repetitions.ts';
import { waitAtMost } from '../../system/blocking-queue.ts';
import { type ProcessEntry, readProcess } from '../../system/process-table.ts';
import { isInOtherUnit, omitShared, type RecordedProcess, selectMembers, selectRoots } from './membership.ts';
import { listPidFiles, readPidFiles } from './pid-files.ts';
import { identify, type MarkedProcess, ProcessCensus } from './process-census.ts';
import {
  describeProcess,
  isRunning,
  readUptimeTicks,
  signalProcess,
  waitForKilled,
} from './process-handle.ts';
import { computeMark } from './process-mark.ts';
import type { ServiceRecords } from './service-records.ts';

const MAX_FREEZE_ROUNDS = 20;
const MAX_RECORDED = 200;
const SETTLE_MS = 3000;
const SETTLE_POLL_MS = 100;

export interface Start {
  readonly service: Service;
  /** By `readUptimeTicks`. */
  readonly beganAt: number;
  /** The other services whose start has overlapped with this one. */
  readonly neighbours: readonly Service[];
}

function toRecorded({ pid, startTime, image }: RecordedProcess) {
  return image === undefined ? { pid, startTime } : { pid, startTime, image };
}

export class ServiceProcesses {
  readonly census = new ProcessCensus();
  readonly #stateFolder: string;
  readonly #records: ServiceRecords;
  /** The resources for which a search has ended since their last stop. */
  readonly #searched = new Set<string>();

  constructor(stateFolder: string, records: ServiceRecords) {
    this.#stateFolder = stateFolder;
    this.#records = records;
  }

  markOf(resource: string): bigint {
    return computeMark(this.#stateFolder, resource);
  }

  /** At the end of the agent. */
  async recordStart({ service, beganAt, neighbours }: Start): Promise<void> {
    const { resource } = service;
    const endedAt = readUptimeTicks();
    const isNew = ({ startTime }: ProcessEntry) =>
      Number(startTime) >= beganAt && Number(startTime) <= endedAt;
    const named = (await readPidFiles(service)).filter(entry => isNew(entry) && !isInOtherUnit(entry));
    const processes = await this.census.search();
    const members = this.select(processes, resource, named);
    // A terminal that has opened during two starts can be that of either service.
    this.#record(resource, members, neighbours.length === 0 ? members.filter(isNew) : named);
    const { borrowed, objects } = this.#records.get(resource);
    const added = named.filter(({ pid }) => !members.some(member => member.pid === pid));
    if (members.length + objects.length + named.length === 0) {
      const lenders = this.#records
        .listOthers(resource)
        .filter(other => !neighbours.some(neighbour => neighbour.resource === other));
      added.push(...this.#findLaunched(processes, lenders, isNew));
    }
    this.#records.update(resource, { borrowed: [...borrowed.filter(isRunning), ...added].map(toRecorded) });
  }

  /** The new programs that a daemon of these resources has launched, as supervisord does for its clients. */
  #findLaunched(
    processes: readonly MarkedProcess[],
    resources: readonly string[],
    isNew: (entry: ProcessEntry) => boolean,
  ): readonly ProcessEntry[] {
    const daemons = new Map(
      resources.flatMap(other => this.#records.get(other).processes).map(entry => [entry.pid, entry]),
    );
    return processes.filter(
      entry => isNew(entry) && daemons.has(entry.parent) && daemons.get(entry.parent)?.image !== entry.image,
    );
  }

  /** `assumed`: further processes that count as recorded. */
  select(
    processes: readonly MarkedProcess[],
    resource: string,
    assumed: readonly RecordedProcess[] = [],
  ): readonly MarkedProcess[] {
    return selectMembers(processes, this.markOf(resource), [
      ...this.#records.get(resource).processes,
      ...assumed,
    ]);
  }

  async list(resource: string): Promise<readonly ProcessEntry[]> {
    const members = this.select(await this.census.search(), resource);
    this.#record(resource, members);
    return members;
  }

  /** Without workers. Needs no search while the recorded processes are unchanged, so it can follow each monitor. */
  async listMain(resource: string): Promise<readonly ProcessEntry[]> {
    const recorded = this.#records.get(resource).processes;
    const unchanged = recorded.flatMap(({ pid, startTime, image }) => {
      const entry = readProcess(pid);
      return entry?.startTime === startTime && entry.image === image && entry.state !== 'ended' ? entry : [];
    });
    const isCurrent = this.#searched.has(resource) && unchanged.length === recorded.length;
    return selectRoots(isCurrent ? unchanged : await this.list(resource));
  }

  /**
   * Between two runs of a stop. Without a pid file the agent stops nothing, and a server that has only just written it is
   * not ready for a signal: MariaDB then hangs. Waits until no process is left, or the pid file has been valid for a while.
   */
  async waitUntilSettled(service: Service, limitMs: number): Promise<void> {
    const [end, hasPidFile] = [performance.now() + limitMs, listPidFiles(service).length > 0];
    let [named, since] = ['', performance.now()];
    while (performance.now() < Math.min(end, since + SETTLE_MS)) {
      await wait(SETTLE_POLL_MS);
      if ((await this.listMain(service.resource)).length === 0) return;
      const entries = await waitAtMost(readPidFiles(service), Math.max(0, end - performance.now()));
      const current = (entries ?? []).map(identify).join();
      if (current !== named || (hasPidFile && current === '')) [named, since] = [current, performance.now()];
    }
  }

  /** The stop will end the parents by which some members are found. */
  recordBeforeStop(resource: string): void {
    if (this.#records.get(resource).processes.length > 0)
      this.#record(resource, this.select(this.census.list(), resource));
  }

  /** After a stop that has succeeded. A helper that it has left stays a member. */
  recordStop(resource: string): void {
    this.#searched.delete(resource);
    const processes = this.#records.get(resource).processes.filter(isRunning);
    this.#records.update(resource, { processes, borrowed: [] });
  }

  /** The oldest of its forks stands for all. `started`: these count as the service's own, even on a terminal. */
  #record(resource: string, members: readonly ProcessEntry[], started: readonly ProcessEntry[] = []): void {
    const before = this.#records.get(resource).processes;
    const known = new Set([...before, ...started].map(identify));
    const own = members.filter(entry => entry.terminal === 0 || known.has(identify(entry)));
    const forks = Map.groupBy(own, ({ image, pid, terminal }) => `${image ?? pid} ${terminal}`);
    const oldest = [...forks.values()].flatMap(([first]) => first ?? []);
    // A search that has begun later may have ended earlier.
    const missed = before.filter(entry => !members.some(({ pid }) => pid === entry.pid) && isRunning(entry));
    this.#records.update(resource, {
      processes: [...oldest, ...missed].slice(0, MAX_RECORDED).map(toRecorded),
    });
    this.#searched.add(resource);
  }

  /** All processes are stopped first, so that none creates a child that would lose its parent and escape. */
  async kill(resource: string, signal: AbortSignal): Promise<Kill> {
    await this.census.search();
    signal.throwIfAborted();
    const others = this.#records.listOthers(resource).map(other => this.#records.get(other));
    const claimed = new Set(others.flatMap(other => [...other.processes, ...other.borrowed]).map(identify));
    const found = new Map<string, ProcessEntry>();
    let spared: readonly ProcessEntry[] = [];
    for (let round = 0; round < MAX_FREEZE_ROUNDS; round += 1) {
      const members = this.select(this.census.list(), resource, [...found.values()]);
      const own = omitShared(members, this.#records.get(resource).processes, claimed);
      const added = own.filter(entry => !found.has(identify(entry)));
      for (const entry of added) {
        found.set(identify(entry), entry);
        signalProcess(entry, 'SIGSTOP');
      }
      spared = members.filter(entry => !found.has(identify(entry)));
      if (added.length === 0) break;
    }
    // Children first: when a parent ends, the kernel can wake its stopped children.
    for (const entry of [...found.values()].reverse()) signalProcess(entry, 'SIGKILL');
    const kill = await waitForKilled([...found.values()]);
    if (spared.length === 0) return kill;
    // Unlike the holder of a terminal, a supervisor can start the killed programs again.
    const guest = selectRoots(
      spared.filter(entry => entry.terminal !== 0 || claimed.has(identify(entry))),
    ).find(({ terminal }) => terminal === 0);
    const shared = guest && {
      problem: `its supervisor also runs ${describeProcess(guest)} for another resource`,
    };
    return { ...shared, ...kill, spared: spared.map(describeProcess) };
  }
}
