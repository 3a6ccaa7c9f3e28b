import type { ReactNode } from 'react';
import { live } from '../data/live.ts';

export const count = (number: number, noun: string): string => `${number} ${noun}${number === 1 ? '' : 's'}`;

export const DAY_MS = 86_400_000;
const CLOCK = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium', hourCycle: 'h23' });
const DAY = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'short', hourCycle: 'h23' });

/** Local time, with the date if it is a day away. The tooltip has UTC. */
export function Time({ value }: { readonly value: number | string }): ReactNode {
  const date = new Date(value);
  const format = Math.abs(live.get().time - date.getTime()) < DAY_MS ? CLOCK : DAY;
  return (
    <time dateTime={date.toISOString()} title={date.toISOString()}>
      {format.format(date)}
    </time>
  );
}

export const toPercent = (share: number): string => `${100 * share}%`;
