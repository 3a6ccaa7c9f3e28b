/** The parts of a service are its processes, addresses and mounts. Records them at a start, and lists them after an agent. */
import type { EffectId, ExecutorEffect, Service } from '../../core/daemons/contract.ts';
import type { Kill } from '../../core/daemons/executor/repetitions.ts';
import { describeRemains } from '../../core/daemons/executor/verify-stop.ts';
import { KILL_TIMEOUT } from '../../core/model/executor-options.ts';
import type { AgentEvent } from '../agents/agent-runner.ts';
import type { Log } from '../log.ts';
import { isManagedBy, listNamedObjects, selectNamed } from './host-objects.ts';
import { describeProcess, readUptimeTicks } from './process-handle.ts';
import { withMark } from './process-mark.ts';
import { ServiceProcesses, type Start } from './service-processes.ts';
import { ServiceRecords } from './service-records.ts';
import { ServiceUnits } from './service-units.ts';

type Spawn = Extract<ExecutorEffect, { readonly kind: 'spawn' }>;

/** With less of its timeout, a stop is repeated without waiting for its processes to settle. */
const MIN_TIME_LEFT_MS = 2000;

export interface ServicePartsOptions {
  /** `HA_RSCTMP` of the agents. */
  readonly stateFolder: string;
  /** Replaces `stateFolder` for the records. */
  readonly recordFolder?: string | undefined;
  /** The name of the systemd unit, if the agent is one. */
  readonly findUnit: (agent: Service['agent']) => string | undefined;
  readonly log: Log['write'];
}

interface RunningStart extends Start {
  readonly neighbours: Service[];
  /** The keys of the named addresses and mounts. */
  readonly before: readonly string[];
}

export class ServiceParts {
  readonly processes: ServiceProcesses;
  readonly units = new ServiceUnits();
  readonly #options: ServicePartsOptions;
  readonly #records: ServiceRecords;
  readonly #agents = new Map<EffectId, Spawn & { readonly beganAt: number }>();
  readonly #starts = new Map<EffectId, RunningStart>();
  #listings = 0;

  constructor(options: ServicePartsOptions) {
    this.#options = options;
    this.#records = new ServiceRecords(options.recordFolder ?? options.stateFolder, message =>
      options.log('err', message),
    );
    this.processes = new ServiceProcesses(options.stateFolder, this.#records);
  }

  /** Whether the result of an agent waits for the list of parts. */
  get isListing(): boolean {
    return this.#listings > 0;
  }

  /** For each agent. `create` must create its process before it returns. */
  runAgent<Result>(agent: Spawn, create: () => Result): Result {
    if (agent.listsParts || agent.action === 'stop')
      this.#agents.set(agent.effect, { ...agent, beganAt: performance.now() });
    try {
      if (agent.stopsService) this.processes.recordBeforeStop(agent.resource);
      if (agent.startsService && agent.agent.standard !== 'systemd') this.#beginStart(agent);
    } catch (error) {
      this.#warn(agent, error);
    }
    return agent.startsService ? withMark(this.processes.markOf(agent.resource), create) : create();
  }

  #beginStart(service: Spawn): void {
    const others = [...this.#starts.values()];
    for (const { neighbours } of others) neighbours.push(service);
    this.#starts.set(service.effect, {
      service,
      beganAt: readUptimeTicks(),
      neighbours: others.map(other => other.service),
      before: listNamedObjects(service).map(({ key }) => key),
    });
  }

  /** Called with each event of an agent. Posts it at once, or with the parts if the effect had `listsParts`. */
  passEvent(event: AgentEvent, post: (event: AgentEvent) => void): void {
    const listing = event.kind === 'recorded' ? undefined : this.#endAgent(event);
    if (listing === undefined) post(event);
    else void listing.then(post);
  }

  #endAgent(event: AgentEvent): Promise<AgentEvent> | undefined {
    const [agent, start] = [this.#agents.get(event.effect), this.#starts.get(event.effect)];
    this.#agents.delete(event.effect);
    this.#starts.delete(event.effect);
    const recording = start && this.#recordStart(start).catch(error => this.#warn(start.service, error));
    if (agent === undefined || event.kind !== 'exited') return undefined;
    const isStopped = agent.action === 'stop' && event.status === 0;
    if (!agent.listsParts || event.status === undefined) {
      if (isStopped) this.#recordStop(agent);
      return undefined;
    }
    this.#listings += 1;
    return Promise.resolve(recording)
      .then(() => this.#list(agent, event.status))
      .finally(() => {
        this.#listings -= 1;
      })
      .then(async parts => {
        const timeLeftMs = (agent.timeLeftMs ?? 0) - (performance.now() - agent.beganAt);
        if (
          !isStopped ||
          this.#records.get(agent.resource).processes.length === 0 ||
          timeLeftMs < MIN_TIME_LEFT_MS
        )
          return parts;
        this.#options.log('info', `stop of ${agent.resource} waits: ${describeRemains(parts)}`);
        await this.processes.waitUntilSettled(agent, timeLeftMs / 2);
        return this.#list(agent, event.status);
      })
      .catch((error: Error) => [`parts that cannot be listed (${error.message})`])
      .then(parts => {
        if (isStopped && parts.length === 0) this.#recordStop(agent);
        return { ...event, parts };
      });
  }

  /** A server can name the address that another resource adds at the same time. */
  async #recordStart(start: RunningStart): Promise<void> {
    const { service, before, neighbours } = start;
    const added = listNamedObjects(service).filter(({ key }) => !before.includes(key));
    const own = added.filter(
      object =>
        isManagedBy(service, object) || neighbours.every(other => selectNamed([object], other).length === 0),
    );
    const objects = [...this.#records.get(service.resource).objects, ...own.map(({ key }) => key)];
    this.#records.update(service.resource, { objects: [...new Set(objects)] });
    await this.processes.recordStart(start);
  }

  #recordStop({ resource }: Service): void {
    this.processes.recordStop(resource);
    this.#records.update(resource, { objects: [] });
  }

  async #list(agent: Spawn, status: number | undefined): Promise<readonly string[]> {
    const { resource, action } = agent;
    const unit = this.#options.findUnit(agent.agent);
    if (unit !== undefined && action !== 'stop' && status === 0) return [`unit ${unit}`];
    const listOwn = () =>
      action === 'stop' ? this.processes.list(resource) : this.processes.listMain(resource);
    const processes = await (unit === undefined ? listOwn() : this.units.listProcesses(unit));
    return [...this.#listObjects(agent), ...processes.map(entry => `process ${describeProcess(entry)}`)];
  }

  /** The keys of the service's own addresses and mounts that exist. */
  #listObjects(service: Service): readonly string[] {
    const { objects } = this.#records.get(service.resource);
    const own = listNamedObjects(service).filter(
      object => objects.includes(object.key) || isManagedBy(service, object),
    );
    return [...new Set(own.map(({ key }) => key))];
  }

  /** Never rejects. */
  kill({ agent, resource }: Service): Promise<Kill> {
    const signal = AbortSignal.timeout(KILL_TIMEOUT / 2);
    const unit = this.#options.findUnit(agent);
    const killing =
      unit === undefined ? this.processes.kill(resource, signal) : this.units.kill(unit, signal);
    return killing.catch((error: Error): Kill => ({ processes: [], problem: error.message }));
  }

  #warn({ resource }: Service, error: unknown): void {
    this.#options.log('warning', `cannot record the parts of ${resource}: ${(error as Error).message}`);
  }
}
