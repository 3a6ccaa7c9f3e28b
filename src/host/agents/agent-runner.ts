/** Runs agents of all standards for the executor, and kills their process groups on request. */
import { unreachable } from '../../core/base/assert.ts';
import type { EffectId, ExecutorEffect, ExecutorEvent } from '../../core/daemons/contract.ts';
import { SecretStore } from '../../system/secrets/secret-store.ts';
import { AgentProcess, type ExitHandlers, type Program, type Spawner } from './agent-process.ts';
import {
  commonEnvironment,
  type EnvironmentSettings,
  formatFenceInput,
  ocfEnvironment,
} from './environment.ts';
import { readLsbMetadata } from './lsb-metadata.ts';
import { MetadataCache } from './metadata-cache.ts';
import { ProcessRecords } from './process-records.ts';
import { type AgentFolders, type ResolvedAgent, resolveAgent } from './resolve.ts';
import { Systemd } from './systemd.ts';

type Spawn = Extract<ExecutorEffect, { readonly kind: 'spawn' }>;
type AgentEvent = Extract<ExecutorEvent, { readonly kind: 'exited' | 'spawn-failed' }>;

interface AgentRunnerOptions extends Pick<EnvironmentSettings, 'usesHostLog'> {
  readonly folders: AgentFolders;
  /** Folder with the command-line tools, such as `crm_attribute`. */
  readonly commandFolder: string;
  /** Folder for state files of agents (`HA_RSCTMP`). */
  readonly stateFolder: string;
  /** Folder with the values of parameters that are not in the CIB. */
  readonly secretFolder: string;
  /** Folder for records of running agents: see `process-records.ts`. Not needed for a single run of an agent. */
  readonly processRecordFolder?: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Default: Node.js starts the agents. */
  readonly spawner?: Spawner;
  readonly post: (event: AgentEvent) => void;
}

interface RunningAction {
  kill(signal: 'TERM' | 'KILL'): void;
}

/** The `list` of a large hypervisor is long. The limit is Pacemaker's. */
const MAX_FENCE_OUTPUT_BYTES = 10 * 1024 * 1024;

export class AgentRunner {
  readonly #options: AgentRunnerOptions;
  readonly #environmentSettings: EnvironmentSettings;
  readonly #commonEnvironment: Program['environment'];
  readonly #processRecords: ProcessRecords | undefined;
  readonly #systemd = new Systemd();
  readonly #running = new Map<EffectId, RunningAction>();
  readonly #metadata = new MetadataCache();
  readonly #secrets: SecretStore;

  constructor(options: AgentRunnerOptions) {
    this.#options = options;
    this.#secrets = new SecretStore(options.secretFolder);
    const { environment: inherited, folders, commandFolder, stateFolder, processRecordFolder } = options;
    this.#environmentSettings = {
      ...options,
      inherited,
      ocfRoot: folders.ocfRoot,
      commandFolder,
      stateFolder,
    };
    this.#commonEnvironment = commonEnvironment(this.#environmentSettings);
    this.#processRecords =
      processRecordFolder === undefined ? undefined : new ProcessRecords(processRecordFolder);
  }

  /** Kills agents of the previous executor, and returns their number. Call it before `spawn`, until it returns 0. */
  killLeftovers(reportUnreadable: (message: string) => void): number {
    return this.#processRecords?.killLeftovers(reportUnreadable) ?? 0;
  }

  /** Runs an agent. Later (never during this call), one event `exited` or `spawn-failed` is posted. */
  spawn(request: Spawn): void {
    const secrets = this.#secrets.resolve(request.resource, request.parameters);
    // A stop must not depend on the secrets.
    if (!secrets.ok && request.action !== 'stop') {
      this.#postLater({
        kind: 'spawn-failed',
        effect: request.effect,
        reason: 'no-secrets',
        error: secrets.error,
      });
      return;
    }
    const effect = secrets.ok ? { ...request, parameters: secrets.parameters } : request;
    const resolved = resolveAgent(effect.agent, this.#options.folders);
    switch (resolved.kind) {
      case 'none': {
        const { reason, error } = resolved;
        this.#postLater({ kind: 'spawn-failed', effect: effect.effect, reason, error });
        return;
      }
      case 'systemd':
        this.#startUnitAction(effect, resolved.unit);
        return;
      case 'ocf':
      case 'stonith':
        this.#startUnlessCached(effect, this.#buildProgram(effect, resolved));
        return;
      case 'lsb':
        if (effect.action === 'meta-data') this.#postOutput(effect, readLsbMetadata(resolved.program));
        else this.#start(effect, this.#buildProgram(effect, resolved));
        return;
      default:
        unreachable(resolved);
    }
  }

  /** Signals the process group of an agent. Does nothing if the agent has exited. */
  signal(effect: EffectId, signal: 'TERM' | 'KILL'): void {
    this.#running.get(effect)?.kill(signal);
  }

  #postLater(event: AgentEvent): void {
    setImmediate(() => this.#options.post(event));
  }

  #buildProgram(
    { action, parameters, resource, agent }: Spawn,
    resolved: Extract<ResolvedAgent, { readonly program: string }>,
  ): Program {
    const environment = this.#commonEnvironment;
    const { program } = resolved;
    switch (resolved.kind) {
      case 'ocf': {
        const ocf = ocfEnvironment(agent, resource, parameters, this.#environmentSettings);
        return { path: program, arguments: [action], environment: { ...environment, ...ocf } };
      }
      case 'lsb':
        return { path: program, arguments: [action], environment };
      case 'stonith': {
        const plugin = 'plugin' in resolved ? { plugin: resolved.plugin } : {};
        const input = formatFenceInput(action, { ...parameters, ...plugin });
        // The library of fence agents then leaves all timeouts to the cluster.
        const service = { PCMK_service: 'pacemaker-fenced' };
        return {
          path: program,
          arguments: [],
          environment: { ...environment, ...service },
          input,
          maxOutputBytes: MAX_FENCE_OUTPUT_BYTES,
        };
      }
    }
  }

  #startUnlessCached(effect: Spawn, program: Program): void {
    const isMetadata = /^meta-?data$/.test(effect.action) && Object.keys(effect.parameters).length === 0;
    const cached = isMetadata ? this.#metadata.find(JSON.stringify(effect.agent), program.path) : undefined;
    if (typeof cached === 'string') this.#postOutput(effect, cached);
    else this.#start(effect, program, cached);
  }

  #start({ effect }: Spawn, program: Program, storeOutput?: (stdout: string) => void): void {
    const { post, spawner } = this.#options;
    const handlers: ExitHandlers = {
      exited: result => {
        this.#removeRunning(effect, child.pid);
        if (result.status === 0) storeOutput?.(result.stdout);
        post({ kind: 'exited', effect, ...result });
      },
      failed: error => {
        this.#removeRunning(effect, undefined);
        post({ kind: 'spawn-failed', effect, reason: toSpawnFailure(error), error: error.message });
      },
    };
    const child = new AgentProcess(program, handlers, spawner);
    if (child.pid !== undefined) this.#processRecords?.add(child.pid);
    this.#running.set(effect, child);
  }

  #removeRunning(effect: EffectId, pid: number | undefined): void {
    this.#running.delete(effect);
    if (pid !== undefined) this.#processRecords?.remove(pid);
  }

  #startUnitAction({ effect, action }: Spawn, unit: string): void {
    const end = new AbortController();
    this.#running.set(effect, { kill: () => end.abort() });
    void this.#systemd.run({ agent: unit, action }, end.signal).then(result => {
      this.#running.delete(effect);
      this.#postLater({ kind: 'exited', effect, ...result });
    });
  }

  #postOutput({ effect }: Spawn, stdout: string): void {
    this.#postLater({ kind: 'exited', effect, status: 0, stdout, stderr: '' });
  }
}

function toSpawnFailure({ code }: NodeJS.ErrnoException): 'not-installed' | 'denied' | 'failed' {
  if (code === 'ENOENT' || code === 'ENOTDIR') return 'not-installed';
  return code === 'EACCES' || code === 'EPERM' ? 'denied' : 'failed';
}
