/** The parts of a service are its processes, addresses and mounts. Records them at a start, and lists them after an agent. */

import type { EffectId, ExecutorEffect, Service } from '../../core/daemons/contract.ts';
import { REGULAR_STATUSES } from '../../core/daemons/executor/outcome.ts';
import type { Kill } from '../../core/daemons/executor/repetitions.ts';
import { KILL_TIMEOUT } from '../../core/model/executor-options.ts';
import { isFilesystemAgent } from '../../core/model/mount-parameters.ts';
import { OCF } from '../../core/model/operation-status.ts';
import { describeNeedOfLinux, platform } from '../../system/platform/platform.ts';
import type { ProcessEntry } from '../../system/process-table.ts';
import type { AgentEvent } from '../agents/agent-runner.ts';
import type { Log } from '../log.ts';
import { HolderControl } from './holder-control.ts';
import { isAddressAgent, isAddressInUse, isObjectAgent } from './host-objects.ts';
import { deleteAddresses } from './left-addresses.ts';
import { waitUntilSettled } from './pid-files.ts';
import { describeProcess, readUptimeTicks } from './process-handle.ts';
import { withMark } from './process-mark.ts';
import { ServiceDisks } from './service-disks.ts';
import { ServiceObjects } from './service-objects.ts';
import { ServiceProcesses, type Start } from './service-processes.ts';
import { ServiceRecords } from './service-records.ts';
import { ServiceUnits } from './service-units.ts';
import { type Remains, VerifiedStop } from './verified-stop.ts';

type Spawn = Extract<ExecutorEffect, { readonly kind: 'spawn' }>;

type RunningAgent = Spawn & { readonly stop: VerifiedStop | undefined };

type Listing = Pick<Extract<AgentEvent, { readonly kind: 'exited' }>, 'awaited' | 'killed' | 'holdsDisk'> & {
  readonly parts: readonly string[];
};

/** The result of a stop that has left its disk must arrive before the timeout, which would not name the disk. */
const RESULT_RESERVE_MS = 500;

export interface ServicePartsOptions {
  /** The name of the systemd unit, if the agent is one. */
  readonly findUnit: (agent: Service['agent']) => string | undefined;
  /** `HA_RSCTMP` of the agents. */
  readonly stateFolder: string;
  /** Replaces `stateFolder` for the records. */
  readonly recordFolder?: string | undefined;
  readonly log: Log['write'];
}

interface RunningStart extends Start {
  readonly neighbours: Service[];
}

const isProbe = ({ action, parameters }: Spawn): boolean =>
  action === 'monitor' && !(Number(parameters.CRM_meta_interval) > 0);

export class ServiceParts {
  readonly records: ServiceRecords;
  readonly processes: ServiceProcesses;
  readonly units = new ServiceUnits();
  readonly #options: ServicePartsOptions;
  readonly #objects: ServiceObjects;
  readonly #disks: ServiceDisks;
  /** The ends of the verified stops of file systems, on the clock of `performance`. */
  readonly #diskDeadlines = new Map<EffectId, number>();
  readonly #agents = new Map<EffectId, RunningAgent>();
  readonly #addressProbes = new Map<EffectId, Service>();
  readonly #starts = new Map<EffectId, RunningStart>();
  #listings = 0;

  constructor(options: ServicePartsOptions) {
    this.#options = options;
    const records = new ServiceRecords(options.recordFolder ?? options.stateFolder, message =>
      options.log('err', message),
    );
    this.records = records;
    this.processes = new ServiceProcesses(options.stateFolder, records);
    this.#objects = new ServiceObjects(records);

    const { units, processes } = this;
    const control = new HolderControl({ units, processes, findUnit: options.findUnit });
    this.#disks = new ServiceDisks(records, control, units);
  }

  /** Whether the result of an agent waits for the list of parts. */
  get isListing(): boolean {
    return this.#listings > 0;
  }

  /** Resolves when the agent may begin, and never rejects. */
  async beforeAgent(agent: Spawn): Promise<void> {
    const { effect, timeLeftMs } = agent;
    if (!platform.isLinux || timeLeftMs === undefined || !isFilesystemAgent(agent.agent)) return;

    this.#diskDeadlines.set(effect, performance.now() + timeLeftMs - RESULT_RESERVE_MS);
    await this.#disks.recordBeforeStop(agent).catch(error => this.#warn(agent, error));
  }

  /** Surrounds the start of each agent. `create` must create its process before it returns. */
  runAgent<Result>(agent: Spawn, create: () => Result): Result {
    // Other systems do not show the parts, so the result of the agent stands.
    if (!platform.isLinux) return create();
    if (agent.listsParts || agent.action === 'stop')
      this.#agents.set(agent.effect, { ...agent, stop: this.#beginStop(agent) });
    if (isAddressAgent(agent) && isProbe(agent)) this.#addressProbes.set(agent.effect, agent);
    try {
      if (agent.stopsService) this.processes.recordBeforeStop(agent.resource);
      if (agent.stopsService) this.#objects.recordBeforeStop(agent);
      if (agent.startsService && agent.agent.standard !== 'systemd') this.#beginStart(agent);
    } catch (error) {
      this.#warn(agent, error);
    }
    return agent.startsService ? withMark(this.processes.markOf(agent.resource), create) : create();
  }

  #beginStart(service: Spawn): void {
    const others = [...this.#starts.values()];
    for (const { neighbours } of others) neighbours.push(service);
    const start: RunningStart = {
      service,
      isFirst: service.action === 'start',
      beganAt: readUptimeTicks(),
      neighbours: others.map(other => other.service),
    };
    this.#objects.recordBeforeStart(service, start);
    this.#starts.set(service.effect, start);
  }

  #beginStop(agent: Spawn): VerifiedStop | undefined {
    if (agent.timeLeftMs === undefined || isObjectAgent(agent)) return undefined;
    return new VerifiedStop({
      timeLeftMs: agent.timeLeftMs,
      isRepetition: agent.repeatsStop === true,
      find: () => this.#countListing(this.#findRemains(agent)),
      settle: (main, limitMs) => waitUntilSettled(agent, main, limitMs),
      kill: async signal => (await this.kill(agent, signal)).processes,
      log: this.#logStopOf(agent),
    });
  }

  #logStopOf({ resource }: Service): Log['write'] {
    return (level, text) => this.#options.log(level, `stop of ${resource} ${text}`);
  }

  /** Called with each event of an agent. Posts it at once, or with the parts for `listsParts`. */
  passEvent(agentEvent: AgentEvent, post: (event: AgentEvent) => void): void {
    const event = agentEvent.kind === 'recorded' ? agentEvent : this.#markMissedAddress(agentEvent);
    const listing = event.kind === 'recorded' ? undefined : this.#endAgent(event);
    if (listing === undefined) post(event);
    else void listing.then(post);
  }

  /** The agent looks at one link only. If a person has put the address on another, an attempt of `self-heal` would start a second copy. */
  #markMissedAddress(event: AgentEvent): AgentEvent {
    const probe = this.#addressProbes.get(event.effect);
    this.#addressProbes.delete(event.effect);
    if (probe === undefined || event.kind !== 'exited') return event;
    if (event.status === undefined || REGULAR_STATUSES.includes(event.status)) return event;
    try {
      return isAddressInUse(probe) ? { ...event, unitTrait: 'run-by-hand' } : event;
    } catch (error) {
      this.#warn(probe, error);
      return event;
    }
  }

  #endAgent(event: AgentEvent): Promise<AgentEvent> | undefined {
    const [agent, start] = [this.#agents.get(event.effect), this.#starts.get(event.effect)];
    const diskDeadline = this.#diskDeadlines.get(event.effect);
    this.#diskDeadlines.delete(event.effect);
    this.#agents.delete(event.effect);
    this.#starts.delete(event.effect);
    agent?.stop?.endAgent();
    const recording =
      start && this.#recordStart(start, event).catch(error => this.#warn(start.service, error));
    if (agent === undefined || event.kind !== 'exited') return undefined;
    const isStopped =
      agent.action === 'stop' && (event.status === 0 || (agent.repeatsStop && event.status !== undefined));
    if (!agent.listsParts || event.status === undefined) {
      if (isStopped) this.#recordStop(agent);
      return undefined;
    }
    const { status } = event;
    const listing =
      agent.stop !== undefined && isStopped
        ? agent.stop.endRemains().then(processes => this.#countListing(this.#describe(agent, processes)))
        : this.#countListing(Promise.resolve(recording).then(() => this.#list(agent, status)));
    const addDisk = (parts: readonly string[]): Promise<Listing> =>
      diskDeadline !== undefined && isStopped
        ? this.#releaseDisk(agent, parts, diskDeadline)
        : this.#countListing(this.#addDisk(agent, parts, status));
    return listing
      .then(parts => (isFilesystemAgent(agent.agent) ? addDisk(parts) : { parts }))
      .catch((error: Error) => ({ parts: [`parts that cannot be listed (${error.message})`] }))
      .then(listed => {
        if (isStopped && listed.parts.length === 0) this.#recordStop(agent);
        return { ...event, ...listed, ...agent.stop?.listDelays() };
      });
  }

  /** While the mount is left, the stop is repeated first. */
  async #releaseDisk(stop: Spawn, parts: readonly string[], deadline: number): Promise<Listing> {
    return parts.length > 0 ? { parts } : this.#disks.release(stop, deadline, this.#logStopOf(stop));
  }

  async #addDisk(agent: Spawn, parts: readonly string[], status: number): Promise<Listing> {
    const mount = await this.#disks.record(agent);
    if (mount !== undefined) return { parts: [...new Set([...parts, `mount ${mount.mountPoint}`])] };

    // A stop follows a recurring monitor that misses the mount, but none follows such a probe.
    const reportsStopped = isProbe(agent) && status === OCF.notRunning;
    const device = reportsStopped ? await this.#disks.findHeldDevice(agent) : undefined;
    return device === undefined ? { parts } : { parts: [...parts, `disk ${device} in use`], holdsDisk: true };
  }

  #countListing<Value>(listing: Promise<Value>): Promise<Value> {
    this.#listings += 1;
    return listing.finally(() => {
      this.#listings -= 1;
    });
  }

  async #recordStart(start: Start, end: AgentEvent): Promise<void> {
    this.#objects.recordStart(start.service, start.neighbours);
    if (end.kind === 'exited' && end.status === 0) this.#objects.recordSuccess(start.service);
    await this.processes.recordStart(start);
  }

  #recordStop(service: Service): void {
    this.processes.recordStop(service.resource);
    this.#objects.recordStop(service);
    this.#disks.recordStop(service);
  }

  async #findRemains({ agent, resource }: Service): Promise<Remains> {
    const unit = this.#options.findUnit(agent);
    if (unit === undefined) return this.processes.findRemains(resource);
    const processes = await this.units.listProcesses(unit);
    return { main: processes, own: processes };
  }

  async #list(agent: Spawn, status: number): Promise<readonly string[]> {
    if (agent.repeatsStop && isAddressAgent(agent))
      await deleteAddresses(this.#objects.list(agent), this.#logStopOf(agent));
    if (isObjectAgent(agent)) return this.#objects.list(agent);
    if (agent.action === 'stop') return this.#describe(agent, (await this.#findRemains(agent)).own);
    const unit = this.#options.findUnit(agent.agent);
    if (unit !== undefined)
      return status === 0 ? [`unit ${unit}`] : this.#describe(agent, await this.units.listProcesses(unit));
    const roots = await this.processes.listRoots(agent.resource);
    if (roots.length > 0 && REGULAR_STATUSES.includes(status)) await this.processes.renewMain(agent);
    return this.#describe(agent, roots);
  }

  async #describe(service: Service, processes: readonly ProcessEntry[]): Promise<readonly string[]> {
    const unit = this.#options.findUnit(service.agent);
    const objects =
      unit === undefined
        ? this.#objects.list(service)
        : this.#objects.renewUnitMounts(service, await this.units.listLeftMounts(unit));
    return [...objects, ...processes.map(entry => `process ${describeProcess(entry)}`)];
  }

  /** Never rejects. */
  kill(
    { agent, resource }: Service,
    signal: AbortSignal = AbortSignal.timeout(KILL_TIMEOUT / 2),
  ): Promise<Kill> {
    if (!platform.isLinux)
      return Promise.resolve({ processes: [], problem: describeNeedOfLinux('the search for its processes') });
    const unit = this.#options.findUnit(agent);
    const killing =
      unit === undefined ? this.processes.kill(resource, signal) : this.units.kill(unit, signal);
    return killing.catch((error: Error): Kill => ({ processes: [], problem: error.message }));
  }

  #warn({ resource }: Service, error: unknown): void {
    this.#options.log('warning', `cannot record the parts of ${resource}: ${(error as Error).message}`);
  }
}
