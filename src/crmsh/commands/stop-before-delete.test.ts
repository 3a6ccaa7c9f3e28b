import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Checker } from '../../sim/world/checker.ts';
import { createProcedureBench } from '../../testing/procedure-fixture.ts';

const PRIMITIVES = 'primitive volume ocf:pacemaker:Dummy; primitive database ocf:pacemaker:Dummy';
const GROUP = 'group archive volume database';

function start(context: TestContext, statements: string) {
  const bench = createProcedureBench(context, `${PRIMITIVES}; ${statements}`);
  bench.cluster.durationsMs.set('database stop', 5000).set('volume stop', 2000);
  return bench;
}

for (const [statements, command] of [
  [GROUP, 'delete --force archive database volume'],
  [`${GROUP}; clone archives archive`, 'delete --force archives archive database volume'],
  ['order mount-first Mandatory: volume database', 'delete --force volume database'],
]) {
  test(`${command} stops the database before its volume, and returns after both`, async context => {
    const { cluster, crm, readConfiguration } = start(context, statements);
    const stopTimes = new Map();
    const watcher = new Checker();
    watcher.actionStarted = ({ service, action }) =>
      action === 'stop' && stopTimes.set(service, cluster.world.now);
    cluster.world.addChecker(watcher);
    assert.equal((await crm(`configure ${command}`)).status, 0);
    assert.ok(stopTimes.get('volume') > stopTimes.get('database') + 2000);
    assert.deepEqual([...cluster.locate('volume'), ...cluster.locate('database')], []);
    assert.doesNotMatch(readConfiguration(), /volume|database|target-role/);
  });
}

test('the members of a deleted group continue', async context => {
  const { cluster, crm } = start(context, GROUP);
  assert.equal((await crm('configure delete --force archive')).status, 0);
  cluster.run(10_000);
  assert.deepEqual(cluster.runs, []);
});

test('nothing is deleted if the stop is blocked', async context => {
  const { cluster, crm, readConfiguration } = start(context, GROUP);
  cluster.configure('primitive database ocf:pacemaker:Dummy op stop timeout=1s on-fail=block');
  const { status, errors } = await crm('configure delete --force volume');
  assert.equal(status, 1);
  assert.match(errors, /cannot stop volume. Nothing was deleted; "crm resource start volume"/);
  assert.match(readConfiguration(), /primitive volume/);
  assert.deepEqual(cluster.listRuns('volume'), []);
});

for (const setting of ['maintenance-mode=true', 'stop-orphan-resources=false']) {
  test(`with ${setting}, a deleted resource continues`, async context => {
    const { cluster, crm } = start(context, GROUP);
    cluster.configure(`property ${setting}`);
    assert.equal((await crm('configure delete --force database')).status, 0);
    assert.deepEqual(cluster.runs, []);
  });
}
