/** Finds dates, ranges and durations that the scheduler cannot read, or reads only in part. The schema accepts any text there. */
import { lookUp } from '../../base/table.ts';
import { isMisreadDuration, parseDuration, parseInterval } from '../../model/interval.ts';
import { parseDate } from '../../model/iso8601.ts';
import { attributePairs, idOf, walk, type XmlElement } from '../../xml/element.ts';

/** Returns a message for each such attribute of the element itself. */
export function findUnreadableValues(element: XmlElement): readonly string[] {
  const check = lookUp(CHECKS, element.name);
  if (check === undefined) return [];
  return [...attributePairs(element)].flatMap(([name, value]) => {
    const problem = name === 'id' ? undefined : check(name, value);
    return problem === undefined ? [] : [`${name}="${value}" ${problem}`];
  });
}

/** The same for a whole configuration, each message with its element. */
export const listUnreadableValues = (configuration: XmlElement): readonly string[] =>
  [...walk(configuration)].flatMap(element =>
    findUnreadableValues(element).map(problem => `${element.name} ${idOf(element)}: ${problem}`),
  );

type Check = (name: string, value: string) => string | undefined;

const checkDate = (value: string): string | undefined =>
  parseDate(value) === undefined
    ? 'is not a date; write it as 2026-12-24 or "2026-12-24 18:00:00"'
    : undefined;

/** The scheduler stops reading after the first number and its unit, so `1h30m` and `1.5h` are one hour. */
export function checkDuration(value: string): string | undefined {
  return !isMisreadDuration(value) && (parseInterval(value) ?? parseDuration(value)) !== undefined
    ? undefined
    : 'is not a duration; write one whole number and a unit, such as 90s, 5min or 2h';
}

function checkOperation(name: string, value: string): string | undefined {
  if (name === 'interval-origin') return checkDate(value);
  if (name !== 'interval' && name !== 'timeout' && name !== 'start-delay') return undefined;
  return checkDuration(value) ?? (value.trimStart().startsWith('-') ? 'is negative' : undefined);
}

const RANGES: Readonly<Record<string, readonly [lowest: number, highest: number]>> = {
  seconds: [0, 59],
  minutes: [0, 59],
  hours: [0, 23],
  monthdays: [1, 31],
  weekdays: [1, 7],
  yeardays: [1, 366],
  yearsdays: [1, 366],
  weeks: [1, 53],
  months: [1, 12],
  years: [1970, 9999],
  weekyears: [1970, 9999],
};

function checkRange(name: string, value: string): string | undefined {
  const limits = lookUp(RANGES, name);
  if (limits === undefined) return 'has no effect in a date specification';
  const [lowest, highest] = limits;
  const [, low = '', separator, high = ''] = /^(\d*)(-?)(\d*)$/.exec(value) ?? [];
  const first = Math.max(lowest, Number(low));
  const last = Math.min(highest, Number((separator === '' ? low : high) || highest));
  if (low + high !== '' && first <= last) return undefined;
  const example = name === 'weekdays' ? '1 (Monday) to 7 (Sunday)' : `${lowest} to ${highest}`;
  return `never matches; write a number or a rising range of numbers from ${example}`;
}

function checkPeriod(name: string, value: string): string | undefined {
  if (!['years', 'months', 'weeks', 'days', 'hours', 'minutes', 'seconds'].includes(name))
    return 'has no effect in a duration';
  return /^\s*[+-]?\d+\s*$/.test(value) ? undefined : 'is not a whole number';
}

const CHECKS: Readonly<Record<string, Check>> = {
  op: checkOperation,
  op_expression: checkOperation,
  date_expression: (name, value) => (name === 'start' || name === 'end' ? checkDate(value) : undefined),
  date_spec: checkRange,
  duration: checkPeriod,
};
