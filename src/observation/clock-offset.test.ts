import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findClockDifference, runWithClock } from './clock-offset.ts';

/** Measures a host whose clock is `ahead`. All values are seconds. */
async function measure(context, { ahead = 0, login = 0, script = 0, logout = 0 }) {
  const printTime = seconds => {
    context.mock.timers.tick(seconds * 1000);
    return `time ${Date.now() / 1000 + ahead}\n`;
  };
  const runCommand = async () => {
    const output = printTime(login) + printTime(script);
    context.mock.timers.tick(logout * 1000);
    return { status: 0, output, errors: '' };
  };
  return (await runWithClock({ io: { runCommand } }, { name: 'node2' }, { script: '' })).clockOffset;
}

for (const [title, host, expected] of [
  ['a slow login is no difference of the clocks', { login: 8 }, undefined],
  ['a slow script or logout is no difference of the clocks', { script: 40, logout: 8 }, undefined],
  ['a clock that is ahead is found despite a slow login', { ahead: 7, login: 8, script: 40 }, 7],
  ['a clock that is behind is found despite a slow script', { ahead: -7, script: 40 }, 7],
]) {
  test(title, async context => {
    context.mock.timers.enable({ apis: ['Date'], now: 1_800_000_000_000 });
    assert.equal(findClockDifference(await measure(context, {}), await measure(context, host)), expected);
  });
}
