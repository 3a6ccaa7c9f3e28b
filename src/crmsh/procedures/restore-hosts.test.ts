import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ScriptedCluster } from '../../../test/support/clusters/scripted-cluster.ts';
import { readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { createFakeHosts } from '../../../test/support/hosts/fake-hosts.ts';
import { createConfiguration } from '../../core/corosync/configuration.ts';
import { formatDocument } from '../../core/corosync/document.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { withAttribute } from '../../core/xml/element.ts';
import { COROSYNC_CONF } from '../../planning/procedures/setup/operations.ts';
import { AUTHKEY } from '../hosts/scripts/nodes.ts';
import { describeInstallation, prepareHosts } from './restore-hosts.ts';
import { installHosts } from './restore-install.ts';

const NAMES = ['a', 'b'];
const corosync = createConfiguration({
  name: 'shop',
  nodes: NAMES.map((name, i) => ({ id: i + 1, name, addresses: new Map([[0, `192.0.2.${i + 1}`]]) })),
});
const SBD = {
  path: '/etc/default/sbd',
  mode: '644',
  user: 'root',
  group: 'root',
  content: btoa('SBD_DEVICE=/dev/shared\n'),
};
const backup = {
  hosts: NAMES.map(name => ({ name, usesSbd: true, files: [SBD] })),
  sbdDisks: [{ path: '/dev/shared', watchdog: 15, allocate: 2, loop: 1, msgwait: 30 }],
};

/** New hosts in another network, with an empty disk for sbd. */
function createHosts(context: TestContext, saved = backup) {
  const hosts = createFakeHosts(NAMES);
  for (const [i, host] of hosts.hosts.entries()) host.outputs = { addresses: `eth0 198.51.100.${i + 1}/24` };
  const runCommand = async command => hosts.execute(command, 'a');
  const { createShell, takeErrors } = createBench(context, { runCommand });
  const { session } = createShell();
  const cluster = new ScriptedCluster(2);
  session.request = async request => cluster.request(cluster.node('a'), request);
  const clock = {
    sleep: async time => cluster.run(time),
    elapsedMs: () => cluster.world.now,
    report: () => undefined,
  };
  return {
    hosts,
    session,
    install: async (installation, { isInterrupted = false } = {}) =>
      (await installHosts(session, { ...clock, isInterrupted: () => isInterrupted }, installation)).outcome,
    takeErrors,
    prepare: (savedCorosync = corosync) =>
      prepareHosts(session, { backup: saved, corosync: savedCorosync, isPlan: false }),
  };
}

test('new hosts get their own addresses and a disk for sbd, and a repetition starts only the missing host', async context => {
  const { hosts, install, takeErrors, prepare } = createHosts(context);
  const installation = await prepare();
  assert.match(
    describeInstallation(installation).join('\n'),
    /192.0.2.2 becomes 198.51.100.2\n.*\ninitialize \/dev\/shared/,
  );
  assert.equal(await install(installation, { isInterrupted: true }), 'interrupted');
  assert.deepEqual(hosts.log, []);
  assert.equal(await install(installation), 'done', takeErrors());
  const takeChanges = () => hosts.log.splice(0).filter(entry => /^(?:create|enable|install)/.test(entry));
  const enable = ['enable-restored-sbd a', 'enable-restored-sbd b'];
  assert.deepEqual(takeChanges(), ['create-disk a', ...enable, 'install-node a', 'install-node b']);
  assert.deepEqual(hosts.disks.get('/dev/shared'), backup.sbdDisks[0]);
  assert.equal(
    hosts.readFile('b', COROSYNC_CONF),
    formatDocument(corosync).replaceAll('192.0.2.', '198.51.100.'),
  );
  hosts.erase(hosts.host('b'));
  assert.equal(await install(await prepare()), 'done', takeErrors());
  assert.deepEqual(takeChanges(), [...enable, 'install-node b']);
});

test('a host with another name, or with a running cluster, is refused', async context => {
  const { hosts, takeErrors, prepare } = createHosts(context);
  hosts.host('b').outputs.name = 'other';
  assert.equal(await prepare(), false);
  assert.match(takeErrors(), /b has the name other, and needs the name b/);
  Object.assign(hosts.host('b').outputs, { name: 'b', hasResources: 'yes', units: 'active pacemaker' });
  hosts.files.set(`b:${COROSYNC_CONF}`, formatDocument(corosync));
  assert.equal(await prepare(), false);
  assert.match(takeErrors(), /b runs the cluster shop with resources.*crm cluster join -c b/);
  assert.deepEqual(hosts.log, []);
});

test('without the start at boot in the backup, a former node keeps its setting, and the plan names the others', async context => {
  const { hosts, prepare } = createHosts(context);
  Object.assign(hosts.host('b').outputs, { hasResources: 'yes', units: 'enabled corosync' });
  const installation = await prepare();
  assert.deepEqual(Object.fromEntries(installation.enabledUnits), {
    a: ['corosync', 'pacemaker'],
    b: ['corosync'],
  });
  assert.match(
    describeInstallation(installation).join('\n'),
    /stopped cluster on b .*enable the start at boot on a;/s,
  );
});

for (const [title, change] of [
  ['whose pacemakerd has not started', hosts => hosts.stop(hosts.host('b'), 'pacemaker')],
  [
    'that runs with another corosync.conf',
    hosts => hosts.files.set(`b:${COROSYNC_CONF}`, formatDocument(corosync)),
  ],
] as const)
  test(`a repeated restore installs a host again ${title}`, async context => {
    const { hosts, install, prepare } = createHosts(context);
    assert.equal(await install(await prepare()), 'done');
    change(hosts);
    hosts.log.length = 0;
    assert.equal(await install(await prepare()), 'done');
    assert.deepEqual(
      hosts.log.filter(entry => entry.startsWith('install-node')),
      ['install-node b'],
    );
  });

test('corosync.conf and its key are written only with the start, which first saves the old files', async context => {
  const files = [SBD, { ...SBD, path: COROSYNC_CONF }, { ...SBD, path: AUTHKEY }];
  const saved = { ...backup, hosts: backup.hosts.map(host => ({ ...host, files })) };
  const { hosts, install, prepare } = createHosts(context, saved);
  const installation = await prepare();
  // The restore then ends between the files and the start.
  hosts.disks.set('/dev/shared', 'data');
  assert.equal(await install(installation), 'failed');
  assert.deepEqual(hosts.listPaths('b'), [SBD.path]);
});

test('a disk of sbd keeps the header that it has got before the plan, or after it', async context => {
  const { hosts, install, prepare } = createHosts(context);
  const installation = await prepare();
  const header = { ...backup.sbdDisks[0], msgwait: 90 };
  hosts.disks.set('/dev/shared', header);
  assert.deepEqual((await prepare()).newDisks, []);
  assert.equal(await install(installation), 'done');
  assert.deepEqual(hosts.disks.get('/dev/shared'), header);
});

test('a host keeps its saved address, although it has another network, too', async context => {
  const { hosts, prepare } = createHosts(context);
  for (const [i, { outputs }] of hosts.hosts.entries()) outputs.addresses += `\neth1 192.0.2.${i + 1}/24`;
  assert.deepEqual((await prepare()).addresses, new Map());
});

test('a restore of two links needs two shared networks, and gives each link its own', async context => {
  const { hosts, takeErrors, prepare } = createHosts(context);
  const nodes = NAMES.map((name, i) => ({
    id: i + 1,
    name,
    addresses: new Map(['192.0.2', '10.0.0'].map((network, link) => [link, `${network}.${i + 1}`])),
  }));
  const twoLinks = createConfiguration({ name: 'shop', nodes });
  assert.equal(await prepare(twoLinks), false);
  assert.match(takeErrors(), /the backup has 2 links between the nodes, and the hosts share only 1/);
  for (const [i, { outputs }] of hosts.hosts.entries()) outputs.addresses += `\neth1 203.0.113.${i + 1}/24`;
  assert.deepEqual(Object.fromEntries((await prepare(twoLinks)).addresses), {
    '192.0.2.1': '198.51.100.1',
    '192.0.2.2': '198.51.100.2',
    '10.0.0.1': '203.0.113.1',
    '10.0.0.2': '203.0.113.2',
  });
});

test('a host that is not in the backup restores no other hosts', async context => {
  const { hosts, takeErrors, prepare } = createHosts(context);
  const nodes = [{ id: 2, name: 'b', addresses: new Map([[0, '192.0.2.2']]) }];
  const other = createConfiguration({ name: 'shop', nodes });
  assert.equal(await prepare(other), false);
  assert.match(takeErrors(), /this host is not a node of the backup \(b\)/);
  assert.deepEqual(hosts.log, []);
});

for (const [title, outputs, error] of [
  ['lacks Corosync', { programs: 'systemctl\npacemakerd\n' }, /a: not installed: corosync/],
  ['has no address', { addresses: '' }, /has no IPv4 address/],
] as const)
  test(`a restore changes no host if one ${title}`, async context => {
    const { hosts, takeErrors, prepare } = createHosts(context);
    Object.assign(hosts.host('a').outputs, outputs);
    assert.equal(await prepare(), false);
    assert.match(takeErrors(), error);
    assert.deepEqual(hosts.log, []);
  });

for (const [title, state, dc, outcome] of [
  ['is done when all nodes have joined', {}, 'a', 'done'],
  [
    'is not done without a node, which the restored devices would fence',
    { in_ccm: false, crmd: 'offline' },
    'a',
    'failed',
  ],
  ['is not done while a node joins', { join: 'pending' }, 'a', 'failed'],
  ['is not done without a DC', {}, undefined, 'failed'],
] as const)
  test(`the installation ${title}`, async context => {
    const { session, install, prepare } = createHosts(context);
    const draft = new CibDraft(readStatedCluster({ nodes: { a: 'online', b: 'online' } }).cib);
    draft.setNodeState('b', state);
    session.request = async () => ({ ok: true, output: withAttribute(draft.toCib(), 'dc-uuid', dc) });
    assert.equal(await install(await prepare()), outcome);
  });
