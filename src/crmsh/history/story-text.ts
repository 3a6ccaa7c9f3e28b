import type { Instant } from '../../core/base/time.ts';
import type { Absence } from '../../core/events/absences.ts';
import { formatPrecision } from '../../core/events/sentences.ts';
import { formatLocalTime } from './local-time.ts';
import type { Incident } from './story.ts';

const formatDay = (time: Instant): string => formatLocalTime(time).slice(0, 19);
const formatClock = (time: Instant): string => formatLocalTime(time).slice(11, 19);
const formatLength = (from: Instant, to: Instant): string => `${((to - from) / 1000).toFixed(1)} s`;

function formatAbsence({
  resource,
  from,
  to,
  isUncertain,
  hasUnknownBegin,
  isMigration,
  precision,
}: Absence): string {
  if (to === undefined) return `${resource}: ${isUncertain ? 'possibly ' : ''}since ${formatClock(from)}`;
  if (hasUnknownBegin) return `${resource}: since an unknown time, until ${formatClock(to)}`;
  return `${resource}: ${formatLength(from, to)}, ${isMigration ? 'live migration' : `until ${formatClock(to)}`}${formatPrecision(precision)}`;
}

const MAX_CAUSES = 5;

/** Lines with a title each: `away      web: 4.2 s, until 12:33:25`. */
export function formatIncident(incident: Incident): string {
  const { begin, end, causes, decisions, actions, absences, inputs, isComplete } = incident;
  const hiddenCount = causes.length - MAX_CAUSES;
  const section = (title: string, lines: readonly string[]): readonly string[] =>
    lines.map((line, index) => `  ${(index === 0 ? title : '').padEnd(8)} ${line}\n`);
  return [
    `${formatDay(begin)}, ${formatLength(begin, end)}${isComplete ? '' : ', not complete'}\n`,
    ...section('what', [
      ...causes.slice(0, MAX_CAUSES),
      ...(hiddenCount > 0 ? [`and ${hiddenCount} more events; "history events" shows all`] : []),
    ]),
    ...section('decided', decisions),
    ...section(
      'done',
      actions.map(({ time, node, text }) => `${formatClock(time)} ${node}: ${text}`),
    ),
    ...section('away', absences.map(formatAbsence)),
    ...section(
      'why',
      inputs.map(name => `history transition ${name}`),
    ),
  ].join('');
}

/** The incidents for programs. Times are in ISO 8601. */
export function toJson(incidents: readonly Incident[]): string {
  const formatTime = (time: Instant | undefined) =>
    time === undefined ? null : new Date(time).toISOString();
  const data = incidents.map(({ begin, end, causes, decisions, actions, absences, inputs, isComplete }) => ({
    begin: formatTime(begin),
    end: formatTime(end),
    complete: isComplete,
    causes,
    decisions,
    others: actions.flatMap(({ time, node, resource, text }) =>
      resource === undefined ? { time: formatTime(time), node, text } : [],
    ),
    actions: actions
      .filter(({ resource }) => resource !== undefined)
      .map(({ time, node, resource, operation, ok, text }) => ({
        time: formatTime(time),
        node,
        resource,
        operation,
        ok,
        text,
      })),
    absences: absences.map(
      ({ resource, from, to, isUncertain = false, hasUnknownBegin = false, precision }) => ({
        resource,
        uncertain: isUncertain || hasUnknownBegin,
        from: formatTime(from),
        to: formatTime(to),
        seconds: to === undefined || hasUnknownBegin ? null : (to - from) / 1000,
        precision: precision ?? null,
      }),
    ),
    inputs,
  }));
  return `${JSON.stringify(data, null, 2)}\n`;
}
