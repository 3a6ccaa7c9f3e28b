import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addNode,
  assertSameCib,
  CibCluster,
  hasMatch,
  type Node,
} from '../../../../../test/support/machines/cib-cluster.ts';
import { emptyCib } from '../../../cib/empty.ts';
import { element, withChildren } from '../../../xml/element.ts';

let nextRequest = 1;

function change(cluster: CibCluster, node: Node, id: string) {
  nextRequest += 1;
  cluster.request(node, nextRequest, addNode(id));
  cluster.settle();
  return cluster.replies.get(nextRequest);
}

function bump(cluster: CibCluster, node: Node) {
  nextRequest += 1;
  cluster.request(node, nextRequest, { kind: 'cib', operation: 'bump' });
  cluster.settle();
  return cluster.replies.get(nextRequest);
}

/** Stops all nodes, and starts these groups: each has a node list and a network of its own. */
function regroup(cluster: CibCluster, ...groups: readonly (readonly Node[])[]): void {
  for (const node of cluster.nodes) cluster.stop(node);
  cluster.partitions = groups.map(group => group.map(({ name }) => name));
  for (const names of cluster.partitions) for (const name of names) cluster.nodeLists.set(name, names);
  for (const node of groups.flat()) {
    cluster.start(node);
    cluster.settle();
  }
}

/** The last node has run alone, later than the cluster of the others. */
function createWithForeignNode(count: number) {
  const cluster = new CibCluster(1, count);
  const [first, added] = [cluster.nodes[0], cluster.nodes.at(-1)] as [Node, Node];
  regroup(cluster, cluster.nodes.slice(0, -1), [added]);
  change(cluster, first, 'ours');
  cluster.now += 60_000;
  for (const id of ['foreign', 'more']) change(cluster, added, id);
  bump(cluster, added);
  cluster.stop(added);
  cluster.start(added);
  cluster.settle();
  return { cluster, first, added };
}

const has = (node: Node, id: string) => hasMatch(node.state.cib, `//node[@id='${id}']`);

/** A file without an identity, whose section `nodes` has these names. */
function createFile(names: readonly string[], { term = 0, adminEpoch = 0, epoch = 5 } = {}) {
  const empty = emptyCib({ adminEpoch, epoch });
  const nodes = names.map(name => element('node', { id: name, uname: name }));
  const sections = [
    element('crm_config'),
    element('nodes', {}, nodes),
    element('resources', {}, [element('group')]),
  ];
  const cib = withChildren(empty, [element('configuration', {}, sections), element('status')]);
  return { cib, lineage: { term, writes: 0 } };
}

for (const order of ['first', 'last']) {
  test(`a host that has run alone and starts ${order} gets the CIB of the cluster, and keeps its own as a backup`, () => {
    const { cluster, first, added } = createWithForeignNode(3);
    const { cib: ownCib, lineage: ownLineage } = added.disk;
    regroup(cluster, order === 'first' ? cluster.nodes.toReversed() : cluster.nodes);
    assertSameCib(cluster);
    assert.ok(has(added, 'ours') && !has(added, 'foreign'));
    assert.equal(added.disk.lineage?.cluster, first.disk.lineage?.cluster);
    assert.deepEqual(
      added.backups.map(({ cib, lineage }) => [cib, lineage]),
      [[ownCib, ownLineage]],
    );
    assert.ok(added.log.some(line => line.includes(`kept as ${added.backups[0]?.file}`)));
    assert.deepEqual(first.backups, []);
  });
}

test('a higher admin_epoch does not let a foreign CIB win', () => {
  const { cluster, first, added } = createWithForeignNode(3);
  added.disk = { ...added.disk, cib: emptyCib({ adminEpoch: 7 }) };
  regroup(cluster, cluster.nodes);
  assert.ok(has(first, 'ours') && has(added, 'ours'));
});

test('the backup is stored although the first attempts fail', () => {
  const { cluster, added } = createWithForeignNode(3);
  added.hasFullDisk = true;
  regroup(cluster, cluster.nodes);
  added.hasFullDisk = false;
  cluster.now += 6000;
  cluster.step(added, { kind: 'tick' });
  cluster.settle();
  assert.equal(added.backups.length, 1);
  assert.ok(hasMatch(added.backups[0]?.cib, "//node[@id='foreign']"));
});

for (const choice of ['ours', 'foreign']) {
  test(`one node against one: both refuse, until an administrator chooses the CIB "${choice}"`, () => {
    const { cluster, first, added } = createWithForeignNode(2);
    const disks = cluster.nodes.map(({ disk }) => disk.cib);
    regroup(cluster, cluster.nodes);
    for (const node of cluster.nodes) {
      const reply = change(cluster, node, 'refused');
      assert.ok(reply?.ok === false);
      assert.match(reply.message, /different clusters \(n1 \/ n2\).*cibadmin --bump/);
      assert.equal(node.log.at(-1), reply.message);
    }
    assert.deepEqual(
      cluster.nodes.map(({ disk }) => disk.cib),
      disks,
    );
    const [chosen, other] = choice === 'ours' ? [first, added] : [added, first];
    assert.deepEqual(bump(cluster, chosen), { ok: true });
    assertSameCib(cluster);
    assert.ok(has(other, choice));
    assert.equal(chosen.backups.length, 0);
    assert.equal(other.backups.length, 1);
    regroup(cluster, cluster.nodes);
    assert.deepEqual(change(cluster, other, 'later'), { ok: true });
  });
}

test('a node with an empty disk is on no side, and cannot be chosen', () => {
  const { cluster, first, added } = createWithForeignNode(3);
  const empty = cluster.nodes[1] as Node;
  cluster.stop(empty);
  empty.disk = {};
  regroup(cluster, [first, added, empty]);
  assert.equal(bump(cluster, empty)?.ok, false);
  assert.ok(has(first, 'ours') && has(added, 'foreign'));
});

test('a node that has left the cluster and run alone is foreign when it is added again', () => {
  const cluster = new CibCluster(1, 3);
  const [first, second, third] = cluster.nodes as [Node, Node, Node];
  regroup(cluster, cluster.nodes);
  change(cluster, first, 'common');
  const identity = first.disk.lineage?.cluster;
  regroup(cluster, [first, second], [third]);
  change(cluster, first, 'ours');
  change(cluster, third, 'foreign');
  regroup(cluster, cluster.nodes);
  assert.ok(has(third, 'ours') && !has(third, 'foreign'));
  assert.equal(third.disk.lineage?.cluster, identity);
});

test('a CIB without an identity gets one when all nodes are present, and not before', () => {
  const cluster = new CibCluster(1, 3);
  for (const node of cluster.nodes) node.disk = createFile(['n1', 'n2', 'n3']);
  const listIdentities = () => new Set(cluster.nodes.map(({ disk }) => disk.lineage?.cluster));
  for (const node of cluster.nodes) {
    assert.deepEqual(listIdentities(), new Set([undefined]));
    cluster.start(node);
    cluster.settle();
  }
  assert.equal(listIdentities().size, 1);
  assert.ok(!listIdentities().has(undefined));
  assert.ok(cluster.nodes.every(({ backups }) => backups.length === 0));
});

test('a node that missed the creation of the identity is not foreign', () => {
  const cluster = new CibCluster(1, 2);
  const [first, second] = cluster.nodes as [Node, Node];
  for (const node of cluster.nodes) node.disk = createFile(['n1', 'n2'], { term: 9 });
  second.hasFullDisk = true;
  regroup(cluster, cluster.nodes);
  change(cluster, first, 'ours');
  const identity = first.disk.lineage?.cluster;
  second.hasFullDisk = false;
  regroup(cluster, cluster.nodes);
  assert.ok(has(second, 'ours') && identity !== undefined);
  assert.equal(second.disk.lineage?.cluster, identity);
});

for (const [source, version] of [
  ['an earlier release', { term: 5_000_000 }],
  ['Pacemaker, with a higher admin_epoch', { adminEpoch: 1 }],
] as const) {
  test(`a foreign file from ${source} is recognized by its nodes`, () => {
    const cluster = new CibCluster(1, 3);
    for (const node of cluster.nodes)
      node.disk = node.name === 'n3' ? createFile(['n3'], version) : createFile(['n1', 'n2'], { term: 9 });
    regroup(cluster, cluster.nodes.toReversed());
    assertSameCib(cluster);
    assert.ok(cluster.nodes.every(node => has(node, 'n1')));
    assert.deepEqual(Object.fromEntries(cluster.nodes.map(({ name, backups }) => [name, backups.length])), {
      n1: 0,
      n2: 0,
      n3: 1,
    });
  });
}

test('of new nodes that were configured before they met, the higher version wins', () => {
  const cluster = new CibCluster(1, 2);
  const [first, second] = cluster.nodes as [Node, Node];
  [first.disk, second.disk] = [createFile(['n1']), createFile(['n2'], { epoch: 6 })];
  regroup(cluster, cluster.nodes);
  assert.ok(has(first, 'n2'));
  assert.equal(first.backups.length, 1);
});

test('a node of two that is configured on an empty disk does not replace the CIB of the other one', () => {
  const cluster = new CibCluster(1, 2);
  const [first, second] = cluster.nodes as [Node, Node];
  regroup(cluster, cluster.nodes);
  change(cluster, first, 'ours');
  for (const node of cluster.nodes) cluster.stop(node);
  second.disk = {};
  cluster.hostsHaveQuorum = true;
  cluster.start(second);
  assert.match(change(cluster, second, 'new').provisional, /Pacemaker has not run on most nodes yet/);
  cluster.start(first);
  cluster.settle();
  assert.ok(has(first, 'ours') && has(second, 'ours'));
  assert.equal(second.backups.length, 1);
});
