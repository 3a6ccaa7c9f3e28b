import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createProcedureBench } from '../../../test/support/clusters/procedure-fixture.ts';

test('only a command that can disturb an unfinished procedure warns of it', async context => {
  const { crm } = createProcedureBench(
    context,
    'primitive web ocf:pacemaker:Dummy; location cli-drain-web web 1: a',
  );
  const warning = /WARNING: "crm node drain" is unfinished/;
  for (const line of ['apply /none', 'resource stop', 'resource ban', 'node standby z'])
    assert.match((await crm(line)).errors, warning, line);
  for (const line of ['resource start', 'node show', 'node drain'])
    assert.doesNotMatch((await crm(line)).errors, warning, line);
});
