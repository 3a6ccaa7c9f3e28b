import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findNarrowMargin, listBrokenConditions } from './unsafe-times.ts';

const PAIR = { nodeCount: 2, tokenMs: 3000, consensusMs: 3600 };
const THREE = { nodeCount: 3, tokenMs: 3650, consensusMs: 4380, quorumDeviceMs: 0, deviceTimeoutMs: 0 };
const DEFAULT = { ...PAIR, quorumDeviceMs: 30_000, deviceTimeoutMs: 10_000, watchdogMs: 35_000 };
const FAST = { ...PAIR, consensusMs: 600, quorumDeviceMs: 5000, deviceTimeoutMs: 3000, watchdogMs: 10_000 };

/** The option for twice the watchdog timeout. */
const TWICE = -1;

const judge = (times, waitMs = TWICE): string =>
  listBrokenConditions(times, waitMs)
    .map(({ message }) => message)
    .join('\n');

test('the times that the commands write keep all conditions', () => {
  assert.equal(judge(DEFAULT, 70_000), '');
  assert.equal(judge(FAST, 20_000), '');
  assert.equal(judge({ ...THREE, watchdogMs: 15_000 }, 30_000), '');
});

test('so do the defaults of sbd, and a quorum device without a watchdog that the cluster relies on', () => {
  assert.equal(judge({ ...THREE, watchdogMs: 5000 }), '');
  assert.equal(judge({ ...DEFAULT, watchdogMs: undefined }), '');
});

test('the wait must outlast sync_timeout, the tolerance of sbd and the watchdog', () => {
  assert.match(judge({ ...FAST, watchdogMs: 9000 }), /can run for 18 s, but counts as fenced after 18 s/);
  assert.match(judge(FAST, 19_000), /can run for 19 s, but counts as fenced after 19 s/);
  assert.match(judge({ ...THREE, watchdogMs: 4000 }), /can run for 8 s/);
});

test('a longer wait, or none, makes up for a short watchdog', () => {
  assert.equal(judge({ ...FAST, watchdogMs: 6000 }, 16_000), '');
  assert.equal(judge({ ...FAST, watchdogMs: 6000 }, 0), '');
});

test('the watchdog must outlast sync_timeout, with any wait', () => {
  for (const waitMs of [0, 300_000])
    assert.match(judge({ ...DEFAULT, watchdogMs: 30_000 }, waitMs), /can reset itself while it waits/);
});

test('sync_timeout must outlast the time in which the server drops a node', () => {
  assert.match(judge({ ...FAST, quorumDeviceMs: 3600 }), /\(3.6 s\) is not longer than 1.2 times .*\(3 s\)/);
  assert.equal(judge({ ...FAST, quorumDeviceMs: 3601 }), '');
});

test('from three nodes on, the consensus must outlast the token timeout', () => {
  assert.match(judge({ ...THREE, consensusMs: 3650 }), /^totem.consensus \(3.65 s\)/);
  assert.equal(judge({ ...THREE, consensusMs: 3651 }), '');
});

test('a wait that ends less than 5 s after the reset gets advice, and one that ends earlier is a broken condition', () => {
  assert.match(findNarrowMargin(FAST, 20_000), /run for 19 s.*"crm sbd configure watchdog-timeout=10"/);
  assert.match(findNarrowMargin(DEFAULT, TWICE), /run for 69 s/);
  for (const waitMs of [0, 19_000, 24_000]) assert.equal(findNarrowMargin(FAST, waitMs), undefined);
});
