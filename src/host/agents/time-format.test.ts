import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../core/base/time.ts';
import { formatTime } from './time-format.ts';

/** A time in the time zone of the host. */
const TIME = instant(new Date('2026-01-04T10:20:30.045').getTime());

test('timestamps have the formats of the command date, and fractions of the second', () => {
  assert.equal(formatTime('%H:%M:%S.%06N', TIME), '10:20:30.045000');
  assert.equal(formatTime('%a %-d %b %Y, %%3N %3N %1N %9N %N', TIME), 'Sun 4 Jan 2026, %3N 045 0 045000 ');
  assert.equal(formatTime('', TIME), '');
});

test('a timestamp that exceeds the limit is empty', () => {
  assert.equal(formatTime('%c'.repeat(1000), TIME), '');
});
