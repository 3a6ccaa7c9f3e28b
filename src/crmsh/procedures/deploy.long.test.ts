/** `service deploy` on simulated hosts. `test/procedures/deploy.long.test.ts` has the faults at each step. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { killAt } from '../../../test/support/clusters/procedure-fixture.ts';
import { DeploySite } from '../../../test/support/hosts/deploy-site.ts';
import { planRemoval } from '../../planning/edits/service-removal.ts';
import { createPlan } from '../../planning/plan.ts';
import { listRefusals } from '../../planning/risks/risk.ts';

const deploy = (site: DeploySite, release: string, options = '') =>
  site.crm(`service deploy shop "install ${release}" ${options}`);

async function assertDeploys(site: DeploySite, release: string, options = ''): Promise<string> {
  const { status, output, errors } = await deploy(site, release, options);
  assert.equal(status, 0, output + errors);
  assert.deepEqual(new Set([...site.installed.values(), ...site.running.values()]), new Set([release]));
  assert.doesNotMatch(site.readConfiguration(), /cli-deploy/);
  assert.deepEqual(site.unsafeActions, []);
  return output;
}

for (const kind of ['stateless', 'single', 'data'] as const)
  test(`a deployment of a ${kind} service changes the host of the clients last, moves them once, and touches no other service`, async () => {
    const site = new DeploySite(kind, 3);
    const configuration = site.readConfiguration();
    assert.match((await deploy(site, '2', '--plan')).output, /1\. a: run install 2.*3\. move.*4\. b: run/s);

    const output = await assertDeploys(site, '2');
    assert.deepEqual(site.listCommands(), ['a', 'c', 'b']);
    assert.match(site.served.join(), /^1 on b,2 on [ac]$/);
    assert.match(output, /shop is deployed on a, b, c\nDowntime:\n {2}shop/);
    assert.deepEqual(
      site.cluster.runs.filter(({ service }) => !service.startsWith('shop')),
      [],
    );
    assert.equal(site.readConfiguration(), configuration);
  });

test('a stateless release that fails its check gets no client, and the good release then repairs its host', async () => {
  const site = new DeploySite('stateless', 3);
  const { status, errors } = await deploy(site, '2-errs');
  assert.equal(status, 2);
  assert.match(errors, /shop-unit has not passed its check on a within 30 s.*has changed a\n/s);
  assert.deepEqual(site.listCommands(), ['a']);
  assert.deepEqual(site.served, ['1 on b']);
  assert.deepEqual(site.listShown(), ['"crm service deploy shop" is unfinished']);

  await assertDeploys(site, '3');
});

test('a stateless release that crashes in the watch gives the address back', async () => {
  const site = new DeploySite('stateless');
  assert.equal((await deploy(site, '2-crashes', '--watch 20s')).status, 2);
  site.cluster.run(30_000);
  assert.equal(site.served.at(-1), '1 on b');

  await assertDeploys(site, '3');
});

test('a deployment repairs a stateless service of which no copy serves', async () => {
  const site = new DeploySite('stateless');
  for (const name of site.names) site.running.set(name, '1-errs');
  site.cluster.run(20_000);

  await assertDeploys(site, '2');
});

test('after a kill, the address still leaves a failing holder for the host that it avoids', async () => {
  const site = new DeploySite('stateless');
  site.onLine = killAt(/^run:/);
  await assert.rejects(deploy(site, '2'), /killed/);

  site.running.set('b', '1-errs');
  site.cluster.run(20_000);
  assert.equal(site.holder, 'a');
});

for (const [kind, resource] of [
  ['stateless', 'shop-ip'],
  ['data', 'shop'],
] as const)
  test(`a ${kind} service whose clients can go to no other host needs --in-place, and a banned host gets the release, too`, async () => {
    const site = new DeploySite(kind);
    site.cluster.configure(`location cli-ban-${resource}-on-a ${resource} -inf: a`);
    const { status, errors } = await deploy(site, '2');
    assert.equal(status, 1);
    assert.match(errors, /no other host can take .*--in-place/);

    await assertDeploys(site, '2', '--in-place');
    assert.deepEqual(site.served, ['1 on b', '2 on b']);
  });

for (const release of ['2-errs', '2-crashes']) {
  test(`a service without data goes back from the release ${release}`, async () => {
    const site = new DeploySite('single');
    const { status, output } = await deploy(site, release, '--within 10s');
    assert.equal(status, 2);
    assert.match(output, /give shop back to b/);
    assert.deepEqual(site.served, ['1 on b', `${release} on a`, '1 on b']);

    assert.equal((await site.crm('service deploy shop --abort')).status, 0);
    assert.doesNotMatch(site.readConfiguration(), /cli-deploy/);
  });

  test(`a service with data stays off the old release after ${release} and --abort, until a corrected release is deployed`, async () => {
    const site = new DeploySite('data');
    const { status, errors } = await deploy(site, release, '--within 10s');
    assert.equal(status, 2);
    assert.match(errors, /shop stays banned from b/);

    assert.match((await site.crm('service deploy shop --abort')).errors, /shop stays banned from b/);
    await site.runAsColleague('node standby a');
    site.cluster.run(20_000);
    assert.equal(site.holder, undefined);
    assert.equal(site.listShown().length, 1);

    await site.runAsColleague('node online a');
    await assertDeploys(site, '3');
  });
}

test('a command that fails leaves the clients alone, and --continue skips the finished hosts', async () => {
  const site = new DeploySite('data', 3);
  site.host('c').exitStatus = 7;
  const { status, errors } = await deploy(site, '2');
  assert.equal(status, 2);
  assert.match(errors, /the command has failed on c with exit status 7/);
  assert.deepEqual(site.served, ['1 on b']);

  site.host('c').exitStatus = 0;
  await assertDeploys(site, '2', '--continue');
  assert.deepEqual(site.listCommands(), ['a', 'c', 'b']);
});

for (const kind of ['stateless', 'single', 'data'] as const)
  test(`after a failure on the last host of a ${kind} service, the same command brings the next release to all hosts`, async () => {
    const site = new DeploySite(kind);
    site.host('b').exitStatus = 7;
    site.shipped = '2';
    assert.equal((await deploy(site, 'shipped')).status, 2);

    site.host('b').exitStatus = 0;
    site.shipped = '3';
    assert.equal((await deploy(site, 'shipped')).status, 0);
    assert.deepEqual(new Set([...site.installed.values(), ...site.running.values()]), new Set(['3']));
    assert.deepEqual(site.unsafeActions, []);
  });

test('a service that a lost host has sent to an unproven release returns with that host', async () => {
  const site = new DeploySite('single', 3);
  site.onLine = line => /^c \(2 of 3\)/.test(line) && site.cluster.node('b').reset(60_000);
  assert.equal((await deploy(site, '2')).status, 2);
  site.onLine = () => undefined;
  site.cluster.run(120_000);
  assert.deepEqual(site.served, ['1 on b', '2 on a', '1 on b']);

  await assertDeploys(site, '3');
});

test('a host with a release that has failed is no spare', async () => {
  const site = new DeploySite('single', 3);
  site.host('c').exitStatus = 7;
  assert.equal((await deploy(site, '2')).status, 2);
  assert.match((await site.crm('service list')).output, /^shop .* spare: a$/m);
});

for (const [situation, statement] of [
  ['no constraint', 'property cluster-name=shop'],
  ['the constraint of a move', 'location cli-prefer-shop shop inf: b'],
])
  for (const [lost, spare, line] of [
    ['b', 'a', /^run:/],
    ['a', 'b', /^b \(2 of 2\)/],
  ] as const)
    test(`a service without data and with ${situation} fails over to ${spare} after a kill of its deployment`, async () => {
      const site = new DeploySite('single');
      site.cluster.configure(statement);
      site.onLine = killAt(line);
      await assert.rejects(deploy(site, '2'), /killed/);
      assert.equal(site.holder, lost);

      site.cluster.destroy(lost);
      site.cluster.run(30_000);
      assert.equal(site.holder, spare);
    });

test('--allow interruption accepts the restart of a service that follows by an order', async () => {
  const site = new DeploySite('single');
  site.cluster.configure('order web-after-shop Mandatory: shop web');
  assert.match(
    (await deploy(site, '2')).errors,
    /would also interrupt web; --allow interruption accepts that/,
  );
  await assertDeploys(site, '2', '--allow interruption');
  assert.equal(site.cluster.locate('web').length, 1);
});

for (const [tie, statements, goesBack] of [
  ['a primary', 'order shop-after-db Optional: db:promote shop:start', false],
  [
    'an application with a database',
    'order o1 Optional: db:promote web:start; order o2 Mandatory: web shop',
    true,
  ],
] as const)
  test(`a service that is tied to ${tie} ${goesBack ? 'goes' : 'does not go'} back from a bad release`, async () => {
    const site = new DeploySite('single');
    site.cluster.configure(statements);
    assert.equal((await deploy(site, '2-errs', '--within 10s')).status, 2);
    assert.equal(site.served.at(-1), goesBack ? '1 on b' : '2-errs on a');
  });

test('a deployment overrides the constraint of a move, and a host in standby gets the release', async () => {
  const site = new DeploySite('single', 3);
  site.cluster.configure('location cli-prefer-shop shop inf: b');
  await site.runAsColleague('node standby c');

  await assertDeploys(site, '2');
  assert.deepEqual(site.served, ['1 on b', '2 on a', '2 on b']);
});

test('a deployment refuses before its first command', async () => {
  const site = new DeploySite('single', 3);
  const assertRefuses = async (line: string, reason: RegExp): Promise<void> => {
    const { status, errors } = await site.crm(`service deploy ${line}`);
    assert.equal(status, 1, line);
    assert.match(errors, reason);
  };

  await assertRefuses('shop', /usage/);
  await assertRefuses('shop install 2', /needs quotes/);
  await assertRefuses('shop true --within soon', /--within needs a time/);
  await assertRefuses('nothing true', /there is no service nothing/);
  await assertRefuses('db true', /db has a primary/);

  site.cluster.configure('order web-after-shop Mandatory: shop web');
  await assertRefuses('shop true', /would also interrupt web/);
  site.cluster.configure('property cluster-name=shop', ['web-after-shop']);

  site.host('c').hasSsh = false;
  await assertRefuses('shop true', /c does not answer over ssh/);
  site.cluster.destroy('c');
  site.cluster.run(30_000);
  await assertRefuses('shop true', /c is offline/);
  assert.deepEqual(site.listCommands(), []);

  site.cluster.configure('location never-c shop -inf: c');
  assert.equal((await deploy(site, '2')).status, 0);
});
for (const count of [2, 3])
  for (const isGivenUp of [false, true])
    test(`a service with data that has lost its host in a deployment returns on the other ${count - 1}${isGivenUp ? ', also after --abort' : ''}`, async () => {
      const site = new DeploySite('data', count);
      let commands = 0;
      site.onLine = line => {
        if (line.startsWith('run:') && ++commands === count - 1) throw new Error('killed');
      };
      await assert.rejects(deploy(site, '2'), /killed/);
      site.onLine = () => undefined;
      site.cluster.destroy('b');
      site.cluster.run(30_000);
      assert.equal(site.holder, undefined);
      if (isGivenUp) await site.crm('service deploy shop --abort');

      const { status, errors } = await deploy(site, '2');
      assert.equal(status, 2);
      assert.match(errors, /b is offline.*shop stays banned from b,/s);
      assert.match(site.served.at(-1), /^2 on [ac]$/);
      assert.deepEqual(site.unsafeActions, []);
    });

test('a service whose hosts have different releases is removed only after the advised commands', async () => {
  const site = new DeploySite('data');
  await deploy(site, '2-errs', '--within 10s');
  const findRefusal = (): string => {
    const { cib, now } = site.readStatus();
    const input = { cib, now };
    const { risks } = createPlan(input, planRemoval(input, 'shop').cib);
    return listRefusals(risks)[0]?.message ?? '';
  };

  for (const remedy of [/"crm (service deploy shop --abort)"/, /"crm (configure delete [^"]+)"/]) {
    assert.match(findRefusal(), /^shop: its hosts can have different releases/);
    await site.crm(remedy.exec(findRefusal())[1]);
  }
  assert.equal(findRefusal(), '');
  assert.equal((await site.crm('service remove shop')).status, 0);
  assert.doesNotMatch(site.readConfiguration(), /shop-unit|cli-deploy/);
});

test('a copy with a bad release is no spare, and a drain does not give it the clients', async () => {
  const site = new DeploySite('stateless');
  await deploy(site, '2-errs', '--within 4s');
  await site.crm('service deploy shop --abort');
  assert.doesNotMatch((await site.crm('service list')).output, /^shop .*spare/m);

  const { status, errors } = await site.crm('node drain b');
  assert.equal(status, 1);
  assert.match(errors, /without b, shop has no instance that passes its URL check/);
  assert.deepEqual(site.served, ['1 on b']);
});
