import { lookUp } from '../../core/base/table.ts';
import { type Instant, instant } from '../../core/base/time.ts';

const TIME = /^(?:(\d{4})-(\d{1,2})-(\d{1,2}))?(?:[ T]?(\d{1,2}):(\d{2})(?::(\d{2}))?)?$/;

const MINUTES_BY_UNIT = { M: 1, H: 60, d: 1440, m: 30 * 1440, Y: 365 * 1440 };

/**
 * Parses `2026-12-17 13:05:00`, `2026-12-17` or `13:05` in local time. A time without a date is the last such time. As in
 * crmsh, `30M`, `12H` and `2d` are times before now.
 */
export function parseReportTime(text: string, now: Instant): Instant | undefined {
  const [, count, unit = ''] = /^-?(\d+)(\D)$/.exec(text) ?? [];
  const minutes = lookUp(MINUTES_BY_UNIT, unit);
  if (minutes !== undefined) return instant(now - Number(count) * minutes * 60_000);
  const match = TIME.exec(text.trim());
  if (match === null || text.trim() === '') return undefined;
  const [, year, month, day, hour = '0', minute = '0', second = '0'] = match;
  const time = new Date(now);
  if (year !== undefined) time.setFullYear(Number(year), Number(month) - 1, Number(day));
  time.setHours(Number(hour), Number(minute), Number(second), 0);
  if (year === undefined && time.getTime() > now) time.setDate(time.getDate() - 1);
  return instant(time.getTime());
}
