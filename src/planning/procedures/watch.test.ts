import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { listRecordsAt } from '../../core/status/place-records.ts';
import { createMonitorRequest } from './monitor-request.ts';
import { listRuns, requireWatch } from './watch.ts';

const { cib, now } = new ProcedureSite().readStatus();
const input = { cib, now };
const present = schedule(input);
const runs = listRuns(present.status).filter(({ service }) => service === 'web');
const decide = (attempts, waits = {}) =>
  requireWatch({ input, present, past: { attempts, waitedMs: new Map(Object.entries(waits)) } }, runs, 5000);

test('a watch waits for the interval of a monitor that it may not request', () => {
  const { action } = decide([], { 'web on b to run for 5 s': 5000 });
  assert.equal(decide([{ action, result: { kind: 'ok' } }]).action.stage, 'passed');
  const refused = [{ action, result: { kind: 'refused' } }];
  assert.equal(decide(refused, { 'the next monitors': 10_000 }).kind, 'wait');
  assert.equal(decide(refused, { 'the next monitors': 12_000 }).action.stage, 'passed');
});

test('no record is deleted without which the cluster would act on a service', () => {
  assert.ok(createMonitorRequest(input, present, [runs[0].monitor]));
  const all = listRecordsAt(present.status, { resource: 'web', node: 'b' });
  assert.equal(createMonitorRequest(input, present, all), undefined);
});
