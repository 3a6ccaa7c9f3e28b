import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';

test('a retry prints a warning only if its request has led to no start', async () => {
  const site = new ProcedureSite();
  const { cluster } = site;
  const behave = cluster.world.agentBehaviour;
  cluster.world.agentBehaviour = run => ({ ...behave(run), startFailureShare: 1 });
  cluster.configure('rsc_defaults self-heal=true; primitive shop ocf:heartbeat:mysql');
  cluster.run(30_000);
  cluster.world.agentBehaviour = behave;
  cluster.configure('rsc_ticket here site: shop');
  const { status, errors } = await site.crm('resource retry shop');
  assert.equal(status, 0);
  assert.match(errors, /^WARNING: The request to retry shop ended at .* could not start/);
  cluster.configure('', ['here']);
  cluster.run(30_000);
  assert.deepEqual(cluster.locate('shop'), []);
  assert.deepEqual(await site.crm('resource retry shop'), { status: 0, output: '', errors: '' });
  cluster.run(5000);
  assert.equal(cluster.locate('shop').length, 1);
});
