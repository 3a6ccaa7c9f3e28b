import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SBD_FILE } from '../../../test/support/hosts/fake-operations.ts';
import { ModelCluster } from '../../../test/support/hosts/model-cluster.ts';
import { createModelShell } from '../../../test/support/hosts/model-shell.ts';
import { element } from '../../core/xml/element.ts';
import { createCib } from '../../playground/example.ts';
import { addRemoteHost, removeRemoteHost } from './remote-hosts.ts';

const BROKEN = { status: 1, output: '<cib/>', errors: 'broken' };

/** The cluster of node1 has the remote node `far`. The operation `failing` fails. */
function createRemoteShell(failing = '') {
  const cluster = new ModelCluster(1);
  cluster.host('node1').remoteKey = btoa('own');
  cluster.host('node4').outputs = { loadState: 'loaded' };
  const wrap = next => async command => (command.operation.kind === failing ? BROKEN : next(command));
  const shell = createModelShell(cluster, { wrap });
  shell.session.queryCib = async () => createCib('node 1: node1\nprimitive far ocf:pacemaker:remote');
  return { ...shell, cluster, host: cluster.host('node4') };
}

const ADDITION = { host: 'node4', name: undefined, container: undefined, isStandby: false };

test('add-remote does not take a host from another cluster without consent', async () => {
  const { session, takeErrors, cluster, host } = createRemoteShell();
  host.remoteKey = btoa('other');
  host.active.add('pacemaker_remote');
  assert.equal(await addRemoteHost(session, ADDITION), false);
  assert.match(takeErrors(), /has the key of another cluster/);
  assert.deepEqual(cluster.log, []);
});

test('add-remote does not take a node of a stopped cluster', async () => {
  const { session, takeErrors, cluster, host } = createRemoteShell();
  host.outputs = { ...host.outputs, hasResources: 'yes', configuration: cluster.readConfiguration('node1') };
  assert.equal(await addRemoteHost(session, ADDITION), false);
  assert.match(takeErrors(), /node4 is a node of a cluster with resources/);
  assert.deepEqual(cluster.log, []);
});

for (const [name, before, after] of [
  ['store', 'SBD_OPTS=-v\n', 'SBD_OPTS="-v -n store"\n'],
  ['store', 'SBD_OPTS="-n store"\n', 'SBD_OPTS="-n store"\n'],
  ['node4', 'SBD_OPTS="-n old"\n', 'SBD_OPTS="-n old -n node4"\n'],
  ['node4', '# nothing\n', '# nothing\n'],
])
  test(`sbd with ${before.trim()} watches the remote node ${name} before its daemon starts`, async () => {
    const { session, cluster, host } = createRemoteShell('start-remote');
    host.enabled.add('sbd_remote');
    cluster.files.set(`node4:${SBD_FILE}`, before);
    await addRemoteHost(session, { ...ADDITION, name });
    assert.equal(cluster.readFile('node4', SBD_FILE), after);
  });

test('without quorum, add-remote is refused before it changes a host', async () => {
  const { session, takeErrors, cluster } = createRemoteShell();
  session.request = async () => ({ ok: true, output: element('quorum', { quorate: 'false' }) });
  assert.equal(await addRemoteHost(session, ADDITION), false);
  assert.match(takeErrors(), /has no quorum/);
  assert.deepEqual(cluster.log, []);
});

for (const failing of ['write-remote-key', 'pack-folder', 'start-remote', 'await-port'])
  test(`add-remote creates no connection, whose failure would fence the host, if ${failing} fails`, async () => {
    const { session, takeErrors } = createRemoteShell(failing);
    assert.equal(await addRemoteHost(session, ADDITION), false);
    assert.match(takeErrors(), /^ERROR: .*(?:broken|no connection to port).*\n$/);
  });

test('remove-remote moves no service without consent', async () => {
  const { session, takeErrors } = createRemoteShell();
  assert.equal(await removeRemoteHost(session, 'far'), false);
  assert.match(takeErrors(), /not confirmed/);
});
