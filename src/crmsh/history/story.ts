/**
 * The story of a cluster: a sequence of incidents. An incident begins with an event that disturbs the cluster, and ends when a
 * transition is complete. It has the cause, the actions of the cluster, and the downtime of each service.
 * This file reads it from the logs, for a period without a record of events.
 */
import type { Absence } from '../../core/events/absences.ts';
import type { Incident, Step } from '../../core/events/story.ts';
import type { HistoryEvent } from './events.ts';

type OperationEvent = Extract<HistoryEvent, { readonly kind: 'operation' }>;

/** The history in words. */
export interface Chronicle {
  readonly lines: readonly (Step & { readonly subjects: readonly string[] })[];
  readonly incidents: readonly Incident[];
}

const nameOfInput = ({ node, file }: { readonly node: string; readonly file: string }): string =>
  `${node}/${file.slice(file.lastIndexOf('/') + 1)}`;

function listSubjects(event: HistoryEvent): readonly string[] {
  if (event.kind === 'operation') return [event.resource];
  return 'target' in event ? [event.target] : event.kind === 'problem' ? [event.node] : [];
}

export const describeLogs = (events: readonly HistoryEvent[]): Chronicle => ({
  lines: events.map(event => ({ ...event, subjects: listSubjects(event) })),
  incidents: listIncidents(events),
});

export function listIncidents(events: readonly HistoryEvent[]): readonly Incident[] {
  const absences = findAbsences(events);
  const incidents: Incident[] = [];
  let current: HistoryEvent[] = [];
  let isEnded = false;
  const finish = (): void => {
    const incident = describeIncident(current, isEnded, absences);
    if (incident !== undefined) incidents.push(incident);
    current = [];
    isEnded = false;
  };
  for (const event of events) {
    // The log of a node after the end, such as the inputs of the transition, belongs to the same incident.
    if (
      isEnded &&
      (event.kind !== 'input' || event.time - (current.at(-1)?.time ?? event.time) > LATE_INPUT_MS)
    )
      finish();
    current.push(event);
    if (event.kind === 'transition-end' && event.isComplete) isEnded = true;
  }
  finish();
  return incidents;
}

/** Inputs are logged after they have been written, which can be after a short transition. */
const LATE_INPUT_MS = 5000;

/** Nothing for a transition that did nothing. */
function describeIncident(
  events: readonly HistoryEvent[],
  isComplete: boolean,
  absences: readonly Absence[],
): Incident | undefined {
  const [first] = events;
  const last = events.at(-1);
  const actions = events.filter(event => event.kind === 'operation');
  const isCause = ({ kind }: HistoryEvent): boolean =>
    kind === 'membership' || kind === 'fencing' || kind === 'problem';
  const disturbances = [...actions.filter(isDisturbance), ...events.filter(isCause)];
  if (first === undefined || last === undefined || (actions.length === 0 && disturbances.length === 0))
    return undefined;
  const requests = events
    .filter(event => event.kind === 'cause')
    .map(({ text }) => text.replace('new transition requested: ', ''));
  const texts = disturbances
    .sort((left, right) => left.time - right.time)
    .map(({ node, text }) => `${text} (${node})`);
  const [begin, end] = [first.kind === 'operation' ? first.begin : first.time, last.time];
  return {
    begin,
    end,
    causes: [...new Set(texts.length > 0 ? texts : requests)],
    decisions: [],
    actions: actions.filter(event => !isDisturbance(event)),
    absences: absences.filter(({ from }) => from >= begin && from <= end),
    inputs: events.flatMap(event => (event.kind === 'input' ? nameOfInput(event) : [])),
    isComplete,
  };
}

/** A failure that the cluster has to repair, not one of its own actions. */
const isDisturbance = ({ ok, operation }: OperationEvent): boolean =>
  !ok && (operation === 'monitor' || operation === 'status');

const isArrival = ({ operation }: OperationEvent): boolean =>
  operation === 'start' || operation === 'migrate_from';

/** After a failed `migrate_to`, the resource may run on the source until its stop. */
const isLoss = ({ operation, ok }: OperationEvent): boolean =>
  operation === 'stop' || (!ok && operation !== 'migrate_to');

function findAbsences(events: readonly HistoryEvent[]): readonly Absence[] {
  const resources = new Set(events.flatMap(event => (event.kind === 'operation' ? event.resource : [])));
  return [...resources]
    .flatMap(resource =>
      findAbsencesOf(
        events.filter(event =>
          event.kind === 'operation' ? event.resource === resource : 'target' in event,
        ),
      ),
    )
    .sort((left, right) => left.from - right.from);
}

/** The nodes on which a resource was started before the logs begin. */
function listInitialNodes(events: readonly HistoryEvent[]): readonly string[] {
  const byNode = Map.groupBy(
    events.filter(event => event.kind === 'operation'),
    ({ node }) => node,
  );
  return [...byNode].flatMap(([node, [first]]) => (first?.ok && !isArrival(first) ? node : []));
}

/** One resource is away from a failure or the begin of a stop on its last node until the end of its next start, maybe in a later incident. */
function findAbsencesOf(events: readonly HistoryEvent[]): readonly Absence[] {
  const ended: Absence[] = [];
  const activeNodes = new Set(listInitialNodes(events));
  const migrationSources = new Set<string>();
  let open: Absence | undefined;
  for (const event of events) {
    // A lost node logs no stop.
    if ('target' in event) activeNodes.delete(event.target);
    if (event.kind !== 'operation') continue;
    const { resource, node, operation, ok, begin, time } = event;
    if (ok && isArrival(event)) {
      activeNodes.add(node);
      migrationSources.delete(node);
      if (open !== undefined) ended.push({ ...open, to: time });
      open = undefined;
    } else if (ok && operation === 'migrate_to') {
      activeNodes.delete(node);
      migrationSources.add(node);
    } else if (isLoss(event) && !migrationSources.has(node)) {
      activeNodes.delete(node);
      if (activeNodes.size === 0) open ??= { resource, from: ok ? begin : time };
    }
  }
  // The start may be in a log that is missing.
  return open === undefined ? ended : [...ended, { ...open, isUncertain: true }];
}
