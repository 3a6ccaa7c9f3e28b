/** State of the executor; see `executor.ts` for its invariants. */

import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import { type Duration, earliest, type Instant, type StepTime } from '../../base/time.ts';
import type { Turn as MachineTurn } from '../../base/turn.ts';
import {
  type AlertCall,
  type ExecutorAction,
  type ExecutorClient,
  type ExecutorResult,
  formatFencerQueue,
  type StopProof,
} from '../../messages/executor.ts';
import { isConnectionAgent } from '../../messages/executor-remote.ts';
import { EMPTY_OPTION_TABLE, type ExecutorOptionTable } from '../../model/executor-options.ts';
import type { CheckNote, CheckVerdict, UrlRequest } from '../../model/url-check.ts';
import type { AgentReference, EffectId, ExecutorEffect, FlightRecord } from '../contract.ts';
import { EMPTY_INDEX, type QueueIndex, type QueueWork, updateIndex } from './queue-index.ts';
import type { ConnectionState } from './remote/connection-state.ts';

export interface ExecutorState {
  readonly connected: boolean;
  /** Whether the connected `pacemakerd` has got the reply `listed`. */
  readonly isListed: boolean;
  readonly options: ExecutorOptionTable;
  /** The URL check of each resource; see `url-checks.ts`. */
  readonly checks: ReadonlyMap<string, Check>;
  /** The verdict of each resource with `check-attribute`; see `check-verdicts.ts`. */
  readonly verdicts: ReadonlyMap<string, CheckVerdict>;
  /** The resources between the effects `watch` and `unwatch`. */
  readonly watched: ReadonlySet<string>;
  /** A time for each resource with `early-monitor`, which each failure moves forward. The entry outlasts the recovery. */
  readonly failingUntil: ReadonlyMap<string, Instant>;
  readonly remoteNodes: ReadonlyMap<string, RemoteNode>;
  readonly nextEffect: EffectId;
  readonly nextResult: number;
  /** The queues that have work, by the names of `getQueueName`. */
  readonly queues: ReadonlyMap<string, Queue>;
  /** Only `setQueue` changes the index, together with `queues`. */
  readonly queueIndex: QueueIndex;
  readonly runs: ReadonlyMap<EffectId, Run>;
  readonly unacknowledged: readonly ExecutorResult[];
  /** An action for each resource that the controller has used; see the reply `listed`. */
  readonly resourceActions: ReadonlyMap<string, ExecutorAction>;
  /** The action that has started each resource that may be active; see `active-resources.ts`. */
  readonly activeResources: ReadonlyMap<string, ExecutorAction>;
  /** The resources that are known to be stopped; see `stopped-resources.ts`. */
  readonly stoppedResources: ReadonlyMap<string, StopProof>;
  /** Requests that wait for a running agent, by agent key: see `formatAgentKey`. */
  readonly metadataRequests: ReadonlyMap<
    string,
    readonly { readonly asker: ExecutorClient; readonly request: number }[]
  >;
  readonly waitingAlerts: readonly AlertCall[];
  /** The number of alerts that were dropped since the last start of an alert agent. */
  readonly droppedAlerts: number;
  /** Number of the last alert (`CRM_alert_node_sequence`). */
  readonly lastAlert: number;
  /** The time by which `pacemakerd` has to send the next ping. */
  readonly pingDeadline?: Instant;
  /** The time at which a stopping executor exits, even if alerts are still running. */
  readonly exitDeadline?: Instant;
}

/** The part of the state that exists once more for each remote node. */
export type NodeWork = Pick<
  ExecutorState,
  | 'queues'
  | 'queueIndex'
  | 'runs'
  | 'resourceActions'
  | 'activeResources'
  | 'stoppedResources'
  | 'metadataRequests'
  | 'failingUntil'
  | 'checks'
  | 'verdicts'
>;

export interface RemoteNode extends ConnectionState {
  readonly work: NodeWork;
}

/** Actions of one resource. They run one at a time. */
export interface Queue {
  readonly running?: EffectId;
  readonly waiting: readonly QueuedAction[];
  /** Actions with a start delay that is not over. */
  readonly delayed: readonly (QueuedAction & { readonly startAt: Instant })[];
  /** The recurring operations, by the keys of `formatRecurringKey`. */
  readonly recurring: ReadonlyMap<string, Recurring>;
  /** Whether the cluster has started the fence device on this node. */
  readonly deviceStarted?: boolean;
}

export interface QueuedAction {
  readonly action: ExecutorAction;
  readonly queuedAt: Instant;
  /** The number of failed runs of a probe so far. */
  readonly misses?: number;
}

export interface Recurring {
  readonly action: ExecutorAction;
  /** Time of the next run; absent while the operation is queued or running. */
  readonly nextAt?: Instant;
  /** The last reported result. */
  readonly reported?: ExecutorResult;
  /** The standard error of the last run. */
  readonly errorOutput?: string;
  /** The failed runs that have not counted, and since when the first of them was due. */
  readonly misses?: { readonly count: number; readonly since: Instant };
  /** The hints that the service has failed; see `early-monitor.ts`. */
  readonly hints?: Hints;
}

export interface Hints {
  /** The first hint that no run has answered yet. */
  readonly openSince: Instant | undefined;
  /** The first hint during the present run, which may have looked too early. */
  readonly lateSince: Instant | undefined;
  /** Each early monitor moves this time forward; it limits their rate. */
  readonly spentUntil: Instant;
}

/** The URL check of one run of a service. */
export interface Check {
  /** The start, and later the monitor. */
  readonly action: ExecutorAction;
  readonly url: string;
  readonly address: string | undefined;
  /** The end of the timeout of the start. */
  readonly countsFrom: Instant;
  readonly request: PendingRequest | undefined;
  /** A monitor has ended during the pending request, so another one follows. */
  readonly isDue: boolean;
  /** The time of the last good outcome. */
  readonly servedAt: Instant | undefined;
  /** The end of the start, if a start has begun the check. */
  readonly startedAt: Instant | undefined;
  /** Until the first good outcome after a start: the time of the next request, while none is pending. */
  readonly repeatAt: Instant | undefined;
  readonly arrival: Arrival | undefined;
  /** The verdict counts the good outcomes in a row, and the bad ones since the last answer that has kept the verdict. */
  readonly goodCount: number;
  readonly missCount: number;
  /** The bad outcomes in a row that count; `since` is as in `CheckNote`. */
  readonly bad: { readonly count: number; readonly since: number } | undefined;
  /** The outcomes `silent` and `overdue` in a row, with the text of the last one. */
  readonly silence:
    | { readonly since: Instant; readonly durationMs: number; readonly text: string }
    | undefined;
  /** The result for the CIB, from the first monitor on. */
  readonly note: CheckNote | undefined;
}

/** An address that has come to this node for its `check-attribute`; see `overloads.ts`. */
export interface Arrival {
  readonly resource: string;
  /** From then on, neither the arrival nor the last timeout of the overload is recent. */
  readonly calmAt: Instant;
  /** Present from the first timeout on. */
  readonly overloadEnd: Instant | undefined;
}

export interface PendingRequest extends Pick<UrlRequest, 'timeoutMs' | 'waitMs'> {
  readonly effect: EffectId;
  /** The call of the monitor that the request follows. */
  readonly call: number;
  readonly sentAt: Instant;
  /** The number of its outcomes `overdue`, and the time of the last one. */
  readonly overdue: { readonly count: number; readonly at: Instant } | undefined;
}

/** A running agent: for an action, for its metadata, or for an alert. */
export type Run = {
  readonly effect: EffectId;
  readonly startedAt: Instant;
  /** End of the timeout: of the action, after `TERM`, or after `KILL`. */
  readonly deadline: Instant;
  readonly ending?: Ending;
} & (
  | {
      readonly kind: 'action';
      readonly queue: string;
      readonly action: ExecutorAction;
      readonly queuedAt: Instant;
      /** The number of this attempt at the monitor of a fence device, or at a verified stop. Default: 1. */
      readonly tries?: number;
      /** The timeout of the next attempt, which starts at `deadline`. The field is present only in the pause before that attempt. */
      readonly retryTimeout?: Duration;
      /** The parts of the service after the last run of a stop that `verify-stop` repeats. */
      readonly remains?: readonly string[];
      /** The request `interrupt-start` has shortened the deadline. */
      readonly isInterrupted?: true;
      /** The agent runs the trial before the start of a route; see `route-trial.ts`. */
      readonly isRouteTrial?: boolean;
      /** The actions that must still precede this start. The agent runs the first; see `stray-copies.ts`. */
      readonly strayActions?: readonly ExecutorAction[];
      readonly flightRecord?: FlightRecord;
      /** The number of failed runs of a probe or a stop so far. */
      readonly misses?: number;
      /** No agent runs: the processes of the service are being killed, until `deadline` at most. */
      readonly isKilling?: true;
      /** The run has ended before the first line of the agent. */
      readonly executedNothing?: boolean;
    }
  | { readonly kind: 'metadata'; readonly agent: AgentReference }
  | { readonly kind: 'alert'; readonly alert: AlertCall }
);

export type ActionRun = Extract<Run, { readonly kind: 'action' }>;

/** The executor is ending a run: the reason, and the last signal that it has sent. A `dropped` run gets no result. */
export interface Ending {
  readonly reason: 'timeout' | 'cancelled' | 'dropped';
  readonly signal: 'TERM' | 'KILL';
}

export const NO_WORK: NodeWork = {
  queues: new Map(),
  queueIndex: EMPTY_INDEX,
  runs: new Map(),
  resourceActions: new Map(),
  activeResources: new Map(),
  stoppedResources: new Map(),
  metadataRequests: new Map(),
  failingUntil: new Map(),
  checks: new Map(),
  verdicts: new Map(),
};

export const INITIAL_STATE: ExecutorState = {
  ...NO_WORK,
  connected: false,
  isListed: false,
  options: EMPTY_OPTION_TABLE,
  watched: new Set(),
  remoteNodes: new Map(),
  nextEffect: 1,
  nextResult: 1,
  unacknowledged: [],
  waitingAlerts: [],
  droppedAlerts: 0,
  lastAlert: 0,
};

export type Turn = MachineTurn<
  ExecutorState,
  ExecutorEffect,
  StepTime & { readonly clockOffset: number; readonly remotePort: number }
>;

const EMPTY_QUEUE: Queue = { waiting: [], delayed: [], recurring: new Map() };

/** Actions of the fencer never wait in the queue: it has its own limits for each device. */
export const getQueueName = ({ asker, resource, call }: ExecutorAction): string =>
  asker === 'fencer' ? formatFencerQueue(call) : resource;

/** The actions of a connection to a remote node have no agent: see `remote/connection-actions.ts`. */
export const isConnectionAction = ({ asker, agent, node }: ExecutorAction): boolean =>
  asker === 'controller' && node === undefined && isConnectionAgent(agent);

/** A fence device has no process that could stay active. */
export const isClusterService = ({ asker, agent }: ExecutorAction): boolean =>
  asker === 'controller' && agent.standard !== 'stonith';

/** In `pacemaker-remoted`, only the parameter shows that a monitor recurs. */
export const isProbeAction = ({ operation, interval, parameters }: ExecutorAction): boolean =>
  operation === 'monitor' && interval === 0 && !Number(parameters.CRM_meta_interval);

export const formatRecurringKey = (action: Pick<ExecutorAction, 'operation' | 'interval'>): string =>
  `${action.operation}_${action.interval}`;

export const formatAgentKey = ({ standard, provider = '', type }: AgentReference): string =>
  `${standard}:${provider}:${type}`;

export const getQueue = (state: ExecutorState, name: string): Queue => state.queues.get(name) ?? EMPTY_QUEUE;

/** The most frequent recurring monitor that has a result, or is getting its first one: `ending` is the action whose run ends now. */
export const findMonitor = (
  state: ExecutorState,
  resource: string,
  ending?: ExecutorAction,
): Recurring | undefined =>
  [...getQueue(state, resource).recurring.values()]
    .filter(
      ({ action, reported }) =>
        action.operation === 'monitor' && (reported !== undefined || action.interval === ending?.interval),
    )
    .sort((left, right) => left.action.interval - right.action.interval)[0];

export function findActiveRun(state: ExecutorState, name: string): ActionRun | undefined {
  const { running } = getQueue(state, name);
  const run = running === undefined ? undefined : state.runs.get(running);
  return run?.kind === 'action' ? run : undefined;
}

/** Deletes a queue without work, and keeps the index up to date. */
export function setQueue(turn: Turn, name: string, queue: Queue): void {
  const { queues, queueIndex } = turn.state;
  const previous = queues.get(name);
  const after = isIdle(queue) ? undefined : findWork(queue);
  turn.state = {
    ...turn.state,
    queues: after === undefined ? withoutEntry(queues, name) : withEntry(queues, name, queue),
    queueIndex: updateIndex(queueIndex, name, { before: previous && findWork(previous), after }),
  };
}

function findWork({ running, waiting, recurring, delayed }: Queue): QueueWork {
  let dueAt: Instant | undefined;
  for (const { nextAt } of recurring.values()) dueAt = earliest(dueAt, nextAt);
  for (const { startAt } of delayed) dueAt = earliest(dueAt, startAt);
  return { isReady: running === undefined && waiting.length > 0, dueAt };
}

const isIdle = (queue: Queue): boolean =>
  queue.running === undefined &&
  queue.waiting.length === 0 &&
  queue.delayed.length === 0 &&
  queue.recurring.size === 0 &&
  queue.deviceStarted !== true;

export function setRecurring(turn: Turn, name: string, key: string, recurring: Recurring | undefined): void {
  const queue = getQueue(turn.state, name);
  const operations = new Map(queue.recurring);
  if (recurring === undefined) operations.delete(key);
  else operations.set(key, recurring);
  setQueue(turn, name, { ...queue, recurring: operations });
}

/** Records the first action of a resource, and each later one that sets its parameters. */
export function recordResourceAction(turn: Turn, action: ExecutorAction): void {
  const { resourceActions } = turn.state;
  if (action.asker !== 'controller') return;
  turn.state = { ...turn.state, resourceActions: withEntry(resourceActions, action.resource, action) };
}

export function deleteResourceAction(turn: Turn, resource: string): void {
  turn.state = { ...turn.state, resourceActions: withoutEntry(turn.state.resourceActions, resource) };
}

/** Returns the number for the next effect. */
export function takeEffectId(turn: Turn): EffectId {
  const effect = turn.state.nextEffect;
  turn.state = { ...turn.state, nextEffect: effect + 1 };
  return effect;
}

export function setRun(turn: Turn, run: Run): void {
  turn.state = { ...turn.state, runs: new Map(turn.state.runs).set(run.effect, run) };
}

export function deleteRun(turn: Turn, effect: EffectId): void {
  const runs = new Map(turn.state.runs);
  runs.delete(effect);
  turn.state = { ...turn.state, runs };
}
