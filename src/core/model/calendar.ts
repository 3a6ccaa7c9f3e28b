/** The calendar: dates, weeks, and durations in calendar units. Precision: one second. */
import { type Duration, type Instant, instant, seconds } from '../base/time.ts';

export const SECONDS_PER_DAY = 86_400;

/** A duration in calendar units. The length of its months and years depends on the start date. Parts can be negative. */
export interface CalendarDuration {
  readonly years: number;
  readonly months: number;
  readonly weeks: number;
  readonly days: number;
  readonly hours: number;
  readonly minutes: number;
  readonly seconds: number;
}

/** Date and time of an instant. Weeks and weekdays follow ISO 8601: Monday is 1. */
export interface CalendarTime {
  readonly years: number;
  readonly months: number;
  readonly monthdays: number;
  readonly yeardays: number;
  readonly weekyears: number;
  readonly weeks: number;
  readonly weekdays: number;
  readonly hours: number;
  readonly minutes: number;
  readonly seconds: number;
}

/** Minutes east of UTC at a time. */
export type TimeZone = (time: Instant) => number;

export const UTC: TimeZone = () => 0;

/** An instant, and the time zone in which a person writes or reads it. */
export interface ZonedTime {
  readonly time: Instant;
  /** Minutes east of UTC. */
  readonly zoneOffset: number;
}

/** The largest time that JavaScript can represent, in seconds: the year 275760. */
const MAX_SECONDS = 8.64e12;

const instantOfSeconds = (count: number): Instant =>
  instant(Math.min(Math.max(count, -MAX_SECONDS), MAX_SECONDS) * 1000);
export const secondsOf = (time: Instant): number => Math.floor(time / 1000);

export const isLeap = (year: number): boolean => (year % 4 === 0 && year % 100 !== 0) || year % 400 === 0;
const MONTH_DAYS = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31] as const;

export const daysInMonth = (year: number, month: number): number =>
  month === 2 && isLeap(year) ? 29 : (MONTH_DAYS[month - 1] ?? 0);

/** Number of days from 1970-01-01 to the date. */
export const dayNumber = (year: number, month: number, day: number): number =>
  Math.round(Date.UTC(2000 + (year % 400), month - 1, day) / (SECONDS_PER_DAY * 1000)) +
  146_097 * ((year - (2000 + (year % 400))) / 400);

/** 1 for Monday to 7 for Sunday. Day 0, 1970-01-01, was a Thursday. */
const weekdayOf = (day: number): number => ((((day + 3) % 7) + 7) % 7) + 1;

/** Day number of the Monday of week 1, which is the week with January 4. */
export function mondayOfWeekOne(year: number): number {
  const januaryFourth = dayNumber(year, 1, 4);
  return januaryFourth - (weekdayOf(januaryFourth) - 1);
}

/** The time on a clock that shows `zoneOffset` minutes more than UTC. */
export function toCalendarTime(time: Instant, zoneOffset = 0): CalendarTime {
  const date = new Date((secondsOf(time) + zoneOffset * 60) * 1000);
  const years = date.getUTCFullYear();
  const months = date.getUTCMonth() + 1;
  const monthdays = date.getUTCDate();
  const today = dayNumber(years, months, monthdays);
  const weekyears =
    today < mondayOfWeekOne(years) ? years - 1 : today >= mondayOfWeekOne(years + 1) ? years + 1 : years;
  return {
    years,
    months,
    monthdays,
    yeardays: today - dayNumber(years, 1, 1) + 1,
    weekyears,
    weeks: Math.floor((today - mondayOfWeekOne(weekyears)) / 7) + 1,
    weekdays: weekdayOf(today),
    hours: date.getUTCHours(),
    minutes: date.getUTCMinutes(),
    seconds: date.getUTCSeconds(),
  };
}

const ZERO_DURATION: CalendarDuration = {
  years: 0,
  months: 0,
  weeks: 0,
  days: 0,
  hours: 0,
  minutes: 0,
  seconds: 0,
};

/** Creates a duration from some of its parts; the others are 0. */
export const calendarDuration = (parts: Partial<CalendarDuration>): CalendarDuration => ({
  ...ZERO_DURATION,
  ...parts,
});

/**
 * Adds years and months by the calendar of the time zone, then the other parts by their length. If the resulting month is
 * too short for the day, its last day is used.
 */
export function addCalendarDuration(start: Instant, duration: CalendarDuration, zoneOffset = 0): Instant {
  const { years, months, monthdays } = toCalendarTime(start, zoneOffset);
  const monthIndex = (years + duration.years) * 12 + (months - 1) + duration.months;
  const year = Math.floor(monthIndex / 12);
  const month = monthIndex - year * 12 + 1;
  const movedDays =
    dayNumber(year, month, Math.min(monthdays, daysInMonth(year, month))) -
    dayNumber(years, months, monthdays);
  return instantOfSeconds(
    secondsOf(start) +
      (movedDays + duration.weeks * 7 + duration.days) * SECONDS_PER_DAY +
      duration.hours * 3600 +
      duration.minutes * 60 +
      duration.seconds,
  );
}

/** The duration that leads back to the start. */
export const negateDuration = (duration: CalendarDuration): CalendarDuration => ({
  years: -duration.years,
  months: -duration.months,
  weeks: -duration.weeks,
  days: -duration.days,
  hours: -duration.hours,
  minutes: -duration.minutes,
  seconds: -duration.seconds,
});

/** Converts a calendar duration without a start date: a month has 30 days, a year 365. */
export const approximateDuration = (duration: CalendarDuration): Duration =>
  seconds(
    (duration.years * 365 + duration.months * 30 + duration.weeks * 7 + duration.days) * SECONDS_PER_DAY +
      duration.hours * 3600 +
      duration.minutes * 60 +
      duration.seconds,
  );

/** As in logs and in C's `ctime()`, whatever the host's language. */
export const MONTH_NAMES: readonly string[] = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');
