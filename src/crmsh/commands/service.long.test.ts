import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { createProcedureBench } from '../../../test/support/clusters/procedure-fixture.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { SERVICE_LEVEL } from './service.ts';

const OTHER = 'primitive other ocf:pacemaker:Dummy';
const SHOP = 'script application id=shop unit=shop ip=192.0.2.9';

function openCluster(context: TestContext) {
  const bench = createProcedureBench(context, `${OTHER}; rsc_defaults resource-stickiness=100`);
  const file = `${createBench(context).file}.crm`;
  const apply = async (text: string, options = '') => {
    writeFileSync(file, text);
    const result = await bench.crm(`apply ${file} ${options}`);
    bench.cluster.run(20_000);
    return result;
  };
  return { ...bench, apply };
}

test('a service of a recipe line is listed, and its removal stops it and leaves nothing', async context => {
  const { cluster, crm, apply } = openCluster(context);
  const { output: before } = await crm('configure show');
  assert.equal((await apply(SHOP)).status, 0);
  assert.match((await crm('service list')).output, /^shop +runs on \w +192\.0\.2\.9 +spare: \w, \w$/m);
  assert.deepEqual(
    JSON.parse((await crm('service list --json')).output).services.map(({ id }) => id),
    ['other', 'shop'],
  );

  const { status, errors } = await crm('service remove shop');
  assert.equal(status, 0, errors);
  assert.match(errors, /the hosts keep the unit shop.*\n.*the next "crm apply" brings it back/);
  assert.deepEqual([...cluster.locate('shop-unit'), ...cluster.locate('shop-ip')], []);
  assert.equal((await crm('configure show')).output, before);
});

test('nothing is removed if a stop fails', async context => {
  const { cluster, crm, apply, readConfiguration } = openCluster(context);
  await apply(
    `${SHOP}\nprimitive shop-unit systemd:shop op monitor interval=10s op stop timeout=1s on-fail=block`,
    '--allow protection',
  );
  cluster.durationsMs.set('shop-unit stop', 5000);
  const before = readConfiguration();
  const { status, errors } = await crm('service remove shop');
  assert.deepEqual([status, readConfiguration()], [1, before]);
  assert.match(errors, /Nothing was deleted/);
});

test('apply fails for a database that is not set up, after it has applied the rest', async context => {
  const { cluster, apply, readConfiguration } = openCluster(context);
  const text = `node 1: a\nnode 2: b\n${SHOP}\nscript postgresql ip=192.0.2.5 primary=a`;
  for (const options of ['--check', '']) {
    const { status, errors } = await apply(text, options);
    assert.equal(status, 1);
    assert.match(errors, /again: crm script run postgresql ip=192.0.2.5 primary=a\n/);
  }
  assert.equal(cluster.locate('shop-unit').length, 1);
  assert.doesNotMatch(readConfiguration(), /postgresql/);

  const offline = await apply(`${text}\nnode 3: c\nprimitive power stonith:fence_apc`, '--offline');
  assert.equal(offline.status, 0, offline.errors + offline.output);
});

test('the plan of a removal changes nothing, and the completion has no part of a service', async context => {
  const { crm, createShell, takeOutput } = createBench(context);
  await crm(
    'script',
    'run',
    'stateless',
    'id=shop',
    'unit=shop',
    'ip=192.0.2.9',
    'check-url=http://localhost/',
  );
  assert.ok(await crm('service', 'remove', 'shop', '--plan'));
  assert.match(takeOutput(), /^ {2}- clone shop-carrier .*--token/ms);
  assert.deepEqual(await SERVICE_LEVEL.commands.remove.complete(createShell().session, ['remove']), ['shop']);
});
