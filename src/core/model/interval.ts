/** Durations in the syntax of the configuration: `10`, `10s`, `1 min`, `500ms`, `PT5M`. */
import { parseDigits } from '../base/integer.ts';
import { type Duration, milliseconds } from '../base/time.ts';
import { approximateDuration } from './calendar.ts';
import { parseCalendarDuration } from './iso8601.ts';

const UNITS: readonly (readonly [unit: string, milliseconds: number])[] = [
  ['msec', 1],
  ['ms', 1],
  ['usec', 0.001],
  ['us', 0.001],
  ['sec', 1000],
  ['s', 1000],
  ['min', 60_000],
  ['m', 60_000],
  ['hr', 3_600_000],
  ['h', 3_600_000],
];

/**
 * Parses a number with an optional unit (default: seconds). Longer unit names are accepted (`5 seconds`). The result
 * can be negative; `undefined` for any other text.
 */
export function parseDuration(text: string): Duration | undefined {
  const seconds = parseDigits(text.endsWith('s') ? text.slice(0, -1) : text);
  if (seconds !== undefined) return milliseconds(seconds * 1000);
  const match = /^\s*([+-]?\d+)\s*([a-z]*)/i.exec(text);
  if (match === null) return undefined;
  const unit = (match[2] ?? '').toLowerCase();
  const scale = unit === '' ? 1000 : UNITS.find(([name]) => unit.startsWith(name))?.[1];
  if (scale === undefined) return undefined;

  // Enough digits give Infinity, which JSON cannot carry.
  const value = Math.trunc(Number(match[1]) * scale);
  return milliseconds(Math.max(-Number.MAX_SAFE_INTEGER, Math.min(value, Number.MAX_SAFE_INTEGER)));
}

/** Parses an interval or timeout: a number with an optional unit, or an ISO 8601 duration. It cannot be negative. */
export function parseInterval(text: string): Duration | undefined {
  const calendarDuration = text.trimStart().startsWith('P') ? parseCalendarDuration(text) : undefined;
  const duration =
    calendarDuration === undefined ? parseDuration(text) : approximateDuration(calendarDuration);
  return duration === undefined || duration < 0 ? undefined : duration;
}

/** Limit in milliseconds, as in Pacemaker. */
const MAX_INTERVAL = 0xffff_ffff;

/** Returns 0 for a missing or invalid interval. */
export function parseIntervalOrZero(text: string | undefined): Duration {
  const interval = text === undefined ? undefined : parseInterval(text);
  return milliseconds(interval === undefined ? 0 : Math.min(interval, MAX_INTERVAL));
}

/** `parseDuration` reads only the beginning of a text, as Pacemaker does: `1.5min` as one second, and `500 milliseconds` as minutes. */
export function isMisreadDuration(text: string): boolean {
  if (/^\s*P/i.test(text)) return false;

  const unit = /^\s*[+-]?\d+\s*([a-z]*)\s*$/i.exec(text)?.[1];
  return unit === undefined || /^m(?!s|in|$)/i.test(unit);
}

export const MAX_TIMEOUT = 0x7fff_ffff;
export const DEFAULT_TIMEOUT = milliseconds(20_000);
/** More than the 90 s that systemd gives a unit, and as much as the agents of databases advise: see `health/untyped-stops.ts`. */
export const UNTYPED_STOP_TIMEOUT = milliseconds(120_000);

/** A missing or invalid timeout is the default one. */
export const parseOperationTimeout = (text: string | undefined): Duration =>
  parseValidTimeout(text) ?? DEFAULT_TIMEOUT;

export function parseValidTimeout(text: string | undefined): Duration | undefined {
  const value = parseDuration(text ?? '');
  return value === undefined || value <= 0 ? undefined : milliseconds(Math.min(value, MAX_TIMEOUT));
}
