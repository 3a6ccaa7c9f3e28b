import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { instant } from '../base/time.ts';
import { addCalendarDuration, approximateDuration, toCalendarTime } from './calendar.ts';
import {
  formatDate,
  formatTimestamp,
  formatZonedTime,
  parseCalendarDuration,
  parseDate,
  parsePeriod,
  parseZonedTime,
} from './iso8601.ts';

const NOW = { time: instant(Date.UTC(2026, 10, 24, 23, 30)), zoneOffset: 0 };

const DATES: readonly (readonly [string, string | undefined])[] = [
  ['2006-01-01 00:30:00 +01:00', '2005-12-31 23:30:00Z'],
  ['2006-01-01 00:30:00+01:00', '2005-12-31 23:30:00Z'],
  ['2006-01-01 00:30:00 -0130', '2006-01-01 02:00:00Z'],
  ['2006-01-01T00:30:00Z', '2006-01-01 00:30:00Z'],
  ['20060101T003000Z', '2006-01-01 00:30:00Z'],
  ['2006-W01-7 00Z', '2006-01-08 00:00:00Z'],
  ['2006-W01-7', '2006-01-08 00:00:00Z'],
  ['2009-W53-7 00:00:00Z', '2010-01-03 00:00:00Z'],
  ['2010-W53-1', undefined],
  ['2006-W01', undefined],
  ['2005-040', '2005-02-09 00:00:00Z'],
  ['2005-040 13:45Z', '2005-02-09 13:45:00Z'],
  ['2019-03', '2019-01-03 00:00:00Z'],
  ['2005-366', undefined],
  ['2004-366', '2004-12-31 00:00:00Z'],
  ['2005-04-31', undefined],
  ['2019', '2019-01-01 00:00:00Z'],
  ['2019 10:00 +01:00', '2019-01-01 09:00:00Z'],
  ['0000', undefined],
  ['5', undefined],
  ['24:00:00', '2026-11-25 00:00:00Z'],
  ['12:30Z', '2026-11-24 12:30:00Z'],
  ['T12:30', '2026-11-24 12:30:00Z'],
  ['2009-01-31 24:00:00Z', '2009-02-01 00:00:00Z'],
  ['2019-01-01 00:00:60Z', undefined],
  ['2020-13-01', undefined],
  ['2005-4-3', '2005-04-03 00:00:00Z'],
  ['2005-W00-1', undefined],
  ['0000-01-01', undefined],
  ['10000-01-01', undefined],
  ['20050403', '2005-04-03 00:00:00Z'],
  ['2005-04-03 1330', '2005-04-03 13:30:00Z'],
  ['2005-04-03 1:2:3.5', '2005-04-03 01:02:03Z'],
  ['2005-04-03 10:00  01:30', '2005-04-03 08:30:00Z'],
  ['2005-04-03 10:00 +1', '2005-04-03 09:00:00Z'],
  ['2005-04-03 10:00 +25:00', undefined],
  ['2005-04-03 10:00 +01:60', undefined],
  ['2005-04-03 10:00 GMT', '2005-04-03 10:00:00Z'],
  ['2005-04-03 noon', undefined],
  ['epoch', '1970-01-01 00:00:00Z'],
  ['Epoch 10', '1970-01-01 00:00:00Z'],
  ['epochs', undefined],
  ['tomorrow', undefined],
  ['', undefined],
];

for (const [text, expected] of DATES) {
  test(`the date '${text}' is ${expected ?? 'invalid'}`, () => {
    const time = parseDate(text, NOW);
    assert.equal(time === undefined ? undefined : formatDate(time), expected);
  });
}

const SUMS = [
  ['2019-01-31', 'P1M', '2019-02-28 00:00:00Z'],
  ['2019-01-31', 'P14M', '2020-03-31 00:00:00Z'],
  ['2019-01-31', 'P-1M', '2018-12-31 00:00:00Z'],
  ['2019-01-31', 'P1M1D', '2019-03-01 00:00:00Z'],
  ['2019-03-01', 'PT-25H', '2019-02-27 23:00:00Z'],
  ['2019-03-01', 'P1Y', '2020-03-01 00:00:00Z'],
  ['2020-02-29', 'P1Y', '2021-02-28 00:00:00Z'],
  ['2020-01-31', 'P1Y1M', '2021-02-28 00:00:00Z'],
  ['2020-01-31', 'P1Y2W', '2021-02-14 00:00:00Z'],
] as const;

for (const [date, duration, expected] of SUMS) {
  test(`${date} + ${duration} = ${expected}`, () => {
    const calendarDuration = parseCalendarDuration(duration);
    const start = parseDate(date);
    assert.ok(calendarDuration && start !== undefined);
    assert.equal(formatDate(addCalendarDuration(start, calendarDuration)), expected);
  });
}

test('a duration with a leading sign, a fraction, a missing unit or no parts is invalid', () => {
  for (const text of ['-P1D', 'P0.5D', 'P', '1D', 'P1', 'P1Dx', 'p1d', 'P99999999999Y']) {
    assert.equal(parseCalendarDuration(text), undefined, text);
  }
});

test('the T before hours and seconds is optional', () => {
  assert.deepEqual(parseCalendarDuration('P1H10S'), parseCalendarDuration('PT1H10S'));
});

test('without a start date, a month has 30 days and a year 365', () => {
  const duration = parseCalendarDuration('P1Y2M3DT4H5M6S');
  assert.ok(duration);
  assert.equal(approximateDuration(duration), ((365 + 60 + 3) * 86_400 + 4 * 3600 + 5 * 60 + 6) * 1000);
});

test('the calendar time of an instant includes the ISO week and the day of the year', () => {
  const time = parseDate('2010-01-03 12:34:56Z');
  assert.ok(time !== undefined);
  assert.deepEqual(toCalendarTime(time), {
    years: 2010,
    months: 1,
    monthdays: 3,
    yeardays: 3,
    weekyears: 2009,
    weeks: 53,
    weekdays: 7,
    hours: 12,
    minutes: 34,
    seconds: 56,
  });
});

test('every formatted date is parsed as the same second', () => {
  fc.assert(
    fc.property(fc.integer({ min: 0, max: 253_402_300_799 }), second => {
      const time = instant(second * 1000);
      const { years, weekyears, weeks, weekdays, yeardays } = toCalendarTime(time);
      const midnight = Math.floor(second / 86_400) * 86_400_000;
      const week = String(weeks).padStart(2, '0');
      assert.equal(parseDate(formatDate(time)), time);
      assert.equal(parseDate(`${years}-${String(yeardays).padStart(3, '0')}`), midnight);
      assert.equal(parseDate(`${weekyears}-W${week}-${weekdays}`), midnight);
    }),
  );
});

test('a timestamp has the format of ctime()', () => {
  assert.equal(formatTimestamp(instant(1_136_075_400_000)), 'Sun Jan  1 00:30:00 2006');
  assert.equal(formatTimestamp(instant(1_136_075_400_000), 60), 'Sun Jan  1 01:30:00 2006');
});

const NOW_IN_KOLKATA = { ...NOW, zoneOffset: 330 };

const LOCAL_TIMES = [
  ['2024-06-01 12:00', '2024-06-01 12:00:00 +05:30'],
  ['2024-06-01T12:00:00', '2024-06-01 12:00:00 +05:30'],
  ['2024-06-01 12:00Z', '2024-06-01 12:00:00Z'],
  ['2024-06-01 12:00 -03', '2024-06-01 12:00:00 -03:00'],
  ['2024-06-01', '2024-06-01 00:00:00Z'],
  ['12:00', '2026-11-25 12:00:00 +05:30'],
] as const;

for (const [text, expected] of LOCAL_TIMES) {
  test(`in Kolkata, '${text}' is ${expected}`, () => {
    const time = parseZonedTime(text, NOW_IN_KOLKATA);
    assert.equal(time && formatZonedTime(time), expected);
  });
}

test('months are added by the calendar of the time zone', () => {
  const start = instant(Date.UTC(2009, 1, 28, 23, 30));
  const duration = parseCalendarDuration('P1M');
  assert.ok(duration);
  assert.equal(formatDate(addCalendarDuration(start, duration)), '2009-03-28 23:30:00Z');
  assert.equal(formatDate(addCalendarDuration(start, duration, 60)), '2009-03-31 23:30:00Z');
});

const PERIODS: readonly (readonly [string, string | undefined])[] = [
  ['2005-040/2005-043', '2005-02-09 00:00:00Z to 2005-02-12 00:00:00Z'],
  ['2024-01-31/P1M', '2024-01-31 00:00:00Z to 2024-02-29 00:00:00Z'],
  ['P1M/2024-01-31 10:00 +01:00', '2023-12-31 10:00:00 +01:00 to 2024-01-31 10:00:00 +01:00'],
  ['P1M', '2026-11-24 23:30:00Z to 2026-12-24 23:30:00Z'],
  ['P1M/P1M', undefined],
  ['2024-01-31', undefined],
  ['2024-01-31/', undefined],
  ['/P1M', undefined],
  ['2024-01-31/P', undefined],
];

for (const [text, expected] of PERIODS) {
  test(`the period '${text}' is ${expected ?? 'invalid'}`, () => {
    const period = parsePeriod(text, NOW);
    assert.equal(period && `${formatZonedTime(period.start)} to ${formatZonedTime(period.end)}`, expected);
  });
}
