/** Procedures on simulated hosts, where a service dies after a good start. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  breakService,
  createSite,
  define,
  listPatched,
  ROLL,
} from '../../../test/support/hosts/dying-service.ts';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { interruptProcedures } from '../../../test/support/hosts/procedure-sweep.ts';

const WITH_DISK = `primitive disk ocf:heartbeat:Filesystem; ${define('till')}; group shop disk till; location shop-home shop 50: b`;

test('a roll has a rare monitor run, and waits for its result', async () => {
  const site = createSite(`${define('rare', '1h')}; location rare-home rare 50: b`);
  site.onLine = line => {
    if (!/rare.* to run for/.test(line)) return;
    site.cluster.durationsMs.set('rare monitor', 20_000);
    site.cluster.world.truth.set('rare', 'a', undefined);
  };
  assert.match((await site.crm(ROLL)).errors, /the monitor of rare has failed on a/);
  assert.equal(listPatched(site), 'command a');
});

test('a roll drains no further node while the instance of a clone dies on the first', async () => {
  const site = createSite(`${define('proxy')}; clone proxies proxy`);
  site.onLine = line => line === '| patched' && breakService(site, 'proxy', 10);
  const { status, output } = await site.crm(ROLL);
  assert.equal(status, 2);
  assert.doesNotMatch(output, /put b into standby/);
});

test('a roll that was interrupted in its watch watches again', async () => {
  const site = createSite();
  breakService(site, 'web', 20);
  site.onLine = line => /web on a to run for/.test(line) && interruptProcedures();
  assert.equal((await site.crm(ROLL)).status, 130);
  site.onLine = () => undefined;
  assert.equal((await site.crm(ROLL)).status, 2);
  assert.equal(listPatched(site), 'command a');
  assert.deepEqual(site.cluster.locate('web'), ['b']);
});

test('a roll of one host does not change it while its service dies on the host of an earlier roll', async () => {
  const site = createSite();
  breakService(site, 'web', 20);
  assert.equal((await site.crm(`${ROLL} -N b`)).status, 2);
  assert.equal(listPatched(site), '');
});

test('a service with storage is reported as down, and its old host stays in standby', async () => {
  const site = createSite(WITH_DISK);
  breakService(site, 'till', 1);
  const { errors } = await site.crm(ROLL);
  assert.match(errors, /shop is (?:down|not running).*b stays in standby/s);
  assert.match(errors, /shop is not given back to b.*"crm resource move shop b; crm node online b;/);
  assert.deepEqual(site.cluster.locate('disk'), ['a']);
});

test('a service with storage stays off the old host whose standby ends for another, until the roll continues', async () => {
  const site = createSite(WITH_DISK);
  const { world } = site.cluster;
  const behave = world.agentBehaviour;
  world.agentBehaviour = run => ({
    ...behave(run),
    startFailureShare: Number(run.node === 'a' && ['web', 'till'].includes(run.service)),
  });
  const { errors } = await site.crm(ROLL);
  site.cluster.run(20_000);
  assert.deepEqual(site.cluster.locate('web'), ['b']);
  assert.deepEqual(site.cluster.locate('till'), []);
  assert.match(errors, /; crm configure delete cli-drain-kept.shop.off;/);
  world.agentBehaviour = behave;
  site.cluster.request(site.cluster.node('a'), {
    kind: 'controller',
    operation: 'refresh',
    failuresOnly: true,
  });
  site.cluster.run(5000);
  assert.equal((await site.crm(ROLL)).status, 0);
  assert.doesNotMatch(site.readConfiguration(), /cli-/);
});

for (const line of ['node drain b', 'resource switchover rare a', 'cluster drill fence b -y'])
  test(`"${line}" reports a service that dies just after its start, long before its next monitor`, async () => {
    const site = createSite(`${define('rare', '1h')}; location rare-home rare 50: b`);
    breakService(site, 'rare', 3);
    const { status, output, errors } = await site.crm(line);
    assert.equal(status, 2);
    assert.match(errors, /rare has failed on a/);
    assert.doesNotMatch(output, /has passed/);
  });

test('--watch needs a time', async () => {
  assert.match((await new ProcedureSite().crm(`${ROLL} --watch soon`)).errors, /--watch needs a time/);
});
