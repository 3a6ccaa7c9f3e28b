import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createClient, refuse, WRITE } from '../../test/support/clusters/answering-client.ts';
import { describeFailedWrite, measureDowntimes, performWrite } from './procedure.ts';

for (const [refusal, kind] of [
  ['not-connected', 'unknown'],
  ['old-data', 'outdated'],
  ['denied', 'refused'],
] as const)
  test(`the result of a write with the reply ${refusal} is ${kind}`, async () =>
    assert.equal((await performWrite(createClient(refuse(refusal)).client, { request: WRITE })).kind, kind));

test('a service that has not returned is not reported as uninterrupted', () => {
  const stop = {
    kind: 'result',
    author: 'a',
    resource: 'web',
    operation: 'stop',
    outcome: 'ok',
    awaySince: 1000,
    order: 2,
  };
  assert.equal(measureDowntimes([stop], 1), undefined);
  assert.deepEqual(measureDowntimes([stop], 2), []);
});

test('a change that was applied is not called refused', () => {
  const reply = { ok: false, refusal: 'failed', message: 'the disk is full' };
  assert.equal(describeFailedWrite({ ...reply, isApplied: true }), 'the disk is full');
  assert.equal(describeFailedWrite(reply), 'the cluster refused the change: the disk is full');
});
