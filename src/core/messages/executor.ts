/**
 * Messages between `pacemakerd` and `pacemaker-execd`, as JSON on a socket. An executor keeps running when `pacemakerd`
 * is upgraded, so the names of kinds and members must not change.
 */

import type { Duration, Instant } from '../base/time.ts';
import type { ExecutorOptions, ExecutorOptionTable } from '../model/executor-options.ts';
import type { UnitTrait } from '../model/known-agents.ts';
import { EXECUTION, type ExecutionStatus, OCF } from '../model/operation-status.ts';
import type { CheckNote, CheckVerdict } from '../model/url-check.ts';
import type { ConnectionPhase, ConnectionReply, ConnectionRequest } from './executor-remote.ts';
import type { NodeTask, TaskAnswer } from './node-tasks.ts';
import type { RemoteDaemon } from './remote.ts';

/** The daemon in `pacemakerd` that gets the result. */
export type ExecutorClient = 'controller' | 'fencer';

export interface ExecutorAction {
  readonly asker: ExecutorClient;
  /** The remote node that runs the action; see `executor-remote.ts`. Absent for this node. */
  readonly node?: string;
  /** Chosen by `asker`; unique for it and for `node` until the executor restarts. */
  readonly call: number;
  /** Resource instance id, or the id of a fence device. */
  readonly resource: string;
  readonly agent: { readonly standard: string; readonly provider?: string; readonly type: string };
  /** start, stop, monitor, promote, migrate_to …; for fence devices also on, off, reboot, list, status. */
  readonly operation: string;
  /** Above 0: the operation runs at once (or after `startDelay`), and again this long after the end of each run. */
  readonly interval: Duration;
  readonly timeout: Duration;
  readonly startDelay?: Duration;
  readonly parameters: Readonly<Record<string, string>>;
  /** Returned with each result: the transition key. */
  readonly userData?: string;
  /** Only in `pacemaker-remoted`, which has no table of options. */
  readonly options?: ExecutorOptions;
  /** This is set only in `pacemaker-remoted`; see `RemoteAction`. */
  readonly isFirstProbe?: true;
  /** Only in the record of an active resource: an operation that has started and not ended. */
  readonly unfinished?: string;
  /** Only in the record of an active resource: its `check-attribute`, while that is 1. */
  readonly servingAttribute?: string;
}

/** Whether the resource may now be active with the parameters of the action, so that its stop needs them. */
export function setsParameters({ action, status, exitStatus }: ExecutorResult): boolean {
  switch (action.operation) {
    case 'start':
    case 'migrate_from':
      // A failed agent may have done a part of its work, such as adding the address.
      return status !== EXECUTION.cancelled;
    case 'monitor':
    case 'reload':
    case 'reload-agent':
      // Recurring monitors can have parameters of their own, such as `OCF_CHECK_LEVEL`.
      return action.interval === 0 && status === EXECUTION.done && exitStatus === OCF.ok;
    default:
      return false;
  }
}

/** Each call of the fencer has a queue of its own in the executor. */
export const formatFencerQueue = (call: number): string => `fencer ${call}`;

export type ExecutorRequest =
  | ConnectionRequest
  | { readonly kind: 'execute'; readonly action: ExecutorAction }
  /** Ends a recurring operation. The reply is one result `cancelled`, or `nothing-to-cancel`. */
  | {
      readonly kind: 'cancel';
      readonly node?: string;
      readonly resource: string;
      readonly operation: string;
      readonly interval: Duration;
    }
  /** Ends a running start, or the call of a `formatFencerQueue`, as if its timeout had passed. There is no reply but its result. */
  | { readonly kind: 'interrupt-start'; readonly node?: string; readonly resource: string }
  | { readonly kind: 'acknowledge'; readonly result: number }
  /** Requests the reply `listed`; sent after each connection. Only with `readsChecks` do replies `check` follow. */
  | { readonly kind: 'list'; readonly readsChecks?: true }
  /** The first request to an executor that replaces an outdated one, with the last reply of that one. There is no reply. */
  | { readonly kind: 'take-over'; readonly listing: ExecutorListing }
  /** Requests the reply `pong`. Only for an executor whose reply `listed` has `answersPings`. */
  | { readonly kind: 'ping' }
  | {
      readonly kind: 'metadata';
      /** The remote node whose agent is run. The reply has it, too. */
      readonly node?: string;
      readonly asker: ExecutorClient;
      readonly request: number;
      readonly agent: ExecutorAction['agent'];
    }
  /** Replaces the options of all resources. There is no reply. Not sent in a cluster that sets none. */
  | { readonly kind: 'set-options'; readonly options: ExecutorOptionTable }
  /** From `crm_resource --hint`. There is no reply. */
  | { readonly kind: 'hint'; readonly resource: string }
  /** Runs an alert agent. The reply `alert-ended` follows, if the call has a `key`. */
  | { readonly kind: 'alert'; readonly alert: AlertCall }
  /** Requests the reply `task-ended` with the same id. Only for an executor whose reply `listed` has `runsTasks`. */
  | { readonly kind: 'run-task'; readonly id: string; readonly node?: string; readonly task: NodeTask }
  /** Deletes the records of a resource. There is only a reply, `forgotten`, if the resource may be active. */
  | { readonly kind: 'forget'; readonly node?: string; readonly resource: string };

/** One run of an alert agent for an event. */
export interface AlertCall {
  readonly id: string;
  /** See `identifyAlert`. A `pacemakerd` up to 0.7.0 sends none. */
  readonly key?: string;
  readonly path: string;
  readonly timeout: Duration;
  /** When the event occurred. */
  readonly time: Instant;
  /** Format of `CRM_alert_timestamp`, as for the command `date`. */
  readonly timestampFormat: string;
  /** All variables for the agent except `CRM_alert_node_sequence` and those with the time. */
  readonly environment: Readonly<Record<string, string>>;
}

export interface ExecutorResult {
  /** Number of this result, for `acknowledge`. */
  readonly result: number;
  readonly action: ExecutorAction;
  readonly status: ExecutionStatus;
  readonly exitStatus: number;
  readonly exitReason?: string;
  readonly output?: string;
  /** After an unexpected result: the end of the agent's standard error. */
  readonly errorOutput?: string;
  /** The line of `errorOutput` that stands in for a missing exit reason. */
  readonly errorLine?: string;
  /** What the host has observed beside the result: see `model/known-agents.ts`. */
  readonly unitTrait?: UnitTrait;

  readonly queuedAt: Instant;
  readonly startedAt: Instant;
  readonly endedAt: Instant;
  /** The time of the first run of a recurring operation with this outcome. */
  readonly changedAt?: Instant;
  /** The time of the hint that has preceded this outcome of a recurring monitor. */
  readonly hintedAt?: Instant;

  /** The daemon that a successful `start` or `migrate_from` of a connection has reached. */
  readonly daemon?: RemoteDaemon;
  /** Another node holds the connection that this `stop` has ended. */
  readonly isHandedOver?: true;
}

/** A failed run of a monitor or stop that does not count, because the action is repeated. */
export interface NearMiss
  extends Pick<ExecutorResult, 'action' | 'status' | 'exitStatus' | 'exitReason' | 'errorOutput'> {
  readonly duration: Duration;
}

export type ExecutorReply =
  /** Only for a `pacemakerd` that has sent `set-options`: one of an earlier release ends at a reply that it does not know. */
  | (NearMiss & { readonly kind: 'near-miss' })
  /** The URL check of a resource has a new note or verdict. Without `note`, it has ended. */
  | {
      readonly kind: 'check';
      readonly node?: string;
      readonly resource: string;
      readonly note?: CheckNote;
      readonly verdict?: CheckVerdict;
    }
  | ConnectionReply
  /** `failure` is the outcome of an agent that has not succeeded. */
  | { readonly kind: 'alert-ended'; readonly key: string; readonly failure?: string }
  | { readonly kind: 'pong' }
  | { readonly kind: 'task-ended'; readonly id: string; readonly answer: TaskAnswer }
  | { readonly kind: 'result'; readonly result: ExecutorResult }
  | {
      readonly kind: 'nothing-to-cancel';
      readonly node?: string;
      readonly resource: string;
      readonly operation: string;
      readonly interval: Duration;
    }
  /** The records of the resource were deleted, but it may be active: the last action that can have started it. */
  | { readonly kind: 'forgotten'; readonly action: ExecutorAction }
  /** The lists have only actions without `node`. */
  | (NodeListing & {
      readonly kind: 'listed';
      /** Absent for earlier versions. */
      readonly answersPings?: true;
      /** Absent up to 0.7.0. */
      readonly runsTasks?: true;
      /** Absent if the executor does not support remote nodes. */
      readonly connections?: readonly ConnectionListing[];
      /** The last `set-options`, unless it was empty. */
      readonly options?: ExecutorOptionTable;
    })
  | {
      readonly kind: 'metadata';
      readonly node?: string;
      readonly asker: ExecutorClient;
      readonly request: number;
      readonly xml?: string;
      readonly error?: string;
    };

export type ExecutorListing = Extract<ExecutorReply, { readonly kind: 'listed' }>;

/** Why a resource is known to be stopped. */
export type StopProof =
  /** Its agent has reported that. */
  | 'stopped'
  /** A start has followed that executed nothing. The next stop is needless. */
  | 'nothing-executed'
  /** The stop after such a start has executed nothing either. */
  | 'agent-unusable';

/** The actions of one node. */
export interface NodeListing {
  readonly running: readonly ExecutorAction[];
  readonly recurring: readonly ExecutorAction[];
  /** The list also has the last result of each recurring operation. */
  readonly unacknowledged: readonly ExecutorResult[];
  /**
   * One action for each resource that the controller has used since the start of the executor: the last successful
   * start, monitor or reload, which has the present parameters, or else the first action. Any other resource in the
   * node's history was used before the executor started.
   */
  readonly known: readonly ExecutorAction[];
  /**
   * One action for each resource that this executor, or an earlier one since the start of the host, may have left
   * active. It has the parameters of the resource.
   */
  readonly begun: readonly ExecutorAction[];
  /** The resources that are known to be stopped, for the executor that takes over. Absent up to 0.5.0. */
  readonly stopped?: readonly (readonly [resource: string, proof: StopProof])[];
  /** The URL checks that run. Absent if there is none. */
  readonly checks?: readonly (readonly [resource: string, note: CheckNote])[];
  /** The verdicts for `check-attribute`. Absent if there is none. */
  readonly verdicts?: readonly (readonly [resource: string, verdict: CheckVerdict])[];
}

/** A connection to a remote node, with the actions on that node since the connection was opened. */
export interface ConnectionListing extends NodeListing {
  readonly node: string;
  readonly phase: ConnectionPhase;
  /** The `start` or `migrate_from` of the connection. Absent in the phase `closed`. */
  readonly openedBy?: ExecutorAction;
  readonly daemon?: RemoteDaemon;
  /** The id of this client at the daemon, for the executor that takes over. */
  readonly clientId?: string;
  /** `requested`: the request has no answer yet. */
  readonly shutdown?: 'requested' | 'accepted' | 'refused';
}
