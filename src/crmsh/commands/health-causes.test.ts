import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createProcedureBench } from '../../../test/support/clusters/procedure-fixture.ts';

test('the health has the error line of a recovered service, and begins with a failed fencing', async context => {
  const { cluster, crm } = createProcedureBench(
    context,
    'primitive web ocf:pacemaker:Dummy op monitor interval=10s; location home web 50: c',
  );
  cluster.printErrors(resource => (resource === 'web' ? 'no process' : 'no route to the board'));
  cluster.kill('web');
  cluster.run(15_000);
  assert.match((await crm('cluster health')).errors, /the reason for web on c: no process/);
  cluster.breakFencing();
  cluster.destroy('c');
  cluster.run(30_000);
  assert.match(
    (await crm('cluster health')).output,
    /^web may be down since .*\n {2}\* c is lost.*no route to the board.*Next: crm node fence c\n/,
  );
});

test('a site that waits for its ticket gets no warning', async context => {
  const { crm } = createProcedureBench(
    context,
    'primitive web ocf:pacemaker:Dummy op monitor interval=10s; rsc_ticket web-ticket east: web',
  );
  const { output, errors } = await crm('cluster health');
  assert.match(output + errors, /^INFO: This site does not have ticket east/m);
});

test('an outage without a failure has a next step', async context => {
  const { crm } = createProcedureBench(
    context,
    'primitive web ocf:pacemaker:Dummy; location nowhere web rule -inf: defined #uname',
  );
  assert.match((await crm('cluster health')).output, /^web is down.*\n {2}\* "crm_resource --why -r web"/);
});
