import { type Duration, type Instant, instant, milliseconds } from '../core/base/time.ts';
import type { TimeZone, ZonedTime } from '../core/model/calendar.ts';

/**
 * The monotonic clock, for timers and timeouts: setting the host's clock neither delays monitors nor expires timeouts. It
 * starts at the host's time when the process starts.
 */
export const now = (): Instant => instant(Math.floor(performance.timeOrigin + performance.now()));

/** The host's clock, for rules, records and logs. */
export const systemTime = (): Instant => instant(Date.now());

/** A smaller difference between the clocks is no step. A time service that slews changes the speed of both. */
const MIN_STEP_MS = 100;

/** Returns a function that measures how far the host's clock is ahead of `now`. Its result changes only at a step. */
export function createClockOffsetMeter(clocks = { now, systemTime }): () => Duration {
  let offset = 0;
  return () => {
    const [before, time, after] = [clocks.now(), clocks.systemTime(), clocks.now()];
    // The process can be interrupted between the readings.
    if (after - before < MIN_STEP_MS / 2 && Math.abs(time - after - offset) >= MIN_STEP_MS)
      offset = time - after;
    return milliseconds(offset);
  };
}

/** The time zone of this process: that of the host, or the environment variable `TZ`. */
export const localTimeZone: TimeZone = time => -new Date(time).getTimezoneOffset();

export function localNow(): ZonedTime {
  const time = systemTime();
  return { time, zoneOffset: localTimeZone(time) };
}

/** The time and the time zone for the status of the cluster and the scheduler, which evaluate rules. */
export const hostTime = (): { readonly now: Instant; readonly timeZone: TimeZone } => ({
  now: systemTime(),
  timeZone: localTimeZone,
});
