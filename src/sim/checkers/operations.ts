/** Checkers of the operations that the cluster runs: duplicate actions, wrong fail counts, missing monitors. */

import type { ExecutorRequest, ExecutorResult } from '../../core/messages/executor.ts';
import { type NodeName, stripInstanceNumber } from '../../core/model/names.ts';
import { EXECUTION, OCF } from '../../core/model/operation-status.ts';
import { NO_DC, parseTransitionKey } from '../../core/operation-history/transition-key.ts';
import { attribute, walk, type XmlElement } from '../../core/xml/element.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

const PROBE_RESULTS: readonly number[] = [OCF.ok, OCF.notRunning, OCF.runningPromoted];

/** Whether an operation of a resource has another result than its transition expects. A probe may find any state. */
export function isFailedResult({ action, status, exitStatus }: ExecutorResult): boolean {
  if (action.asker !== 'controller' || status === EXECUTION.cancelled) return false;
  if (status !== EXECUTION.done) return true;
  if (action.operation === 'monitor' && action.interval === 0) return !PROBE_RESULTS.includes(exitStatus);
  return exitStatus !== (parseTransitionKey(action.userData ?? '')?.expectedExitStatus ?? OCF.ok);
}

/** The agent has succeeded. `self-heal/url-checker.ts` judges such a failure. */
export const isFailedByCheck = ({ exitReason }: ExecutorResult): boolean =>
  exitReason?.includes('(check-restart)') === true;

/** No action of a transition is sent to an executor twice. */
export class DispatchChecker extends Checker {
  readonly #world: World;
  readonly #requests = new Set<string>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  override executorRequested(node: number, request: ExecutorRequest): void {
    if (request.kind !== 'execute') return;
    const { asker, resource, operation, userData } = request.action;
    // Operations that a node requests on its own do not belong to a transition.
    if (asker !== 'controller' || userData === undefined || parseTransitionKey(userData)?.run === NO_DC)
      return;
    const key = `${node} ${resource} ${operation} ${userData}`;
    if (!this.#requests.has(key)) this.#world.verdicts.judge('single-dispatch');
    else {
      this.#world.fail(
        'single-dispatch',
        `${resource} ${operation} with the key ${userData} was requested twice on n${node + 1}`,
      );
    }
    this.#requests.add(key);
  }
}

const FAIL_COUNT = /^fail-count-(.*)#([a-z_]+)_(\d+)$/;

/** No fail count in the CIB is higher than the number of actual failures. */
export class FailCountChecker extends Checker {
  readonly #world: World;
  /** Number of failures by node, service and action. */
  readonly #failures = new Map<string, number>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  override actionEnded({ node, service, action }: AgentRun, status: number | undefined): void {
    const role = this.#world.truth.possiblyActiveOn(service).get(node);
    const isExpected =
      status === OCF.ok ? role !== 'promoted' : status === OCF.runningPromoted && role === 'promoted';
    if (!isExpected) this.#count(`${node} ${service} ${action}`);
  }

  /** Neither the runs of fence agents nor the failures of `check-restart` reach `actionEnded`. */
  override resultReported(node: NodeName, result: ExecutorResult): void {
    const { agent, resource, operation } = result.action;
    if ((agent.standard === 'stonith' && isFailedResult(result)) || isFailedByCheck(result))
      this.#count(`${node} ${this.#world.serviceOf(resource)} ${operation}`);
  }

  #count(key: string): void {
    this.#failures.set(key, (this.#failures.get(key) ?? 0) + 1);
  }

  /** Returns a message for each fail count that is too high. */
  findExcessiveCounts(cib: XmlElement): readonly string[] {
    const messages: string[] = [];
    for (const state of cib.children.find(({ name }) => name === 'status')?.children ?? []) {
      const node = attribute(state, 'uname') ?? '';
      for (const element of walk(state)) {
        const match = element.name === 'nvpair' ? FAIL_COUNT.exec(attribute(element, 'name') ?? '') : null;
        const count = attribute(element, 'value') ?? '0';
        if (match === null || count === 'INFINITY') continue;
        const [, resource = '', action] = match;
        // The loss of a connection makes operations fail without a run of their agent.
        if (this.#world.findRemoteHost(node) ?? this.#world.findRemoteHost(resource)) continue;
        const failures = this.#failures.get(`${node} ${this.#world.serviceOf(resource)} ${action}`) ?? 0;
        if (Number(count) > failures) {
          messages.push(
            `${resource} ${action} failed ${failures} times on ${node}, but its fail count is ${count}`,
          );
        }
      }
    }
    return messages;
  }
}

/** How late a monitor may be, including the duration of the previous one. */
const MAX_DELAY_MS = 2000;
/** The monitor interval of the containers and addresses of a bundle. No other monitor has a longer one. */
const IMPLICIT_INTERVAL_MS = 60_000;

/** In the end, every active service is monitored at its interval. */
export class MonitorChecker extends Checker {
  readonly #world: World;
  /** Time of the last monitor by service and node. */
  readonly #lastMonitors = new Map<string, number>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  override actionStarted({ node, service, action }: AgentRun): void {
    if (action === 'monitor') this.#lastMonitors.set(`${service} ${node}`, this.#world.now);
  }

  /** Returns a message for each active service whose last monitor was longer ago than its interval in milliseconds. */
  findUnmonitored(intervals: ReadonlyMap<string, number>): readonly string[] {
    return this.#world.truth.services().flatMap(service =>
      [...this.#world.truth.activeOn(service).keys()].flatMap(node => {
        const interval = intervals.get(stripInstanceNumber(service)) ?? IMPLICIT_INTERVAL_MS;
        this.#world.verdicts.judge('monitors');
        const age = this.#world.now - (this.#lastMonitors.get(`${service} ${node}`) ?? 0);
        return age > interval + MAX_DELAY_MS
          ? [`the last monitor of ${service} on ${node} was ${age} ms ago`]
          : [];
      }),
    );
  }
}
