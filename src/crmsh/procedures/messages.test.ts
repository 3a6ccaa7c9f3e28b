/** The plans and the reasons that the procedures print. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { performWrite, queryEvents } from '../../client/procedure.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { formatBackup, parseBackup } from './backup-file.ts';

test('a write without a reply has an unknown result, and a query of events names its begin', async () => {
  const requests = [];
  const client = { request: async body => requests.push(body) && { ok: false, refusal: 'not-connected' } };
  await queryEvents(client, 7);
  assert.equal(requests[0].from, 7);
  assert.equal((await performWrite(client, { request: {} })).kind, 'unknown');
});

test('the plan of a roll has its command, and without a cluster a procedure is refused', async () => {
  const site = new ProcedureSite();
  assert.match((await site.crm('cluster roll patch --plan')).output, /run: patch/);
  assert.match((await site.crm('cluster drill service wbe')).errors, /there is no resource wbe/);
  site.cluster.node('a').powerOff();
  const { status, errors } = await site.crm('resource switchover web');
  assert.deepEqual([status, errors], [1, 'ERROR: pacemakerd does not answer\n']);
});

test('a drill of a cut prints its three phases, and ends the cut', async () => {
  const site = new ProcedureSite();
  const { output } = await site.crm('cluster drill cut b --stay');
  assert.match(output, /\nnoticing +3\.\d s .*\nfencing +[1-9]\.\d s .*\nstarting /);
  assert.match([...site.injector.steps.keys()].join(), /end-fault b/);
});

test('a drill fails with its fencing', async () => {
  const site = new ProcedureSite(3);
  const { world } = site.cluster;
  world.fencingBehaviour = () => ({ ...world.settings.fencing, failureShare: 1 });
  assert.match((await site.crm('cluster drill cut b --timeout 3min')).errors, /the fencing of b has failed/);
});

test('a drill fails if its node is fenced again between two looks', async () => {
  const site = new ProcedureSite();
  site.cluster.configure('', ['db']);
  Object.assign(site.host('b'), { startsAtBoot: false, defect: 'crash' });
  site.onLine = line =>
    line.includes('waiting') && site.log.includes('start-cluster b') && site.cluster.run(40_000);
  assert.match((await site.crm('cluster drill fence b --timeout 60s')).errors, /b was fenced again/);
});

test('a backup counts its files; a restore names those that stay, and starts no host that is not ready', () =>
  withTemporaryFolder(async folder => {
    const [site, file] = [new ProcedureSite(), `${folder}/saved`];
    site.files.set('b:/etc/default/sbd', '');
    assert.match((await site.crm(`cluster backup ${file}`)).output, /b: 2 files/);
    site.deleteFiles('b');
    assert.match(
      (await site.crm(`cluster restore ${file} --plan`)).output,
      /and stay:\n {2}\/etc\/default\/sbd/,
    );

    const backup = parseBackup(readFileSync(file, 'utf8'));
    writeFileSync(
      file,
      formatBackup({ ...backup, hosts: backup.hosts.map(host => ({ ...host, usesSbd: true })) }),
    );
    for (const name of site.names) site.cluster.node(name).powerOff();
    site.host('a').isOn = true;
    assert.equal((await site.crm(`cluster restore ${file}`)).status, 1);
    site.host('b').isOn = true;
    const execute = site.execute.bind(site);
    site.execute = (command, origin) =>
      command.operation.kind === 'load-saved-driver'
        ? { status: 1, output: '', errors: '' }
        : execute(command, origin);
    const { output, errors } = await site.crm(`cluster restore ${file}`);
    assert.match(output, /start the cluster with sbd/);
    assert.match(errors, /cannot load the driver of the watchdog/);
    assert.deepEqual(site.log, ['restore-files a', 'restore-files b']);
  }));

test('no procedure begins without quorum', async () => {
  const site = new ProcedureSite(3);
  for (const name of ['c', 'b']) {
    site.cluster.node(name).supervisor.handle({ kind: 'shut-down' });
    site.cluster.run(10_000);
    site.cluster.destroy(name);
    site.cluster.run(10_000);
  }
  assert.match((await site.crm('resource switchover web')).errors, /the cluster has no quorum/);
});
