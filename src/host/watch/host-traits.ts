/**
 * Searches this host for signs that an action of `self-heal` would do harm: the move of a service after a crash soon after its start, or
 * an attempt beside a copy that a person has started. The result is a trait in the record of the monitor or the probe.
 */

import type { EffectId, ExecutorEffect, Service } from '../../core/daemons/contract.ts';
import { REGULAR_STATUSES } from '../../core/daemons/executor/outcome.ts';
import {
  EARLY_CRASH_MS,
  findServerName,
  permitsMove,
  type UnitTrait,
} from '../../core/model/known-agents.ts';
import { readProcessFile } from '../../system/process-table.ts';
import type { AgentEvent } from '../agents/agent-runner.ts';
import { rejectOnAbort } from '../agents/systemd.ts';
import { isAddressAgent, isAddressInUse, listNamedObjects } from './host-objects.ts';
import { selectRoots } from './membership.ts';
import { readPidFiles } from './pid-files.ts';
import type { MarkedProcess } from './process-census.ts';
import { readUptimeTicks } from './process-handle.ts';
import type { ServiceProcesses } from './service-processes.ts';
import { findStorageUser, isUsedByKernel } from './storage-users.ts';

type Spawn = Extract<ExecutorEffect, { readonly kind: 'spawn' }>;

/** The recovery of the service waits meanwhile. */
const SEARCH_MS = 2000;
/** The DC computes the life of a service from whole seconds. */
const ROUNDING_MS = 5000;
const MAX_SESSIONS = 10;
/** The agents, and most daemons that they start, run in these. */
const EXECUTOR_UNITS = ['pacemaker-execd.service', 'pacemaker_remote.service'];

interface LastStart {
  /** By `readUptimeTicks`. */
  readonly beganAt: number;
  /** By `performance.now`. */
  earlyUntil: number;
  /** Of the processes in the pid files, also at earlier starts. A worker keeps its session when `su` has removed its mark. */
  readonly sessions: number[];
}

export interface HostTraitOptions {
  /** The name of the systemd unit, if the agent is one. */
  readonly findUnit: (agent: Service['agent']) => string | undefined;
  /** Replaces the time limit of a search. */
  readonly searchMs?: number;
}

export class HostTraits {
  readonly #processes: ServiceProcesses;
  readonly #options: HostTraitOptions;
  readonly #agents = new Map<EffectId, Spawn>();
  /** By a start or a monitor, which follows an upgrade of the executor at once. */
  readonly #active = new Map<string, Service>();
  readonly #starts = new Map<string, LastStart>();

  constructor(processes: ServiceProcesses, options: HostTraitOptions) {
    this.#processes = processes;
    this.#options = options;
  }

  beginAgent(agent: Spawn): void {
    const { effect, action, resource } = agent;
    if (agent.agent.standard === 'stonith') return;
    if (['start', 'monitor', 'status'].includes(action)) this.#agents.set(effect, agent);
    if (action === 'stop') this.#active.delete(resource);
    if (action !== 'start') return;
    const sessions = this.#starts.get(resource)?.sessions.slice(-MAX_SESSIONS) ?? [];
    this.#starts.set(resource, { beganAt: readUptimeTicks(), earlyUntil: 0, sessions });
  }

  /** Returns the search, if the agent has reported such a crash, or has probed an address or a web server. It never rejects. */
  endAgent(event: AgentEvent): Promise<UnitTrait | undefined> | undefined {
    const agent = this.#agents.get(event.effect);
    this.#agents.delete(event.effect);
    if (agent === undefined || event.kind !== 'exited' || event.status === undefined) return undefined;
    const start = this.#starts.get(agent.resource);
    if (REGULAR_STATUSES.includes(event.status)) {
      this.#active.set(agent.resource, agent);
      if (agent.action === 'start' && start !== undefined) void recordSuccess(agent, start);
      return undefined;
    }
    if (!this.#active.has(agent.resource)) return this.#findMissedCopy(agent, start);
    const isShortLived = event.unitTrait === 'short-lived';
    if (start === undefined || (!isShortLived && performance.now() > start.earlyUntil)) return undefined;
    if (!permitsMove(agent.agent, event.unitTrait)) return undefined;
    const signal = AbortSignal.timeout(this.#options.searchMs ?? SEARCH_MS);
    // Without proof, the worst counts. The workers of a unit are known from systemd.
    const worst = event.unitTrait === undefined ? 'lingering' : 'beside-used-storage';
    return rejectOnAbort(this.#search(agent, start, signal), signal)
      .catch((): UnitTrait => worst)
      .then(trait =>
        isShortLived && trait === 'beside-used-storage' ? 'short-lived-beside-used-storage' : trait,
      );
  }

  /** An attempt would start a second copy. Or its stop command would end the first one, by the common pid file. */
  #findMissedCopy(agent: Spawn, start: LastStart | undefined): Promise<UnitTrait | undefined> | undefined {
    const report = (exists: () => boolean) =>
      Promise.try(() => (exists() ? 'run-by-hand' : undefined)).catch(() => undefined);
    if (agent.action === 'start') return undefined;
    if (isAddressAgent(agent)) return report(() => isAddressInUse(agent));
    const name = findServerName(this.#options.findUnit(agent.agent) ?? '');
    return name === undefined || start === undefined
      ? undefined
      : report(() => this.#hasNewServer(name, start));
  }

  /** A server from before the last start, in a container or in another unit is another instance, and so are the workers that it has forked since. */
  #hasNewServer(name: string, { beganAt }: LastStart): boolean {
    const processes = this.#processes.census.list();
    const servers = selectRoots(processes.filter(entry => entry.name.startsWith(name))).filter(
      ({ pid, startTime }) => Number(startTime) > beganAt && !isInContainer(pid) && !hasOwnUnit(pid),
    );
    return (
      servers.length > 0 &&
      this.#selectOutsiders(processes).some(pid => servers.some(server => server.pid === pid))
    );
  }

  async #search(
    { agent, resource }: Service,
    start: LastStart,
    signal: AbortSignal,
  ): Promise<UnitTrait | undefined> {
    const mountPoints = [...this.#active.values()]
      .filter(service => service.agent.type === 'Filesystem')
      .flatMap(service => listNamedObjects(service).map(({ name }) => name));
    const isUnit = this.#options.findUnit(agent) !== undefined;
    if (isUnit && mountPoints.length === 0) return undefined;
    const processes = await this.#processes.census.search();
    const mark = this.#processes.markOf(resource);
    // Such a worker has outlived the last stop, and would outlive the next one.
    const isLeftOver = (entry: MarkedProcess): boolean =>
      Number(entry.startTime) < start.beganAt &&
      (entry.mark === mark || start.sessions.includes(entry.session));
    if (processes.some(isLeftOver)) return 'lingering';
    if (mountPoints.length === 0) return undefined;
    if (isUsedByKernel(mountPoints)) return 'beside-used-storage';
    const user = await findStorageUser(this.#selectOutsiders(processes), mountPoints, signal);
    return user === undefined ? undefined : 'beside-used-storage';
  }

  /** The processes of no active resource, such as a backup, a shell or a container. */
  #selectOutsiders(processes: readonly MarkedProcess[]): readonly number[] {
    const services = [...this.#active.values()];
    const units = new Set([
      ...EXECUTOR_UNITS,
      ...services.flatMap(({ agent }) => this.#options.findUnit(agent) ?? []),
    ]);
    const members = new Set(services.flatMap(({ resource }) => this.#processes.select(processes, resource)));
    const isInUnit = (pid: number): boolean =>
      (readProcessFile(pid, 'cgroup') ?? '').split(/[/\n]/).some(name => units.has(name));
    return processes.flatMap(entry => (members.has(entry) || isInUnit(entry.pid) ? [] : entry.pid));
  }
}

/** A command of a person runs in a session, below sshd or cron, or in a unit of `systemd-run`. */
const hasOwnUnit = (pid: number): boolean =>
  /\/(?!(?:sshd?|crond?)[.@]|user@|run-)[^/\n]+\.service$/m.test(readProcessFile(pid, 'cgroup') ?? '') &&
  readProcessFile(pid, 'cgroup') !== readProcessFile(process.pid, 'cgroup');

const isInContainer = (pid: number): boolean => /^NSpid:\t\d+\t/m.test(readProcessFile(pid, 'status') ?? '');

async function recordSuccess(service: Service, start: LastStart): Promise<void> {
  start.earlyUntil = performance.now() + EARLY_CRASH_MS + ROUNDING_MS;
  start.sessions.push(...(await readPidFiles(service)).map(({ session }) => session));
}
