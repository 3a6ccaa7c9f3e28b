/** The record of events as the entries of the API and the page. One entry has a transition with all its actions. */

import { expectDefined } from '../../core/base/assert.ts';
import { formatElapsed } from '../../core/base/duration-text.ts';
import { memoize } from '../../core/base/memoize.ts';
import { listAbsences, type Precision, type RecordedAbsence } from '../../core/events/absences.ts';
import { type ClusterEvent, type Decision, type EventOfKind, listSubjects } from '../../core/events/event.ts';
import { isCause, isScore } from '../../core/events/incidents.ts';
import { listDowntimes } from '../../core/events/last-events.ts';
import {
  describeDecision,
  describeEvent,
  describeLossCause,
  formatPrecision,
  isProblem,
} from '../../core/events/sentences.ts';
import { isChanging, type TimedAction } from '../../core/rehearsal/timeline.ts';
import { formatOutcome } from '../../core/report/status/operation-text.ts';
import { formatNames } from '../base/names.ts';
import type { Difference } from '../base/statements.ts';
import { listChanges } from '../procedures/undo.ts';

export const ENTRY_KINDS = ['transition', 'failure', 'configuration', 'request', 'node', 'fencing'] as const;

/** `fenced` and `failed-fencing` are not about an unfencing. */
export const ENTRY_OUTCOMES = ['failed-operation', 'lost-node', 'fenced', 'failed-fencing'] as const;

export interface JournalEntry {
  /** Increases with the place in the record. The same on all nodes. */
  readonly id: number;
  /** ISO 8601. */
  readonly time: string;
  /** Of a transition: the time of its last result. `text` is true from then on, and `time` is that of its begin. */
  readonly end?: string;
  readonly kind: (typeof ENTRY_KINDS)[number];
  readonly text: string;
  readonly details: string;
  readonly isProblem: boolean;
  /** The outcome, for the counts of faults. */
  readonly outcome?: (typeof ENTRY_OUTCOMES)[number];
  /** A promotion score, or a note of an agent or of the cluster in the configuration. */
  readonly isBackground?: true;
  /** Resources, nodes and other objects. */
  readonly subjects: readonly string[];
  readonly differences: readonly Difference[];
  /** The finished actions of a transition. `failure` is empty after a success. */
  readonly actions: readonly (TimedAction & { readonly failure: string })[];
  /** The decisions of a transition with their reasons, the phrases of a change, or the output of a failed agent. */
  readonly lines: readonly string[];
  /** The services that have been down since this entry, each with the id of the first entry of that incident. */
  readonly down?: readonly { readonly resource: string; readonly since: string; readonly firstId: number }[];
  /** The services that a transition has brought back, and how long they were away. */
  readonly absences: readonly {
    readonly resource: string;
    readonly durationMs: number;
    readonly precision: Precision;
  }[];
}

type Result = EventOfKind<'result'>;

/** The events of an entry. `first` is a decision or a result if it is that of a transition. */
interface Group {
  readonly isTransition: boolean;
  readonly first: ClusterEvent;
  readonly events: ClusterEvent[];
}

/** Between results without a decision, which come from a DC of an earlier release. */
const MAX_PAUSE_MS = 15_000;

function hasOwnEntry(event: ClusterEvent): boolean {
  if (event.kind === 'result') return event.outcome !== 'ok';
  // The good runs of a frequent job would bury all other entries.
  if (event.kind === 'job') return isProblem(event);
  return !/^(?:decision|settled|output|input|check|requested-state|alert)$/.test(event.kind);
}

const isLate = ({ first, events }: Group, { time, durationMs }: Result): boolean =>
  first.kind === 'result' && time - durationMs - (events.at(-1)?.time ?? 0) > MAX_PAUSE_MS;

/**
 * A changed attribute often ends a transition between a stop and the start. The next one is part of the same entry, unless a
 * fault or a request has come between them.
 */
function groupEvents(events: readonly ClusterEvent[]): readonly Group[] {
  const groups: Group[] = [];
  const open = (first: ClusterEvent, isTransition: boolean): Group => {
    const group = { isTransition, first, events: [] };
    groups.push(group);
    return group;
  };
  const failures = new Map<string, Group>();
  let transition: Group | undefined;
  let isDisturbed = false;
  for (const event of events) {
    if (event.kind === 'decision' || (event.kind === 'result' && isChanging(event))) {
      if (transition === undefined || (event.kind === 'decision' ? isDisturbed : isLate(transition, event))) {
        transition = open(event, true);
        isDisturbed = false;
      }
      transition.events.push(event);
    } else if (event.kind === 'settled') transition = undefined;
    else if (event.kind === 'output') failures.get(`${event.resource} ${event.node}`)?.events.push(event);
    if (!hasOwnEntry(event)) continue;
    const group = open(event, false);
    if (event.kind === 'result') failures.set(`${event.resource} ${event.node}`, group);
    isDisturbed ||= isCause(event) || (event.kind === 'result' && isProblem(event));
  }
  return groups;
}

/** The groups by the id of their entry. */
function indexGroups(events: readonly ClusterEvent[]): ReadonlyMap<number, Group> {
  const groups = new Map<number, Group>();
  let id = 0;
  for (const group of groupEvents(events)) {
    id = Math.max(id + 1, group.first.order);
    groups.set(id, group);
  }
  return groups;
}

/** The ids of the entries that begin with each event. A failed result can begin a transition, and has an entry of its own, too. */
export const indexEntryIds = (
  events: readonly ClusterEvent[],
): ReadonlyMap<ClusterEvent, readonly number[]> => {
  const groups = indexGroups(events);
  return Map.groupBy(groups.keys(), id => expectDefined(groups.get(id), 'group').first);
};

export function listEntries(events: readonly ClusterEvent[]): readonly JournalEntry[] {
  const absences = new Map(listAbsences(events).map(absence => [absence.end, absence]));
  const downtimes = Map.groupBy(absences.has(undefined) ? listDowntimes(events) : [], ({ cause }) => cause);
  return [...indexGroups(events)].map(([id, group]) => {
    const { first } = group;
    const down = (group.isTransition ? group.events : [first])
      .flatMap(event => downtimes.get(event) ?? [])
      .map(({ resource, from, firstOrder }) => ({
        resource,
        since: new Date(from).toISOString(),
        firstId: firstOrder,
      }));
    return {
      id,
      ...(down.length > 0 && { down }),
      time: new Date(first.time).toISOString(),
      ...{ details: '', isProblem: isProblem(first), subjects: [...new Set(listSubjects(first))] },
      ...{ differences: [], actions: [], absences: [] },
      lines: group.events.flatMap(event => (event.kind === 'output' ? event.lines : [])),
      ...(isBackground(first) && { isBackground: true as const }),
      ...(group.isTransition ? describeTransition(group, absences) : describeSingle(first)),
    };
  });
}

/** The check of a change parses its statements, and the entries are listed again after each event. */
const isBackground = memoize(
  (event: ClusterEvent): boolean =>
    isScore(event) ||
    (event.kind === 'configuration' && !event.isDrop && listChanges([event])[0]?.isByAdministrator === false),
);

type Description = Pick<JournalEntry, 'kind' | 'text'> & Partial<JournalEntry>;

function describeSingle(event: ClusterEvent): Description {
  const [text = ''] = describeEvent(event);
  switch (event.kind) {
    case 'joined':
      return { kind: 'node', text: `${event.node} joined`, details: event.how === 'start' ? '' : text };
    case 'left':
      return { kind: 'node', text: `${event.node} left` };
    case 'lost':
      return {
        kind: 'node',
        text: event.isBeingFenced ? text : `${event.node} was lost`,
        ...(!event.isBeingFenced && { outcome: 'lost-node' }),
        details: describeLossCause(event),
        subjects: [event.node],
      };
    case 'request': {
      const { user, hasFailed, details } = event;
      const origin = `with ${event.client} on ${event.node}`;
      return {
        kind: 'request',
        text: hasFailed ? `The request of ${user} failed` : `${user} requested ${event.text}`,
        details: details || origin,
      };
    }
    case 'configuration': {
      const { subjects, verb, user, client, node, differences } = event;
      if (event.isDrop) return { kind: 'failure', text };
      return {
        kind: 'configuration',
        text: `${formatNames(subjects)} ${verb}`,
        details: `by ${user} with ${client} on ${node}`,
        differences,
        lines: event.summaries,
      };
    }
    case 'result':
      if (event.outcome === 'active') return { kind: 'node', text };
      return {
        kind: 'failure',
        outcome: 'failed-operation',
        text: `${event.resource} failed on ${event.node}`,
        details: `The ${event.operation} ${formatOutcome(event)}`,
      };
    case 'healing':
    case 'job':
      return { kind: isProblem(event) ? 'failure' : 'node', text };
    case 'weakness':
      return { kind: event.isOver ? 'node' : 'failure', text };
    case 'fencing':
      return describeFencing(event);
    default:
      return { kind: 'node', text };
  }
}

function describeFencing({ node, action, client, origin, failure }: EventOfKind<'fencing'>): Description {
  return {
    kind: 'fencing',
    ...(action !== 'on' && { outcome: failure === undefined ? 'fenced' : 'failed-fencing' }),
    text:
      failure === undefined
        ? `${node} was ${action === 'on' ? 'unfenced' : 'fenced'}`
        : `Fencing of ${node} failed`,
    details: failure ?? `${action}, requested by ${client} on ${origin}`,
    subjects: [node],
  };
}

function describeTransition(
  { first, events }: Group,
  ended: ReadonlyMap<ClusterEvent | undefined, RecordedAbsence>,
): Description {
  const decisions = events.flatMap(event => (event.kind === 'decision' ? event.decisions : []));
  const results = events.filter(event => event.kind === 'result');
  const begin = first.time - (first.kind === 'result' ? first.durationMs : 0);
  const absences = results.flatMap(result => {
    const absence = ended.get(result);
    return absence === undefined || absence.hasUnknownBegin
      ? []
      : {
          resource: result.resource,
          durationMs: (absence.to ?? result.time) - absence.from,
          precision: absence.precision ?? 'exact',
        };
  });
  const actions = results.map(result => {
    const { resource, operation, node, durationMs, time, outcome } = result;
    const startMs = Math.max(time - durationMs - begin, 0);
    const failure = outcome === 'failed' ? formatOutcome(result) : '';
    return {
      key: `${resource}_${operation}_0`,
      resource,
      operation,
      node,
      startMs,
      durationMs,
      isMeasured: true,
      failure,
    };
  });
  const lines = [...new Set(decisions.map(describeDecision))];
  const away = formatNames(
    absences.map(
      ({ resource, durationMs, precision }) =>
        `${resource} ${formatElapsed(durationMs)}${formatPrecision(precision)}`,
    ),
  );
  const lastResult = results.at(-1);
  const origin = first.kind === 'decision' ? [`began with transition ${first.transition}`] : [];
  return {
    kind: 'transition',
    ...(lastResult && { end: new Date(lastResult.time).toISOString() }),
    text:
      summarizeResults(results, decisions) ||
      formatNames(decisions.map(decision => describeDecision({ ...decision, reasons: [] }))),
    details: [...origin, ...(away === '' ? [] : [`away: ${away}`])].join('; '),
    isProblem: results.some(isProblem),
    subjects: [...new Set(events.flatMap(listSubjects))],
    ...{ actions, absences, lines },
  };
}

function summarizeResults(results: readonly Result[], decisions: readonly Decision[]): string {
  const sources = new Map(
    decisions.flatMap(({ subjects, from, to }) =>
      from && to ? subjects.map(subject => [subject, from] as const) : [],
    ),
  );
  const byResource = Map.groupBy(results, ({ resource }) => resource);
  const byOutcome = Map.groupBy(byResource.keys(), resource =>
    describeOutcome(byResource.get(resource) ?? [], sources.get(resource)),
  );
  return [...byOutcome].map(([outcome, resources]) => `${formatNames(resources)} ${outcome}`).join('; ');
}

/** `source`: where the resource ran before. On a fenced node it has no stop. */
function describeOutcome(results: readonly Result[], source: string | undefined): string {
  const find = (name: string) => results.find(({ operation }) => operation === name);
  const [start, stopNode] = [find('start') ?? find('migrate_from'), find('stop')?.node];
  if (results.some(isProblem)) return 'failed';
  if (find('promote') !== undefined) return 'promoted';
  const previous = stopNode ?? source;
  if (start !== undefined)
    return previous === undefined ? 'started' : previous === start.node ? 'restarted' : 'moved';
  return stopNode !== undefined ? 'stopped' : find('demote') !== undefined ? 'demoted' : 'changed';
}
