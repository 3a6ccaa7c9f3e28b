import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  failStarts,
  NEEDS,
  PROBED,
  RUNNING,
  step,
  TRYING,
} from '../../../test/support/clusters/paper-healing.ts';
import { readHealingNotes, withHealingNotes } from '../../core/cib/healing-notes.ts';
import { element } from '../../core/xml/element.ts';
import { queryActivity, waitUntilIdle } from './wait.ts';

const BUSY_DC = {
  request: async () => ({ ok: true }),
  requestOutput: async () => element('controller', { state: 'S_TRANSITION_ENGINE', dc: 'a' }),
};

for (const [title, cib, isIdle] of [
  ['ends during an attempt', TRYING, true],
  ['continues during an attempt that a move depends on', NEEDS['the move of a neighbour'](TRYING), false],
  ['continues during any other transition', RUNNING, false],
])
  test(`on the DC, --wait ${title}`, async () =>
    assert.equal((await queryActivity(BUSY_DC, cib)).isIdle, isIdle));

const MEMBER = {
  ...BUSY_DC,
  requestOutput: async () => element('controller', { state: 'S_NOT_DC', dc: 'a' }),
};
const WAITING = step(failStarts(RUNNING, 'web'));
const readRetry = cib => readHealingNotes(cib).retries[0];
const isIdleWith = async (retry, session = MEMBER) =>
  (await queryActivity(session, withHealingNotes(WAITING, { retries: [retry] }))).isIdle;

for (const [moment, cib] of [
  ['before its probes', WAITING],
  ['during its probes', PROBED],
  ['until its failures are cleared', TRYING],
])
  test(`on any node, --wait continues for a requested retry ${moment}`, async () => {
    const requested = { ...readRetry(cib), isRequested: true };
    assert.equal(await isIdleWith(requested), false);
    assert.equal(await isIdleWith(readRetry(cib)), true);
    assert.equal(await isIdleWith(requested, { ...MEMBER, target: 'file' }), true);
  });

test('--wait ends in the pause before the next instance of a requested retry', async () =>
  assert.equal(
    await isIdleWith({ ...readRetry(WAITING), isRequested: true, due: Date.now() + 60_000 }),
    true,
  ));

test('at its timeout, --wait lists a queued request and the attempt before it', async () => {
  const queued = { ...readRetry(WAITING), id: 'shop', isRequested: true };
  const cib = withHealingNotes(TRYING, { retries: [readRetry(TRYING), queued] });
  const lines = [];
  const context = {
    invocation: {},
    values: {},
    session: { ...MEMBER, queryCib: async () => cib },
    report: { line: text => lines.push(text) },
  };
  await assert.rejects(waitUntilIdle(context, 0));
  assert.match(lines.join('\n'), /web_start_0\ton a\n.*\tThe requested retry of shop$/s);
});
