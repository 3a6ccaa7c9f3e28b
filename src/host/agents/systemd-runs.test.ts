import assert from 'node:assert/strict';
import { test } from 'node:test';
import { measureRunMs } from './systemd-runs.ts';

const createUnit = (beganUs, endedUs) => ({
  readState: async () => ({}),
  readNumber: async (_state, name) => (name.includes('Enter') ? beganUs : endedUs),
});

test('the times of systemd give the length of a run', async () =>
  assert.equal(await measureRunMs(createUnit(5e6, 5.7e6), { startedAtMs: 0, journal: [] }), 700));

test('the journal has the end of a unit that systemd has unloaded', async () => {
  const measure = (text, isFromSystemd = true) =>
    measureRunMs(createUnit(0, 0), { startedAtMs: 1000, journal: [{ text, timeMs: 1500, isFromSystemd }] });
  assert.equal(await measure('shop.service: Deactivated successfully.'), 500);
  assert.ok((await measure('Started shop.service.')) > 2000);
  assert.ok((await measure('import: Succeeded', false)) > 2000);
});
