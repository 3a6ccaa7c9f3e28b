import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addNode,
  CibCluster,
  hasMatch,
  type Node,
  startCibCluster,
} from '../../../../../test/support/machines/cib-cluster.ts';
import { emptyCib } from '../../../cib/empty.ts';
import { rankOf, UNKNOWN_LINEAGE } from '../../../cib/lineage.ts';
import type { CibRequest } from '../../../messages/client.ts';
import { element, withAttribute, type XmlElement } from '../../../xml/element.ts';
import { deadline } from '../cib-manager.ts';

const modify = (section: string, ...children: XmlElement[]): CibRequest => ({
  ...{ kind: 'cib', operation: 'modify', section, allowCreate: true },
  input: element(section, {}, children),
});

const DEVICE = modify('resources', element('primitive', { id: 'power', class: 'stonith' }));

const setOption = (name: string, value: string): CibRequest =>
  modify(
    'crm_config',
    element('cluster_property_set', { id: 'set' }, [element('nvpair', { id: name, name, value })]),
  );

/** Writes the `node_state` of `target` as the DC on `node` does. */
function record(
  cluster: CibCluster,
  node: Node,
  target: Node,
  expected: 'member' | 'down',
  { hasHistory = false, origin = 'do_state_transition' } = {},
): void {
  const crmd = expected === 'member' ? 'online' : 'offline';
  const body = modify(
    'status',
    element(
      'node_state',
      { id: target.name, uname: target.name, crmd, expected, 'crm-debug-origin': origin },
      hasHistory ? [element('lrm', {}, [element('lrm_resources')])] : [],
    ),
  );
  cluster.step(node, { kind: 'cib-write', from: 'controller', request: 1, body });
  cluster.settle();
}

function start(count: number, fencing: CibRequest | undefined) {
  const cluster = startCibCluster(1, count);
  const [first, last] = [cluster.nodes[0], cluster.nodes.at(-1)] as [Node, Node];
  cluster.request(first, 100, fencing ?? addNode('unfenced'));
  cluster.settle();
  for (const node of cluster.nodes) record(cluster, first, node, 'member');
  return { cluster, first, last };
}

/** Both halves have quorum. Only the last node has received, and stored, its last change. */
function split(cluster: CibCluster): void {
  const last = cluster.nodes.at(-1) as Node;
  cluster.request(last, 101, addNode('stray'));
  cluster.deliver(last);
  cluster.finishStore(last);
  for (const node of cluster.nodes) node.inbox = [];
  cluster.allHaveQuorum = true;
  const names = cluster.nodes.map(({ name }) => name);
  cluster.setPartitions([names.slice(0, names.length / 2), names.slice(names.length / 2)]);
}

function restartAll(cluster: CibCluster): void {
  for (const node of cluster.nodes) cluster.stop(node);
  cluster.allHaveQuorum = false;
  cluster.partitions = [cluster.nodes.map(({ name }) => name)];
  for (const node of cluster.nodes) cluster.start(node);
  cluster.settle();
}

const storedTerm = ({ disk }: Node) => rankOf(disk.lineage ?? UNKNOWN_LINEAGE).term;
const has = (node: Node, id: string) => hasMatch(node.state.cib, `//node[@id='${id}']`);

for (const [count, fencing, kind] of [
  [2, DEVICE, 'a fence device'],
  [4, DEVICE, 'a fence device'],
  [2, setOption('stonith-watchdog-timeout', '10s'), 'watchdogs'],
] as const) {
  test(`half of ${count} nodes with ${kind} confirms a change after the fencing, in a term of its own`, () => {
    const { cluster, first, last } = start(count, fencing);
    const term = storedTerm(first);
    split(cluster);
    cluster.request(first, 1, addNode('kept'));
    cluster.settle();
    for (const target of cluster.nodes.slice(count / 2)) {
      assert.equal(cluster.replies.get(1), undefined);
      assert.equal(cluster.replies.get(101), undefined);
      assert.deepEqual([storedTerm(first), storedTerm(last)], [term, term]);
      record(cluster, first, target, 'down');
    }
    assert.deepEqual(cluster.replies.get(1), { ok: true });
    assert.ok(storedTerm(first) > term);
    restartAll(cluster);
    assert.ok(has(last, 'kept') && !has(last, 'stray'));
  });
}

test('the reply of a survivor waits until its term is on disk', () => {
  const { cluster, first, last } = start(2, undefined);
  const term = storedTerm(first);
  split(cluster);
  cluster.stop(last);
  cluster.request(first, 1, addNode('kept'));
  while (!cluster.replies.has(1)) {
    cluster.settleMessages();
    assert.ok(first.stores.length > 0);
    cluster.finishStore(first);
  }
  assert.ok(storedTerm(first) > term);
  restartAll(cluster);
  assert.ok(has(last, 'kept'));
});

test('after the fencing, the status of the survivor outranks a write that only the fenced node has', () => {
  const { cluster, first, last } = start(2, DEVICE);
  cluster.request(last, 1, addNode('stray1'));
  cluster.step(last, { kind: 'cib-write', from: 'controller', request: 2, body: addNode('stray2') });
  for (let i = 0; i < 2; i += 1) cluster.deliver(last);
  while (last.stores.length > 0) cluster.finishStore(last);
  first.inbox = [];
  cluster.allHaveQuorum = true;
  cluster.stop(last);
  record(cluster, first, last, 'down');
  cluster.start(last);
  cluster.settle();
  assert.ok(hasMatch(last.state.cib, "//node_state[@id='n1']"));
});

test('if the fencing fails, a change is applied but not confirmed, also when it is repeated', () => {
  const { cluster, first } = start(2, DEVICE);
  split(cluster);
  for (const request of [1, 2]) {
    cluster.request(first, request, setOption('delay', '1'));
    cluster.settle();
    const waited = Number(deadline(first.state)) - cluster.now;
    assert.ok(waited > 10_000 && waited < 20_000);
    cluster.now += waited;
    cluster.step(first, { kind: 'tick' });
    const reply = cluster.replies.get(request);
    assert.ok(reply?.ok === false);
    assert.match(reply.message, /^The change was applied but is not confirmed.*stonith_admin --confirm n2$/);
    assert.equal(reply.isApplied, true);
  }
  assert.ok(hasMatch(first.disk.cib, "//nvpair[@name='delay']"));
  cluster.request(first, 3, setOption('stonith-enabled', 'false'));
  cluster.settle();
  assert.deepEqual(cluster.replies.get(3), { ok: true });
});

test('an outdated node that fences the survivor does not outrank its confirmed changes', () => {
  const { cluster, first, last } = start(2, DEVICE);
  cluster.allHaveQuorum = true;
  cluster.stop(last);
  record(cluster, first, last, 'down');
  cluster.request(first, 1, addNode('kept'));
  cluster.settle();
  cluster.stop(first);
  cluster.start(last);
  record(cluster, last, first, 'down');
  assert.ok(storedTerm(last) > storedTerm(first));
  restartAll(cluster);
  assert.ok(has(last, 'kept'));
});

test('the last running node of three keeps its changes, if the others have left in order', () => {
  const { cluster, last } = start(3, DEVICE);
  const others = cluster.nodes.slice(0, 2);
  cluster.hostsHaveQuorum = true;
  for (const node of others) {
    cluster.stop(node);
    record(cluster, last, node, 'down', { hasHistory: true });
  }
  cluster.request(last, 1, addNode('kept'));
  cluster.settle();
  assert.deepEqual(cluster.replies.get(1), { ok: true });
  cluster.stop(last);
  for (const node of cluster.nodes) {
    cluster.start(node);
    cluster.settle();
  }
  assert.ok(has(last, 'kept'));
});

for (const [moment, hasHistory] of [
  ['before', true],
  ['after', false],
] as const)
  test(`an outdated node that has fenced two others confirms no change ${moment} their history is deleted, and theirs stays`, () => {
    const { cluster, first, last } = start(3, DEVICE);
    const others = cluster.nodes.slice(0, 2);
    cluster.stop(last);
    cluster.request(first, 1, addNode('kept'));
    cluster.settle();
    assert.deepEqual(cluster.replies.get(1), { ok: true });
    for (const node of others) cluster.stop(node);
    cluster.hostsHaveQuorum = true;
    cluster.start(last);
    cluster.settle();
    for (const node of others) record(cluster, last, node, 'down', { hasHistory, origin: 'fencing' });
    cluster.request(last, 2, addNode('late'));
    cluster.settle();
    assert.equal(cluster.replies.get(2), undefined);
    for (const node of others) cluster.start(node);
    cluster.settle();
    assert.ok(has(last, 'kept'));
  });

test('a single CIB manager of three does not confirm a change while the others restart', () => {
  const { cluster, last } = start(3, DEVICE);
  cluster.hostsHaveQuorum = true;
  for (const node of cluster.nodes.slice(0, 2)) cluster.stop(node);
  cluster.request(last, 1, addNode('kept'));
  cluster.settle();
  assert.equal(cluster.replies.get(1), undefined);
  cluster.start(cluster.nodes[0] as Node);
  cluster.settle();
  assert.deepEqual(cluster.replies.get(1), { ok: true });
});

test('nor without fencing, or if it has no record of the others: it confirms when a majority is back', () => {
  const cluster = startCibCluster(1, 3);
  const [first, second] = cluster.nodes as [Node, Node];
  cluster.request(first, 1, addNode('old'));
  cluster.settle();
  for (const node of cluster.nodes) cluster.stop(node);
  cluster.hostsHaveQuorum = true;
  cluster.start(first);
  cluster.settle();
  cluster.request(first, 2, addNode('new'));
  cluster.settle();
  assert.equal(cluster.replies.get(2), undefined);
  cluster.start(second);
  cluster.settle();
  assert.deepEqual(cluster.replies.get(2), { ok: true });
  assert.ok(hasMatch(second.disk.cib, "//node[@id='new']"));
});

const JOINED = { crmd: 'online', join: 'member', expected: 'member' };
const NO_STARTUP_FENCING = setOption('startup-fencing', 'false');

/** The absent node of two: its `node_state`, whether its host is up, the configuration, and the decision of the survivor. */
for (const [title, state, isUp, requests, verdict] of [
  ['was ordered to exit', { ...JOINED, expected: 'down' }, true, [DEVICE], 'off'],
  [
    'was lost while it returned',
    { crmd: 'online', join: 'down', expected: 'down' },
    false,
    [DEVICE],
    'active',
  ],
  ['restarts', JOINED, true, [DEVICE], 'active'],
  ['restarts, without fencing', JOINED, true, [], 'active'],
  ['has not returned from a restart, without fencing', { ...JOINED, crmd: 'offline' }, true, [], 'off'],
  ['is lost, without fencing', JOINED, false, [], 'off'],
  ['was never seen', {}, false, [DEVICE], 'active'],
  ['was never seen, without fencing', {}, false, [], 'off'],
  ['was never seen, without startup-fencing', {}, false, [DEVICE, NO_STARTUP_FENCING], 'off'],
  ['runs only Corosync', {}, true, [DEVICE], 'unheard'],
]) {
  test(`an absent node that ${title} is ${verdict}`, () => {
    const cluster = startCibCluster(1, 2);
    const [first, last] = cluster.nodes;
    const status = modify('status', element('node_state', { id: 'n2', uname: 'n2', ...state }));
    for (const [i, body] of [addNode('old'), ...requests, status].entries())
      cluster.request(first, 100 + i, body);
    cluster.settle();
    Object.assign(cluster, { allHaveQuorum: true, hostsHaveQuorum: isUp });
    cluster.stop(last);
    cluster.writeAsDaemon(first, 1, addNode('x'));
    cluster.settle();
    const { provisional } = cluster.daemonReplies.get(1);
    assert.equal(first.state.agreement.hasOwnTerm ? 'off' : provisional ? 'active' : 'unheard', verdict);
  });
}

test('a survivor with a CIB from Pacemaker starts the first term only for a change', () => {
  const cluster = new CibCluster(1, 2);
  const [first] = cluster.nodes;
  first.disk = { cib: withAttribute(emptyCib(), 'epoch', '5') };
  cluster.allHaveQuorum = true;
  cluster.start(first);
  cluster.settle();
  assert.equal(first.state.lineage.term, 0);
  cluster.request(first, 1, addNode('x'));
  cluster.settle();
  assert.deepEqual(cluster.replies.get(1), { ok: true });
  assert.ok(first.disk.lineage.term > 0 && first.disk.lineage.cluster !== undefined);
});

test('a survivor with a fence device confirms the first change of a cluster only after the fencing', () => {
  const cluster = new CibCluster(1, 2);
  const [first, last] = cluster.nodes;
  first.disk = { cib: withAttribute(emptyCib(), 'epoch', '5') };
  cluster.allHaveQuorum = true;
  cluster.start(first);
  cluster.settle();
  cluster.request(first, 1, DEVICE);
  cluster.settle();
  cluster.request(first, 2, addNode('early'));
  cluster.settle();
  for (const request of [1, 2]) assert.match(cluster.replies.get(request).provisional, /provisional/);
  assert.equal(first.state.lineage.cluster, undefined);
  record(cluster, first, last, 'down');
  cluster.request(first, 3, addNode('late'));
  cluster.settle();
  assert.deepEqual(cluster.replies.get(3), { ok: true });
  assert.ok(storedTerm(first) > 0);
});

test('each waiting change has its own 15 s, and the write of a daemon starts no wait', () => {
  const { cluster, first, last } = start(2, DEVICE);
  split(cluster);
  cluster.settle();
  record(cluster, first, last, 'member');
  assert.ok(!first.log.some(line => line.includes('waits for')));
  for (const request of [1, 2]) {
    cluster.request(first, request, addNode(`n-${request}`));
    cluster.settle();
    cluster.tick(14_000);
    assert.ok(!cluster.replies.has(request));
    cluster.tick(1000);
    assert.equal(cluster.replies.get(request)?.ok, false);
    assert.ok(!(deadline(first.state) <= cluster.now));
  }
});

test('the wait of a change ends with the fencing, which starts one round', () => {
  const { cluster, first, last } = start(2, DEVICE);
  split(cluster);
  cluster.request(first, 1, addNode('waiting'));
  cluster.settle();
  first.effects = [];
  cluster.writeAsDaemon(
    first,
    2,
    modify('status', element('node_state', { id: last.name, crmd: 'offline', expected: 'down' })),
  );
  cluster.deliver(first);
  cluster.step(first, { kind: 'tick' });
  cluster.settle();
  assert.equal(first.effects.filter(({ message }) => message?.body.kind === 'round').length, 1);
  assert.ok(cluster.replies.get(1)?.ok && deadline(first.state) > cluster.now + 15_000);
});

test('one CIB manager of three continues when an administrator has confirmed that the others are off', () => {
  const isConfirmed = fields => {
    const { cluster, first } = start(3, DEVICE);
    cluster.hostsHaveQuorum = true;
    for (const node of cluster.nodes.slice(1)) cluster.stop(node);
    const states = ['n2', 'n3'].map(id =>
      element('node_state', { id, crmd: 'offline', expected: 'down', ...fields }),
    );
    cluster.writeAsDaemon(first, 1, modify('status', ...states));
    cluster.request(first, 2, addNode('x'));
    cluster.settle();
    return cluster.confirmed.has(2);
  };
  assert.equal(isConfirmed({}), false);
  assert.equal(isConfirmed({ 'crm-debug-origin': 'manual_confirmation' }), true);
});
