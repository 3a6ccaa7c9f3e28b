/** The state of the recorder, and the context of one step. */

import type { Instant } from '../../base/time.ts';
import type { Turn as MachineTurn } from '../../base/turn.ts';
import type { ClusterEvent, Decision, Fact } from '../../events/event.ts';
import type { JobReport } from '../../events/job-report.ts';
import { EMPTY_RECORD, type EventRecord, hashText } from '../../events/record.ts';
import type { Remedy } from '../../events/weaknesses.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import type { JobStates } from '../../model/jobs.ts';
import type { XmlElement } from '../../xml/element.ts';
import type { ComputedTransition } from '../contract.ts';
import type { CommonEffect, DaemonEnv, EffectOf, EventOf } from '../daemon-messages.ts';
import { hostNow } from '../host-clock.ts';

export type Effect =
  | Extract<CommonEffect, { readonly kind: 'multicast' | 'reply' | 'log' | 'publish' }>
  | EffectOf<'assess-problems' | 'save-events' | 'send-to-executor'>;

/** Events that wait for their message, and since when. */
export interface Queue {
  readonly events: readonly ClusterEvent[];
  readonly since: Instant;
}

export interface RunningAction {
  readonly action: ExecutorAction;
  readonly startedAt: Instant;
  /** When the action counts as slow. */
  readonly checkAt: Instant;
}

export interface OpenDecision {
  readonly decision: Decision;
  readonly subject: string;
  /** The subject has had a result since, or the decision is that of another DC. */
  readonly hasBegun: boolean;
}

/** A transition that has begun, and whose decisions are not in the record yet. */
export interface UnreportedTransition {
  readonly transition: number;
  /** The version of the CIB that the scheduler has read. */
  readonly version: string;
  readonly result: ComputedTransition;
  readonly awaitsProbes: boolean;
  /** The ids of the changes that were running at its last event. */
  readonly running: ReadonlySet<number>;
  readonly inputFile: string | undefined;
}

/** The last alert for an incident. */
export interface AlertedIncident {
  readonly id: string;
  /** The time of that alert, by the clock of the host. */
  readonly time: Instant;
  /** Troubles with a higher order are new. Unlike the time, it does not go back with a clock. */
  readonly order: number;
  /** The services and nodes that had failed or were missing then. */
  readonly lost: readonly string[];
  readonly isResolved: boolean;
}

export interface IncidentWatch {
  /** An order of the record. Earlier troubles get no alert, but their resolution does. */
  readonly since: number;
  /** The last alerts by the ids of the troubles, since late events can regroup the incidents. */
  readonly alerted: ReadonlyMap<string, AlertedIncident>;
  readonly checkAt: Instant | undefined;
}

export interface WeaknessWatch {
  /** The changes of the CIB and of the record since the last request for an assessment. */
  readonly change:
    | { readonly firstAt: Instant; readonly lastAt: Instant; readonly hasAlarm: boolean }
    | undefined;
  /** When an assessment is due without a change. */
  readonly dueAt: Instant | undefined;
  /** The pending request. `isQuiet`: the cluster had nothing to do. */
  readonly request: { readonly isQuiet: boolean } | undefined;
  /** Since when an alert waits for the next assessment, which has its advice. */
  readonly awaitedSince: Instant | undefined;
  /** Since when each weakness of the last assessment has been present or absent, by its id. */
  readonly presentSince: ReadonlyMap<string, Instant>;
  readonly absentSince: ReadonlyMap<string, Instant>;
}

/** The states of all jobs, the events of the record from which they follow, and when those have changed. */
interface KnownJobs {
  readonly states: JobStates;
  readonly events: readonly ClusterEvent[];
  readonly changedAt: Instant;
}

export interface State {
  readonly record: EventRecord;
  /** The events that this node has observed, and that are not in the record yet. */
  readonly outbox: Queue | undefined;
  /** The events of the record that a peer may lack. */
  readonly backlog: Queue | undefined;
  readonly lastOrder: number;
  readonly cib: XmlElement | undefined;
  readonly isAgreed: boolean;
  readonly membership: EventOf<'membership'> | undefined;
  readonly membershipAt: Instant | undefined;
  readonly dc: string | undefined;
  /** The place of this node in the sequence in which the peers send events: 0 for the first one. */
  readonly rank: number;
  /** When each peer has entered the membership; 0 after its join. */
  readonly arrivals: ReadonlyMap<string, Instant>;
  /** For each node that has left the membership, is lost or is being fenced, the last time at which it is known to have run. */
  readonly lastSeen: ReadonlyMap<string, Instant>;
  /** The nodes whose loss or fencing is recorded, until they join again. */
  readonly goneNodes: ReadonlySet<string>;
  /** The version of the CIB of the last scheduler run, and its result. */
  readonly computation: { readonly version: string; readonly result?: ComputedTransition } | undefined;
  /** The services that the last transition has found down. Its notes can reach the CIB after its end. */
  readonly foundDown: ReadonlySet<string>;
  readonly unreported: UnreportedTransition | undefined;
  /** The decisions of the last transition, by subject. */
  readonly decided: ReadonlyMap<string, readonly OpenDecision[]>;
  /** The scheduler's warnings for the last transition. */
  readonly problems: readonly string[];
  /** The number of the last transition with an event. */
  readonly recordedTransition: number | undefined;
  readonly running: readonly RunningAction[];
  /** The output of failed agents of this node, until their result is in the CIB. */
  readonly outputs: readonly { readonly transitionKey: string; readonly lines: readonly string[] }[];
  /** This watch exists only while an alert selects incidents. */
  readonly incidents: IncidentWatch | undefined;
  /** This watch exists only on the DC. */
  readonly weaknesses: WeaknessWatch | undefined;
  /** Absent until the record has an event of a job. */
  readonly jobs: KnownJobs | undefined;
  /** The executor's reports that wait for the events of new peers, and until when. */
  readonly jobReports: readonly JobReport[];
  readonly jobReportsWaitUntil: Instant | undefined;
  /** The last scheduler run of this node has found nothing to do. */
  readonly isSettled: boolean;
}

export const INITIAL_STATE: State = {
  record: EMPTY_RECORD,
  outbox: undefined,
  backlog: undefined,
  lastOrder: 0,
  cib: undefined,
  isAgreed: false,
  membership: undefined,
  membershipAt: undefined,
  dc: undefined,
  rank: 0,
  arrivals: new Map(),
  lastSeen: new Map(),
  goneNodes: new Set(),
  computation: undefined,
  foundDown: new Set(),
  unreported: undefined,
  decided: new Map(),
  problems: [],
  recordedTransition: undefined,
  running: [],
  outputs: [],
  incidents: undefined,
  weaknesses: undefined,
  jobs: undefined,
  jobReports: [],
  jobReportsWaitUntil: undefined,
  isSettled: false,
};

export interface Turn extends MachineTurn<State, Effect, DaemonEnv> {
  /** The events of this step. */
  readonly observed: ClusterEvent[];
  /** Those of an assessment that has arrived in this step. An earlier one can have outdated advice. */
  remedies?: readonly Remedy[];
  /** The events must be saved and sent in this step: only this node has one of them and may be fenced in a moment, or it exits. */
  isUrgent: boolean;
}

/** The record, and the events that are about to enter it. */
export const listKnownEvents = ({ state: { record, outbox }, observed }: Turn): readonly ClusterEvent[] =>
  record.events.concat(outbox?.events ?? [], observed);

/** Records a fact that all peers observe. `key` is the same on all of them, and differs from that of any other fact. */
export function observeFact(
  { state, env, observed }: Turn,
  key: string,
  fact: Fact,
  time = hostNow(env),
): void {
  // The order follows the clock in microseconds, but never goes back with it.
  const previousOrder = observed.at(-1)?.order ?? state.lastOrder;
  const order = Math.max(Math.floor(hostNow(env)) * 1000, previousOrder + 1);

  // All peers compute the same id, so the record has the fact once (invariant 2 of `recorder.ts`).
  const id = hashText(`${fact.kind} ${key}`).toString(36);
  const event: ClusterEvent = {
    id,
    order,
    time: Math.floor(time) as Instant,
    author: env.node.name,
    ...fact,
  };

  // The event stays for months. Its copy is several times smaller: V8 keeps all the pieces from which a text was built.
  observed.push(JSON.parse(JSON.stringify(event)));
}

/** Records a fact that only this node observes. */
export function reportFact(turn: Turn, fact: Fact, { isUrgent } = { isUrgent: true }): void {
  const { node, host } = turn.env;
  observeFact(turn, `${node.name} ${host.incarnation} ${turn.state.lastOrder} ${turn.observed.length}`, fact);
  turn.isUrgent ||= isUrgent;
}

/** Texts of agents and users: one line of limited length, without characters that XML or a terminal would act on. */
export function toPrintableLine(text: string, maxLength = 300): string {
  const line = text.replace(/\s+/g, ' ').trim();
  const short = line.length > maxLength ? `${line.slice(0, maxLength)}…` : line;
  return short.replace(/[\p{Cc}\p{Cs}\u{FFFE}\u{FFFF}]/gv, '?');
}
