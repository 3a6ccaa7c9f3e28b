/** Runs alert agents for the executor, as the user of the cluster. */

import { getSystemErrorMessage } from 'node:util';
import type { EffectId, ExecutorEffect, ExecutorEvent } from '../../core/daemons/contract.ts';
import { prepareProgram } from './agent-files.ts';
import { AgentProcess, type Spawner } from './agent-process.ts';
import { commonEnvironment, type EnvironmentSettings } from './environment.ts';
import { createSecretFilter } from './secret-filter.ts';
import { formatTime } from './time-format.ts';

type AlertEffect = Extract<ExecutorEffect, { readonly kind: 'spawn-alert' }>;
type AgentEvent = Extract<ExecutorEvent, { readonly kind: 'exited' | 'spawn-failed' }>;

interface AlertRunnerOptions extends EnvironmentSettings {
  /** Account of the agents. Default: that of this process. */
  readonly account?: { readonly uid: number; readonly gid: number };
  /** Default: Node.js starts the agents. */
  readonly spawner?: Spawner;
}

export class AlertRunner {
  readonly #options: AlertRunnerOptions;
  readonly #post: (event: AgentEvent) => void;
  readonly #running = new Map<EffectId, Pick<AgentProcess, 'kill' | 'hasEnded'>>();

  constructor(options: AlertRunnerOptions, post: (event: AgentEvent) => void) {
    this.#options = options;
    this.#post = post;
  }

  /** Runs an agent, and resolves when it has begun. Later, one event `exited` or `spawn-failed` is posted. */
  spawn(alert: AlertEffect): Promise<unknown> {
    const { effect, path } = alert;
    const kill = (signal: 'TERM' | 'KILL'): void => {
      this.#running.delete(effect);
      setImmediate(() =>
        this.#post({ kind: 'exited', effect, signal: `SIG${signal}`, stdout: '', stderr: '' }),
      );
    };
    this.#running.set(effect, { kill, hasEnded: false });
    const begin = (): unknown => this.#running.has(effect) && this.#start(alert);
    return prepareProgram(path).then(begin, begin);
  }

  /** Whether an agent has exited, and its event is not posted yet. */
  get isReading(): boolean {
    return [...this.#running.values()].some(({ hasEnded }) => hasEnded);
  }

  #start({ effect, path, ...alert }: AlertEffect): void {
    const { account, spawner } = this.#options;
    const program = {
      path,
      arguments: [],
      environment: this.#createEnvironment(alert),
      ...(account === undefined ? {} : { account }),
    };
    const hide = createSecretFilter(alert.environment);
    const agent = new AgentProcess(
      program,
      {
        exited: result => {
          this.#running.delete(effect);
          this.#post({
            kind: 'exited',
            effect,
            ...result,
            stdout: hide(result.stdout),
            stderr: hide(result.stderr),
          });
        },
        failed: ({ errno, message }) => {
          this.#running.delete(effect);
          const reason = errno === undefined ? message : getSystemErrorMessage(errno);
          this.#post({
            kind: 'spawn-failed',
            effect,
            reason: 'failed',
            error: `cannot run ${path}: ${reason}`,
          });
        },
      },
      spawner,
    );
    this.#running.set(effect, agent);
  }

  /** Signals the process group of an agent. Does nothing if the agent has exited. */
  signal(effect: EffectId, signal: 'TERM' | 'KILL'): void {
    this.#running.get(effect)?.kill(signal);
  }

  #createEnvironment({
    environment,
    time,
    timestampFormat,
  }: Omit<AlertEffect, 'effect' | 'path'>): Readonly<Record<string, string>> {
    const timestamp = formatTime(timestampFormat, time);
    return {
      ...commonEnvironment(this.#options),
      ...(timestamp === '' ? {} : { CRM_alert_timestamp: timestamp }),
      CRM_alert_timestamp_epoch: String(Math.floor(time / 1000)),
      CRM_alert_timestamp_usec: formatTime('%6N', time),
      ...environment,
    };
  }
}
