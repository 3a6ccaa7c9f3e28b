import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addNode,
  addStatus,
  assertSameCib,
  CibCluster,
  firstNode,
  hasMatch,
  type Node,
  startCibCluster,
} from '../../../../../test/support/machines/cib-cluster.ts';
import { seconds } from '../../../base/time.ts';
import * as manager from '../cib-manager.ts';

/** Fills the disks, and lets each node notice it. */
function fillDisks(cluster: CibCluster, nodes: readonly Node[]): void {
  for (const node of nodes) node.hasFullDisk = true;
  cluster.request(firstNode(cluster), 100, addNode('noticed'));
  cluster.settle();
  passTime(cluster);
}

/** Longer than the time between two attempts to store the CIB. */
function passTime(cluster: CibCluster): void {
  cluster.now += seconds(6);
  for (const node of cluster.nodes) {
    const deadline = manager.deadline(node.state);
    if (deadline !== undefined && deadline <= cluster.now) cluster.step(node, { kind: 'tick' });
  }
  cluster.settle();
}

test('a node with a full disk applies writes, and the others confirm them without it', () => {
  const cluster = startCibCluster(1);
  const [first, second] = cluster.nodes as readonly [Node, Node, Node];
  fillDisks(cluster, [second]);
  assert.deepEqual(cluster.replies.get(100), { ok: true });
  cluster.request(first, 1, addNode('x'));
  cluster.request(second, 2, addNode('y'));
  cluster.settle();
  assert.deepEqual([cluster.replies.get(1), cluster.replies.get(2)], [{ ok: true }, { ok: true }]);
  assertSameCib(cluster);
});

test('when the disk works again, the node stores the CIB without a further change', () => {
  const cluster = startCibCluster(1);
  const [, second] = cluster.nodes as readonly [Node, Node, Node];
  fillDisks(cluster, [second]);
  assert.ok(!hasMatch(second.disk.cib, "//node[@id='noticed']"));
  passTime(cluster);
  assert.equal(second.state.storageProblem?.reason, 'disk full');
  second.hasFullDisk = false;
  passTime(cluster);
  assert.equal(second.state.storageProblem, undefined);
  assert.ok(hasMatch(second.disk.cib, "//node[@id='noticed']"));
});

test('if most disks are full, clients cannot change the configuration, and the cluster continues', () => {
  const cluster = startCibCluster(1);
  const [first, second, third] = cluster.nodes as readonly [Node, Node, Node];
  fillDisks(cluster, [second, third]);
  const unsaved = cluster.replies.get(100);
  assert.ok(unsaved?.ok === false);
  assert.match(unsaved.message, /^The change was applied but cannot be saved.*n2: disk full; n3: disk full/);
  assert.equal(unsaved.isApplied, true);
  cluster.request(first, 1, addNode('x'));
  cluster.request(first, 2, addStatus('y'));
  cluster.step(first, { kind: 'cib-write', from: 'controller', request: 3, body: addNode('z') });
  cluster.settle();
  passTime(cluster);
  const refused = cluster.replies.get(1);
  assert.ok(refused?.ok === false);
  assert.match(
    refused.message,
    /cannot be changed because it cannot be saved \(n2: disk full; n3: disk full\)/,
  );
  assert.ok(!hasMatch(third.state.cib, "//node[@id='x']"));
  assert.deepEqual(cluster.replies.get(2), { ok: true });
  assert.ok(hasMatch(third.state.cib, "//node[@id='z']"));
  assert.equal(first.state.pending.size, 0, 'the write of the controller is answered');
});

test('in a cluster of two nodes, one working disk is enough', () => {
  const cluster = startCibCluster(1, 2);
  const [first, second] = cluster.nodes as readonly [Node, Node];
  fillDisks(cluster, [first]);
  assert.deepEqual(cluster.replies.get(100), { ok: true });
  second.hasFullDisk = true;
  cluster.request(first, 1, addNode('x'));
  cluster.settle();
  passTime(cluster);
  assert.equal(cluster.replies.get(1)?.ok, false);
});

test('a disk that does not answer counts as failed until it has finished', () => {
  const cluster = startCibCluster(1);
  const [first, second] = cluster.nodes as readonly [Node, Node, Node];
  cluster.request(first, 1, addNode('x'));
  cluster.settleMessages();
  cluster.now = manager.deadline(second.state) ?? 0;
  cluster.now += seconds(30);
  cluster.step(second, { kind: 'tick' });
  assert.match(second.state.storageProblem?.reason ?? '', /has not answered for 30 s/);
  cluster.settle();
  assert.equal(second.state.storageProblem, undefined);
});

test('the problems of reading the disk are logged', () => {
  const cluster = new CibCluster(1, 1);
  cluster.step(firstNode(cluster), { kind: 'started', problems: ['cib.xml is damaged'] });
  assert.deepEqual(firstNode(cluster).log, ['cib.xml is damaged']);
});
