/** A client repeats its change, for example because it has lost the reply. The repetition changes nothing, but confirms the change. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addNode, firstNode, startCibCluster } from '../../../../../test/support/machines/cib-cluster.ts';
import { element } from '../../../xml/element.ts';

const CHANGE = {
  kind: 'cib',
  operation: 'modify',
  section: 'nodes',
  allowCreate: true,
  input: element('nodes', {}, [element('node', { id: 'a', uname: 'a' })]),
};

function startConfiguredCluster() {
  const cluster = startCibCluster(1);
  cluster.request(firstNode(cluster), 100, addNode('first'));
  cluster.settle();
  return cluster;
}

/** Sends the change from one node and its repetition from another. No store finishes. */
function repeatChange(cluster) {
  const [first, second] = cluster.nodes;
  cluster.request(first, 1, CHANGE);
  cluster.settleMessages();
  cluster.request(second, 2, CHANGE);
  cluster.settleMessages();
}

const listWaitingWrites = node => [...node.state.pending.values()];

test('the repetition is answered only when the change is on disk', () => {
  const cluster = startConfiguredCluster();
  repeatChange(cluster);
  // From now on the disks are late, and `/run` stands in for them in other writes.
  cluster.tick(3000);
  assert.equal(cluster.replies.get(2), undefined);

  cluster.settle();
  assert.deepEqual(cluster.replies.get(2), { ok: true });
});

test('the repetition counts as a confirmation of the change, for which survivors request a term', () => {
  const cluster = startConfiguredCluster();
  repeatChange(cluster);
  const [repetition] = listWaitingWrites(cluster.nodes[1]);
  assert.equal(repetition.confirmsChange, true);
});

test('a no-op write confirms no change in an agreement that has none', () => {
  const cluster = startConfiguredCluster();
  const node = firstNode(cluster);
  cluster.request(node, 1, CHANGE);
  cluster.settle();
  cluster.stop(cluster.nodes[2]);
  cluster.settle();

  cluster.request(node, 2, CHANGE);
  cluster.deliver(node);
  const [noOp] = listWaitingWrites(node);
  assert.equal(noOp.confirmsChange, false);
});

test('the repetition leaves the lineage as it is', () => {
  const cluster = startConfiguredCluster();
  const node = firstNode(cluster);
  cluster.request(node, 1, CHANGE);
  cluster.settle();
  const { lineage } = node.state;

  cluster.request(node, 2, CHANGE);
  cluster.settle();
  assert.deepEqual(cluster.replies.get(2), { ok: true });
  assert.deepEqual(node.state.lineage, lineage);
});
