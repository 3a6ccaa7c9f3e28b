import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tabulate } from '../../../../../test/support/data/tabulate.ts';
import {
  addNode,
  addStatus,
  assertSameCib,
  type CibCluster,
  firstNode,
  hasMatch,
  type Node,
  startCibCluster,
} from '../../../../../test/support/machines/cib-cluster.ts';
import { sectionOf } from '../../../cib/sections.ts';
import type { CibRequest } from '../../../messages/client.ts';
import { element, type XmlElement } from '../../../xml/element.ts';

const failFor = (id: string) => (cib: XmlElement) => {
  if (hasMatch(cib, `//node[@id='${id}']`)) throw new RangeError('too long');
  return [];
};

test('a write that throws an exception is refused before it is sent', () => {
  const cluster = startCibCluster(1);
  cluster.validate = failFor('x');
  cluster.request(firstNode(cluster), 1, addNode('x'));
  assert.ok(cluster.nodes.every(({ inbox }) => inbox.length === 0));
  const reply = cluster.replies.get(1);
  assert.match(reply?.ok === false ? reply.message : '', /^The change was not made: .*RangeError: too long/);
});

test('a write that throws an exception only when it arrives is refused, and the nodes continue', () => {
  const cluster = startCibCluster(1);
  cluster.request(firstNode(cluster), 1, addNode('x'));
  cluster.request(firstNode(cluster), 2, addNode('y'));
  cluster.validate = failFor('y');
  cluster.settle();
  assert.deepEqual(
    tabulate([1, 2], request => cluster.replies.get(request)?.ok),
    { 1: true, 2: false },
  );
  assertSameCib(cluster);
});

test('a write that makes the CIB too large is refused with the limit', () => {
  const cluster = startCibCluster(1);
  const addValue = (id: number): CibRequest => ({
    kind: 'cib',
    operation: 'create',
    section: 'nodes',
    input: element('node', { id, description: 'x'.repeat(7_000_000) }),
  });
  for (let i = 0; i < 5; i += 1) {
    cluster.request(firstNode(cluster), i, addValue(i));
    cluster.settle();
  }
  assert.deepEqual(cluster.replies.get(3), { ok: true });
  const reply = cluster.replies.get(4);
  assert.match(
    reply?.ok === false ? reply.message : '',
    /^The CIB would have 350\d+ characters; the limit is 33554432$/,
  );
});

test('text in status is refused, because it would make the CIB invalid', () => {
  const cluster = startCibCluster(1);
  const input = element('status', {}, [], 'hello');
  cluster.request(firstNode(cluster), 1, { kind: 'cib', operation: 'modify', section: 'status', input });
  cluster.request(firstNode(cluster), 2, { kind: 'cib', operation: 'replace', section: 'status', input });
  cluster.request(firstNode(cluster), 3, addStatus('x'));
  cluster.settle();
  assert.deepEqual(
    tabulate([2, 3], request => cluster.replies.get(request)?.ok),
    { 2: false, 3: true },
  );
  for (const node of cluster.nodes) assert.ok(!hasMatch(node.state.cib, '//status/text()'));
});

const countNodes = (cib: XmlElement): number => sectionOf(cib, 'nodes')?.children.length ?? 0;

/** Each node gets a copy of the messages, as on real hosts. Otherwise the nodes would share the outcome of a write. */
function settleWithCopies(cluster: CibCluster): void {
  for (const node of cluster.nodes) node.inbox = structuredClone(node.inbox);
  cluster.settle();
}

test('only the sender validates a write that no other write precedes', () => {
  const cluster = startCibCluster(1);
  let validations = 0;
  cluster.validate = () => {
    validations += 1;
    return [];
  };
  cluster.request(firstNode(cluster), 1, addNode('x'));
  settleWithCopies(cluster);
  assert.deepEqual(cluster.replies.get(1), { ok: true });
  assert.equal(validations, 1);
  assertSameCib(cluster);
});

test('of two concurrent writes that are invalid together, all nodes refuse the second', () => {
  const cluster = startCibCluster(1);
  cluster.validate = cib => (countNodes(cib) > 1 ? [{ message: 'too many nodes' }] : []);
  cluster.request(firstNode(cluster), 1, addNode('x'));
  cluster.request(cluster.nodes[1] as Node, 2, addNode('y'));
  settleWithCopies(cluster);
  assert.equal(cluster.replies.get(1)?.ok, true);
  assert.equal(cluster.replies.get(2)?.ok, false);
  assert.ok(cluster.nodes.every(({ state }) => !hasMatch(state.cib, "//node[@id='y']")));
  assertSameCib(cluster);
});

test('the peers refuse a write that the sender has found invalid', () => {
  const cluster = startCibCluster(1);
  cluster.validate = () => [{ message: 'invalid' }];
  cluster.request(firstNode(cluster), 1, addNode('x'));
  settleWithCopies(cluster);
  assert.equal(cluster.replies.get(1)?.ok, false);
  assert.ok(cluster.nodes.every(({ state }) => !hasMatch(state.cib, "//node[@id='x']")));
});
