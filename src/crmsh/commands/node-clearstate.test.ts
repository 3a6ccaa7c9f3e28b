import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createProcedureBench, SERVICES } from '../../../test/support/clusters/procedure-fixture.ts';

test('clearstate refuses a member before it asks, unless it is forced', async context => {
  const { crm } = createProcedureBench(context, SERVICES);
  const { status, errors } = await crm('node clearstate b');
  assert.equal(status, 1);
  assert.match(errors, /b is a member of the cluster, so it is not off.*"crm node fence b"/);

  assert.equal((await crm('node clearstate c', undefined, { force: true })).status, 0);
});

test('clearstate asks about a node that is no member', async context => {
  const { crm } = createProcedureBench(context, `${SERVICES}; node 4: d`);
  assert.match((await crm('node clearstate d')).errors, /d was not confirmed as down/);
});
