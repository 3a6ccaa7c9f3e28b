/** The variants of a bad roll, its warning, and the duration of a good one. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { breakService, createSite, listPatched, ROLL } from '../../../test/support/hosts/dying-service.ts';
import { createOverview } from '../../core/health/overview.ts';
import { selectWarnings } from '../../core/health/problems.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { readCib } from '../../sim/steered-cluster.ts';

for (const [title, statements, lifeSeconds] of [
  ['at once', '', 1],
  ['after 25 s', '', 25],
  ['with an infinite stickiness', 'rsc_defaults resource-stickiness=INFINITY', 1],
  ['on its preferred node', 'location web-home web 500: a', 1],
])
  test(`a roll gives a service back that dies ${title}`, async () => {
    const site = createSite(statements);
    breakService(site, 'web', lifeSeconds);
    const { status, output, errors } = await site.crm(ROLL);
    assert.equal(status, 2);
    assert.equal(listPatched(site), 'command a');
    assert.match(output, /give web back to b/);
    assert.match(errors, /the monitor of web has failed on a.*the roll has changed a\./s);
    assert.doesNotMatch(errors, /is down/);
    site.cluster.run(20_000);
    assert.deepEqual(site.cluster.locate('web'), ['b']);
    const abort = await site.crm('cluster roll --abort');
    assert.match(abort.output, /^The roll is given up/);
    assert.match(abort.errors, /the roll has changed a, and then stopped: the monitor of web/);
    assert.doesNotMatch(site.readConfiguration(), /cli-/);
  });

test('after a bad roll is given up, the health warns until the cleanup, and not of a later failure', async () => {
  const site = createSite();
  const readWarnings = () => {
    site.cluster.run(70_000);
    const node = site.cluster.node('b');
    const { problems } = createOverview(readClusterStatus({ cib: readCib(node), now: node.clock() }));
    return selectWarnings(problems)
      .map(({ text }) => text)
      .join();
  };
  breakService(site, 'web', 1);
  await site.crm(ROLL);
  await site.crm('cluster roll --abort');
  assert.match(readWarnings(), /web failed on a in a roll that was given up/);
  site.cluster.request(site.cluster.node('b'), {
    kind: 'controller',
    operation: 'refresh',
    failuresOnly: true,
  });
  assert.doesNotMatch(readWarnings(), /roll/);
  assert.match((await site.crm('resource switchover web a')).errors, /the monitor of web has failed on a/);
  assert.doesNotMatch(readWarnings(), /roll/);
});

test('the watches of a good roll take less than a minute for each host', async () => {
  async function measure(options: string): Promise<number> {
    const site = createSite();
    const begin = site.cluster.world.queue.now;
    assert.equal((await site.crm(`${ROLL} ${options}`)).status, 0);
    return site.cluster.world.queue.now - begin;
  }
  const addedMs = (await measure('')) - (await measure('--watch 0'));
  assert.ok(addedMs >= 90_000 && addedMs < 120_000, `${addedMs} ms`);
});
