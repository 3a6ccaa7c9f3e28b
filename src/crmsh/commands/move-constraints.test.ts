import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { parseLifetime } from './move-constraints.ts';

test('a lifetime has a unit or is in ISO 8601', () => {
  const words = ['90s', '5m', '5min', '2h', '1d', 'PT5M', 'node1'];
  assert.deepEqual(words.map(parseLifetime), ['PT90S', 'PT5M', 'PT5M', 'PT2H', 'P1D', 'PT5M', undefined]);
});

test('move and ban report their constraints, and a second ban replaces the lifetime', async context => {
  const { crm, takeErrors } = createBench(context);
  await crm('configure', 'node', 'n1');
  await crm('configure', 'primitive', 'a', 'ocf:pacemaker:Dummy');
  assert.ok(await crm('resource', 'ban', 'a', 'n1', '30m'));
  assert.match(takeErrors(), /cli-ban-a-on-n1 keeps a away from n1, .* until \d{4}-/);
  assert.ok(await crm('resource', 'ban', 'a', 'n1'));
  assert.match(takeErrors(), /away from n1, .* until you type/);
  assert.ok(await crm('resource', 'move', 'a', 'n1'));
  assert.equal(
    takeErrors(),
    'INFO: the constraint cli-prefer-a keeps a on n1 until you type "crm resource clear a"\n',
  );
});
