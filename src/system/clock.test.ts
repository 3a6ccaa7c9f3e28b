import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../core/base/time.ts';
import { createClockOffsetMeter } from './clock.ts';

function createClocks() {
  const clocks = { monotonic: 1000, offset: 0, interruption: 0 };
  const measure = createClockOffsetMeter({
    now: () => instant(clocks.monotonic),
    systemTime: () => {
      const time = instant(clocks.monotonic + clocks.offset);
      clocks.monotonic += clocks.interruption;
      return time;
    },
  });
  return { clocks, measure };
}

test('the offset follows steps of the clock in both directions, and ignores rounding', () => {
  const { clocks, measure } = createClocks();
  const [rounding, forward, laterRounding, back] = [1, 7_200_000, 7_200_001, -500].map(offset => {
    clocks.offset = offset;
    return measure();
  });
  assert.deepEqual(
    { rounding, forward, laterRounding, back },
    { rounding: 0, forward: 7_200_000, laterRounding: 7_200_000, back: -500 },
  );
});

test('an interruption between the readings of the clocks is no step', () => {
  const { clocks, measure } = createClocks();
  clocks.interruption = 5000;
  assert.equal(measure(), 0);
});
