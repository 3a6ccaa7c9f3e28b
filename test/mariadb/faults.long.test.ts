import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createSite, needsMariaDb } from './site.ts';

test('three copies follow two switchovers and a crash without a new copy', {
  skip: needsMariaDb,
}, async context => {
  const site = await createSite(context, { count: 3 });
  for (const choose of [() => site.standby, () => site.third]) {
    const successor = choose();
    await site.switchTo(successor);
    assert.equal(site.primary, successor);
    await successor.order(5);
    await site.assertWhole();
  }

  const { primary, standby } = site;
  await primary.order(5);
  await primary.crash();
  await primary.perform('start');
  assert.equal(await site.elect(), standby);
  await standby.order(5);
  await site.assertWhole();
});
