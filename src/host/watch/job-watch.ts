/** Follows the jobs of the timers that are active on this node, and starts a run on request. See `core/events/jobs.ts`. */

import { describeError } from '../../core/base/failure.ts';
import type { EffectId, ExecutorEffect } from '../../core/daemons/contract.ts';
import type { JobReport } from '../../core/events/job-report.ts';
import type { ExecutorAction } from '../../core/messages/executor.ts';
import { refuseTask, TASK_TIMEOUTS_MS, type TaskAnswer } from '../../core/messages/node-tasks.ts';
import { isTimerAgent } from '../../core/model/jobs.ts';
import { toUnitName } from '../../system/systemd/unit-name.ts';
import type { AgentEvent } from '../agents/agent-runner.ts';
import { rejectOnAbort } from '../agents/systemd.ts';
import { findSystemdAddress, SystemdConnection } from '../agents/systemd-connection.ts';
import { TimerWatch } from './timer-watch.ts';

type Spawn = Extract<ExecutorEffect, { readonly kind: 'spawn' }>;

/** The stop of a timer waits this long at most for the last report. */
const LAST_REPORT_MS = 1000;
/** Limits the memory used while `pacemakerd` is not running. */
const MAX_UNSENT_REPORTS = 1000;

interface JobWatchOptions {
  /** Returns whether `pacemakerd` is connected, and has got the report. */
  readonly send: (report: JobReport) => boolean;
  readonly warn: (text: string) => void;
}

export class JobWatch {
  readonly #options: JobWatchOptions;
  readonly #systemd: SystemdConnection | undefined;
  /** By the ids of the resources. */
  readonly #timers = new Map<string, TimerWatch>();
  /** The running starts and monitors of timers. */
  readonly #actions = new Map<EffectId, Spawn>();
  #unsent: readonly JobReport[] = [];

  constructor(options: JobWatchOptions, address = findSystemdAddress()) {
    this.#options = options;
    this.#systemd = address === undefined ? undefined : new SystemdConnection(address);
  }

  /** Does nothing for another resource than a timer. */
  watch({ resource, agent }: Pick<ExecutorAction, 'resource' | 'agent'>): void {
    const systemd = this.#systemd;
    if (systemd === undefined || !isTimerAgent(agent) || this.#timers.has(resource)) return;

    const report = (content: JobReport): void => {
      if (!this.#options.send(content)) this.#unsent = [...this.#unsent, content].slice(-MAX_UNSENT_REPORTS);
    };
    const unit = toUnitName(agent.type);
    this.#timers.set(resource, new TimerWatch({ systemd, resource, unit, report, warn: this.#options.warn }));
  }

  /** systemd unloads a stopped timer with its job, so the last report precedes the stop. */
  async beforeAgent(spawn: Spawn): Promise<void> {
    if (!isTimerAgent(spawn.agent)) return;
    if (spawn.action === 'start' || spawn.action === 'status') this.#actions.set(spawn.effect, spawn);
    if (spawn.action !== 'stop') return;

    const timer = this.#timers.get(spawn.resource);
    this.#timers.delete(spawn.resource);
    await timer?.end(LAST_REPORT_MS);
  }

  afterAgent(event: AgentEvent): void {
    const spawn = this.#actions.get(event.effect);
    if (spawn === undefined || event.kind === 'recorded') return;
    this.#actions.delete(event.effect);
    if (event.kind === 'exited' && event.status === 0) this.watch(spawn);
  }

  /** For a `pacemakerd` that has connected. Its predecessor may have ended before it has recorded the last reports. */
  repeatReports(): void {
    const last = this.#timers.values().flatMap(({ lastReport }) => (lastReport ? [lastReport] : []));
    for (const report of new Set([...this.#unsent, ...last])) this.#options.send(report);
    this.#unsent = [];
  }

  /** Never rejects. */
  async startRun(resource: string): Promise<TaskAnswer> {
    const timer = this.#timers.get(resource);
    if (timer === undefined || this.#systemd === undefined)
      return refuseTask('failed', `${resource} is not active on this node`);

    const limitMs = TASK_TIMEOUTS_MS['run-job'].host;
    const timeLimit = AbortSignal.timeout(limitMs);
    const starting = this.#systemd.use(() => timer.startRun(timeLimit));
    return rejectOnAbort(starting, timeLimit).catch((error: unknown) =>
      timeLimit.aborted
        ? refuseTask('timeout', `the run has not begun within ${limitMs / 1000} s, and may still begin`)
        : refuseTask('failed', describeError(error)),
    );
  }
}
