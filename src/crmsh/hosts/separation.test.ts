import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ModelCluster } from '../../../test/support/hosts/model-cluster.ts';
import { createModelShell } from '../../../test/support/hosts/model-shell.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { parseDocument } from '../../core/corosync/document.ts';
import { checkHosts } from '../commands/host-health.ts';
import { findSeparationCauses } from './separation.ts';

/** node1 is cut off from the others. The file has names for its addresses, and `edit` changes that of node1. */
function separate({ edit = ['', ''], ...outputs }, count = 3) {
  const cluster = new ModelCluster(count);
  for (const [path, text] of cluster.files) cluster.files.set(path, text.replace(/10\.0\.0\./g, 'node'));
  const names = 'node1 10.0.0.1\nnode2 10.0.0.2\nnode3 10.0.0.3';
  for (const host of cluster.hosts) host.outputs = { names };
  const configuration = cluster.readConfiguration('node1').replace(...edit);
  Object.assign(cluster.host('node1'), { isBlocked: true, outputs: { names, configuration, ...outputs } });
  return cluster;
}

const readDocument = cluster => parseDocument(cluster.readConfiguration('node2')).document;
const LOOPBACK = { names: 'node1 127.0.1.1', boundAddresses: '127.0.1.1' };
const STOPPED = { units: 'failed corosync', votes: '' };

for (const [title, outputs, expected] of [
  ['its name is a loopback address', LOOPBACK, /node1 resolves to the loopback address 127.0.1.1/],
  [
    'its name was a loopback address',
    { boundAddresses: '127.0.1.1' },
    /has started with the address 127.0.1.1/,
  ],
  ['its name is unknown', { ...STOPPED, names: 'node1' }, /does not resolve/],
  ['it lacks its address', { ownAddresses: '10.0.1.1' }, /no interface that is up has the address 10.0.0.1/],
  ['it has a wrong address for a peer', { names: 'node2 10.9.9.9' }, /node2 resolves to 10.9.9.9/],
  ['it has another key', { key: 'digest 2' }, /different keys/],
  [
    'it has not loaded its key',
    { key: 'digest 1\nchanged key' },
    /key of node1 was written after .*"crm corosync reload" there/,
  ],
  ['it has no key', { ...STOPPED, key: 'missing /etc/key' }, /copy \/etc\/key/],
  ['it has another cipher', { edit: ['aes256', 'aes128'] }, /differs in totem.crypto_cipher;/],
  ['it has another id for a peer', { edit: ['nodeid: 3', 'nodeid: 7'] }, /differs in nodelist;/],
  ['its Corosync is stopped', STOPPED, /node1: Corosync does not run/],
  ['its network is down', { unreachable: 'node2\n10.0.1.2' }, /not even with ping/],
  [
    'only a comment differs',
    { edit: ['# See', '# Read'] },
    /settings agree: a firewall may block the UDP port 5405 and 5406/,
  ],
  ['it has just started', { corosyncSeconds: '2' }, undefined],
])
  test(`a node is alone, and ${title}`, async () => {
    const cluster = separate(outputs);
    const nodes = readNodes(readDocument(cluster));
    const causes = await findSeparationCauses(
      createModelShell(cluster).session,
      nodes,
      nodes.map(({ name }) => ({ name, host: name })),
    );
    assert.equal(causes.length, expected === undefined ? 0 : 1);
    for (const { text } of causes) assert.match(text, expected);
  });

test('different keys are the cause also if the file has no crypto lines', async () => {
  const cluster = separate({ key: 'digest 2', edit: [/.*crypto_.*\n/g, ''] });
  for (const [path, text] of cluster.files) cluster.files.set(path, text.replace(/.*crypto_.*\n/g, ''));
  const { errors } = await createModelShell(cluster).crm('cluster start');
  assert.match(errors, /different keys/);
});

test('a start with a loopback address fails early, and blames no firewall', async () => {
  let pauses = 0;
  const { status, errors } = await createModelShell(separate(LOOPBACK), { onWait: () => pauses++ }).crm(
    'cluster start --all',
  );
  assert.equal(status, 1);
  assert.match(errors, /ERROR: not online: node1\nERROR: node1: .*127.0.1.1/);
  assert.doesNotMatch(errors, /firewall/);
  assert.equal(pauses, 2);
});

test('a start warns of a firewall once, and succeeds when that opens', async () => {
  const cluster = separate({});
  let pauses = 0;
  const onWait = () => Object.assign(cluster.host('node1'), { isBlocked: ++pauses < 9 });
  const { status, errors } = await createModelShell(cluster, { onWait }).crm('cluster start --all');
  assert.equal(status, 0, errors);
  assert.equal(errors.match(/firewall/g).length, 1);
});

test('a start that ends without quorum names the cause, but no node that starts later', async () => {
  const cluster = separate({ key: 'digest 2' });
  cluster.stop(cluster.host('node3'), 'corosync');
  const { status, errors } = await createModelShell(cluster).crm('cluster start');
  assert.equal(status, 0, errors);
  assert.match(errors, /different keys/);
  assert.doesNotMatch(errors, /node3/);
});

test('the health names the cause, and has no warning for connected nodes', async () => {
  const check = async cluster => {
    const { session, takeErrors } = createModelShell(cluster);
    await checkHosts(session, readDocument(cluster), undefined);
    return takeErrors();
  };
  assert.match(await check(separate(LOOPBACK)), /^WARNING: node1: .*127.0.1.1.*\n$/);
  assert.equal(await check(new ModelCluster(3)), '');
});

test('the health warns of a host that has another release, or runs a replaced program', async () => {
  const cluster = new ModelCluster(3);
  cluster.host('node2').outputs = { version: 'Pacemaker 2.1.5 (Build: pacemaker-ts 0.5.0)' };
  cluster.host('node3').outputs = { runsReplacedProgram: 'yes' };
  const { session, takeErrors } = createModelShell(cluster);
  await checkHosts(session, readDocument(cluster), undefined);
  assert.match(takeErrors(), /node3: pacemakerd still runs .*\n.*node2 and node1 have different versions/);
});
