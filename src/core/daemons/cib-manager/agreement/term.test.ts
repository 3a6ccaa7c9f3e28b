import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addNode,
  assertSameCib,
  hasMatch,
  type Node,
  startCibCluster,
} from '../../../../../test/support/machines/cib-cluster.ts';
import { rankOf, UNKNOWN_LINEAGE } from '../../../cib/lineage.ts';
import { element } from '../../../xml/element.ts';

test('a term on a single disk does not outrank the writes of a later majority whose clocks are behind', () => {
  const cluster = startCibCluster(1);
  const [first, second, third] = cluster.nodes as readonly [Node, Node, Node];
  cluster.request(first, 1, addNode('old'));
  cluster.settle();

  cluster.now += 60_000;
  cluster.stop(third);
  cluster.settleMessages();
  for (const request of [2, 3]) cluster.request(first, request, addNode(`unanswered${request}`));
  cluster.settleMessages();
  while (first.stores.length > 0) cluster.finishStore(first);
  cluster.stop(first);
  cluster.stop(second);

  cluster.now -= 60_000;
  cluster.start(second);
  cluster.start(third);
  cluster.settle();
  cluster.request(second, 4, addNode('new'));
  cluster.settle();
  assert.ok(cluster.confirmed.has(4));

  for (const node of [second, third]) cluster.stop(node);
  for (const node of cluster.nodes) cluster.start(node);
  cluster.settle();
  assertSameCib(cluster);
  assert.ok(hasMatch(first.state.cib, "//node[@id='new']"));
});

test('each majority stores a higher term, first as tentative and then as final', () => {
  const cluster = startCibCluster(1);
  const [first, , third] = cluster.nodes as readonly [Node, Node, Node];
  cluster.request(first, 1, addNode('old'));
  cluster.settle();
  const before = rankOf(first.disk.lineage ?? UNKNOWN_LINEAGE);
  cluster.stop(third);
  cluster.settleMessages();
  cluster.finishStore(first);
  const { term = 0, previous } = first.disk.lineage ?? {};
  assert.deepEqual(previous, before);
  assert.ok(term > before.term);
  cluster.settle();
  assert.deepEqual(rankOf(first.disk.lineage ?? UNKNOWN_LINEAGE), { term, writes: 0 });
});

test('each history that has changed counts as a write, but only in a term of the peers', () => {
  const cluster = startCibCluster(1);
  const [first, second, third] = cluster.nodes;
  const writeHistories = (...ids: string[]) => {
    const { writes } = first.state.lineage;
    for (const id of ids) {
      const lrm = element('lrm', { id: '1' }, [
        element('lrm_resources', {}, [element('lrm_resource', { id })]),
      ]);
      const input = element('status', {}, [element('node_state', { id: '1', uname: 'n1' }, [lrm])]);
      cluster.writeAsDaemon(first, 1, {
        kind: 'cib',
        operation: 'modify',
        section: 'status',
        allowCreate: true,
        input,
      });
    }
    cluster.settle();
    return { writes: first.state.lineage.writes - writes, pending: first.state.pending.size };
  };
  cluster.request(first, 1, addNode('old'));
  cluster.settle();
  assert.deepEqual(writeHistories('a', 'b', 'c', 'a'), { writes: 3, pending: 0 });
  for (const node of [second, third]) cluster.stop(node);
  cluster.settle();
  assert.deepEqual(writeHistories('d', 'e'), { writes: 0, pending: 0 });
});
