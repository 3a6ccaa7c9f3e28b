/** The findings of the health and the output of the procedures during planned work. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createProcedureBench, SERVICES } from '../../../test/support/clusters/procedure-fixture.ts';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { createOverview } from '../../core/health/overview.ts';
import { selectFailures } from '../../core/health/problems.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { describeActivity } from '../../planning/procedures/outlook.ts';
import { readCib } from '../../sim/steered-cluster.ts';

const DUMMY = 'ocf:pacemaker:Dummy op monitor interval=10s';

test('no start is announced that a probe can make needless', () => {
  const describe = (history: string[]) =>
    describeActivity(
      schedule(readStatedCluster({ resources: formatPrimitive('shop'), nodes: { n1: 'online' }, history })),
    );
  assert.equal(describe([]), 'the monitors');
  assert.equal(describe(['n1 shop stop']), 'start shop on n1');
});

test('a switchover neither waits for the move of another service, nor prints its downtime', async context => {
  const { crm, cluster } = createProcedureBench(context, SERVICES);
  cluster.durationsMs.set('web start', 8000);
  await crm('configure location away web inf: b');
  assert.match(
    (await crm('resource switchover db')).output,
    /^(?!.*web).*Downtime:(?:\n {2}(?:address|store): [^\n]*){2}\n$/s,
  );
});

test('a live migration and the start of a stopped member are no failures', async context => {
  const { crm, cluster } = createProcedureBench(
    context,
    `primitive vm ${DUMMY} meta allow-migrate=true; location home vm 50: a
    primitive ip ${DUMMY}; primitive shop ${DUMMY} meta target-role=Stopped; group g ip shop`,
  );
  for (const action of ['vm migrate_to', 'vm migrate_from', 'vm stop', 'shop start'])
    cluster.durationsMs.set(action, 1000);
  for (const line of ['resource start shop', 'configure location away vm inf: b']) {
    await crm(line);
    for (let step = 0; step < 20; step += 1) {
      const status = readClusterStatus({ cib: readCib(cluster.node('a')), now: cluster.node('a').clock() });
      assert.deepEqual(selectFailures(createOverview(status).problems), []);
      cluster.run(250);
    }
  }
  assert.match(cluster.listRuns('shop').join(), /start/);
  assert.match(cluster.listRuns('vm').join(), /migrate_from b/);
});

test('during the requested start of a database, only the address that has waited for it is down', async context => {
  const { crm, cluster } = createProcedureBench(
    context,
    SERVICES.replace('promotable=true', 'promotable=true target-role=Stopped'),
  );
  cluster.durationsMs.set('store start', 5000);
  await crm('resource start db');
  cluster.run(2000);
  const status = readClusterStatus({ cib: readCib(cluster.node('a')), now: cluster.node('a').clock() });
  assert.deepEqual(
    selectFailures(createOverview(status).problems).map(({ subject }) => subject),
    ['address'],
  );
});

test('a procedure that ends during a slow stop reports no end of the service', async context => {
  const { crm, cluster } = createProcedureBench(context, `primitive web ${DUMMY} op stop timeout=200s`);
  cluster.durationsMs.set('web stop', 100_000);
  const { errors } = await crm('resource switchover web --timeout 8');
  assert.match(errors, /still busy: stop web/);
  assert.doesNotMatch(errors, /not running|down/);
});
