/** Durations as text. The forms differ in their precision; scripts read each of them. */
import type { Duration } from './time.ts';

const LARGE_UNITS: readonly (readonly [unit: string, milliseconds: number])[] = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
];

/** Formats a duration as `1h30m`, `60s`, `20.003s` or `500ms`. Exactly one minute, hour or day uses the next unit. */
export function formatDuration(duration: Duration): string {
  let remaining: number = duration;
  let text = '';
  for (const [unit, size] of LARGE_UNITS) {
    if (remaining <= size) continue;
    text += `${Math.floor(remaining / size)}${unit}`;
    remaining %= size;
  }
  if (remaining === 0) return text === '' ? '0s' : text;
  if (remaining < 1000) return `${text}${remaining}ms`;
  const fraction = remaining % 1000;
  const digits = fraction === 0 ? '' : `.${String(fraction).padStart(3, '0')}`;
  return `${text}${Math.floor(remaining / 1000)}${digits}s`;
}

/** A measured time: `40 ms`, `7.5 s`, `3 min 12 s`, `2 h 5 min`. */
export function formatElapsed(milliseconds: number): string {
  const seconds = Math.round(milliseconds / 1000);
  if (milliseconds < 95) return `${Math.round(milliseconds)} ms`;
  if (seconds < 120) return `${(milliseconds / 1000).toFixed(1).replace(/(?<=\d\d)\.0$/, '')} s`;
  const minutes = Math.floor(seconds / 60);
  return minutes < 120
    ? `${minutes} min ${seconds % 60} s`
    : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** An estimate: `0.4 s`, `13 s`, `5 min`. */
export function formatSpan(milliseconds: number): string {
  if (milliseconds < 95) return `${Math.round(milliseconds)} ms`;
  if (milliseconds < 9950) return `${(milliseconds / 1000).toFixed(1)} s`;
  return milliseconds < 180_000
    ? `${Math.round(milliseconds / 1000)} s`
    : `${Math.round(milliseconds / 60_000)} min`;
}

/** A setting, without rounding: `0.25 s`, `300 s`. */
/** Milliseconds as seconds with their unit: `10 s`. */
export const formatSeconds = (milliseconds: number): string => `${milliseconds / 1000} s`;
