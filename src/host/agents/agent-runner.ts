/** Runs agents of all standards for the executor, and kills their process groups on request. */
import { unreachable } from '../../core/base/assert.ts';
import type { EffectId, ExecutorEffect, ExecutorEvent } from '../../core/daemons/contract.ts';
import { SecretStore } from '../../system/secrets/secret-store.ts';
import {
  AgentProcess,
  type ExitHandlers,
  type ExitResult,
  type Program,
  type Spawner,
} from './agent-process.ts';
import {
  commonEnvironment,
  type EnvironmentSettings,
  formatFenceInput,
  ocfEnvironment,
} from './environment.ts';
import { FlightRecorder, type RecordedAction } from './flight-recorder.ts';
import { readLsbMetadata } from './lsb-metadata.ts';
import { MetadataCache } from './metadata-cache.ts';
import { ProcessRecords } from './process-records.ts';
import type { ProcessOwner } from './process-tree.ts';
import { type AgentFolders, findUnit, type ResolvedAgent, resolveAgent, resolveProgram } from './resolve.ts';
import { findHeaderMistake } from './script-header.ts';
import { createSecretFilter } from './secret-filter.ts';
import { Systemd } from './systemd.ts';
import { toUnitName } from './systemd-unit.ts';

type Spawn = Extract<ExecutorEffect, { readonly kind: 'spawn' }> & {
  /** For the monitor of a systemd unit: see `systemd-restart.ts`. */
  readonly awaitsRestart?: boolean;
};
export type AgentEvent = Extract<ExecutorEvent, { readonly kind: 'exited' | 'spawn-failed' | 'recorded' }>;
type Call = Spawn & RecordedAction;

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
  /** For the executor: the folder for flight records. Secrets are then hidden in the output, which goes to the log. */
  readonly logFolder?: string;
  /** The program of an OCF agent that is not installed. */
  readonly program?: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Default: Node.js starts the agents. */
  readonly spawner?: Spawner;
  readonly post: (event: AgentEvent) => void;
}

interface RunningAction {
  kill(signal: 'TERM' | 'KILL'): void;
  killAfterRecord(signal: 'TERM' | 'KILL'): void;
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
  readonly #recorder: FlightRecorder;

  constructor(options: AgentRunnerOptions) {
    this.#options = options;
    this.#secrets = new SecretStore(options.secretFolder);
    this.#recorder = new FlightRecorder(options.logFolder);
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
    const { parameters } = secrets.ok ? secrets : request;
    const hideSecrets = createSecretFilter(request.parameters, parameters);
    const effect = { ...request, parameters, hideSecrets, startedAt: performance.now() };
    const { program, folders } = this.#options;
    const resolved =
      program === undefined ? resolveAgent(effect.agent, folders) : resolveProgram('ocf', program, [program]);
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

  findUnit(agent: Spawn['agent']): string | undefined {
    return findUnit(agent, this.#options.folders);
  }

  /** Signals the process group of an agent. Does nothing if the agent has exited. */
  signal(effect: EffectId, signal: 'TERM' | 'KILL'): void {
    this.#running.get(effect)?.kill(signal);
  }

  /** Like `signal`, but first posts the event `recorded` with what the agent is doing. */
  signalAfterRecord(effect: EffectId, signal: 'TERM' | 'KILL'): void {
    this.#running.get(effect)?.killAfterRecord(signal);
  }

  /** Never rejects: the kill must not depend on the record. */
  async #record(
    call: Call,
    owner: ProcessOwner,
    output?: Pick<ExitResult, 'stdout' | 'stderr'>,
  ): Promise<void> {
    const record = await this.#recorder
      .record(call, owner, output)
      .catch((error: Error) => ({ details: [`no flight record: ${error.message}`] }));
    this.#options.post({ kind: 'recorded', effect: call.effect, record });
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

  #startUnlessCached(effect: Call, program: Program): void {
    const isMetadata = /^meta-?data$/.test(effect.action) && Object.keys(effect.parameters).length === 0;
    const cached = isMetadata ? this.#metadata.find(JSON.stringify(effect.agent), program.path) : undefined;
    if (typeof cached === 'string') this.#postOutput(effect, cached);
    else this.#start(effect, program, cached);
  }

  #start(call: Call, program: Program, storeOutput?: (stdout: string) => void): void {
    const { effect } = call;
    const { post, spawner } = this.#options;
    const handlers: ExitHandlers = {
      exited: result => {
        this.#removeRunning(effect, child.pid);
        if (result.status === 0) storeOutput?.(result.stdout);
        if (result.status !== undefined) this.#recorder.recordEnd(call);
        post({ kind: 'exited', effect, ...this.#hideSecrets(call, addHeaderMistake(result, program)) });
      },
      failed: error => {
        this.#removeRunning(effect, undefined);
        const message = findHeaderMistake(program.path) ?? error.message;
        post({ kind: 'spawn-failed', effect, reason: toSpawnFailure(error), error: message });
      },
    };
    // With `on-fail=block`, the administrator wants to find the service as the failed agent has left it.
    const sparesChildren = call.parameters.CRM_meta_on_fail === 'block';
    const child = new AgentProcess({ ...program, sparesChildren }, handlers, spawner);
    const session = child.pid;
    if (session === undefined) return;
    this.#processRecords?.add(session);
    this.#running.set(effect, {
      kill: signal => child.kill(signal),
      killAfterRecord: signal => child.killAfter(this.#record(call, { session }, child.output), signal),
    });
  }

  /** Metadata, and the list of a fence agent, are data that must not change. */
  #hideSecrets({ agent, action, hideSecrets }: Call, result: ExitResult): ExitResult {
    if (this.#options.logFolder === undefined) return result;
    const { status, stdout, stderr } = result;
    const isData = status === 0 && (agent.standard === 'stonith' || action === 'meta-data');
    return { ...result, stdout: isData ? stdout : hideSecrets(stdout), stderr: hideSecrets(stderr) };
  }

  #removeRunning(effect: EffectId, pid: number | undefined): void {
    this.#running.delete(effect);
    if (pid !== undefined) this.#processRecords?.remove(pid);
  }

  /** The end of the action does not end the unit's processes, so only its result waits for the record. */
  #startUnitAction(call: Call, unit: string): void {
    const { effect, action, awaitsRestart = false } = call;
    const end = new AbortController();
    let recording: Promise<void> | undefined;
    const killAfterRecord = () => {
      recording = this.#record(call, { unit: toUnitName(unit) });
      end.abort();
    };
    this.#running.set(effect, { kill: () => end.abort(), killAfterRecord });
    void this.#systemd.run({ agent: unit, action, awaitsRestart }, end.signal).then(async result => {
      this.#running.delete(effect);
      if (!end.signal.aborted) this.#recorder.recordEnd(call);
      await recording;
      this.#postLater({ kind: 'exited', effect, ...this.#hideSecrets(call, result) });
    });
  }

  #postOutput({ effect }: Spawn, stdout: string): void {
    this.#postLater({ kind: 'exited', effect, status: 0, stdout, stderr: '' });
  }
}

/**
 * With CRLF, `env` does not find the interpreter (127, or 126 if PATH has an unreadable folder), and a shell refuses an
 * option in the first line (2).
 */
function addHeaderMistake(result: ExitResult, { path }: Program): ExitResult {
  const mistake = [2, 126, 127].includes(result.status ?? 0) ? findHeaderMistake(path) : undefined;
  return mistake === undefined
    ? result
    : { ...result, stderr: `ocf-exit-reason:${mistake}\n${result.stderr}` };
}

function toSpawnFailure({ code }: NodeJS.ErrnoException): 'not-installed' | 'denied' | 'failed' {
  if (code === 'ENOENT' || code === 'ENOTDIR') return 'not-installed';
  return code === 'EACCES' || code === 'EPERM' ? 'denied' : 'failed';
}
