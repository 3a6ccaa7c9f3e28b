import { describeError } from '../../core/base/failure.ts';
import type { EffectId, ExecutorEffect, ExecutorEvent, SpawnFailure } from '../../core/daemons/contract.ts';
import {
  fitAnswer,
  type NodeTask,
  refuseTask,
  TASK_TIMEOUTS_MS,
  type TaskAnswer,
  type TaskSubject,
} from '../../core/messages/node-tasks.ts';
import { isVariableParameter } from '../../core/model/unit-variables.ts';
import { hasSecrets } from '../../system/secrets/secret-store.ts';
import { toUnitName } from '../../system/systemd/unit-name.ts';
import { findAgent, readProgram, readSecrets, readVariables } from './agent-files.ts';
import type { AgentLog } from './agent-log.ts';
import { AgentOutputs } from './agent-outputs.ts';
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
import {
  addHeaderMistake,
  addLoggedError,
  markMissingInterpreter,
  readHeaderMistake,
} from './failure-causes.ts';
import { FlightRecorder, type RecordedAction } from './flight-recorder.ts';
import { inspectThisHost } from './inspection-task.ts';
import { readLsbMetadata } from './lsb-metadata.ts';
import { MetadataCache, readFileVersion } from './metadata-cache.ts';
import { connectToPorts, listPorts } from './port-tasks.ts';
import { ProcessRecords } from './process-records.ts';
import type { ProcessOwner } from './process-tree.ts';
import { type AgentFolders, type ResolvedAgent, resolveAgent, resolveProgram } from './resolve.ts';
import { createSecretFilter, listAgentSecrets } from './secret-filter.ts';
import { type SecretLogs, secretLogEnvironment } from './secret-logs.ts';
import { ServerLogs } from './server-logs.ts';
import { rejectOnAbort, Systemd } from './systemd.ts';
import { checkNode, reloadUnit } from './unit-tasks.ts';

type Spawn = Extract<ExecutorEffect, { readonly kind: 'spawn' }>;
export type AgentEvent = Extract<ExecutorEvent, { readonly kind: 'exited' | 'spawn-failed' | 'recorded' }>;
/** Calls `create`, which creates the process of the agent before it returns. */
type AroundCreation = (create: () => void) => void;
type Call = Spawn &
  RecordedAction & {
    /** With `lrm://` for each value of `cibsecret`. */
    readonly configuredParameters: Spawn['parameters'];
    /** The values of its secret parameters. */
    readonly secrets: readonly string[];
    /** The caller of a tool sees all parameters anyway, except those of `cibsecret`. */
    readonly hidesOutput: boolean;
  };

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
  /** The folder for flight records, which the executor sets. Secrets are then hidden in the output, which goes to the log. */
  readonly logFolder?: string;
  readonly agentLog?: AgentLog | undefined;
  readonly secretLogs?: SecretLogs | undefined;
  /** The program of an OCF agent that is not installed. */
  readonly program?: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Default: Node.js starts the agents. */
  readonly spawner?: Spawner;
  /** Lists the processes of a service. Only the executor needs it. */
  readonly listProcesses?: (service: {
    readonly resource: string;
    readonly unit: string | undefined;
  }) => Promise<readonly { readonly pid: number }[]>;
  readonly post: (event: AgentEvent) => void;
}

interface ActionLog {
  readonly log: AgentLog | undefined;
  readonly variables?: Program['environment'];
  readonly close?: () => void;
}

interface RunningAction {
  readonly hasEnded?: () => boolean;
  kill(signal: 'TERM' | 'KILL'): void;
  killAfterRecord(signal: 'TERM' | 'KILL'): void;
}

/** The `list` of a large hypervisor is long. The limit is Pacemaker's. */
const MAX_FENCE_OUTPUT_BYTES = 10 * 1024 * 1024;

/** Any other action of a fence agent can be its `pcmk_list_action`. */
const FENCE_ACTIONS_WITHOUT_DATA = ['on', 'off', 'reboot', 'status', 'monitor', 'validate-all'];

const AGENT_LOG_INTERVAL_MS = 1000;

export class AgentRunner {
  readonly #options: AgentRunnerOptions;
  readonly #environmentSettings: EnvironmentSettings;
  readonly #commonEnvironment: Program['environment'];
  readonly #processRecords: ProcessRecords | undefined;
  readonly #systemd = new Systemd();
  readonly #running = new Map<EffectId, RunningAction>();
  readonly #metadata = new MetadataCache();
  readonly #outputs = new AgentOutputs();
  readonly #serverLogs = new ServerLogs();
  /** The agents of the standard `service` that were a systemd unit at their last action. */
  readonly #serviceUnits = new Set<string>();
  readonly #recorder: FlightRecorder;

  constructor(options: AgentRunnerOptions) {
    this.#options = options;
    this.#recorder = new FlightRecorder(options.logFolder);
    const { environment: inherited, folders, commandFolder, stateFolder, processRecordFolder } = options;
    this.#environmentSettings = {
      ...options,
      inherited,
      ocfRoot: folders.ocfRoot,
      commandFolder,
      stateFolder,
    };
    this.#commonEnvironment = {
      ...commonEnvironment(this.#environmentSettings),
      ...(options.agentLog && { HA_LOGFILE: options.agentLog.path }),
    };
    if (options.agentLog !== undefined)
      setInterval(() => {
        this.#moveLogLines();
        options.secretLogs?.moveLines();
      }, AGENT_LOG_INTERVAL_MS).unref();
    this.#processRecords =
      processRecordFolder === undefined ? undefined : new ProcessRecords(processRecordFolder);
  }

  /** Kills agents of the previous executor, and returns their number. Call it before `spawn`, until it returns 0. */
  killLeftovers(reportUnreadable: (message: string) => void): number {
    return this.#processRecords?.killLeftovers(reportUnreadable) ?? 0;
  }

  /**
   * Runs an agent, and resolves when it has begun. Later, one event `exited` or `spawn-failed` is posted. `before` is awaited only if the
   * agent is about to run.
   */
  spawn(
    request: Spawn,
    around: AroundCreation = create => create(),
    before?: () => Promise<void>,
  ): Promise<unknown> {
    const { effect, action } = request;
    const kill = (signal: 'TERM' | 'KILL'): void => {
      this.#running.delete(effect);
      this.#postLater({ kind: 'exited', effect, signal: `SIG${signal}`, stdout: '', stderr: '' });
    };
    const killAfterRecord = (signal: 'TERM' | 'KILL'): void => {
      const summary = `${action} has not begun: the disk with its agent or its secrets does not answer`;
      this.#postLater({ kind: 'recorded', effect, record: { summary, details: [] } });
      kill(signal);
    };
    this.#running.set(effect, { kill, killAfterRecord });
    return (
      this.#prepare(request, before)
        .catch(
          ({ message }: Error) =>
            () =>
              this.#postFailure(request, { reason: 'failed', error: message }),
        )
        // A killed action must not begin when the disk answers again.
        .then(begin => this.#running.delete(effect) && around(begin))
    );
  }

  /** Reads the files of an action. Returns the function that begins it. */
  async #prepare(request: Spawn, before: (() => Promise<void>) | undefined): Promise<() => void> {
    const startedAt = performance.now();
    const secrets = await readSecrets(this.#options.secretFolder, request);
    if (!secrets.ok)
      return () => this.#postFailure(request, { reason: 'no-secrets', error: secrets.message });
    const { parameters } = secrets;
    const call = {
      ...request,
      parameters,
      configuredParameters: request.parameters,
      hideSecrets: createSecretFilter(request.parameters, parameters),
      secrets: listAgentSecrets(request.parameters, parameters),
      hidesOutput: this.#options.logFolder !== undefined || hasSecrets(request.parameters),
      startedAt,
    };
    const resolved = await this.#resolve(request.agent);
    if (resolved.kind === 'none') return () => this.#postFailure(request, resolved);
    const runBefore = async (): Promise<void> => {
      const isKilled = !this.#running.has(request.effect);
      if (!isKilled) await before?.();
    };
    if (resolved.kind === 'systemd') {
      await runBefore();
      return () => this.#startUnitAction(call, resolved.unit);
    }
    const metadata = await this.#findMetadata(call, resolved);
    if (typeof metadata === 'string') return () => this.#postOutput(call, metadata);

    await runBefore();
    return () => this.#start(call, this.#buildProgram(call, resolved), metadata);
  }

  async #resolve(agent: Spawn['agent']): Promise<ResolvedAgent> {
    const { program, folders } = this.#options;
    const resolved = await findAgent(check =>
      program === undefined
        ? resolveAgent(agent, folders, check)
        : resolveProgram('ocf', program, [program], check),
    );
    if (agent.standard !== 'service') return resolved;
    if (resolved.kind === 'systemd') this.#serviceUnits.add(agent.type);
    else this.#serviceUnits.delete(agent.type);
    return resolved;
  }

  /** The name of the systemd unit, if the agent is one. For the standard `service`, it is known when an action has begun. */
  findUnit({ standard, type }: Spawn['agent']): string | undefined {
    const isUnit = standard === 'systemd' || (standard === 'service' && this.#serviceUnits.has(type));
    return isUnit ? toUnitName(type) : undefined;
  }

  /** Never rejects. */
  runTask(task: Exclude<NodeTask, { readonly kind: 'run-job' }>): Promise<TaskAnswer> {
    if (task.kind === 'check') return checkNode();
    if (task.kind === 'inspect') return inspectThisHost(task);
    if (task.kind === 'connect') return connectToPorts(task);
    if (task.kind === 'list-ports') return listPorts(this.#listProcesses(task));
    if (task.kind === 'log') return this.readLog(task);
    return this.#reload(task).catch(error => refuseTask('failed', describeError(error)));
  }

  async #listProcesses({ resource, agent }: TaskSubject): Promise<readonly { readonly pid: number }[]> {
    return this.#options.listProcesses?.({ resource, unit: agent && this.findUnit(agent) }) ?? [];
  }

  async #reload({ resource, agent }: TaskSubject): Promise<TaskAnswer> {
    const resolved = agent && (await findAgent(check => resolveAgent(agent, this.#options.folders, check)));
    if (resolved?.kind === 'systemd') return reloadUnit(toUnitName(resolved.unit));
    return refuseTask('failed', `${resource} is no unit of systemd on this host`);
  }

  /** Returns the journal of a unit, or else the last outputs of the agent and the log of its MariaDB. Never rejects. */
  async readLog(source: TaskSubject): Promise<TaskAnswer> {
    const signal = AbortSignal.timeout(TASK_TIMEOUTS_MS.log.host);
    const answer = await rejectOnAbort(this.#readLog(source, signal), signal).catch(error =>
      signal.aborted
        ? refuseTask(
            'timeout',
            `systemd or its journal has not answered within ${TASK_TIMEOUTS_MS.log.host / 1000} s`,
          )
        : refuseTask('failed', describeError(error)),
    );
    return fitAnswer(answer);
  }

  async #readLog(subject: TaskSubject, signal: AbortSignal): Promise<TaskAnswer> {
    const { resource, agent } = subject;
    const resolved = agent && (await findAgent(check => resolveAgent(agent, this.#options.folders, check)));
    if (resolved?.kind === 'systemd')
      return this.#systemd.readLog(
        resolved.unit,
        signal,
        await readVariables(this.#options.secretFolder, subject),
      );
    const lines = [...this.#outputs.listLines(resource), ...(await this.#serverLogs.listLines(resource))];
    return { kind: 'log', lines, isCut: false };
  }

  /** Whether an agent has exited, and its event is not posted yet. */
  get isReading(): boolean {
    return [...this.#running.values()].some(({ hasEnded }) => hasEnded?.());
  }

  /** Signals the process group of an agent. Does nothing if the agent has exited. */
  signal(effect: EffectId, signal: 'TERM' | 'KILL'): void {
    this.#running.get(effect)?.kill(signal);
  }

  /** Like `signal`, but first posts the event `recorded` with the activity of the agent. */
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

  #postFailure(
    { effect }: Spawn,
    { reason, error }: { readonly reason: SpawnFailure; readonly error: string },
  ): void {
    this.#postLater({ kind: 'spawn-failed', effect, reason, error });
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

  /** Returns the metadata that the action would print, or a function that stores them. */
  async #findMetadata(
    { action, parameters, agent }: Call,
    { kind, program }: Extract<ResolvedAgent, { readonly program: string }>,
  ): Promise<ReturnType<MetadataCache['find']> | undefined> {
    if (kind === 'lsb') return action === 'meta-data' ? readProgram(program, readLsbMetadata) : undefined;
    if (!/^meta-?data$/.test(action) || Object.keys(parameters).length > 0) return undefined;
    return this.#metadata.find(JSON.stringify(agent), await readProgram(program, readFileVersion));
  }

  #start(call: Call, program: Program, storeOutput?: (stdout: string) => void): void {
    const { effect } = call;
    const { post, spawner } = this.#options;
    const { log, variables, close } = this.#openLog(call);
    log?.watchErrors(call.resource);
    if (call.action !== 'meta-data') this.#serverLogs.record(call);
    const handlers: ExitHandlers = {
      exited: async result => {
        const explained = await markMissingInterpreter(await addHeaderMistake(result, program), program);
        this.#removeRunning(effect, child.pid);
        close?.();
        if (result.status === 0) storeOutput?.(result.stdout);
        if (result.status !== undefined) this.#recorder.recordEnd(call);
        const error = log?.takeError(call.resource, call.hideSecrets);
        const masked = addLoggedError(this.#hideSecrets(call, explained), error);
        if (!printsData(call, masked)) this.#outputs.add(call, masked);
        post({ kind: 'exited', effect, ...masked });
      },
      failed: async error => {
        this.#removeRunning(effect, undefined);
        close?.();
        const message = (await readHeaderMistake(program.path)) ?? error.message;
        post({ kind: 'spawn-failed', effect, reason: toSpawnFailure(error), error: message });
      },
    };
    // With `on-fail=block`, the administrator wants to find the service as the failed agent has left it.
    const sparesChildren = call.parameters.CRM_meta_on_fail === 'block';
    const environment = { ...program.environment, ...variables };
    const child = new AgentProcess({ ...program, environment, sparesChildren }, handlers, spawner);
    const session = child.pid;
    if (session === undefined) return;
    this.#processRecords?.add(session);
    this.#running.set(effect, {
      hasEnded: () => child.hasEnded,
      kill: signal => child.kill(signal),
      killAfterRecord: signal => child.killAfter(this.#record(call, { session }, child.output), signal),
    });
  }

  /** The log with the errors of an action, and the variables that keep its secrets out of other logs. */
  #openLog({ agent, action, resource, secrets }: Call): ActionLog {
    const { agentLog, secretLogs } = this.#options;
    const hasErrors = agent.standard === 'ocf' && action !== 'meta-data';
    if (secrets.length === 0) return { log: hasErrors ? agentLog : undefined };
    const log = secretLogs?.open(resource, secrets);
    return {
      log: hasErrors ? (log ?? agentLog) : undefined,
      variables: secretLogEnvironment(log),
      close: () => secretLogs?.close(resource),
    };
  }

  #hideSecrets(call: Call, result: ExitResult): ExitResult {
    const { action, hideSecrets, hidesOutput } = call;
    if (!hidesOutput) return result;
    const { stdout, stderr } = result;
    // Root has requested the output of a forced action. That of a validation becomes part of a plan.
    const isForced = this.#options.logFolder === undefined && action !== 'validate-all';
    return {
      ...result,
      stdout: printsData(call, result) || isForced ? stdout : hideSecrets(stdout),
      stderr: hideSecrets(stderr),
    };
  }

  #removeRunning(effect: EffectId, pid: number | undefined): void {
    this.#running.delete(effect);
    if (pid !== undefined) this.#processRecords?.remove(pid);
    this.#moveLogLines();
  }

  #moveLogLines(): void {
    this.#options.agentLog?.moveLines({ isIdle: this.#running.size === 0 });
  }

  /** The end of the action does not end the unit's processes, so only its result waits for the record. */
  #startUnitAction(call: Call, unit: string): void {
    const { effect, action, parameters } = call;
    const end = new AbortController();
    let recording: Promise<void> | undefined;
    const killAfterRecord = () => {
      recording = this.#record(call, { unit: toUnitName(unit) });
      end.abort();
    };
    this.#running.set(effect, { kill: () => end.abort(), killAfterRecord });
    void this.#systemd.run({ agent: unit, action, parameters }, end.signal).then(async result => {
      this.#running.delete(effect);
      if (!end.signal.aborted) this.#recorder.recordEnd(call);
      await recording;
      // The journal's line is masked already. In the other sentences, a variable with the value 1 would hide "exit status 1".
      const others = Object.entries(parameters).filter(([name]) => !isVariableParameter(name));
      const hideSecrets = createSecretFilter(call.configuredParameters, Object.fromEntries(others));
      this.#options.post({ kind: 'exited', effect, ...this.#hideSecrets({ ...call, hideSecrets }, result) });
    });
  }

  #postOutput({ effect }: Spawn, stdout: string): void {
    this.#postLater({ kind: 'exited', effect, status: 0, stdout, stderr: '' });
  }
}

/** Metadata, and the list of a fence agent, are data that the masker must not change. */
const printsData = ({ agent, action }: Call, { status }: ExitResult): boolean =>
  status === 0 &&
  (action === 'meta-data' || (agent.standard === 'stonith' && !FENCE_ACTIONS_WITHOUT_DATA.includes(action)));

function toSpawnFailure({ code }: NodeJS.ErrnoException): 'not-installed' | 'denied' | 'failed' {
  if (code === 'ENOENT' || code === 'ENOTDIR') return 'not-installed';
  return code === 'EACCES' || code === 'EPERM' ? 'denied' : 'failed';
}
