/**
 * Records, lists and kills the processes of a service that an agent has started. Invariants:
 *
 * 1. Only a member of the service that is not shared is killed: see `membership.ts`.
 * 2. A pid file makes a member only as it was at the end of the start, and only of a process that began during the start: an
 *    older file can be stale, or come from another host.
 * 3. Each search renews the record, so that a member is still found when its parent has ended.
 * 4. A signal goes to a process, not to its id.
 */
import type { Service } from '../../core/daemons/contract.ts';
import type { Kill } from '../../core/daemons/executor/repetitions.ts';
import { type ProcessEntry, readProcess } from '../../system/process-table.ts';
import {
  isInOtherUnit,
  omitShared,
  type RecordedProcess,
  selectForeign,
  selectMain,
  selectMembers,
  selectRoots,
} from './membership.ts';
import { readPidFiles } from './pid-files.ts';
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
import type { Remains } from './verified-stop.ts';

const MAX_FREEZE_ROUNDS = 20;
const MAX_RECORDED = 200;

export interface Start {
  readonly service: Service;
  /** The service was stopped before, unlike at a promotion or a reload. */
  readonly isFirst: boolean;
  /** The begin of the start, by `readUptimeTicks`. */
  readonly beganAt: number;
  /** The other services whose start has overlapped with this one. */
  readonly neighbours: readonly Service[];
}

const toRecords = (entries: readonly RecordedProcess[]) =>
  entries
    .slice(0, MAX_RECORDED)
    .map(({ pid, startTime, image }) =>
      image === undefined ? { pid, startTime } : { pid, startTime, image },
    );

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

  /** Records the processes of a start, at the end of its agent. */
  async recordStart({ service, isFirst, beganAt, neighbours }: Start): Promise<void> {
    const { resource } = service;
    const endedAt = readUptimeTicks();
    const isNew = ({ startTime }: ProcessEntry) =>
      Number(startTime) >= beganAt && Number(startTime) <= endedAt;
    const inPidFiles = await readPidFiles(service);
    const named = inPidFiles.filter(entry => isNew(entry) && !isInOtherUnit(entry));
    const processes = await this.census.search();
    if (isFirst) {
      const known = [...this.#records.get(resource).processes, ...named];
      const foreign = selectForeign(
        selectMembers(processes, this.markOf(resource), known),
        inPidFiles,
        beganAt,
      );
      this.#records.update(resource, { main: [], foreign: toRecords(foreign) });
    }
    const members = this.select(processes, resource, named);
    if (!this.#hasMain(resource))
      this.#records.update(resource, { main: toRecords(selectMain(members, inPidFiles)) });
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
    this.#records.update(resource, { borrowed: toRecords([...borrowed.filter(isRunning), ...added]) });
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
    const { processes: recorded, foreign } = this.#records.get(resource);
    return selectMembers(processes, this.markOf(resource), [...recorded, ...assumed], foreign);
  }

  async list(resource: string): Promise<readonly MarkedProcess[]> {
    const members = this.select(await this.census.search(), resource);
    this.#record(resource, members);
    return members;
  }

  /** Without workers. Needs no search while the recorded processes are unchanged, so it can follow each monitor. */
  async listRoots(resource: string): Promise<readonly ProcessEntry[]> {
    const recorded = this.#records.get(resource).processes;
    const unchanged = recorded.flatMap(({ pid, startTime, image }) => {
      const entry = readProcess(pid);
      return entry?.startTime === startTime && entry.image === image && entry.state !== 'ended' ? entry : [];
    });
    const isCurrent = this.#searched.has(resource) && unchanged.length === recorded.length;
    return selectRoots(isCurrent ? unchanged : await this.list(resource));
  }

  /** After a monitor that has found the service active. A daemon can replace itself, and can be older than the option. */
  async renewMain(service: Service): Promise<void> {
    const { resource } = service;
    if (this.#hasMain(resource)) return;
    const main = selectMain(await this.list(resource), await readPidFiles(service));
    this.#records.update(resource, { main: toRecords(main) });
  }

  #hasMain(resource: string): boolean {
    return this.#records.get(resource).main.some(isRunning);
  }

  /** Without a record of the main processes, each member may be one. */
  async findRemains(resource: string): Promise<Remains> {
    const members = await this.list(resource);
    const recorded = new Set(this.#records.get(resource).main.map(identify));
    return {
      main: members.filter(entry => recorded.size === 0 || recorded.has(identify(entry))),
      own: omitShared(members, this.#records.get(resource).processes, this.#listClaimed(resource)),
    };
  }

  #listClaimed(resource: string): ReadonlySet<string> {
    const others = this.#records.listOthers(resource).map(other => this.#records.get(other));
    return new Set(others.flatMap(other => [...other.processes, ...other.borrowed]).map(identify));
  }

  /** The stop will end the parents by which some members are found. */
  recordBeforeStop(resource: string): void {
    if (this.#records.get(resource).processes.length > 0)
      this.#record(resource, this.select(this.census.list(), resource));
  }

  /** After a stop that has succeeded. A helper that it has left stays a member until the next start. */
  recordStop(resource: string): void {
    this.#searched.delete(resource);
    const { processes, foreign } = this.#records.get(resource);
    const running = { processes: processes.filter(isRunning), foreign: foreign.filter(isRunning) };
    this.#records.update(resource, { ...running, main: [], borrowed: [] });
  }

  /** The oldest of its forks stands for all. `started`: these count as the service's own, even on a terminal. */
  #record(resource: string, members: readonly ProcessEntry[], started: readonly ProcessEntry[] = []): void {
    const { processes: before, foreign } = this.#records.get(resource);
    const known = new Set([...before, ...started].map(identify));
    const own = members.filter(entry => entry.terminal === 0 || known.has(identify(entry)));
    const forks = Map.groupBy(own, ({ image, pid, terminal }) => `${image ?? pid} ${terminal}`);
    const oldest = [...forks.values()].flatMap(([first]) => first ?? []);
    // A search that has begun later may have ended earlier.
    const judged = new Set([...members, ...foreign].map(identify));
    const missed = before.filter(entry => !judged.has(identify(entry)) && isRunning(entry));
    this.#records.update(resource, { processes: toRecords([...oldest, ...missed]) });
    this.#searched.add(resource);
  }

  /** All processes are stopped first, so that none creates a child that would lose its parent and escape. */
  async kill(resource: string, signal: AbortSignal): Promise<Kill> {
    await this.census.search();
    signal.throwIfAborted();
    const claimed = this.#listClaimed(resource);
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
