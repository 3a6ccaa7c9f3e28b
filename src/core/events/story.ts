/** An incident in words: what happened, what the cluster did, and how long each service was away. */
import type { Instant } from '../base/time.ts';
import type { Absence } from './absences.ts';
import type { ClusterEvent } from './event.ts';
import { isCause, isScore, type RecordedIncident } from './incidents.ts';
import { describeEvent, formatPrecision } from './sentences.ts';
import { isStopUnproven } from './trouble.ts';

/** Something that the cluster has done or observed. Only an operation of a resource has the optional fields. */
export interface Step {
  readonly time: Instant;
  readonly node: string;
  readonly text: string;
  readonly resource?: string;
  readonly operation?: string;
  readonly ok?: boolean;
}

export interface Incident {
  readonly begin: Instant;
  readonly end: Instant;
  readonly causes: readonly string[];
  readonly decisions: readonly string[];
  readonly actions: readonly Step[];
  readonly absences: readonly Absence[];
  readonly unstable?: readonly string[];
  /** The scheduler inputs of the transitions: `NODE/FILE`. */
  readonly inputs: readonly string[];
  readonly isComplete: boolean;
}

export const findNode = (event: ClusterEvent): string => ('node' in event ? event.node : event.author);

const isNodeRequest = (event: ClusterEvent): boolean =>
  event.kind === 'attribute' &&
  event.value !== undefined &&
  /^(?:shutdown|standby|maintenance)$/.test(event.name);

export function describeIncident({ events, absences, ...times }: RecordedIncident): Incident {
  const firstAction = events.findIndex(({ kind }) => kind === 'decision' || kind === 'fencing');
  // The return of a node, and the expiry of a failure, are consequences.
  const isLater = (event: ClusterEvent, i: number): boolean =>
    firstAction >= 0 &&
    i > firstAction &&
    !isNodeRequest(event) &&
    /^(?:joined|quorum|attribute)$/.test(event.kind);
  const hasCause = events.some(isCause);
  const isListedCause = (event: ClusterEvent, i: number): boolean =>
    hasCause ? isCause(event) && !isLater(event, i) : isScore(event) && i < firstAction;
  const others = events.filter(
    (event, i) =>
      !isListedCause(event, i) && !isScore(event) && !/^(?:decision|settled|configuration)$/.test(event.kind),
  );
  return {
    ...times,
    causes: events.filter(isListedCause).flatMap(event => describeEvent(event)),
    decisions: events.flatMap(event => (event.kind === 'decision' ? describeEvent(event) : [])),
    actions: others.flatMap(describeSteps),
    absences: absences.map(absence =>
      absence.to === undefined && isStopUnproven({ events }, absence)
        ? { ...absence, isUncertain: true }
        : absence,
    ),
    inputs: events.flatMap(event => (event.kind === 'input' ? `${event.author}/${event.file}` : [])),
  };
}

function describeSteps(event: ClusterEvent): readonly Step[] {
  const operation = event.kind === 'result' && {
    resource: event.resource,
    operation: event.operation,
    ok: event.outcome !== 'failed',
  };
  return describeEvent(event).map(text => ({ time: event.time, node: findNode(event), text, ...operation }));
}

type FormatTime = (time: Instant) => string;

const formatLength = (from: Instant, to: Instant): string => `${((to - from) / 1000).toFixed(1)} s`;

function formatAbsence(
  { resource, from, to, isUncertain, hasUnknownBegin, isMigration, precision }: Absence,
  formatClock: FormatTime,
): string {
  if (to === undefined) return `${resource}: ${isUncertain ? 'possibly ' : ''}since ${formatClock(from)}`;
  if (hasUnknownBegin) return `${resource}: since an unknown time, until ${formatClock(to)}`;
  return `${resource}: ${formatLength(from, to)}, ${isMigration ? 'live migration' : `until ${formatClock(to)}`}${formatPrecision(precision)}`;
}

const MAX_CAUSES = 5;

export const formatSection = (title: string, lines: readonly string[]): readonly string[] =>
  lines.map((line, index) => `  ${(index === 0 ? title : '').padEnd(8)} ${line}\n`);

/** Lines with a title each: `away      web: 4.2 s, until 12:33:25`. `formatTime` gives `Thu Dec 17 13:05:00 2026`. */
export function formatIncident(incident: Incident, formatTime: FormatTime): string {
  const formatClock = (time: Instant): string => formatTime(time).slice(11, 19);
  const { begin, end, causes, decisions, actions, absences, inputs, isComplete } = incident;
  const hiddenCount = causes.length - MAX_CAUSES;
  return [
    `${formatTime(begin).slice(0, 19)}, ${formatLength(begin, end)}${isComplete ? '' : ', not complete'}\n`,
    ...formatSection('what', [
      ...causes.slice(0, MAX_CAUSES),
      ...(hiddenCount > 0 ? [`and ${hiddenCount} more events; "history events" shows all`] : []),
    ]),
    ...formatSection('decided', decisions),
    ...formatSection(
      'done',
      actions.map(({ time, node, text }) => `${formatClock(time)} ${node}: ${text}`),
    ),
    ...formatSection(
      'away',
      absences.map(absence => formatAbsence(absence, formatClock)),
    ),
    ...formatSection(
      'now',
      (incident.unstable ?? [])
        .filter(id => !absences.some(({ resource, to }) => resource === id && to === undefined))
        .map(id => `${id} is unstable: it has not run long enough since its last failure`),
    ),
    ...formatSection(
      'why',
      inputs.map(name => `history transition ${name}`),
    ),
  ].join('');
}
