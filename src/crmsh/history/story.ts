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
  const absences = findAbsences(events.filter(event => event.kind === 'operation'));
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

/** A resource is away from its failure or the begin of its stop until the end of its next start, maybe in a later incident. */
function findAbsences(actions: readonly OperationEvent[]): readonly Absence[] {
  const ended: Absence[] = [];
  const open = new Map<string, Absence>();
  for (const { resource: instance, operation, ok, begin, time } of actions) {
    const resource = instance.replace(/:\d+$/, '');
    const absence = open.get(resource);
    const isLoss = operation === 'stop' || operation === 'migrate_to' || !ok;
    if (isLoss && absence === undefined) open.set(resource, { resource, from: ok ? begin : time });
    else if (absence !== undefined && ok && /^(start|migrate_from)$/.test(operation)) {
      ended.push({ ...absence, to: time });
      open.delete(resource);
    }
  }
  return [...ended, ...open.values()].sort((left, right) => left.from - right.from);
}
