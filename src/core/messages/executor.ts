/**
 * Messages between `pacemakerd` and `pacemaker-execd`, as JSON on a socket. An executor keeps running when `pacemakerd` is upgraded, so the
 * names of kinds and members must not change. Each side checks a message on its arrival:
 *
 * 1. The executor refuses a request with an unknown kind or field: an action that ignores a field can do harm.
 * 2. `pacemakerd` logs and drops a reply of an unknown kind, and ignores unknown fields.
 * 3. No reply is dropped for the content of a text. An agent can print any byte, and the loss of a stop's result gets its node fenced.
 */

import {
  ANY_TEXT,
  BOOLEAN,
  dictionary,
  either,
  list,
  number,
  oneOf,
  openRecord,
  optional,
  pair,
  record,
  type Shape,
  TRUE,
  type TypeOf,
  variants,
} from '../base/shape.ts';
import type { Duration, Instant } from '../base/time.ts';
import type { UnitOnDisk } from '../cib/units-on-disks.ts';
import { JOB_REPORT } from '../events/job-report.ts';
import type { ExecutorOptions } from '../model/executor-options.ts';
import type { UnitTrait } from '../model/known-agents.ts';
import { EXECUTION, type ExecutionStatus, OCF } from '../model/operation-status.ts';
import { CHECK_STATES, type CheckNote, type CheckVerdict } from '../model/url-check.ts';
import {
  CONNECTION_PHASE,
  CONNECTION_REPLIES,
  CONNECTION_REQUESTS,
  REMOTE_DAEMON,
} from './executor-remote.ts';
import { NODE_TASK, RAW_TASK_ANSWER } from './node-tasks.ts';

/** A user can configure any duration, and the refusal of a request ends the connection. */
const ANY_SIZE = { maximum: Number.MAX_VALUE };
const DURATION = number<Duration>(ANY_SIZE);
const INSTANT = number<Instant>(ANY_SIZE);
const TEXTS_BY_NAME = dictionary(ANY_TEXT);
/** The remote node that a message is about; see `executor-remote.ts`. Absent for this node. */
const NODE = optional(ANY_TEXT);

/** The daemon in `pacemakerd` that gets the result. */
const CLIENT = oneOf('controller', 'fencer');
export type ExecutorClient = TypeOf<typeof CLIENT>;

/** An executor ignores an option that it lacks, until it is replaced. */
const OPTIONS = dictionary(either(BOOLEAN, either(number(ANY_SIZE), ANY_TEXT))) as Shape<ExecutorOptions>;
const OPTION_TABLE = dictionary(OPTIONS);

const AGENT_FIELDS = { standard: ANY_TEXT, provider: optional(ANY_TEXT), type: ANY_TEXT };

/** `object` is `record` for a request, and `openRecord` for a reply. */
function declareAction(object: typeof openRecord) {
  const agent = object(AGENT_FIELDS);
  const unit: Shape<UnitOnDisk> = object({ resource: ANY_TEXT, agent, stopTimeout: DURATION });
  return object({
    asker: CLIENT,
    node: NODE,
    /** Chosen by `asker`; unique for it and for `node` until the executor restarts. */
    call: number(),
    /** Resource instance id, or the id of a fence device. */
    resource: ANY_TEXT,
    agent,
    /** start, stop, monitor, promote, migrate_to …; for fence devices also on, off, reboot, list, status. */
    operation: ANY_TEXT,
    /** Above 0: the operation runs at once (or after `startDelay`), and again this long after the end of each run. */
    interval: DURATION,
    timeout: DURATION,
    startDelay: optional(DURATION),
    parameters: TEXTS_BY_NAME,
    /** Returned with each result: the transition key. */
    userData: optional(ANY_TEXT),
    /** Only for a start: the units whose stray copies are stopped first. See `executor/stray-copies.ts`. */
    unitsToStop: optional(list(unit)),
    /** Only in `pacemaker-remoted`, which has no table of options. */
    options: optional(OPTIONS),
    /** This is set only in `pacemaker-remoted`; see `RemoteAction`. */
    isFirstProbe: optional(TRUE),
    /** Likewise. */
    unmanaged: optional(list(ANY_TEXT)),
    /** Likewise. */
    volumes: optional(list(ANY_TEXT)),
    /** Only in the record of an active resource: an operation that has started and not ended. */
    unfinished: optional(ANY_TEXT),
    /** Only in the record of an active resource: its `check-attribute`, while that is 1. */
    servingAttribute: optional(ANY_TEXT),
  });
}

export const REPORTED_ACTION = declareAction(openRecord);
export type ExecutorAction = TypeOf<typeof REPORTED_ACTION>;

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

/** One run of an alert agent for an event. */
const ALERT_CALL = record({
  id: ANY_TEXT,
  /** See `identifyAlert`. */
  key: ANY_TEXT,
  path: ANY_TEXT,
  timeout: DURATION,
  /** When the event occurred. */
  time: INSTANT,
  /** Format of `CRM_alert_timestamp`, as for the command `date`. */
  timestampFormat: ANY_TEXT,
  /** All variables for the agent except `CRM_alert_node_sequence` and those with the time. */
  environment: TEXTS_BY_NAME,
});
export type AlertCall = TypeOf<typeof ALERT_CALL>;

const OUTCOME = openRecord({
  action: REPORTED_ACTION,
  status: number<ExecutionStatus>(),
  exitStatus: number(),
  exitReason: optional(ANY_TEXT),
  /** After an unexpected result: the end of the agent's standard error. */
  errorOutput: optional(ANY_TEXT),
});

const RESULT = OUTCOME.extend({
  /** Number of this result, for `acknowledge`. */
  result: number(),
  output: optional(ANY_TEXT),
  /** The line of `errorOutput` that stands in for a missing exit reason. */
  errorLine: optional(ANY_TEXT),
  /** The host's observations beside the result: see `model/known-agents.ts`. An unknown trait counts as none. */
  unitTrait: optional(ANY_TEXT as Shape<UnitTrait>),

  queuedAt: INSTANT,
  startedAt: INSTANT,
  endedAt: INSTANT,
  /** The time of the first run of a recurring operation with this outcome. */
  changedAt: optional(INSTANT),
  /** The time of the hint that has preceded this outcome of a recurring monitor. */
  hintedAt: optional(INSTANT),

  /** The daemon that a successful `start` or `migrate_from` of a connection has reached. */
  daemon: optional(REMOTE_DAEMON),
  /** Another node holds the connection that this `stop` has ended. */
  isHandedOver: optional(TRUE),
});
export type ExecutorResult = TypeOf<typeof RESULT>;

/** A failed run of a monitor or stop that does not count, because the action is repeated. */
const NEAR_MISS = OUTCOME.extend({ duration: DURATION });
export type NearMiss = TypeOf<typeof NEAR_MISS>;

/** Why a resource is known to be stopped. */
const STOP_PROOF = oneOf(
  // Its agent has reported that.
  'stopped',
  // A start has followed that executed nothing. The next stop is needless.
  'nothing-executed',
  // The stop after such a start has executed nothing either.
  'agent-unusable',
);
export type StopProof = TypeOf<typeof STOP_PROOF>;

const CHECK_NOTE: Shape<CheckNote> = openRecord({
  state: oneOf(...CHECK_STATES),
  call: optional(number()),
  reason: optional(ANY_TEXT),
  since: optional(number()),
  awayMs: optional(number(ANY_SIZE)),
  isUnsteady: optional(TRUE),
});

const CHECK_VERDICT: Shape<CheckVerdict> = openRecord({
  attribute: ANY_TEXT,
  serves: BOOLEAN,
  dampeningMs: number(ANY_SIZE),
});

/** The actions of one node. */
const NODE_LISTING = openRecord({
  running: list(REPORTED_ACTION),
  recurring: list(REPORTED_ACTION),
  /** The list also has the last result of each recurring operation. */
  unacknowledged: list(RESULT),
  /**
   * One action for each resource that the controller has used since the start of the executor: the last successful
   * start, monitor or reload, which has the present parameters, or else the first action. Any other resource in the
   * node's history was used before the executor started.
   */
  known: list(REPORTED_ACTION),
  /**
   * One action for each resource that this executor, or an earlier one since the start of the host, may have left
   * active. It has the parameters of the resource.
   */
  begun: list(REPORTED_ACTION),
  /** The resources that are known to be stopped, for the executor that takes over. */
  stopped: list(pair(ANY_TEXT, STOP_PROOF)),
  /** The URL checks that run, by their resources. Absent if there is none. */
  checks: optional(list(pair(ANY_TEXT, CHECK_NOTE))),
  /** The verdicts for `check-attribute`. Absent if there is none. */
  verdicts: optional(list(pair(ANY_TEXT, CHECK_VERDICT))),
});
export type NodeListing = TypeOf<typeof NODE_LISTING>;

/** A connection to a remote node, with the actions on that node since the connection was opened. */
const CONNECTION_LISTING = NODE_LISTING.extend({
  node: ANY_TEXT,
  phase: CONNECTION_PHASE,
  /** The `start` or `migrate_from` of the connection. Absent in the phase `closed`. */
  openedBy: optional(REPORTED_ACTION),
  daemon: optional(REMOTE_DAEMON),
  /** The id of this client at the daemon, for the executor that takes over. */
  clientId: optional(ANY_TEXT),
  /** `requested`: the request has no answer yet. */
  shutdown: optional(oneOf('requested', 'accepted', 'refused')),
});
export type ConnectionListing = TypeOf<typeof CONNECTION_LISTING>;

/** The lists have only actions without `node`. */
const LISTING = NODE_LISTING.extend({
  kind: oneOf('listed'),
  connections: list(CONNECTION_LISTING),
  /** The last `set-options`, unless it was empty. */
  options: optional(OPTION_TABLE),
});
export type ExecutorListing = TypeOf<typeof LISTING>;

const RECURRING_FIELDS = { node: NODE, resource: ANY_TEXT, operation: ANY_TEXT, interval: DURATION };
const METADATA_FIELDS = { node: NODE, asker: CLIENT, request: number() };

export const EXECUTOR_REQUEST = variants('kind', {
  ...CONNECTION_REQUESTS,
  execute: record({ action: declareAction(record) }),
  /** Ends a recurring operation. The reply is one result `cancelled`, or `nothing-to-cancel`. */
  cancel: record(RECURRING_FIELDS),
  /** Ends a running start, or the call of a `formatFencerQueue`, as if its timeout had passed. There is no reply but its result. */
  'interrupt-start': record({ node: NODE, resource: ANY_TEXT }),
  acknowledge: record({ result: number() }),
  /** Requests the reply `listed`; sent after each connection. It is never refused for a field: its reply begins the replacement. */
  list: openRecord({}),
  /** The first request to an executor that replaces an outdated one, with the last reply of that one. There is no reply. */
  'take-over': record({ listing: LISTING }),
  /** Requests the reply `pong`. */
  ping: record({}),
  /** Requests the reply `metadata`, which repeats all fields but the agent. */
  metadata: record({ ...METADATA_FIELDS, agent: record(AGENT_FIELDS) }),
  /** Replaces the options of all resources. There is no reply. Not sent in a cluster that sets none. */
  'set-options': record({ options: OPTION_TABLE }),
  /** From `crm_resource --hint`. There is no reply. */
  hint: record({ resource: ANY_TEXT }),
  /** Runs an alert agent. The reply `alert-ended` follows. */
  alert: record({ alert: ALERT_CALL }),
  /** Requests the reply `task-ended` with the same id. */
  'run-task': record({ id: ANY_TEXT, node: NODE, task: NODE_TASK }),
  /** Deletes the records of a resource. There is only a reply, `forgotten`, if the resource may be active. */
  forget: record({ node: NODE, resource: ANY_TEXT }),
});
export type ExecutorRequest = TypeOf<typeof EXECUTOR_REQUEST>;

export const EXECUTOR_REPLY = variants('kind', {
  ...CONNECTION_REPLIES,
  'near-miss': NEAR_MISS,
  /** The URL check of a resource has a new note or verdict. Without `note`, it has ended. */
  check: openRecord({
    node: NODE,
    resource: ANY_TEXT,
    note: optional(CHECK_NOTE),
    verdict: optional(CHECK_VERDICT),
  }),
  /** `failure` is the outcome of an agent that has not succeeded. */
  'alert-ended': openRecord({ key: ANY_TEXT, failure: optional(ANY_TEXT) }),
  /** It has no acknowledgement: the last report of each timer follows each reply `listed`. */
  job: openRecord({ report: JOB_REPORT }),
  pong: openRecord({}),
  'task-ended': openRecord({ id: ANY_TEXT, answer: RAW_TASK_ANSWER }),
  result: openRecord({ result: RESULT }),
  'nothing-to-cancel': openRecord(RECURRING_FIELDS),
  /** The records of the resource were deleted, but it may be active: the last action that can have started it. */
  forgotten: openRecord({ action: REPORTED_ACTION }),
  listed: LISTING,
  metadata: openRecord({ ...METADATA_FIELDS, xml: optional(ANY_TEXT), error: optional(ANY_TEXT) }),
});
export type ExecutorReply = TypeOf<typeof EXECUTOR_REPLY>;
