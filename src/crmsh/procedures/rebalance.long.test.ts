/** `cluster rebalance` on simulated hosts. `test/procedures/rebalance.long.test.ts` has the faults at each step. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { killAt } from '../../../test/support/clusters/procedure-fixture.ts';
import type { DeploySite } from '../../../test/support/hosts/deploy-site.ts';
import { createUnevenSite } from '../../../test/support/hosts/uneven-site.ts';

const listChanges = ({ cluster }: DeploySite): readonly string[] =>
  cluster.runs
    .filter(({ action, service }) => ['start', 'stop'].includes(action) && service !== 'power')
    .map(({ action, service, node }) => `${action} ${service} on ${node}`);

test('a rebalancing makes the moves of its plan one at a time, leaves no constraint, and a second one does nothing', async () => {
  const site = createUnevenSite();
  const configuration = site.readConfiguration();
  assert.match(
    (await site.crm('cluster rebalance --plan')).output,
    /1\. move a copy of shop from b to a\n {2}2\. move mail from b to a\n.*Interrupted:\n {2}mail: /s,
  );

  const { status, output, errors } = await site.crm('cluster rebalance');
  assert.equal(status, 0, errors);
  assert.match(output, /the hosts are balanced.*\nDowntime:\n {2}mail: /);
  assert.equal(site.readConfiguration(), configuration);

  assert.match((await site.crm('cluster rebalance')).output, /No service was interrupted/);
  assert.deepEqual(listChanges(site), [
    'stop shop-unit on b',
    'start shop-unit on a',
    'stop mail on b',
    'start mail on a',
  ]);
});

test('a copy that fails its check on the new host goes back, and nothing else moves', async () => {
  const site = createUnevenSite();
  site.installed.set('a', '1-errs');
  const { status, output, errors } = await site.crm('cluster rebalance');
  assert.equal(status, 2);
  assert.match(errors, /shop-unit .* on a/);
  assert.match(output, /take the move back/);

  assert.deepEqual(site.cluster.locate('shop-unit').toSorted(), ['b', 'c']);
  assert.deepEqual(site.cluster.locate('mail'), ['b']);
  assert.doesNotMatch(site.readConfiguration(), /cli-/);
});

test('a ban that is added between two moves counts for the second', async () => {
  const site = createUnevenSite();
  site.onLine = line => {
    if (!line.includes('to run for')) return;
    site.onLine = () => undefined;
    site.cluster.configure('location not-there mail -inf: a');
  };
  assert.equal((await site.crm('cluster rebalance')).status, 0);
  assert.deepEqual(site.cluster.locate('mail'), ['c']);
});

test('the copies of an unfinished deployment stay on their hosts', async () => {
  const site = createUnevenSite();
  site.onLine = killAt(/^run:/);
  await assert.rejects(site.crm('service deploy shop "install 2"'), /killed/);
  site.onLine = () => undefined;

  assert.equal((await site.crm('cluster rebalance')).status, 0);
  assert.deepEqual(listChanges(site), ['stop mail on b', 'start mail on a']);
});
