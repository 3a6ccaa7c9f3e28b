/** What the manual promises of the plans, the questions and the results of procedures. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcedureSite } from '../../testing/procedure-site.ts';

test('a drill warns if its fencing has moved no service', async () => {
  const site = new ProcedureSite(3);
  assert.match((await site.crm('cluster drill fence c')).errors, /proven the fencing, but no failover/);
  for (const line of ['fence b', 'service web'])
    assert.equal((await site.crm(`cluster drill ${line} --stay`)).errors, '');
});
