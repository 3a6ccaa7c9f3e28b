/**
 * Dates, times, durations and periods as Pacemaker reads and prints them. It accepts a part of ISO 8601, and some texts that
 * are not ISO 8601: a space before the time, single digits, and any text after the last part that it understands.
 */
import { type Instant, instant } from '../base/time.ts';
import {
  addCalendarDuration,
  type CalendarDuration,
  type CalendarTime,
  calendarDuration,
  dayNumber,
  daysInMonth,
  isLeap,
  MONTH_NAMES,
  mondayOfWeekOne,
  negateDuration,
  SECONDS_PER_DAY,
  secondsOf,
  toCalendarTime,
  type ZonedTime,
} from './calendar.ts';

const EPOCH: ZonedTime = { time: instant(0), zoneOffset: 0 };

/** Parses a date with an optional time. See `parseZonedTime`. */
export const parseDate = (text: string, now?: ZonedTime): Instant | undefined =>
  parseZonedTime(text, now)?.time;

/**
 * Parses a date, a date with a time, a time of today, or `epoch`. A time without a time zone is in that of `now`, a date
 * without a time begins at midnight UTC.
 */
export function parseZonedTime(text: string, now: ZonedTime = EPOCH): ZonedTime | undefined {
  const trimmed = text.trim();
  if (/^epoch(?:\s|$)/i.test(trimmed)) return EPOCH;
  const isTimeOnly = /^(?:T|\d\d:)/.test(trimmed);
  const [, datePart = '', , timeText = ''] = isTimeOnly
    ? ['', '', '', trimmed.replace(/^T/, '')]
    : (/^([^T\s]*)([T\s]\s*(.*))?$/s.exec(trimmed) ?? []);
  const day = isTimeOnly ? localDayOf(now) : parseDay(datePart);
  if (day === undefined) return undefined;
  if (timeText === '') return { time: instant(day * SECONDS_PER_DAY * 1000), zoneOffset: 0 };
  const time = parseTime(timeText);
  if (time === undefined) return undefined;
  const zoneOffset = time.zoneOffset ?? now.zoneOffset;
  return { time: instant((day * SECONDS_PER_DAY + time.seconds - zoneOffset * 60) * 1000), zoneOffset };
}

const localDayOf = ({ time, zoneOffset }: ZonedTime): number =>
  Math.floor((secondsOf(time) + zoneOffset * 60) / SECONDS_PER_DAY);

/** Pacemaker reads any leading number as a year, and so takes the lifetime `5` or the mistyped week `2006-W01` for a date. */
const isYear = (text: string): boolean => /^\d{4}$/.test(text) && Number(text) > 0;

/** Returns the number of days since 1970-01-01. */
function parseDay(text: string): number | undefined {
  const calendar = /^(\d{1,4})-(\d+)-(\d+)/.exec(text);
  if (calendar !== null) return parseMonthDay(calendar);
  const ordinal = /^(\d{1,4})-(\d+)/.exec(text);
  if (ordinal !== null) {
    const [year, day] = numbersIn(ordinal);
    const isValid = year > 0 && day >= 1 && day <= (isLeap(year) ? 366 : 365);
    return isValid ? dayNumber(year, 1, 1) + day - 1 : undefined;
  }
  const week = /^(\d{1,4})-W(\d+)-(\d+)/.exec(text);
  if (week !== null) {
    const [year, number, day] = numbersIn(week);
    const weeks = (mondayOfWeekOne(year + 1) - mondayOfWeekOne(year)) / 7;
    if (year === 0 || number < 1 || number > weeks || day < 1 || day > 7) return undefined;
    return mondayOfWeekOne(year) + (number - 1) * 7 + day - 1;
  }
  if (isYear(text)) return dayNumber(Number(text), 1, 1);
  const basic = /^(\d{4})(\d\d)(\d\d?)/.exec(text);
  return basic === null ? undefined : parseMonthDay(basic);
}

function parseMonthDay(match: RegExpExecArray): number | undefined {
  const [year, month, day] = numbersIn(match);
  const isValid = year > 0 && day >= 1 && day <= daysInMonth(year, month);
  return isValid ? dayNumber(year, month, day) : undefined;
}

const numbersIn = (match: RegExpExecArray): [number, number, number] => [
  Number(match[1]),
  Number(match[2]),
  Number(match[3] ?? 0),
];

const TIME = /^(\d\d?)(?::?(\d\d?)(?::?(\d\d?)(?:[.,]\d+)?)?)?/;
/** Directly after the time, the sign is required. */
const ZONE = /^(?:Z|(?:([+-])|\s+([+-])?)(\d\d?)(?::?(\d\d))?)/;

/** Returns the seconds since midnight. `zoneOffset` is absent if the text does not end with a time zone. */
function parseTime(text: string): { readonly seconds: number; readonly zoneOffset?: number } | undefined {
  const match = TIME.exec(text);
  if (match === null) return undefined;
  const seconds = secondsOfDay(match[1], match[2], match[3]);
  if (seconds === undefined) return undefined;
  const rest = text.slice(match[0].length);
  const zone = ZONE.exec(rest);
  // Pacemaker reads any other word as UTC.
  if (zone === null) return /^\s+\S/.test(rest) ? { seconds, zoneOffset: 0 } : { seconds };
  const offset = secondsOfDay(zone[3] ?? '0', zone[4], undefined);
  if (offset === undefined) return undefined;
  return { seconds, zoneOffset: ((zone[1] ?? zone[2]) === '-' ? -offset : offset) / 60 };
}

function secondsOfDay(hour = '0', minute = '0', second = '0'): number | undefined {
  const total = Number(hour) * 3600 + Number(minute) * 60 + Number(second);
  return Number(minute) > 59 || Number(second) > 59 || total > SECONDS_PER_DAY ? undefined : total;
}

const DATE_UNITS: Readonly<Record<string, keyof CalendarDuration>> = {
  Y: 'years',
  M: 'months',
  W: 'weeks',
  D: 'days',
  H: 'hours',
  S: 'seconds',
};
const TIME_UNITS: Readonly<Record<string, keyof CalendarDuration>> = { ...DATE_UNITS, M: 'minutes' };

const MAX_COUNT = 2 ** 31 - 1;

/**
 * Parses `P1Y2M3W4DT5H6M7S`. Each part is optional and can be negative; fractions are not supported. The `T` only changes
 * the meaning of `M`.
 */
export function parseCalendarDuration(text: string): CalendarDuration | undefined {
  const parts = /^P((?:T|[+-]?\d+[YMWDHS])+)(?:[\s/]|$)/.exec(text.trimStart())?.[1];
  if (parts === undefined) return undefined;
  const total: Record<keyof CalendarDuration, number> = { ...calendarDuration({}) };
  const startOfTime = parts.indexOf('T');
  for (const { index, 1: count, 2: unit = '' } of parts.matchAll(/([+-]?\d+)([A-Z])/g)) {
    const isTime = startOfTime >= 0 && index > startOfTime;
    const field = (isTime ? TIME_UNITS : DATE_UNITS)[unit] as keyof CalendarDuration;
    if (Math.abs(Number(count)) > MAX_COUNT) return undefined;
    total[field] += Number(count);
  }
  return total;
}

export interface Period {
  readonly start: ZonedTime;
  readonly end: ZonedTime;
}

/** Parses `START/END`, `START/DURATION`, `DURATION/END`, or `DURATION`, which starts now. */
export function parsePeriod(text: string, now: ZonedTime): Period | undefined {
  const [first = '', second] = text.split('/');
  if (second === undefined) {
    const duration = parseCalendarDuration(first);
    return duration && { start: now, end: addToZonedTime(now, duration) };
  }
  const duration = parseCalendarDuration(first.startsWith('P') ? first : second);
  const start = parseZonedTime(first, now);
  const end = parseZonedTime(second, now);
  if (start !== undefined && end !== undefined) return { start, end };
  if (duration === undefined) return undefined;
  if (start !== undefined) return { start, end: addToZonedTime(start, duration) };
  return end === undefined ? undefined : { start: addToZonedTime(end, negateDuration(duration)), end };
}

export const addToZonedTime = (start: ZonedTime, duration: CalendarDuration): ZonedTime => ({
  time: addCalendarDuration(start.time, duration, start.zoneOffset),
  zoneOffset: start.zoneOffset,
});

const padTwo = (count: number): string => String(count).padStart(2, '0');

const DAY_NAMES = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'] as const;

/** How a day is written: `2006-01-08`, `2006-008` or `2006-W01-7`. */
export type DayFormat = 'calendar' | 'ordinal' | 'week';

/** Formats an instant as `2006-01-01 00:30:00Z`. */
export const formatDate = (time: Instant): string => formatZonedTime({ time, zoneOffset: 0 });

/** Formats a time as `2006-01-01 00:30:00 +01:00`. */
export function formatZonedTime({ time, zoneOffset }: ZonedTime, dayFormat: DayFormat = 'calendar'): string {
  const local = toCalendarTime(time, zoneOffset);
  const timeOfDay = [local.hours, local.minutes, local.seconds].map(padTwo).join(':');
  const minutes = Math.abs(zoneOffset);
  const sign = zoneOffset < 0 ? '-' : '+';
  const zone = zoneOffset === 0 ? 'Z' : ` ${sign}${padTwo(Math.floor(minutes / 60))}:${padTwo(minutes % 60)}`;
  return `${formatDay(local, dayFormat)} ${timeOfDay}${zone}`;
}

function formatDay(day: CalendarTime, format: DayFormat): string {
  const pad = (count: number, width: number) => String(count).padStart(width, '0');
  switch (format) {
    case 'calendar':
      return `${pad(day.years, 4)}-${padTwo(day.months)}-${padTwo(day.monthdays)}`;
    case 'ordinal':
      return `${pad(day.years, 4)}-${pad(day.yeardays, 3)}`;
    case 'week':
      return `${pad(day.weekyears, 4)}-W${padTwo(day.weeks)}-${day.weekdays}`;
  }
}

/** Formats an instant like C's `ctime()`, `Sun Jan  1 00:30:00 2006`, in a time zone `zoneOffset` minutes east of UTC. */
export function formatTimestamp(time: Instant, zoneOffset = 0): string {
  const day = toCalendarTime(time, zoneOffset);
  const timeOfDay = [day.hours, day.minutes, day.seconds].map(padTwo).join(':');
  const names = `${DAY_NAMES[(day.weekdays - 1) as 0]} ${MONTH_NAMES[day.months - 1]}`;
  return `${names} ${String(day.monthdays).padStart(2)} ${timeOfDay} ${day.years}`;
}
