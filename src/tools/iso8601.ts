import { type CalendarDuration, secondsOf, type ZonedTime } from '../core/model/calendar.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import {
  addToZonedTime,
  formatZonedTime,
  parseCalendarDuration,
  parsePeriod,
  parseZonedTime,
} from '../core/model/iso8601.ts';
import { element } from '../core/xml/element.ts';
import { localNow } from '../system/clock.ts';
import { defineCommand, type OptionValues } from './shared/command-line.ts';
import { COMMON_OPTIONS, main, OUTPUT_GROUP, type Report, type Tool, ToolError } from './shared/tool.ts';

const definition = defineCommand({
  name: 'iso8601',
  summary: 'iso8601 - show how the cluster reads dates, periods and durations',
  groups: {
    ...OUTPUT_GROUP,
    commands: { title: 'Commands', helpTopic: 'command options' },
    modifiers: { title: 'Output modifiers', helpTopic: 'output modifiers' },
  },
  options: {
    ...COMMON_OPTIONS,
    now: { short: 'n', takes: 'nothing', group: 'commands', help: 'Show the current date and time' },
    date: {
      short: 'd',
      takes: 'value',
      group: 'commands',
      help: "Show a date, such as '2024-06-01 12:00 +02:00', 2024-153 or 2024-W22-6",
    },
    period: {
      short: 'p',
      takes: 'value',
      group: 'commands',
      help: 'Show the start and the end of a period, such as 2024-06-01/P1M',
    },
    duration: {
      short: 'D',
      takes: 'value',
      group: 'commands',
      help: 'Show a duration, such as P1M or PT90M; with --date or --now, also its end',
    },
    expected: {
      short: 'E',
      takes: 'value',
      valueName: 'TEXT',
      group: 'commands',
      help: 'Exit with status 1 if the resulting date is not TEXT; with --date or --now',
    },
    seconds: {
      short: 's',
      takes: 'nothing',
      group: 'modifiers',
      help: 'Show dates as seconds since the beginning of the year 0',
    },
    epoch: { short: 'S', takes: 'nothing', group: 'modifiers', help: 'Show dates as seconds since 1970' },
    local: {
      short: 'L',
      takes: 'nothing',
      group: 'modifiers',
      help: 'Show dates in their own time zone instead of UTC',
    },
    ordinal: {
      short: 'O',
      takes: 'nothing',
      group: 'modifiers',
      help: 'Show dates with the day of the year: 2024-153',
    },
    week: {
      short: 'W',
      takes: 'nothing',
      group: 'modifiers',
      help: 'Show dates with the week and the day of the week: 2024-W22-6',
    },
  },
});

type Values = OptionValues<typeof definition.options>;

export const tool: Tool<typeof definition.options> = {
  definition,
  perform: ({ values }, report): ExitCode => {
    const format = createFormatter(values);
    const formatResult = (time: ZonedTime): string => format(values.local ? time : inUtc(time));
    const isNow = values.date === undefined ? values.now : values.date.toLowerCase() === 'now';
    const date = isNow
      ? localNow()
      : parse(values.date, text => parseZonedTime(text, localNow()), 'date/time');
    if (date !== undefined) {
      const label = isNow ? 'Current date/time' : 'Date';
      print(report, { label, name: 'date', text: formatResult(date) });
    }
    const duration = parse(values.duration, parseCalendarDuration, 'duration');
    if (duration !== undefined)
      print(report, { label: 'Duration', name: 'duration', text: formatCalendarDuration(duration) });
    const period = parse(values.period, text => parsePeriod(text, localNow()), 'interval');
    if (period !== undefined) {
      const [start, end] = [formatResult(period.start), formatResult(period.end)];
      report.line(`Period: ${start} to ${end}`);
      report.xml(element('period', {}, [element('start', {}, [], start), element('end', {}, [], end)]));
    }
    if (date === undefined) return 'ok';
    const end = duration === undefined ? undefined : addToZonedTime(date, duration);
    // Pacemaker shows the end of a duration in the time zone of its start, even without --local.
    if (end !== undefined)
      print(report, { label: 'Duration ends at', name: 'duration_ends', text: format(end) });
    const isExpected = values.expected === undefined || values.expected === formatResult(end ?? date);
    return isExpected ? 'ok' : 'error';
  },
};

function print(
  report: Report,
  { label, name, text }: { readonly label: string; readonly name: string; readonly text: string },
): void {
  report.line(`${label}: ${text}`);
  report.xml(element(name, {}, [], text));
}

function parse<Value>(
  text: string | undefined,
  parser: (text: string) => Value | undefined,
  kind: string,
): Value | undefined {
  if (text === undefined) return undefined;
  const value = parser(text);
  if (value === undefined) throw new ToolError('invalid-parameter', `Invalid ${kind} specified: ${text}`);
  return value;
}

const inUtc = ({ time }: ZonedTime): ZonedTime => ({ time, zoneOffset: 0 });

/** Seconds from 0001-01-01 to 1970-01-01. */
const SECONDS_BEFORE_1970 = 62_135_596_800;

function createFormatter(values: Values): (time: ZonedTime) => string {
  if (values.seconds) return ({ time }) => String(secondsOf(time) + SECONDS_BEFORE_1970);
  if (values.epoch) return ({ time }) => String(secondsOf(time));
  const dayFormat = values.week ? 'week' : values.ordinal ? 'ordinal' : 'calendar';
  return time => formatZonedTime(time, dayFormat);
}

/** Formats a duration like Pacemaker: `   1 year  2 months  3 days 5400 seconds (1 hour 30 minutes)`. */
function formatCalendarDuration(duration: CalendarDuration): string {
  const seconds = duration.hours * 3600 + duration.minutes * 60 + duration.seconds;
  const calendarParts = [
    formatPart(duration.years, 'year', 4),
    formatPart(duration.months, 'month', 2),
    formatPart(duration.weeks * 7 + duration.days, 'day', 2),
  ].join('');
  if (seconds === 0 && calendarParts !== '') return calendarParts;
  return `${calendarParts}${formatCount(seconds, 'second')}${Math.abs(seconds) < 60 ? '' : formatClock(seconds)}`;
}

const formatPart = (count: number, unit: string, width: number): string =>
  count === 0 ? '' : `${String(count).padStart(width)} ${unit}${count === 1 ? '' : 's'} `;

const formatCount = (count: number, unit: string): string => `${count} ${unit}${count === 1 ? '' : 's'}`;

function formatClock(signedSeconds: number): string {
  const seconds = Math.abs(signedSeconds);
  const parts: readonly (readonly [number, string])[] = [
    [Math.floor(seconds / 3600), 'hour'],
    [Math.floor(seconds / 60) % 60, 'minute'],
    [seconds % 60, 'second'],
  ];
  const words = parts.filter(([count]) => count > 0).map(([count, unit]) => formatCount(count, unit));
  return ` (${words.join(' ')})`;
}

if (import.meta.main) void main(tool);
