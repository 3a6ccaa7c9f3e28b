import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addNode,
  assertSameCib,
  type CibCluster,
  hasMatch,
  type Node,
  startCibCluster,
} from '../../../../../test/support/machines/cib-cluster.ts';
import { deadline } from '../cib-manager.ts';

const has = (node: Node, id: string) => hasMatch(node.state.cib, `//node[@id='${id}']`);

function startAll(cluster: CibCluster, nodes: readonly Node[]): void {
  for (const node of nodes) cluster.start(node);
  cluster.settle();
}

/** n1 and n2 confirm a change. Then n2, with an older disk, forms a majority with the outdated n3. */
function restoreDisk({ age, origin }: { age: string; origin: number }) {
  const cluster = startCibCluster(1);
  const [first, second, third] = cluster.nodes as [Node, Node, Node];
  cluster.request(first, 1, addNode('old'));
  cluster.settle();
  const earlierTerm = second.disk;
  cluster.stop(third);
  cluster.settle();
  const snapshot = { 'an earlier term': earlierTerm, 'the same term': second.disk }[age] ?? {};
  cluster.request(cluster.nodes[origin] as Node, 2, addNode('confirmed'));
  cluster.settle();
  assert.ok(cluster.confirmed.has(2));
  for (const node of [first, second]) cluster.stop(node);
  second.disk = snapshot;
  startAll(cluster, [second, third]);
  return { cluster, first, second };
}

for (const age of ['an earlier term', 'the same term', 'before the installation']) {
  test(`a majority with a disk from ${age} does not outrank a confirmed change`, () => {
    for (const origin of [0, 1]) {
      const { cluster, first } = restoreDisk({ age, origin });
      startAll(cluster, [first]);
      assertSameCib(cluster);
      assert.ok(has(first, 'confirmed'));
    }
  });
}

test('if that majority has confirmed a change of its own, it wins, and the other CIB is kept as a backup', () => {
  const { cluster, first, second } = restoreDisk({ age: 'the same term', origin: 0 });
  cluster.request(second, 3, addNode('later3'));
  cluster.settle();
  startAll(cluster, [first]);
  assert.ok(has(first, 'later3'));
  assert.ok(hasMatch(first.backups[0]?.cib, "//node[@id='confirmed']"));
});

test('a change on a single disk is not recorded as confirmed, and does not outrank a later majority', () => {
  const cluster = startCibCluster(1);
  const [first] = cluster.nodes as [Node];
  cluster.request(first, 1, addNode('old'));
  cluster.settle();
  cluster.request(first, 2, addNode('stray'));
  cluster.deliver(first);
  for (const node of cluster.nodes) node.inbox = [];
  cluster.settle();
  assert.ok(hasMatch(first.disk.cib, "//node[@id='stray']"));
  cluster.stop(first);
  cluster.settle();
  startAll(cluster, [first]);
  assert.ok(!has(first, 'stray'));
});

test('all peers store the record within a second of the confirmation', () => {
  const cluster = startCibCluster(1);
  const [first] = cluster.nodes as [Node];
  cluster.request(first, 1, addNode('x'));
  cluster.settleMessages();
  for (const node of cluster.nodes) cluster.finishStore(node);
  cluster.settleMessages();
  assert.ok(cluster.confirmed.has(1) && Number(deadline(first.state)) < cluster.now + 1000);
  cluster.settle();
  const change = first.disk.lineage?.changed;
  assert.ok(change !== undefined);
  for (const { disk } of cluster.nodes) assert.deepEqual(disk.lineage?.confirmed, change);
});

test('a node that missed a write does not win against its holders after their restart', () => {
  const cluster = startCibCluster(1);
  const [first, second, third] = cluster.nodes as [Node, Node, Node];
  cluster.request(first, 1, addNode('old'));
  cluster.settle();
  cluster.request(first, 2, addNode('confirmed'));
  while (!cluster.confirmed.has(2)) {
    for (const node of [first, second]) {
      cluster.deliver(node);
      cluster.finishStore(node);
    }
  }
  for (const node of [first, second]) {
    third.inbox = [];
    cluster.stop(node);
  }
  third.inbox = [];
  startAll(cluster, [first, second]);
  assert.ok(has(third, 'confirmed'));
});

test('a write is confirmed only after the change of the ring during which it was stored', () => {
  const cluster = startCibCluster(1);
  const [first] = cluster.nodes as [Node];
  const { confirmed } = first.state.lineage;
  cluster.step(first, { kind: 'ring-change', isPending: true });
  cluster.request(first, 1, addNode('late'));
  cluster.settle();
  assert.ok(cluster.nodes.every(node => has(node, 'late')));
  assert.deepEqual([cluster.confirmed.has(1), first.state.lineage.confirmed], [false, confirmed]);
  cluster.step(first, { kind: 'ring-change', isPending: false });
  assert.ok(cluster.confirmed.has(1));
});
