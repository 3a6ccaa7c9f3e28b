/** The numbered invariants of `cib-manager.ts`, `batch.ts`, and `term.ts` that need a precise order of events. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addNode,
  addStatus,
  assertSameCib,
  hasMatch,
  type Node,
  startCibCluster,
} from '../../../../test/support/machines/cib-cluster.ts';
import { element, walk } from '../../xml/element.ts';

function start(count = 3) {
  const cluster = startCibCluster(1, count);
  const [first, second, third] = cluster.nodes as [Node, Node, Node];
  cluster.request(first, 100, addNode('old'));
  cluster.settle();
  const writeAsDaemon = (node: Node, request: number, body) =>
    cluster.step(node, { kind: 'cib-write', from: 'controller', request, body });
  return { cluster, first, second, third, writeAsDaemon };
}

const has = (cib, id: string) => hasMatch(cib, `//*[@id='${id}']`);

test('manager 1: the sender applies its write only when it arrives, after an earlier one of another node', () => {
  const { cluster, first, second } = start();
  cluster.request(second, 1, addNode('earlier'));
  cluster.request(first, 2, addNode('later'));
  assert.ok(!has(first.state.cib, 'later'));
  cluster.settle();
  assert.ok(has(first.state.cib, 'earlier') && has(first.state.cib, 'later'));
  assertSameCib(cluster);
});

test('manager 1: writes that arrive during a round are applied after it, in their order', () => {
  const { cluster, first, second, third } = start();
  cluster.step(first, { kind: 'message', from: first.name, body: { kind: 'round', round: 'next' } });
  for (const node of [second, third])
    node.inbox.unshift({ from: first.name, message: { to: 'cib', body: { kind: 'round', round: 'next' } } });
  cluster.request(second, 1, addStatus('x1'));
  cluster.request(third, 2, addStatus('x2'));
  while (first.inbox.length > 0) cluster.deliver(first);
  assert.ok(!has(first.state.cib, 'x1'));
  cluster.settle();
  const states = [...walk(first.state.cib)].filter(({ name }) => name === 'node_state');
  assert.deepEqual(
    states.map(({ attributes }) => attributes.join()),
    ['id,x1', 'id,x2'],
  );
});

test('manager 2: without quorum, a write is answered as provisional when every peer has stored it', () => {
  const { cluster, first, second } = start(5);
  const names = cluster.nodes.map(({ name }) => name);
  cluster.setPartitions([names.slice(0, 2), names.slice(2)]);
  cluster.settle();
  cluster.request(first, 1, addNode('x'));
  for (const node of [first, second]) {
    cluster.settleMessages();
    assert.ok(!cluster.replies.has(1));
    cluster.finishStore(node);
  }
  cluster.settleMessages();
  assert.match(cluster.replies.get(1).provisional, /provisional: the partition has no quorum/);
});

test('manager 2: a write of an earlier round is answered only when the new peers have stored it', () => {
  const { cluster, first, third } = start();
  cluster.request(first, 1, addNode('x'));
  cluster.settleMessages();
  cluster.stop(third);
  cluster.settleMessages();
  while (first.stores.length > 0) cluster.finishStore(first);
  cluster.settleMessages();
  assert.ok(!cluster.replies.has(1));
  cluster.settle();
  assert.deepEqual(cluster.replies.get(1), { ok: true });
});

test('manager 3: one store runs at a time, and the next one has all writes that arrived meanwhile', () => {
  const { cluster, first, writeAsDaemon } = start();
  for (const request of [1, 2, 3]) {
    writeAsDaemon(first, request, addNode(`x${request}`));
    cluster.settleMessages();
  }
  assert.equal(first.stores.length, 1);
  cluster.finishStore(first);
  assert.deepEqual(
    first.stores.map(({ disk }) => has(disk.cib, 'x3')),
    [true],
  );
});

test('batch 1: one message is in flight, and the next one has the requests in their order', () => {
  const { cluster, first, second, writeAsDaemon } = start();
  for (const request of [1, 2, 3]) writeAsDaemon(first, request, addStatus(`x${request}`));
  const listWrites = () =>
    second.inbox.flatMap(({ message: { body } }) =>
      body.kind === 'writes' ? [body.writes.map(({ request }) => request.input.attributes[1])] : [],
    );
  assert.deepEqual(listWrites(), [['x1']]);
  cluster.deliver(first);
  assert.deepEqual(listWrites(), [['x1'], ['x2', 'x3']]);
});

test('term 2: a store that began with the tentative term does not count for a reply', () => {
  const { cluster, first, second, third } = start();
  cluster.stop(third);
  cluster.settleMessages();
  cluster.request(first, 1, addNode('x'));
  cluster.settleMessages();
  while (!cluster.replies.has(1)) {
    assert.ok(first.stores.length + second.stores.length > 0);
    for (const node of [first, second]) cluster.finishStore(node);
    cluster.settleMessages();
  }
  for (const { disk } of [first, second]) assert.equal(disk.lineage?.previous, undefined);
});

test('term 2: a node keeps a tentative term when it adopts the CIB of a minority', () => {
  const { cluster, first } = start(5);
  const [, , , fourth, fifth] = cluster.nodes;
  const names = cluster.nodes.map(({ name }) => name);
  cluster.setPartitions([names.slice(0, 4), [fifth.name]]);
  cluster.settleMessages();
  cluster.finishStore(fourth);
  const { term } = first.state.lineage;
  cluster.request(fifth, 1, addNode('minority'));
  cluster.settleMessages();
  cluster.setPartitions([names.slice(0, 3), names.slice(3)]);
  cluster.settle();
  assert.ok(has(fourth.disk.cib, 'minority'));
  assert.equal(fourth.disk.lineage?.term, term);
});

const listBatches = (node: Node) =>
  node.inbox.flatMap(({ message: { body } }) => (body.kind === 'writes' ? [body.writes.length] : []));

test("batch 2: a client's write waits for the answer to an earlier one, but not for that to a daemon", () => {
  for (const isDaemon of [false, true]) {
    const { cluster, first, second, writeAsDaemon } = start();
    if (isDaemon) writeAsDaemon(first, 1, addNode('x'));
    else cluster.request(first, 1, addNode('x'));
    cluster.deliver(first);
    cluster.request(first, 2, addNode('y'));
    assert.deepEqual(listBatches(second), isDaemon ? [1, 1] : [1]);
  }
});

const replace = (id: string) => ({
  ...{ kind: 'cib', operation: 'replace', input: element('lrm_resource', { id }) },
  xpath: `/cib/status/node_state[@id='r1']/lrm/lrm_resources/lrm_resource[@id='${id}']`,
});
const lrm = element('lrm', { id: 'r1' }, [
  element('lrm_resources', {}, [element('lrm_resource', { id: 'db' })]),
]);
const mergeOnRemote = {
  ...{ kind: 'cib', operation: 'modify', section: 'status', allowCreate: true },
  input: element('status', {}, [
    element('node_state', { id: 'r1', uname: 'r1', remote_node: 'true' }, [lrm]),
  ]),
};

for (const [title, result] of Object.entries({
  'a result': replace('db'),
  "a remote node's first result": mergeOnRemote,
}))
  test(`batch 4: a write that replaces or deletes ${title} follows in the next message`, () => {
    const deletion = { kind: 'cib', operation: 'delete', xpath: '/cib/status/node_state' };
    for (const [next, length] of [
      [replace('db'), 1],
      [deletion, 1],
      [replace('web'), 2],
      [addStatus('x'), 2],
    ]) {
      const { cluster, first, second, writeAsDaemon } = start();
      // The message of the first write is in flight, so the others wait.
      for (const [i, body] of [addStatus('busy'), result, next].entries()) writeAsDaemon(first, i + 1, body);
      cluster.deliver(first);
      assert.equal(listBatches(second)[1], length);
    }
  });
