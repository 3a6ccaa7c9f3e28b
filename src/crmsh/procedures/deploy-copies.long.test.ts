/** `service deploy` for a clone with a number of copies, on simulated hosts. The two copies begin on the last hosts, so a is the spare. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { killAt } from '../../../test/support/clusters/procedure-fixture.ts';
import { DeploySite } from '../../../test/support/hosts/deploy-site.ts';
import { identifyWork } from './roll-hosts.ts';

const deploy = (site: DeploySite, release: string, options = '--watch 3s') =>
  site.crm(`service deploy shop "install ${release}" ${options}`);

const listRunning = (site: DeploySite): readonly string[] =>
  [...site.running].map(([node, release]) => `${release} on ${node}`).sort();

async function assertDeploys(site: DeploySite, release: string, options?: string): Promise<string> {
  site.onLine = () => undefined;
  const { status, output, errors } = await deploy(site, release, options);
  assert.equal(status, 0, output + errors);
  assert.deepEqual(new Set([...site.installed.values(), ...site.running.values()]), new Set([release]));
  assert.doesNotMatch(site.readConfiguration(), /cli-deploy/);
  assert.deepEqual(site.unsafeActions, []);
  return output;
}

async function killDeployment(site: DeploySite, line: RegExp): Promise<void> {
  site.onLine = killAt(line);
  await assert.rejects(deploy(site, '2'), /killed/);
  site.onLine = () => undefined;
}

test('with a spare host, each new copy serves before an old one stops', async () => {
  const site = new DeploySite('copies', 3);
  const configuration = site.readConfiguration();
  assert.match(
    (await deploy(site, '2', '--plan')).output,
    /1\. a: run install 2\n.*2\. start a further copy.*watch it for 30 s\n.*3\. stop shop on b\n.*4\. b: run/,
  );

  assert.match(await assertDeploys(site, '2'), /No service was interrupted/);
  assert.deepEqual(site.listCommands(), ['a', 'b', 'c']);
  assert.deepEqual(site.listActions(), ['start a', 'stop b', 'start b', 'stop c']);
  assert.equal(site.fewestCopies, 2);
  assert.equal(site.readConfiguration(), configuration);
});

test('with two spare hosts, no third copy replaces the one that stops', async () => {
  const site = new DeploySite('copies', 4);
  await assertDeploys(site, '2');
  assert.deepEqual(
    site.listActions().map(action => action.split(' ')[0]),
    ['start', 'stop', 'start', 'stop'],
  );
  assert.equal(site.fewestCopies, 2);
});

test('without a spare host, one copy after the other restarts', async () => {
  const site = new DeploySite('copies', 3);
  await site.runAsColleague('node standby a');
  await assertDeploys(site, '2');
  assert.deepEqual(site.listActions(), ['stop b', 'start b', 'stop c', 'start c']);
  assert.equal(site.fewestCopies, 1);
});

test('a preference for a host brings no copy back before that host has the release', async () => {
  const site = new DeploySite('copies', 3);
  site.cluster.configure('location shop-home shop inf: b');
  await assertDeploys(site, '2');
  assert.deepEqual(site.listActions(), ['start a', 'stop b', 'start b', 'stop c']);
});

test('a clone with an address and a spare host gives up the copy with the address last', async () => {
  const site = new DeploySite('stateless', 3);
  site.cluster.configure('location cli-ban-shop shop -inf: c');
  site.cluster.configure('clone shop shop-unit meta clone-max=2', ['cli-ban-shop']);
  assert.equal(site.holder, 'b');

  await assertDeploys(site, '2');
  assert.deepEqual(site.listCommands(), ['c', 'a', 'b']);
  assert.match(site.served.join(), /^1 on b,2 on [ac]$/);
});

test('one copy never overlaps', async () => {
  const site = new DeploySite('one copy', 3);
  await assertDeploys(site, '2');
  assert.match(site.listActions().join(), /^stop b,start [ac]$/);
});

for (const release of ['2-errs', '2-crashes']) {
  test(`with a spare host, the release ${release} costs no copy`, async () => {
    const site = new DeploySite('copies', 3);
    assert.equal((await deploy(site, release, '--within 10s')).status, 2);
    assert.deepEqual(site.listCommands(), ['a']);
    assert.deepEqual(listRunning(site), ['1 on b', '1 on c']);
    assert.doesNotMatch(site.readConfiguration(), /overlap|-inf:/);

    await assertDeploys(site, '3');
    assert.equal(site.fewestCopies, 2);
  });

  test(`without a spare host, the release ${release} costs one copy, and a second bad one the same`, async () => {
    const site = new DeploySite('copies');
    assert.equal((await deploy(site, release, '--within 10s')).status, 2);
    assert.equal((await deploy(site, '3-errs', '--within 10s')).status, 2);
    assert.deepEqual(site.listCommands(), ['a', 'a']);

    await assertDeploys(site, '4');
    assert.equal(site.fewestCopies, 1);
  });
}

test('the last copy restarts only with --in-place', async () => {
  const site = new DeploySite('copies');
  await site.runAsColleague('node standby a');
  site.cluster.run(5000);
  const { status, errors } = await deploy(site, '2');
  assert.equal(status, 1);
  assert.match(errors, /only b has a copy of shop that serves; --in-place/);

  await assertDeploys(site, '2', '--in-place --watch 3s');
});

test('--abort stops the further copy of a killed deployment, and no other', async () => {
  const site = new DeploySite('copies', 3);
  const configuration = site.readConfiguration();
  await killDeployment(site, /to run for/);
  assert.deepEqual(listRunning(site), ['1 on b', '1 on c', '2 on a']);

  assert.equal((await site.crm('service deploy shop --abort')).status, 0);
  site.cluster.run(5000);
  assert.deepEqual(site.listActions(), ['start a', 'stop a']);
  assert.equal(site.readConfiguration(), configuration);
});

test('--continue keeps the further copy of a killed deployment', async () => {
  const site = new DeploySite('copies', 3);
  await killDeployment(site, /to run for/);
  await assertDeploys(site, '2', '--continue --watch 3s');
  assert.deepEqual(site.listActions(), ['start a', 'stop b', 'start b', 'stop c']);
});

test('a deployment of a clone that 0.9.0 has begun continues', async () => {
  const site = new DeploySite('copies');
  site.installed.set('a', '2');
  site.cluster.configure(
    `property cli-deploy-shop: deploy-format=1 deploy-nodes="['a','b']" deploy-touched="['a']" deploy-finished="[]" deploy-step="'installed'" deploy-node="'a'" deploy-isProven=false deploy-firstEvent=0 deploy-work="'${identifyWork({ command: 'install 2', reboots: false })}'"`,
  );
  await assertDeploys(site, '2', '--continue --watch 3s');
  assert.deepEqual(site.listCommands(), ['b']);
});
