/** The documented guards of the commands that overwrite a configuration or a file: restore, undo and backup. */

import assert from 'node:assert/strict';
import { lstatSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { Checker } from '../../sim/world/checker.ts';
import { formatBackup, parseBackup } from './backup-file.ts';

const NEWER = 'primitive newer ocf:pacemaker:Dummy';
const KEY = '/etc/pacemaker/authkey';
const SECRET = '/var/lib/pacemaker/lrm/secrets/web/passwd';

async function createBackup(context: TestContext, sbdDisks = [], path = KEY) {
  const [site, file] = [new ProcedureSite(), `${createTestFolder(context)}/saved`];
  site.files.set(`b:${path}`, 'old');
  assert.equal((await site.crm(`cluster backup ${file}`)).status, 0);
  writeFileSync(file, formatBackup({ ...parseBackup(readFileSync(file, 'utf8')), sbdDisks }));
  return {
    site,
    file,
    restore: (node = 'a', option = '') => site.crm(`cluster restore ${file} ${option}`.trim(), node),
  };
}

function stopHosts(site: ProcedureSite, { isUsed }: { isUsed: boolean }): void {
  for (const name of site.names) {
    site.cluster.node(name).powerOff();
    Object.assign(site.host(name), { isOn: true, isUsed });
  }
}

/** Runs `act` once, at the first line of the output that matches. */
function actAt(site: ProcedureSite, pattern: RegExp, act: () => unknown): void {
  site.onLine = line => {
    if (!pattern.test(line)) return;
    site.onLine = () => undefined;
    act();
  };
}

test('a restore is refused if the configuration changes after its plan', async context => {
  const { site, restore } = await createBackup(context);
  site.cluster.configure('property batch-limit=3');
  actAt(site, /^Difference/, () => site.cluster.configure(NEWER));
  assert.match((await restore()).errors, /the configuration has changed since the plan/);
  assert.match(site.readConfiguration(), /primitive newer.*batch-limit=3/s);
});

test('a restore on new hosts does not delete a resource that was created after their start', async context => {
  const { site, restore } = await createBackup(context);
  stopHosts(site, { isUsed: false });
  actAt(site, /^The cluster runs/, () => site.cluster.configure(NEWER));
  assert.match((await restore()).errors, /the configuration has changed since the plan/);
  assert.match(site.readConfiguration(), /primitive newer/);
});

test('a restore stops a newer database before its volume', async context => {
  const { site, restore } = await createBackup(context);
  site.cluster.configure(`primitive volume ocf:pacemaker:Dummy; primitive database ocf:pacemaker:Dummy
    order mount-first Mandatory: volume database`);
  site.cluster.durationsMs.set('database stop', 5000);
  const [stopTimes, watcher] = [new Map(), new Checker()];
  watcher.actionStarted = ({ service, action }) =>
    action === 'stop' && stopTimes.set(service, site.cluster.world.now);
  site.cluster.world.addChecker(watcher);
  assert.equal((await restore()).status, 0);
  assert.ok(stopTimes.get('volume') > stopTimes.get('database') + 2000);
});

test('a restore deletes no resource whose stop has failed, and withdraws its stops', async context => {
  const { site, restore } = await createBackup(context);
  site.cluster.configure(`primitive volume ocf:pacemaker:Dummy
    primitive database ocf:pacemaker:Dummy op stop timeout=1s on-fail=block; group archive volume database`);
  site.cluster.durationsMs.set('database stop', 5000);
  const before = site.readConfiguration();
  const { status, errors } = await restore();
  assert.equal(site.cluster.locate('volume').length, 1);
  assert.equal(site.readConfiguration(), before);
  assert.match(errors, /the cluster cannot stop volume, database/);
  assert.equal(status, 2);
});

test('a restore on a running cluster leaves a newer key', async context => {
  const { site, restore } = await createBackup(context);
  site.files.set(`b:${KEY}`, 'new');
  assert.match((await restore()).output, /and stay:\n.*authkey/);
  assert.equal(site.files.get(`b:${KEY}`), 'new');
});

test('the backup of another cluster does not replace the running one', async context => {
  const { site, restore } = await createBackup(context);
  site.cluster.configure(`property cluster-name=other; ${NEWER}`);
  assert.match((await restore()).errors, /a runs the cluster .* with resources/);
  assert.match(site.readConfiguration(), /primitive newer/);
});

test('a restore changes no host if a disk of sbd has other data', async context => {
  const disk = { path: '/dev/shared', watchdog: 15, allocate: 2, loop: 1, msgwait: 30 };
  const { site, restore } = await createBackup(context, [disk]);
  stopHosts(site, { isUsed: false });
  site.sbdDisk = 'data';
  assert.match((await restore()).errors, /cannot use \/dev\/shared/);
  assert.deepEqual(site.log, []);
});

for (const [title, change, error] of [
  ['no longer answers', host => Object.assign(host, { hasSsh: false }), /cannot inspect b/],
  ['has started its old cluster', host => host.startCluster(), /since the plan, b has got a cluster/],
] as const)
  test(`a restore changes no host if one ${title} after the plan`, async context => {
    const { site, restore } = await createBackup(context);
    stopHosts(site, { isUsed: true });
    actAt(site, /^Steps/, () => change(site.host('b')));
    assert.match((await restore()).errors, error);
    assert.deepEqual(site.log, []);
  });

test('a backup replaces only a regular file', async context => {
  const [site, folder] = [new ProcedureSite(), createTestFolder(context)];
  symlinkSync(folder, `${folder}/link`);
  assert.match((await site.crm(`cluster backup ${folder}/link`)).errors, /it is not a regular file/);
  assert.ok(lstatSync(`${folder}/link`).isSymbolicLink());
});

test('an earlier backup stays if the files of this host cannot be read', async context => {
  const { site, file } = await createBackup(context);
  const [earlier, execute] = [readFileSync(file, 'utf8'), site.execute.bind(site)];
  site.execute = (command, origin) =>
    command.host === undefined && command.operation.kind === 'save-files'
      ? { status: 1, output: '', errors: 'Permission denied' }
      : execute(command, origin);
  assert.match((await site.crm(`cluster backup ${file}`)).errors, /^ERROR: cannot read the files of a/);
  assert.equal(readFileSync(file, 'utf8'), earlier);
});

test('an undo deletes no resource whose stop has failed', async () => {
  const site = new ProcedureSite();
  site.cluster.configure(`primitive volume ocf:pacemaker:Dummy
    primitive database ocf:pacemaker:Dummy op stop timeout=1s on-fail=block; group archive volume database`);
  site.cluster.durationsMs.set('database stop', 5000);
  const { status, errors } = await site.crm('configure undo');
  assert.equal(status, 1);
  assert.match(errors, /cannot stop .*Nothing was deleted.*\n$/);
  assert.match(site.readConfiguration(), /group archive volume database/);
  assert.equal(site.cluster.locate('volume').length, 1);
});

test('a restore is refused on a host that is no node of the backup', async context => {
  const { site, restore } = await createBackup(context);
  stopHosts(site, { isUsed: false });
  const execute = site.execute.bind(site);
  site.execute = (command, origin) =>
    command.operation.kind === 'resolve-names'
      ? { status: 0, output: 'laptop\n', errors: '' }
      : execute(command, origin);
  assert.match((await restore()).errors, /this host is not a node of the backup/);
  assert.deepEqual(site.log, []);
});

test('an undo leaves the uncommitted changes of the shell', async context => {
  const { createShell, takeErrors } = createBench(context);
  const shell = createShell();
  for (const line of ['configure', NEWER]) await shell.executeLine(line);
  assert.equal(await shell.executeLine('undo'), false);
  assert.match(takeErrors(), /undo is for committed changes/);
  assert.ok(shell.session.draft.isChanged);
});

test('an undo brings back no constraint of a resource that was deleted since', async () => {
  const site = new ProcedureSite();
  site.cluster.configure(`${NEWER} meta target-role=Stopped; location near-b newer 100: b`);
  site.cluster.configure('', ['near-b']);
  const [id] = (await site.crm('configure changes 1')).output.split(' ');
  site.cluster.configure('', ['newer']);
  const { status, errors } = await site.crm(`configure undo ${id}`);
  assert.equal(status, 1);
  assert.match(errors, /a later change depends on it: near-b: resource newer does not exist/);
  assert.doesNotMatch(site.readConfiguration(), /near-b/);
});

test('an undo brings back no ban that the cluster would ignore', async () => {
  const site = new ProcedureSite();
  site.cluster.configure('location nowhere /(a{200}){200}/ -inf: b');
  site.cluster.configure('', ['nowhere']);
  const [id] = (await site.crm('configure changes 1')).output.split(' ');
  const { status, errors } = await site.crm(`configure undo ${id}`);
  assert.equal(status, 1);
  assert.match(errors, /^ERROR: nowhere: the pattern .*\n$/);
  assert.doesNotMatch(site.readConfiguration(), /nowhere/);
});

test('a restore is refused if a constraint of the backup has no resource', async context => {
  const { site, file, restore } = await createBackup(context);
  const backup = parseBackup(readFileSync(file, 'utf8'));
  const cib = backup.cib.replace(
    /<constraints>/,
    '$&<rsc_location id="near-b" rsc="gone" node="b" score="1"/>',
  );
  writeFileSync(file, formatBackup({ ...backup, cib }));
  site.cluster.configure(NEWER);
  const { status, errors } = await restore();
  assert.notEqual(status, 0);
  assert.match(errors, /near-b: .*gone does not exist/);
  assert.match(site.readConfiguration(), /primitive newer/);
});

test('a repeated restore installs the missing node before an empty cluster gets its configuration', async context => {
  const { site, restore } = await createBackup(context);
  site.cluster.configure('', ['power', 'db', 'web', 'web-home']);
  site.host('a').isUsed = false;
  assert.match((await restore('a', '--plan')).output, /The cluster has not been changed/);
  site.cluster.node('b').powerOff();
  Object.assign(site.host('b'), { isOn: true, isUsed: false });
  site.cluster.run(30_000);
  assert.match((await restore('a', '--plan')).output, /start the cluster, and wait for all nodes/);
});

test('a cluster with resources is not installed again if a node is absent', async context => {
  const { site, restore } = await createBackup(context);
  site.cluster.node('b').powerOff();
  site.cluster.run(5000);
  assert.match((await restore('a', '--plan')).output, /The cluster has not been changed/);
});

test('a restore fails if an online node has not got its secrets, and is refused if this host cannot read them', async context => {
  const { site, restore } = await createBackup(context, [], SECRET);
  site.cluster.configure('property batch-limit=3');
  const execute = site.execute.bind(site);
  site.execute = (command, origin) =>
    (command.host ?? origin) === 'b' && command.operation.kind === 'save-files'
      ? { status: 1, output: '', errors: 'Permission denied' }
      : execute(command, origin);
  assert.match((await restore('b')).errors, /^ERROR: cannot read the files of b/);
  assert.match(site.readConfiguration(), /batch-limit=3/);
  const { status, errors } = await restore('a');
  assert.match(errors, /It does not get the secrets.*b can get services, but may lack their secrets/s);
  assert.equal(status, 2);
});
