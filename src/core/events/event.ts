/**
 * The events of a cluster. Files, messages between nodes and replies to clients have them as JSON. A reader ignores
 * fields and kinds that it does not use, so a release may add some.
 */
import {
  BOOLEAN,
  COUNT,
  list,
  maybe,
  number,
  oneOf,
  optional,
  record,
  type Shape,
  TEXT,
  type TypeOf,
  variants,
} from '../base/shape.ts';
import type { Instant } from '../base/time.ts';
import { RUN_RESULTS } from '../model/jobs.ts';
import { convertOldEvent } from './old-forms.ts';

const open = <Fields extends Readonly<Record<string, Shape<unknown>>>>(fields: Fields) =>
  record(fields, { isOpen: true });

const TIME = number<Instant>();
const NAMES = list(TEXT);
const FLAG = optional(BOOLEAN);

/** A service that only one node provided, and the last moment at which it is known to have worked. */
const LOST_SERVICE = open({ resource: TEXT, since: TIME });
export type LostService = TypeOf<typeof LOST_SERVICE>;

/** The actions of the scheduler on resources, or on a node, that have the same reasons. */
const DECISION = open({
  action: oneOf(
    ...(['start', 'stop', 'restart', 'recover', 'move', 'migrate', 'reload'] as const),
    ...(['promote', 'demote', 'block', 'fence', 'unfence'] as const),
  ),
  subjects: NAMES,
  from: optional(TEXT),
  to: optional(TEXT),
  /** The action is necessary, but cannot run. */
  isBlocked: FLAG,
  /** An earlier transition had the decision, and has done nothing for it. */
  isWithdrawn: FLAG,
  /** The node `from` has lost a carrier or a gateway. */
  isCutOff: FLAG,
  /** The resource is active on several nodes. The first reason names them. */
  isSecondCopy: FLAG,
  reasons: NAMES,
});
export type Decision = TypeOf<typeof DECISION>;

/** An object of the configuration in crm syntax, without secrets. A new object has no `before`, a deleted one no `after`. */
/** `changedSecrets` has the names of the hidden values that have changed. Without it, each one that both texts have may have. */
const DIFFERENCE = open({ id: TEXT, before: TEXT, after: TEXT, changedSecrets: optional(NAMES) });

const OPERATION = open({ resource: TEXT, operation: TEXT, node: TEXT });
/** The user, and the program and node that the user has worked with. */
const ORIGIN = open({ user: TEXT, client: TEXT, node: TEXT });

const FACT = variants('kind', {
  /** `restart`: only `pacemakerd` is new, and the node has been a member all the time. */
  joined: open({ node: TEXT, how: oneOf('start', 'restart', 'connection') }),
  /** A node has left after an orderly shutdown. */
  left: open({ node: TEXT, isRemote: FLAG }),
  lost: open({
    node: TEXT,
    part: oneOf('host', 'pacemakerd', 'connection'),
    /** Whether the nodes that have lost it have quorum. Without quorum, these may be the ones that are cut off. */
    hasQuorum: BOOLEAN,
    observers: NAMES,
    /** The fencing was requested first. */
    isBeingFenced: FLAG,
    services: list(LOST_SERVICE),
  }),
  quorum: open({ hasQuorum: BOOLEAN, members: NAMES, missing: NAMES }),
  request: ORIGIN.extend({
    /** `a cleanup of web` */
    text: TEXT,
    /** The reason, the address of the browser, the plan; or the error if the request has failed. */
    details: TEXT,
    subjects: NAMES,
    hasFailed: FLAG,
  }),
  configuration: ORIGIN.extend({
    subjects: NAMES,
    verb: oneOf('added', 'deleted', 'changed'),
    /** A phrase for each of the first objects. */
    summaries: NAMES,
    /** Empty if they are too long. */
    differences: list(DIFFERENCE),
    isByCluster: FLAG,
    /** Only promotion scores have changed, which agents set. The summaries are sentences. */
    isScore: FLAG,
    /** The change is the note of a node about its dropped changes. */
    isDrop: FLAG,
  }),
  /** A transient attribute that the cluster acts on. Without a value, it was deleted. */
  attribute: open({ node: TEXT, name: TEXT, value: optional(TEXT) }),
  ticket: open({ ticket: TEXT, state: oneOf('granted', 'revoked', 'standby') }),
  /** The decisions of a transition that the previous one did not have. `cibVersion` is that of its input. */
  decision: open({ transition: COUNT, cibVersion: TEXT, decisions: list(DECISION) }),
  /** The file of the author with the scheduler's input for a transition. */
  input: open({ transition: COUNT, file: TEXT }),
  result: OPERATION.extend({
    /** `active`: a probe has found the resource, or a failed monitor succeeds again. */
    outcome: oneOf('ok', 'failed', 'active'),
    executionStatus: number(),
    exitStatus: number(),
    exitReason: optional(TEXT),
    errorLine: optional(TEXT),
    /** The kind of an operation `notify`, such as `post-promote`. */
    notification: optional(TEXT),
    durationMs: number(),
    /** The service is not available anywhere since then. */
    awaySince: optional(TIME),
    /** `awaySince` is the time of a hint, and not that of the last good monitor. */
    isHinted: FLAG,
    /** The node had lost a carrier or a gateway, so clients may have missed the service before `awaySince`. */
    isCutOff: FLAG,
    /** The service is available now: for a promotable clone, in the promoted role. */
    isAvailable: FLAG,
    /** The service has a `check-url`, and has just started. Its clients wait until an event `check` has its first good answer. */
    awaitsAnswer: FLAG,
    /** For the address of a clone: the primitives with a `check-url` that its clients reach on this node. */
    servedBy: optional(NAMES),
    /** No other node provides it. */
    isAlone: FLAG,
    /** A crash soon after the recovery from a failure of this primitive, or of another one of its service. */
    relapseOf: optional(TEXT),
    /** The outage of an attempt of `self-heal`, as in `healing`, and the number of that attempt. */
    outage: optional(TEXT),
    attempt: optional(COUNT),
  }),
  /** See `unanswered.ts`. `ended`: the check has ended without a good answer. `awayMs` is the time without one so far. */
  check: open({
    resource: TEXT,
    node: TEXT,
    state: oneOf('serves', 'not-serving', 'ended'),
    awayMs: optional(number()),
    /** The resource is an instance of a clone, so other nodes may serve. */
    isCopy: FLAG,
  }),
  slow: OPERATION.extend({
    durationMs: number(),
    timeoutMs: number(),
    usualMs: optional(number()),
    awaySince: optional(TIME),
  }),
  /** A failed run of a monitor, probe or stop that has not counted, because it is repeated. */
  'near-miss': OPERATION.extend({
    executionStatus: number(),
    exitStatus: number(),
    /** After a timeout, it has the summary of the flight record. */
    exitReason: optional(TEXT),
    durationMs: number(),
  }),
  /** The last lines of a failed agent. */
  output: OPERATION.extend({ lines: NAMES }),
  fencing: open({
    node: TEXT,
    action: oneOf('on', 'off', 'reboot'),
    /** The node that has requested it, and the program there. */
    origin: TEXT,
    client: TEXT,
    /** The node that has run the fence agent. */
    delegate: optional(TEXT),
    isManual: FLAG,
    failure: optional(TEXT),
    services: list(LOST_SERVICE),
    /** Present if the fencing has ended a node that had joined: until when the node is known to have run. */
    lastSeen: optional(TIME),
  }),
  /** The scheduler has found nothing more to do. */
  settled: open({
    hasQuorum: BOOLEAN,
    /** Services that run, although the record has them as away: the clocks of partitions can sort a stop after a later start. */
    running: optional(list(TEXT)),
    /** No incident waits for these any more: lost nodes that are members or removed, and deleted services. */
    closed: optional(NAMES),
    /** The primitives that have not run for a minute since a relapse. */
    unstable: optional(NAMES),
    /** The primitives of the record whose service is down or unstable. */
    troubled: optional(NAMES),
    /** The troubled primitives that run nowhere, and whose service is down. */
    down: optional(NAMES),
    /** The `outage` of each event `healing` that has not ended. */
    outages: optional(list(TEXT)),
  }),
  /** `self-heal` has found a service down, has given it up after two fencings, or has started it. `outage` connects these. */
  healing: open({
    resource: TEXT,
    state: oneOf('down', 'braked', 'recovered'),
    attempts: COUNT,
    outage: TEXT,
    /** A person has requested the good attempt. */
    isRequested: FLAG,
  }),
  /** See `jobs.ts`. `scheduled`: only `next` or the node is new. `ended`: the result is unknown. `removed`: the timer was deleted. */
  job: open({
    resource: TEXT,
    node: TEXT,
    state: oneOf(...RUN_RESULTS, 'running', 'ended', 'scheduled', 'removed'),
    /** The begin and the end of the run. For missed runs, the first due time and a time after the last one. */
    from: maybe(number()),
    to: maybe(number()),
    /** The next due time. */
    next: maybe(number()),
    reason: maybe(TEXT),
  }),
  /** See `weaknesses.ts`. */
  weakness: open({
    weakness: TEXT,
    text: TEXT,
    subjects: NAMES,
    nodes: optional(NAMES),
    advice: optional(TEXT),
    isOver: FLAG,
  }),
  /** The author has run the alert agents. `incident` is the id of an event of the incident. */
  alert: open({ incident: TEXT, state: oneOf('open', 'resolved') }),
  /** See `reminders.ts`. */
  'requested-state': open({ state: TEXT, step: oneOf('begun', 'reminded', 'ended') }),
  /** The `pacemakerd` of the node did not run for so long, until the time of the event. */
  pause: open({ node: TEXT, durationMs: number() }),
  /** The node is about to end its own host, so it cannot record the result. */
  'self-fencing': open({ node: TEXT, reason: TEXT }),
  /** The clock of the author was set. */
  clock: open({ stepMs: number() }),
});
export type Fact = TypeOf<typeof FACT>;

export type FactOfKind<Kind extends Fact['kind']> = Extract<Fact, { readonly kind: Kind }>;

export const CLUSTER_EVENT = FACT.extend({
  /** The same on all nodes that observe the fact. */
  id: TEXT,
  /** The place in the record: microseconds since 1970, but above that of each event that the author had. */
  order: COUNT,
  /** The time by the clock of the author. */
  time: TIME,
  author: TEXT,
});
export type ClusterEvent = TypeOf<typeof CLUSTER_EVENT>;

export type EventOfKind<Kind extends ClusterEvent['kind']> = Extract<ClusterEvent, { readonly kind: Kind }>;

/** The resources, nodes and other objects that an event is about. */
export function listSubjects(event: ClusterEvent): readonly string[] {
  switch (event.kind) {
    case 'lost':
    case 'fencing':
      return [event.node, ...event.services.map(({ resource }) => resource)];
    case 'quorum':
      return [...event.members, ...event.missing];
    case 'request':
    case 'configuration':
    case 'weakness':
      return event.subjects;
    case 'attribute':
      return [event.node, ...(/^(?:fail-count|master)-([^#]+)/.exec(event.name)?.slice(1) ?? [])];
    case 'ticket':
      return [event.ticket];
    case 'decision':
      return event.decisions.flatMap(({ subjects, from = [], to = [] }) => [subjects, from, to].flat());
    default:
      return [...('resource' in event ? [event.resource] : []), ...('node' in event ? [event.node] : [])];
  }
}

/** The author may be off in a moment, and may have no peer. So it saves the record at once. */
export const precedesReset = ({ kind }: ClusterEvent): boolean => kind === 'pause' || kind === 'self-fencing';

/** One line for each event. */
export const formatEventLines = (events: readonly ClusterEvent[]): string =>
  events.map(event => JSON.stringify(event)).join('\n');

/** Omits the lines that this release cannot read. */
export const parseEventLines = (text: string): readonly ClusterEvent[] =>
  text.split('\n').flatMap(line => {
    try {
      const value = convertOldEvent(JSON.parse(line));
      return CLUSTER_EVENT.check(value) === undefined ? [value as ClusterEvent] : [];
    } catch {
      return [];
    }
  });
