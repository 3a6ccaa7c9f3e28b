import { type Instant, instant } from '../core/base/time.ts';
import type { TimeZone, ZonedTime } from '../core/model/calendar.ts';

/**
 * Current time in milliseconds since 1970. The system clock is read once, when the process starts; after that, a
 * monotonic timer counts. So setting the host's clock neither delays monitors nor expires timeouts.
 */
export const now = (): Instant => instant(Math.floor(performance.timeOrigin + performance.now()));

/** The time zone of this process: that of the host, or the environment variable `TZ`. */
export const localTimeZone: TimeZone = time => -new Date(time).getTimezoneOffset();

export function localNow(): ZonedTime {
  const time = now();
  return { time, zoneOffset: localTimeZone(time) };
}

/** For the status of the cluster and the scheduler, which evaluate rules. */
export const hostTime = (): { readonly now: Instant; readonly timeZone: TimeZone } => ({
  now: now(),
  timeZone: localTimeZone,
});
