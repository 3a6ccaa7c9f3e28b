import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import {
  formatPrimitive,
  formatSet,
  readStatedCluster,
} from '../../../test/support/clusters/stated-cluster.ts';
import { findLocalStores, listSecretHosts, replaceStore } from './copy-secrets.ts';

const cluster = mkdtempSync(join(tmpdir(), 'nodes-'));
after(() => rmSync(cluster, { recursive: true, force: true }));
for (const node of ['a', 'b']) {
  mkdirSync(join(cluster, node));
  writeFileSync(join(cluster, node, 'node.json'), '{}');
}

test('the stores of all nodes on this host are found, the selected node first', () => {
  const findFolders = (folder: string) =>
    findLocalStores({ PCMK_node_folder: folder }).map(store => store.folder);
  assert.deepEqual(findFolders(cluster), [join(cluster, 'a/secrets'), join(cluster, 'b/secrets')]);
  assert.deepEqual(findFolders(join(cluster, 'b')), [join(cluster, 'b/secrets'), join(cluster, 'a/secrets')]);
});

test('a store is replaced as a whole', () => {
  const [source, target] = findLocalStores({ PCMK_node_folder: cluster });
  assert.ok(target);
  source.write({ resource: 'r', parameter: 'p' }, 'new');
  target.write({ resource: 'r', parameter: 'old' }, 'old');
  replaceStore(target, source);
  assert.deepEqual(target.read({ resource: 'r', parameter: 'p' }), { ok: true, value: 'new' });
  assert.equal(target.read({ resource: 'r', parameter: 'old' }).ok, false);
});

test('secrets go to members, remote nodes and guests, by their addresses first, but not to containers', () => {
  const connection = (id: string, server: string) =>
    `<primitive id="${id}" class="ocf" provider="pacemaker" type="remote">${formatSet('instance_attributes', id, { server })}</primitive>`;
  const resources = `${connection('far', '192.0.2.7')}${connection('odd', '-v')}
    ${formatPrimitive('vm', { 'remote-node': 'box', 'remote-addr': '192.0.2.8' })}
    <bundle id="pods"><podman image="db"/><network control-port="3125"/>${formatPrimitive('db')}</bundle>`;
  const hosts = listSecretHosts(readStatedCluster({ resources, nodes: { n1: 'online' } }));
  assert.deepEqual(
    hosts.map(({ name, addresses }) => `${name}: ${addresses.join(' ')}`),
    ['box: 192.0.2.8 box', 'far: 192.0.2.7 far', 'n1: n1', 'odd: odd'],
  );
});
