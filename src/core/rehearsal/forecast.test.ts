import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createProcedureBench } from '../../../test/support/clusters/procedure-fixture.ts';
import { formatBound, formatLongest } from './forecast.ts';

const createService = (id: string): string =>
  `primitive ${id} ocf:pacemaker:Dummy op start timeout=300s op stop timeout=20s; location ${id}-home ${id} 1: a`;

test('the bound counts the timeouts, however quick the last runs were', async context => {
  const { crm, cluster } = createProcedureBench(context, createService('ledger'));
  assert.match(
    (await crm('resource switchover ledger b --plan')).output,
    /ledger: start about .*s, stop not yet measured; at most 320 s$/m,
  );
  await crm('resource switchover ledger b');
  cluster.run(5000);
  assert.match(
    (await crm('resource switchover ledger a --plan')).output,
    /ledger: about [\d.]+ s; at most 320 s$/m,
  );
});

test('the bound holds if slow actions wait for each other', async context => {
  const ids = ['ip', 'web', 'mail', 'print'];
  const { crm, cluster } = createProcedureBench(
    context,
    `${ids.map(createService).join(';')}; group site ip web; property batch-limit=1`,
  );
  const { output } = await crm('node drain a --plan');
  for (const id of ids) cluster.durationsMs.set(`${id} stop`, 15_000).set(`${id} start`, 200_000);
  await crm('node standby a');
  const downtimes = new Map(ids.map(id => [id, 0]));
  for (let seconds = 0; seconds < 1300; seconds += 10) {
    cluster.run(10_000);
    for (const id of ids) if (cluster.locate(id).length === 0) downtimes.set(id, downtimes.get(id) + 10);
  }
  assert.ok(Math.max(...downtimes.values()) > 320, 'a service has waited for others');
  for (const [id, seconds] of downtimes) {
    const [, number, unit] = new RegExp(`^  ${id}: .*at most (\\d+) (s|min)`, 'm').exec(output);
    assert.ok(seconds <= number * (unit === 's' ? 1 : 60), `${id}: ${seconds} s\n${output}`);
  }
});

test('a bound is rounded up', () =>
  assert.deepEqual([20_400, 1_210_000].map(formatBound), ['21 s', '21 min']));

test('the longest interruption has an expected time only if all have one', () => {
  const web = { resource: 'web', startMs: 0, durationMs: 3000, boundMs: 40_000, isMeasured: true };
  const db = { ...web, resource: 'db', durationMs: 1000, boundMs: 90_000 };
  const stopped = { ...web, durationMs: null, boundMs: null, isMeasured: false };
  assert.equal(formatLongest([web, db, stopped]), 'about 3.0 s; at most 90 s');
  assert.equal(formatLongest([web, { ...db, isMeasured: false }]), 'at most 90 s');
  assert.equal(formatLongest([stopped]), undefined);
});
