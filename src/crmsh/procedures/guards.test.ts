/** The documented guards of procedures: their plans, confirmations and results. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import {
  createProcedureBench,
  interruptAt,
  SERVICES,
} from '../../../test/support/clusters/procedure-fixture.ts';
import { tabulate } from '../../../test/support/data/tabulate.ts';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { writeProgress } from '../../planning/procedures/roll-progress.ts';
import { readCib } from '../../sim/steered-cluster.ts';
import { formatBackup, parseBackup } from './backup-file.ts';
import { queryVotes } from './votes.ts';

test('a drill warns if its fencing has moved no service', async () => {
  const site = new ProcedureSite(3);
  assert.match((await site.crm('cluster drill fence c')).errors, /proven the fencing, but no failover/);
  for (const line of ['fence b', 'service web'])
    assert.equal((await site.crm(`cluster drill ${line} --stay`)).errors, '');
});

const SECRET = '/var/lib/pacemaker/lrm/secrets/web/passwd';
const NEWER = 'primitive newer ocf:pacemaker:Dummy';

/** Runs the command with `--plan`, with the answer no, and with Ctrl-C during its plan. */
async function assertNeedsConsent(site, line, planPattern) {
  const before = site.readConfiguration();
  assert.equal((await site.crm(`${line} --plan`)).status, 0);
  site.answer = 'n';
  assert.equal((await site.crm(line)).status, 1);
  site.answer = 'y';
  site.onLine = interruptAt(planPattern);
  assert.notEqual((await site.crm(line)).status, 0);
  assert.deepEqual(site.log, []);
  assert.equal(site.readConfiguration(), before);
  site.onLine = () => undefined;
}

async function createBackup(context) {
  const [site, file] = [new ProcedureSite(), `${createTestFolder(context)}/saved`];
  for (const name of site.names) site.files.set(`${name}:${SECRET}`, 'swordfish');
  assert.equal((await site.crm(`cluster backup ${file}`)).status, 0);
  const backup = parseBackup(readFileSync(file, 'utf8'));
  const sbdDisks = [{ path: '/dev/shared', watchdog: 15, allocate: 2, loop: 1, msgwait: 30 }];
  writeFileSync(
    file,
    formatBackup({ ...backup, sbdDisks, hosts: backup.hosts.map(host => ({ ...host, usesSbd: true })) }),
  );
  return { site, backup, line: `cluster restore ${file}` };
}

function replaceHosts(site) {
  for (const name of site.names) {
    site.cluster.node(name).powerOff();
    Object.assign(site.host(name), { isOn: true, isUsed: false });
  }
}

for (const [subject, prepare] of [
  ['of the configuration', site => site.cluster.configure(NEWER)],
  ['of a secret', site => site.files.delete(`b:${SECRET}`)],
  ['on new hosts', replaceHosts],
])
  test(`a restore ${subject} changes nothing without consent`, async context => {
    const { site, line } = await createBackup(context);
    prepare(site);
    await assertNeedsConsent(site, line, /^Steps|^Difference|^Secrets/);
  });

test('a drill causes no fault without consent', () =>
  assertNeedsConsent(new ProcedureSite(), 'cluster drill service web', /kill web/));

test('on a terminal, an undo changes nothing without consent', async () => {
  const site = new ProcedureSite();
  site.cluster.configure('property batch-limit=3');
  await assertNeedsConsent(site, 'configure undo', /^Difference/);
  assert.match((await site.crm('configure undo')).output, /is taken back/);
});

for (const [title, change, forbidden, error] of [
  [
    'a host that has got resources',
    site => Object.assign(site.host('b'), { isUsed: true }),
    /restore-files|install-node/,
    /since the plan, b has got a cluster/,
  ],
  [
    'a disk that has got data',
    site => Object.assign(site, { sbdDisk: 'data' }),
    /create-disk|install-node/,
    /cannot use \/dev\/shared/,
  ],
  ['a disk that has got a header', site => Object.assign(site, { sbdDisk: 'header' }), /create-disk/, /^/],
])
  test(`a restore does not overwrite ${title} since its plan`, async context => {
    const { site, line } = await createBackup(context);
    replaceHosts(site);
    site.onLine = text => text.startsWith('Steps') && change(site);
    const { output, errors } = await site.crm(line);
    assert.match(output, /initialize \/dev\/shared/);
    assert.match(errors, error);
    assert.doesNotMatch(site.log.join(), forbidden);
  });

test('a backup with a wrong field is damaged, even if its checksum is right', async context => {
  const { backup } = await createBackup(context);
  const [host] = backup.hosts;
  for (const field of [
    { path: '/etc/../x' },
    { mode: 'rw' },
    { group: 'a b' },
    { content: 'a b' },
    { mode: 600 },
  ]) {
    const hosts = [{ ...host, files: [{ ...host.files[0], ...field }] }];
    assert.match(parseBackup(formatBackup({ ...backup, hosts })).message, /it is damaged/);
  }
});

test('a roll does not begin while a service is down', async () => {
  const site = new ProcedureSite();
  site.cluster.configure('location nowhere web rule -inf: defined #uname');
  assert.match((await site.crm('cluster roll patch')).errors, /web is not running; repair it/);
  assert.deepEqual(site.log, []);
});

test('the plan of a cut between two nodes has its reasons, and warns that either node can be fenced', async () => {
  const { output, errors } = await new ProcedureSite().crm('cluster drill cut b --plan');
  assert.match(output, /\* .*fenced \(\w.*\)\n/);
  assert.match(errors, /either can be fenced/);
});

test('a drill in a node folder leaves the firewall of the machine alone', async context => {
  const scripts = [];
  const runCommand = async ({ script }) => {
    scripts.push(script);
    return { status: 1, output: '', errors: '' };
  };
  const environment = { PCMK_node_folder: createTestFolder(context) };
  const { crm } = createProcedureBench(context, SERVICES, { runCommand, environment });
  assert.match((await crm('cluster drill cut b -y')).errors, /needs a cluster with Corosync/);
  assert.doesNotMatch(scripts.join(), /corosync\.conf|nft/);
});

test('a drill is refused if ssh does not reach its host', async () => {
  const site = new ProcedureSite(3);
  site.host('b').hasSsh = false;
  const { status, errors } = await site.crm('cluster drill cut b');
  assert.match(errors, /cannot connect to b over ssh/);
  assert.equal(status, 1);
});

test('a roll touches no host with --plan, without ssh, or if a service has no other node', async () => {
  const site = new ProcedureSite();
  assert.equal((await site.crm('cluster roll patch --plan')).status, 0);
  site.host('b').hasSsh = false;
  assert.match((await site.crm('cluster roll patch')).errors, /b does not answer over ssh/);
  site.host('b').hasSsh = true;
  site.cluster.configure('location only web -inf: b');
  assert.match((await site.crm('cluster roll patch')).errors, /web cannot run anywhere/);
  assert.deepEqual(site.log, []);
});

test('a running roll is neither taken over nor aborted, and an unfinished one keeps its nodes', async () => {
  const site = new ProcedureSite();
  const runner = { node: 'b', pid: 7, start: 'then' };
  const node = site.cluster.node('a');
  const cib = writeProgress(readCib(node), {
    format: 1,
    nodes: ['a', 'b'],
    standbyNodes: [],
    census: {},
    firstEvent: 0,
    position: 0,
    step: 'drain',
    runner,
  });
  site.cluster.request(node, {
    kind: 'cib',
    operation: 'replace',
    section: 'crm_config',
    input: sectionOf(cib, 'crm_config'),
  });
  const execute = site.execute.bind(site);
  let output = runner.start;
  site.execute = (command, origin) =>
    command.operation.pid === runner.pid ? { status: 0, output, errors: '' } : execute(command, origin);
  for (const word of ['patch', '--abort'])
    assert.match((await site.crm(`cluster roll ${word}`)).errors, /process 7 on b carries out a roll/);
  assert.match((await site.crm('cluster roll patch --from other')).errors, /other carries out no roll/);
  output = '';
  assert.match((await site.crm('cluster roll patch -N b')).errors, /a roll of a, b is unfinished/);
  assert.deepEqual(site.log, []);
});

test('the votes of Corosync decide whether a node may leave, and its silence permits nothing', async () => {
  const query = (status: number, output: string) =>
    queryVotes(createTestSession(async () => ({ status, output, errors: '' })).session);
  const keepsQuorum = await query(
    0,
    'Nodes: 2\nNode ID: 1\nQuorate: Yes\nExpected votes: 3\nTotal votes: 3\nQuorum: 2\nFlags: Quorate\n    Nodeid      Votes Name\n 1 2 a (local)\n 2 1 b\n',
  );
  assert.deepEqual(tabulate(['a', 'b'], keepsQuorum), { a: false, b: true });
  await assert.rejects(query(255, ''), /cannot read the votes/);
});

for (const environment of [{ CIB_file: 'cib.xml' }, { PCMK_node_folder: 'node1' }])
  test(`with ${Object.keys(environment)}, the votes of this host's Corosync permit nothing`, async () => {
    const output = 'Total votes: 3\nQuorum: 2\n 1 1 a (local)\n';
    const { session } = createTestSession(async () => ({ status: 0, output, errors: '' }), { environment });
    assert.equal((await queryVotes(session))('a'), undefined);
  });

test('a stopped Corosync, and one that lacks the node, have no answer on its leave', async () => {
  for (const output of ['Cannot initialize QUORUM service', 'Total votes: 3\nQuorum: 2\n 2 1 b\n']) {
    const { session } = createTestSession(async () => ({ status: 1, output, errors: '' }));
    assert.equal((await queryVotes(session))('a'), undefined);
  }
});
