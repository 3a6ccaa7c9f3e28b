import type { Instant } from '../../core/base/time.ts';
import { formatIncident as formatWithTimes, type Incident } from '../../core/events/story.ts';
import { formatLocalTime } from './local-time.ts';

export const formatIncident = (incident: Incident): string => formatWithTimes(incident, formatLocalTime);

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
