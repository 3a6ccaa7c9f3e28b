import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatOutlook } from './retries.ts';

test('the first attempt is not promised before its rehearsal', () =>
  assert.equal(
    formatOutlook({ state: 'waiting', attempts: 0, at: 0, due: 10_000 }, { now: 0, zoneOffset: 0 }),
    'is tried again at 00:00:10, if that is safe',
  ));

test('a later attempt is not promised either', () =>
  assert.equal(
    formatOutlook({ state: 'waiting', attempts: 2, at: 0, due: 10_000 }, { now: 0, zoneOffset: 0 }),
    'is tried again at 00:00:10 (2 attempts so far), if that is safe',
  ));

test('an attempt that is overdue has no time', () =>
  assert.equal(
    formatOutlook({ state: 'waiting', attempts: 1, at: 0, due: 10_000 }, { now: 11_000, zoneOffset: 0 }),
    'is tried again as soon as possible (1 attempt so far), if that is safe',
  ));
