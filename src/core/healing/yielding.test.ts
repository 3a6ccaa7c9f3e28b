import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  define,
  healAfter,
  NEEDS,
  PAUSE_MS,
  report,
  TRYING,
} from '../../../test/support/clusters/paper-healing.ts';
import { readHealingNotes, withHealingNotes } from '../cib/healing-notes.ts';
import { clearOnPaper } from './rehearse.ts';
import { isAwaited } from './yielding.ts';

const STARTED = report(TRYING, 'web_start_0@a=0');
const isYielding = cib => healAfter(cib, PAUSE_MS).notes.retries[0].yieldsOn.includes('a');
const waitsFor = (cib, id) => isAwaited(healAfter(cib, PAUSE_MS).plan, id);

test('an undisturbed attempt does not yield, and no command waits for it or for its stop', () => {
  for (const cib of [TRYING, report(TRYING, 'web_start_0@a=1'), load(STARTED, define('new'))]) {
    assert.equal(isYielding(cib), false);
    assert.equal(waitsFor(cib, 'web'), false);
    assert.equal(waitsFor(cib, 'power'), true);
  }
});

for (const [need, change] of Object.entries(NEEDS))
  test(`an attempt yields to ${need}, and commands wait for that`, () => {
    assert.equal(isYielding(change(STARTED)), true);
    assert.equal(waitsFor(change(STARTED), 'web'), true);
  });

test('a command waits for a requested attempt, and for the stop that a person has demanded', () => {
  const [retry] = readHealingNotes(TRYING).retries;
  assert.equal(
    waitsFor(withHealingNotes(TRYING, { retries: [{ ...retry, isRequested: true }] }), 'web'),
    true,
  );
  assert.equal(
    waitsFor(load(report(TRYING, 'web_start_0@a=1'), define('web', 'meta target-role=Stopped')), 'web'),
    true,
  );
});

test('a yielding attempt does not cancel the start on a node without failures, to which its group moves', () => {
  const moving = NEEDS['a standby'](clearOnPaper(STARTED, [{ resource: 'web', node: 'b' }]));
  assert.deepEqual(healAfter(moving, PAUSE_MS).notes.retries[0].yieldsOn, ['a']);
});
