import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startWithDc } from '../../../test/support/clusters/paper-cluster.ts';
import { now } from '../../../test/support/clusters/planning-fixture.ts';
import { createProcedureBench } from '../../../test/support/clusters/procedure-fixture.ts';
import { Planner } from '../../planning/planner.ts';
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

test('the longest interruption leads with the measured time, and names what that lacks', () => {
  const times = { startMs: 0, durationMs: 3000, measuredMs: 3000, boundMs: 40_000 };
  const web = { resource: 'web', ...times, isMeasured: true, unmeasured: [] };
  const db = { ...web, resource: 'db', durationMs: 1000, measuredMs: 1000, boundMs: 90_000 };
  const neverStopped = { ...db, durationMs: 61_000, isMeasured: false, unmeasured: ['stop'] };
  const stopped = { ...web, durationMs: null, measuredMs: null, boundMs: null, isMeasured: false };
  assert.equal(formatLongest([web, db, stopped]), 'about 3.0 s; at most 90 s');
  assert.equal(formatLongest([web, neverStopped]), 'about 3.0 s, stop not yet measured; at most 90 s');
  assert.equal(formatLongest([{ ...neverStopped, measuredMs: null }]), 'at most 90 s');
  assert.equal(formatLongest([stopped]), undefined);
});

for (const step of [
  { verb: 'move', subject: 'shop', node: 'b' },
  { verb: 'restart', subject: 'shop' },
] as const)
  test(`before the first stop, a ${step.verb} counts the measured starts and no timeout`, () => {
    const cib = startWithDc(
      `node 1: a\nnode 2: b\nprimitive power stonith:fence_x\nlocation home shop 9: a\ngroup shop ip unit
      primitive ip Dummy op start timeout=30s op stop timeout=20s
      primitive unit Dummy op start timeout=110s op stop timeout=100s`.replace(/^ +/gm, ''),
      now,
    );
    const durations = { 'ip start': 100, 'unit start': 2000 };
    const { interruptions } = new Planner({ cib, now }).plan({ steps: [step], durations });
    const unit = interruptions.find(({ resource }) => resource === 'unit');

    assert.equal(unit.durationMs, 122_100, 'the released field still has the timeouts');
    assert.equal(unit.measuredMs, 2100);
    assert.equal(formatLongest(interruptions), 'about 2.1 s, stop not yet measured; at most 260 s');
  });
