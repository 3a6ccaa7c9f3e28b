/** `test/admission` has each refusal with each command. These tests have the ways past one, and the changes that meet another. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { createProcedureBench } from '../../../test/support/clusters/procedure-fixture.ts';
import { createFakeHosts } from '../../../test/support/hosts/fake-hosts.ts';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';

const WEB = 'primitive web ocf:pacemaker:Dummy op monitor interval=10s';
const DISK =
  'primitive files ocf:heartbeat:Filesystem params device=/dev/disk/by-id/data directory=/srv fstype=xfs';
const TIED = `${WEB}; ${DISK}; colocation tie inf: web files`;

function isolateNode(cluster) {
  for (const name of 'bc') cluster.destroy(name);
  cluster.run(30_000);
}

function openShell({ createShell }, options = {}) {
  const shell = createShell();
  Object.assign(shell.session.options, { checkFrequency: 'never', ...options });
  return shell;
}

test('a change without quorum needs --force, and then has the warning of the CIB manager', async context => {
  const bench = createProcedureBench(context, WEB);
  isolateNode(bench.cluster);

  assert.equal(await openShell(bench, { yes: true }).executeLine('resource stop web'), false);
  assert.match(bench.takeErrors(), /no quorum.*--force/);
  assert.doesNotMatch(bench.readConfiguration(), /Stopped/);

  const forced = await bench.crm('resource stop web', '', { force: true });
  assert.equal(forced.status, 0);
  assert.match(forced.errors, /This change is provisional/);
  assert.match(bench.readConfiguration(), /Stopped/);
});

test('without quorum, --force lets apply write, but passes no other refusal', async context => {
  const { crm, cluster } = createProcedureBench(context, WEB);
  isolateNode(cluster);

  assert.equal((await crm('apply -', 'property batch-limit=9', { force: true })).status, 0);
  const harmful = await crm('apply -', DISK.replace('disk/by-id/data', 'sdb'), { force: true });
  assert.equal(harmful.status, 1);
  assert.match(harmful.errors, /can be another disk.*--allow harm/);
});

test('without quorum, a lost node can be confirmed as off, and an unchanged file applies', async context => {
  const bench = createProcedureBench(context, '');
  await bench.crm('apply -', WEB);
  isolateNode(bench.cluster);

  assert.equal((await bench.crm('apply -', WEB)).status, 0);
  assert.ok(await openShell(bench, { yes: true }).executeLine('node clearstate b'), bench.takeErrors());
});

for (const [line, input] of [
  ['resource stop web'],
  ['configure delete --force web'],
  ['apply -', 'property batch-limit=9'],
])
  test(`"${line}" fails if the quorum is lost between the admission and the write`, async context => {
    const { crm, cluster } = createProcedureBench(context, `${WEB} meta target-role=Started`);
    const request = cluster.request.bind(cluster);
    cluster.request = (node, body) => {
      if (body.operation === 'patch') isolateNode(cluster);
      return request(node, body);
    };

    const { status, errors } = await crm(line, input);
    assert.equal(status, 1);
    assert.match(errors, /lost its quorum during the change, which may be dropped/);
  });

test('a commit is judged against the cluster as it is, and not as it was when the draft began', async context => {
  const bench = createProcedureBench(context, TIED.replace(' op ', ' meta target-role=Stopped op '));
  const shell = openShell(bench);
  for (const line of ['configure', 'delete tie']) assert.ok(await shell.executeLine(line));

  assert.equal((await bench.crm('resource start web')).status, 0);

  assert.equal(await shell.executeLine('commit'), false);
  assert.match(bench.takeErrors(), /would no longer tie web to the storage files/);
});

test('--yes commits no configuration with errors', async context => {
  const bench = createProcedureBench(context, WEB);
  assert.equal(
    await openShell(bench, { yes: true }).executeLine('configure location far nobody 5: a'),
    false,
  );
  assert.doesNotMatch(bench.readConfiguration(), /far/);
});

test('a cluster that has declared to need no fencing can lose its last device', async context => {
  const { crm } = createProcedureBench(context, WEB);
  assert.match((await crm('configure delete --force power')).errors, /removes the last fencing \(power\)/);

  for (const line of ['configure property fencing-enabled=false', 'configure delete --force power'])
    assert.equal((await crm(line)).status, 0);
});

async function createBackup(context, statements) {
  const nodes = [...'abc'].map(
    (name, i) => `node {\nname: ${name}\nnodeid: ${i + 1}\nring0_addr: ${name}\n}\n`,
  );
  const hosts = createFakeHosts(
    [...'abc'],
    `totem {\ncluster_name: shop\n}\nnodelist {\n${nodes.join('')}}\n`,
  );
  const runCommand = async command => hosts.execute(command, 'a');
  const bench = createProcedureBench(context, `property cluster-name=shop; ${statements}`, { runCommand });

  const file = join(createTestFolder(context), 'backup');
  assert.equal((await bench.crm(`cluster backup ${file}`)).status, 0);
  return { ...bench, hosts, restore: () => bench.crm(`cluster restore ${file} -y`) };
}

test('the harm of a backup refuses its restore on a cluster with resources, but not on an empty one', async context => {
  const { cluster, restore, readConfiguration } = await createBackup(
    context,
    DISK.replace('disk/by-id/data', 'sdb'),
  );

  cluster.configure('', ['files']);
  assert.match((await restore()).errors, /ERROR: files: .* can be another disk/);
  assert.doesNotMatch(readConfiguration(), /files/);

  cluster.configure('', ['power']);
  const { status, errors } = await restore();
  assert.equal(status, 0, errors);
  assert.match(errors, /WARNING: files: .* can be another disk/);
});

test('a host that does not answer refuses a new disk, but not its restore', async context => {
  const { cluster, crm, hosts, restore } = await createBackup(context, DISK);
  cluster.configure('', ['files']);
  cluster.destroy('c');
  hosts.host('c').isOn = false;
  cluster.run(60_000);

  assert.match((await crm(`configure ${DISK}`)).errors, /ERROR: c: it is offline/);
  const { status, errors } = await restore();
  assert.equal(status, 0, errors);
});
