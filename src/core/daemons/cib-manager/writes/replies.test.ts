import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addNode,
  addStatus,
  hasMatch,
  startCibCluster,
} from '../../../../../test/support/machines/cib-cluster.ts';
import { element } from '../../../xml/element.ts';
import { deadline } from '../cib-manager.ts';

const setTicket = (granted: boolean) => ({
  ...{ kind: 'cib', operation: 'modify', section: 'status', allowCreate: true },
  input: element('status', {}, [element('tickets', {}, [element('ticket_state', { id: 'site', granted })])]),
});

/** A configured cluster in which all nodes have joined. */
function start(count = 3) {
  const cluster = startCibCluster(1, count);
  const [first, second, third] = cluster.nodes;
  cluster.request(first, 100, addNode('old'));
  const states = cluster.nodes.map(({ name }) =>
    element('node_state', { id: name, uname: name, crmd: 'online', expected: 'member' }),
  );
  cluster.writeAsDaemon(first, 100, { ...setTicket(true), input: element('status', {}, states) });
  cluster.settle();
  return { cluster, first, second, third };
}

test('a status write is confirmed only when a majority has stored the term as final', () => {
  const { cluster, first, second, third } = start();
  cluster.stop(third);
  cluster.settleMessages();
  cluster.writeAsDaemon(first, 1, addStatus('x'));
  for (const node of [first, second, first, second]) {
    cluster.settleMessages();
    assert.ok(!cluster.daemonReplies.has(1));
    cluster.finishStore(node);
  }
  cluster.settleMessages();
  assert.deepEqual(cluster.daemonReplies.get(1), { ok: true });
});

test('while the others restart, a daemon gets a provisional answer, and a ticket waits for their return', () => {
  const { cluster, first, second, third } = start();
  cluster.hostsHaveQuorum = true;
  for (const node of [second, third]) cluster.crash(node);
  cluster.writeAsDaemon(first, 1, addStatus('x'));
  cluster.request(first, 1, setTicket(false));
  cluster.settle();
  assert.match(cluster.daemonReplies.get(1).provisional, /absent node may be active/);
  assert.ok(!cluster.replies.has(1));
  assert.match(first.log.at(-1), /waits for n2, n3\. Start Pacemaker there/);
  cluster.start(second);
  cluster.settle();
  assert.deepEqual(cluster.replies.get(1), { ok: true });
});

test('without quorum, the answer to a daemon has no warning', () => {
  const { cluster, first, second, third } = start();
  for (const node of [second, third]) cluster.stop(node);
  cluster.writeAsDaemon(first, 1, addStatus('x'));
  cluster.settle();
  assert.deepEqual(cluster.daemonReplies.get(1), { ok: true });
});

test('one of two nodes confirms no change while the other host runs only Corosync', () => {
  const { cluster, first, second } = start(2);
  for (const node of cluster.nodes) cluster.stop(node);
  cluster.hostsHaveQuorum = true;
  cluster.start(second);
  const { term } = second.state.lineage;
  cluster.request(second, 1, addNode('x'));
  cluster.writeAsDaemon(second, 1, addStatus('y'));
  cluster.settle();
  assert.deepEqual(cluster.daemonReplies.get(1), { ok: true });
  cluster.tick(14_000);
  assert.ok(!cluster.replies.has(1));
  cluster.tick(1000);
  assert.match(cluster.replies.get(1).message, /not confirmed: it waits for n1.*stonith_admin --confirm n1$/);
  assert.deepEqual([second.state.lineage.term, first.disk.lineage.term], [term, term]);
});

test('after two seconds, /run stands in for a hanging disk, but not for the change of a client', () => {
  const { cluster, first, second, third } = start();
  cluster.stop(third);
  cluster.settleMessages();
  assert.equal(deadline(second.state), second.state.storing.startedAt + 2000);
  cluster.request(first, 1, addNode('x'));
  cluster.writeAsDaemon(first, 1, addStatus('y'));
  cluster.tick(1000);
  assert.ok(!cluster.daemonReplies.has(1));
  cluster.tick(1000);
  assert.deepEqual([cluster.daemonReplies.get(1), cluster.replies.get(1)], [{ ok: true }, undefined]);
  cluster.settle();
  assert.deepEqual(cluster.replies.get(1), { ok: true });
  assert.equal(second.saved.get('unstored'), undefined);
});

test('a ticket that was confirmed with full disks outranks the older status of a restarting node', () => {
  const { cluster, first, second, third } = start();
  cluster.request(first, 1, setTicket(true));
  cluster.settle();
  cluster.crash(third);
  for (const node of [first, second]) node.hasFullDisk = true;
  cluster.writeAsDaemon(first, 1, addNode('x'));
  cluster.request(first, 2, setTicket(false));
  cluster.settle();
  assert.deepEqual(cluster.replies.get(2), { ok: true });
  for (const node of [first, second]) cluster.crash(node);
  for (const node of [third, second]) cluster.start(node);
  cluster.settle();
  assert.ok(hasMatch(third.state.cib, "//ticket_state[@granted='false']"));
  assert.ok(hasMatch(third.disk.cib, "//node[@id='x']"));
});

for (const [title, next] of [
  ['a new term', ({ cluster, third }) => cluster.crash(third)],
  ['a change', ({ cluster, first }) => cluster.writeAsDaemon(first, 2, addNode('y'))],
]) {
  test(`a confirmed ticket keeps its rank in a restart before the disk has ${title}`, () => {
    const setup = start();
    const { cluster, first, second, third } = setup;
    cluster.request(first, 1, setTicket(true));
    cluster.settle();
    third.inbox.push = () => 0;
    cluster.request(first, 2, setTicket(false));
    cluster.settleMessages();
    assert.deepEqual(cluster.replies.get(2), { ok: true });
    const { state } = third;
    next(setup);
    cluster.settleMessages();
    for (const node of cluster.nodes) cluster.crash(node);
    cluster.changeView(() => Object.assign(third, { state, isUp: true }));
    cluster.start(second);
    cluster.settle();
    assert.ok(hasMatch(third.state.cib, "//ticket_state[@granted='false']"));
  });
}
