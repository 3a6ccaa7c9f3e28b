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
} from '../../../../test/support/machines/cib-cluster.ts';
import { instant } from '../../base/time.ts';
import { emptyCib } from '../../cib/empty.ts';
import { versionOf } from '../../cib/version.ts';
import { element, withAttribute } from '../../xml/element.ts';
import * as manager from './cib-manager.ts';
import { deadline } from './cib-manager.ts';

/** Returns a list that grows with each message between the nodes. */
function recordMessages(cluster: CibCluster): readonly string[] {
  const sent: string[] = [];
  const perform = cluster.perform.bind(cluster);
  cluster.perform = (node, effect) => {
    if ((effect.kind === 'send' || effect.kind === 'multicast') && effect.message.to === 'cib') {
      const { body } = effect.message;
      sent.push(`${node.name} ${'confirmed' in body ? 'confirmation' : body.kind}`);
    }
    perform(node, effect);
  };
  return sent;
}

test('a write reaches all nodes and is answered when a majority has stored it', () => {
  const cluster = startCibCluster(1);
  cluster.request(firstNode(cluster), 7, addNode('x'));
  cluster.settleMessages();
  assert.equal(cluster.replies.size, 0, 'no disk has it');
  cluster.finishStore(firstNode(cluster));
  cluster.settleMessages();
  assert.equal(cluster.replies.size, 0, 'one disk of three has it');
  cluster.finishStore(cluster.nodes[1] as Node);
  cluster.settleMessages();
  assert.deepEqual(cluster.replies.get(7), { ok: true });
  cluster.settle();
  assertSameCib(cluster);
  assert.deepEqual(versionOf(firstNode(cluster).state.cib ?? emptyCib()), {
    adminEpoch: 0,
    epoch: 1,
    numUpdates: 0,
  });
});

test('a write of three nodes takes two messages, and one more records its confirmation', () => {
  const cluster = startCibCluster(1);
  const sent = recordMessages(cluster);
  cluster.request(firstNode(cluster), 7, addNode('x'));
  cluster.settle();
  assert.deepEqual(sent, ['n1 writes', 'n2 progress', 'n1 confirmation']);
  assert.ok(cluster.replies.has(7));
});

test('writes of many clients share messages and disk writes', () => {
  const cluster = startCibCluster(1);
  const sent = recordMessages(cluster);
  const requests = Array.from({ length: 150 }, (_, index) => index);
  for (const request of requests) cluster.request(firstNode(cluster), request, addNode(`x${request}`));
  cluster.settle();
  const round = ['n1 writes', 'n2 progress'];
  assert.deepEqual(
    sent,
    [...round, ...round, ...round, 'n1 confirmation'],
    'the first write, 100 more, the rest',
  );
  assert.ok(requests.every(request => cluster.replies.get(request)?.ok));
  assertSameCib(cluster);
});

test('a single client never waits for other writes', () => {
  const cluster = startCibCluster(1);
  const sent = recordMessages(cluster);
  for (const request of [1, 2, 3]) {
    cluster.request(firstNode(cluster), request, addNode(`x${request}`));
    assert.equal(sent.at(-1), 'n1 writes');
    cluster.settle();
  }
});

test('after several clients have written, a write waits until all have written again, but not for long', () => {
  const cluster = startCibCluster(1);
  const node = firstNode(cluster);
  const write = (request: number) => cluster.request(node, request, addStatus(`x${request}`));
  for (const request of [1, 2, 3]) write(request);
  cluster.settleMessages();
  assert.deepEqual([...cluster.replies.keys()], [1]);
  write(4);
  cluster.settleMessages();
  assert.deepEqual([...cluster.replies.keys()], [1, 2, 3, 4]);
  write(5);
  cluster.settleMessages();
  assert.ok(!cluster.replies.has(5));
  assert.ok(Number(deadline(node.state)) <= cluster.now + 50);
  cluster.settle();
  assert.ok(cluster.replies.get(5)?.ok);
});

test('a write of a daemon that may wait is sent with the next write', () => {
  const cluster = startCibCluster(1);
  const node = firstNode(cluster);
  const sent = recordMessages(cluster);
  const sendBy = instant(cluster.now + 100);
  cluster.step(node, { kind: 'cib-write', from: 'controller', request: 1, body: addStatus('x'), sendBy });
  assert.deepEqual([sent.length, deadline(node.state)], [0, sendBy]);
  cluster.request(node, 2, addStatus('y'));
  cluster.settleMessages();
  assert.deepEqual(sent, ['n1 writes', 'n2 progress']);
  assert.ok(hasMatch(node.state.cib, "//node_state[@id='x']"));
});

test('a write of a daemon does not wait until earlier writes are on disk', () => {
  const cluster = startCibCluster(1);
  const node = firstNode(cluster);
  cluster.request(node, 1, addNode('x'));
  cluster.settleMessages();
  cluster.request(node, 2, addStatus('x'));
  cluster.settleMessages();
  assert.ok(!hasMatch(node.state.cib, "//node_state[@id='x']"), 'a client waits');
  cluster.step(node, { kind: 'cib-write', from: 'controller', request: 3, body: addStatus('y') });
  cluster.settleMessages();
  assert.ok(hasMatch(node.state.cib, "//node_state[@id='y']"));
});

test('if the reporting peer is slow, a write is answered with the report of another', () => {
  const cluster = startCibCluster(1);
  const [origin, , third] = cluster.nodes as readonly [Node, Node, Node];
  cluster.request(origin, 7, addNode('x'));
  cluster.settleMessages();
  cluster.finishStore(origin);
  cluster.finishStore(third);
  cluster.settleMessages();
  assert.equal(cluster.replies.size, 0);
  cluster.now = manager.deadline(origin.state) ?? 0;
  cluster.step(origin, { kind: 'tick' });
  cluster.settleMessages();
  assert.deepEqual(cluster.replies.get(7), { ok: true });
});

test('a status write is answered without a disk write', () => {
  const cluster = startCibCluster(2);
  cluster.request(firstNode(cluster), 7, addStatus('x'));
  cluster.settleMessages();
  assert.deepEqual(cluster.replies.get(7), { ok: true });
  assert.ok(cluster.nodes.every(({ stores }) => stores.length === 0));
});

test('a refused write is answered with the reason and changes nothing', () => {
  const cluster = startCibCluster(3);
  cluster.request(firstNode(cluster), 1, {
    kind: 'cib',
    operation: 'modify',
    input: element('node', { id: 'none' }),
  });
  cluster.settle();
  assert.deepEqual(cluster.replies.get(1), {
    ok: false,
    refusal: 'no-such-object',
    message: 'No such device or address',
  });
});

test('the CIB of a majority wins over that of a minority with a higher epoch', () => {
  const cluster = startCibCluster(5);
  const [, , third] = cluster.nodes as readonly [Node, Node, Node];
  cluster.setPartitions([cluster.nodes.slice(0, 2).map(({ name }) => name), [third.name]]);
  cluster.settle();
  cluster.request(firstNode(cluster), 1, addNode('kept'));
  for (let count = 0; count < 9; count += 1) cluster.request(third, 10 + count, addNode(`lost${count}`));
  cluster.settle();
  // All nodes lose power, and the node of the minority starts first.
  for (const node of cluster.nodes) cluster.stop(node);
  cluster.partitions = [cluster.nodes.map(({ name }) => name)];
  cluster.start(third);
  cluster.settle();
  cluster.start(firstNode(cluster));
  cluster.settle();
  assert.ok(hasMatch(third.state.cib, "//node[@id='kept']"));
  assert.ok(!hasMatch(third.state.cib, "//node[@id='lost0']"));
});

test('the CIB of a majority wins over that of a single CIB manager on a host with quorum', () => {
  const cluster = startCibCluster(7);
  const [, , third] = cluster.nodes as readonly [Node, Node, Node];
  cluster.stop(third);
  cluster.request(firstNode(cluster), 1, addNode('kept'));
  cluster.settle();
  for (const node of cluster.nodes) if (node.isUp) cluster.stop(node);
  // All hosts are up, so there is quorum, but no other pacemakerd runs.
  cluster.hostsHaveQuorum = true;
  cluster.start(third);
  cluster.settle();
  cluster.request(third, 2, addNode('alone'));
  cluster.settle();
  for (const node of cluster.nodes) if (!node.isUp) cluster.start(node);
  cluster.settle();
  assertSameCib(cluster);
  assert.ok(hasMatch(third.state.cib, "//node[@id='kept']"));
});

test('the periodic check detects a corrupted CIB and replaces it', () => {
  const cluster = startCibCluster(8);
  const [coordinator, , third] = cluster.nodes as readonly [Node, Node, Node];
  cluster.request(coordinator, 1, addNode('x'));
  cluster.settle();
  const { state } = third;
  const corrupted = withAttribute(state.cib ?? emptyCib(), 'dc-uuid', 'wrong');
  third.state = { ...state, cib: corrupted };
  cluster.now += 61_000;
  assert.ok((manager.deadline(coordinator.state) ?? Number.POSITIVE_INFINITY) <= cluster.now);
  cluster.step(coordinator, { kind: 'tick' });
  cluster.settle();
  assertSameCib(cluster);
  assert.ok(!hasMatch(third.state.cib, '/cib[@dc-uuid]'), 'the CIB of the other nodes wins');
});

test('the CIB with the highest admin_epoch wins', () => {
  const cluster = startCibCluster(6);
  const [, , third] = cluster.nodes as readonly [Node, Node, Node];
  cluster.stop(third);
  cluster.settle();
  cluster.request(firstNode(cluster), 1, addNode('x'));
  cluster.settle();
  third.disk = { cib: emptyCib({ adminEpoch: 1 }) };
  cluster.start(third);
  cluster.settle();
  assertSameCib(cluster);
  assert.ok(!hasMatch(firstNode(cluster).state.cib, "//node[@id='x']"));
});

test('nodes with empty disks that start first do not replace the configuration of the last one', () => {
  const cluster = startCibCluster(10);
  cluster.request(firstNode(cluster), 1, addNode('kept'));
  cluster.settle();
  for (const node of cluster.nodes) cluster.stop(node);
  const [first, second, third] = cluster.nodes as readonly [Node, Node, Node];
  for (const node of [first, second]) {
    node.disk = {};
    cluster.start(node);
  }
  cluster.settle();
  // The new majority writes its own options, as every cluster does.
  const body = { ...addNode('written-by-cluster'), section: 'nodes' };
  cluster.step(first, { kind: 'cib-write', from: 'controller', request: 2, body });
  cluster.settle();
  cluster.start(third);
  cluster.settle();
  assertSameCib(cluster);
  assert.ok(hasMatch(first.state.cib, "//node[@id='kept']"));
});

test('a CIB whose content was deleted wins over an older one with resources', () => {
  const cluster = startCibCluster(11);
  cluster.request(firstNode(cluster), 1, addNode('deleted'));
  cluster.settle();
  const [first, , third] = cluster.nodes as readonly [Node, Node, Node];
  cluster.stop(third);
  cluster.request(first, 2, { kind: 'cib', operation: 'erase' });
  cluster.settle();
  cluster.start(third);
  cluster.settle();
  assertSameCib(cluster);
  assert.ok(!hasMatch(third.state.cib, "//node[@id='deleted']"));
});

for (let first = 1; first <= 150; first += 5)
  test(`random faults lose no confirmed write, and all nodes end with the same CIB: seeds from ${first}`, () => {
    for (let seed = first; seed < first + 5; seed += 1) runSeed(seed);
  });

/** Performs random actions; afterwards all writes answered in a quorate partition must be in the CIB. */
function runSeed(seed: number): void {
  const cluster = new CibCluster(seed);
  for (const node of cluster.nodes) cluster.start(node);
  for (let i = 1; i <= 120; i += 1) performRandomAction(cluster, i);
  cluster.setPartitions([cluster.nodes.map(({ name }) => name)]);
  for (const node of cluster.nodes) if (!node.isUp) cluster.start(node);
  cluster.settle();
  assertSameCib(cluster, `seed ${seed}: all nodes have the same CIB`);
  for (const request of cluster.confirmed) {
    assert.ok(
      hasMatch(firstNode(cluster).state.cib, `//node[@id='x${request}']`),
      `seed ${seed}: x${request} is lost`,
    );
  }
}

function performRandomAction(cluster: CibCluster, request: number): void {
  const { random } = cluster;
  const node = random.pick(cluster.nodes);
  const dice = random.below(100);
  if (dice < 40) {
    if (node.isUp) cluster.request(node, request, addNode(`x${request}`));
  } else if (dice < 55) {
    const names = random.shuffle(cluster.nodes.map(({ name }) => name));
    const cut = random.below(cluster.nodes.length);
    cluster.setPartitions([names.slice(0, cut), names.slice(cut)].filter(({ length }) => length > 0));
  } else if (dice < 62) {
    toggleNode(cluster, node);
  } else if (dice < 70) {
    cluster.settle();
  } else {
    for (let count = random.below(30); count > 0; count -= 1) {
      const node = random.pick(cluster.nodes);
      if (node.isUp && random.chance(0.6)) cluster.deliver(node);
      else if (node.isUp) cluster.finishStore(node);
    }
  }
}

function toggleNode(cluster: CibCluster, node: Node): void {
  if (!node.isUp) cluster.start(node);
  else if (cluster.nodes.filter(({ isUp }) => isUp).length > 1) cluster.stop(node);
}

test('a peer answers the requests of all nodes for its progress with one report, and does not repeat it', () => {
  const cluster = startCibCluster(1);
  const [first, ...others] = cluster.nodes;
  const sent = recordMessages(cluster);
  const { round } = first.state.agreement;
  for (let repetition = 0; repetition < 2; repetition += 1) {
    for (const { name: from } of others)
      cluster.step(first, { kind: 'message', from, body: { kind: 'progress-request', round } });
    cluster.settleMessages();
  }
  assert.deepEqual(sent, ['n1 progress']);
});
