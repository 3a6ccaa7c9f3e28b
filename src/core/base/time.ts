import type { Brand } from './brand.ts';

/** Milliseconds since 1970-01-01T00:00:00Z. */
export type Instant = Brand<number, 'Instant'>;
/** A length of time in milliseconds. */
export type Duration = Brand<number, 'Duration'>;

export const instant = (milliseconds: number): Instant => milliseconds as Instant;
export const milliseconds = (count: number): Duration => count as Duration;
export const seconds = (count: number): Duration => (count * 1000) as Duration;

export const addDuration = (start: Instant, duration: Duration): Instant => (start + duration) as Instant;
export const durationBetween = (start: Instant, end: Instant): Duration => (end - start) as Duration;

/** Returns the earliest deadline; undefined ones are ignored. */
export function earliest(...deadlines: readonly (Instant | undefined)[]): Instant | undefined {
  let result: Instant | undefined;
  for (const deadline of deadlines) {
    if (deadline !== undefined && (result === undefined || deadline < result)) result = deadline;
  }
  return result;
}

/** The time of a machine's step. */
export interface StepTime {
  readonly now: Instant;
  /** Further results can have arrived, as after a pause of the process. A tick without this mark follows them. */
  readonly isReading?: boolean;
}

/** Whether the wait for a result has failed. */
export const hasTimedOut = ({ now, isReading }: StepTime, deadline: Instant): boolean =>
  deadline <= now && isReading !== true;
