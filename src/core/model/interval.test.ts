import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatDuration } from '../base/duration-text.ts';
import { milliseconds } from '../base/time.ts';
import { parseBoolean } from './boolean.ts';
import { parseDuration, parseInterval, parseIntervalOrZero } from './interval.ts';

const INTERVALS: readonly (readonly [string, number | undefined])[] = [
  ['10', 10_000],
  [' 10 s', 10_000],
  ['10seconds', 10_000],
  ['10SEC', 10_000],
  ['500ms', 500],
  ['500msec', 500],
  ['2500us', 2],
  ['1m', 60_000],
  ['2 min', 120_000],
  ['1h', 3_600_000],
  ['1hr', 3_600_000],
  ['PT5M', 300_000],
  ['P1D', 86_400_000],
  ['P2W', 14 * 86_400_000],
  ['0', 0],
  ['-1', undefined],
  ['10x', undefined],
  ['s', undefined],
  ['', undefined],
];

for (const [text, expected] of INTERVALS) {
  test(`the interval '${text}' is ${expected} ms`, () => assert.equal(parseInterval(text), expected));
}

test('a missing or invalid interval can be read as 0', () => {
  assert.equal(parseIntervalOrZero('10'), 10_000);
  assert.equal(parseIntervalOrZero('10s'), 10_000);
  assert.equal(parseIntervalOrZero('2min'), 120_000);
  assert.equal(parseIntervalOrZero('500ms'), 500);
  assert.equal(parseIntervalOrZero('often'), 0);
  assert.equal(parseIntervalOrZero(undefined), 0);
});

test('a duration can be negative, an interval cannot', () => {
  assert.equal(parseDuration('-5s'), -5000);
  assert.equal(parseDuration('9'.repeat(400)), Number.MAX_SAFE_INTEGER);
  assert.equal(parseInterval('-5s'), undefined);
});

test('a duration is formatted with the largest unit that it exceeds', () => {
  assert.equal(formatDuration(milliseconds(0)), '0s');
  assert.equal(formatDuration(milliseconds(140)), '140ms');
  assert.equal(formatDuration(milliseconds(10_000)), '10s');
  assert.equal(formatDuration(milliseconds(60_000)), '60s');
  assert.equal(formatDuration(milliseconds(20_003)), '20.003s');
  assert.equal(formatDuration(milliseconds(5_400_000)), '1h30m');
  assert.equal(formatDuration(milliseconds(90_061_001)), '1d1h1m1.001s');
});

test('a boolean has five spellings for true and five for false', () => {
  for (const text of ['1', 'YES', 'y', 'on', 'True']) assert.equal(parseBoolean(text), true, text);
  assert.deepEqual(['0', 'No', 'n', 'OFF', 'false'].map(parseBoolean), Array(5).fill(false));
  for (const text of ['', 'maybe', undefined]) assert.equal(parseBoolean(text), undefined, text);
});
