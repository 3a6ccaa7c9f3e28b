import type { ReactNode } from 'react';
import { live } from '../data/live.ts';

export const count = (number: number, noun: string): string => `${number} ${noun}${number === 1 ? '' : 's'}`;

export const DAY_MS = 86_400_000;
const CLOCK = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium', hourCycle: 'h23' });
const DAY = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'short', hourCycle: 'h23' });

interface TimeProps {
  readonly value: number | string;
}

/** The tooltip has UTC. */
const showTime = (date: Date, format: Intl.DateTimeFormat): ReactNode => (
  <time dateTime={date.toISOString()} title={date.toISOString()}>
    {format.format(date)}
  </time>
);

/** Local time, with the date if it is a day away. */
export function Time({ value }: TimeProps): ReactNode {
  const date = new Date(value);
  return showTime(date, Math.abs(live.get().time - date.getTime()) < DAY_MS ? CLOCK : DAY);
}

/** Local time, for a sentence that is plain text. */
export const formatClock = (time: number): string => CLOCK.format(time);

export const DayAndTime = ({ value }: TimeProps): ReactNode => showTime(new Date(value), DAY);

export const toPercent = (share: number): string => `${100 * share}%`;
