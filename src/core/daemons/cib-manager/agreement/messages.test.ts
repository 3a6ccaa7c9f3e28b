/** Messages of a round that arrive late, early or twice. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addNode,
  addStatus,
  assertSameCib,
  CibCluster,
  hasMatch,
  startCibCluster,
} from '../../../../../test/support/machines/cib-cluster.ts';
import { emptyCib } from '../../../cib/empty.ts';
import { parseXml } from '../../../xml/parse.ts';
import { selectCandidates } from './identity.ts';
import { concludeLineage } from './term.ts';

function start() {
  const cluster = startCibCluster(1);
  const [first, , third] = cluster.nodes;
  cluster.request(first, -1, addNode('first'));
  cluster.settle();
  for (const node of cluster.nodes) node.effects = [];
  const receive = (node, body, from = 'n1') => cluster.step(node, { kind: 'message', from, body });
  return { cluster, first, third, receive };
}

/** The kinds of the messages of a node, and its announcements. */
const take = node =>
  node.effects.splice(0).flatMap(({ kind, message, body }) => {
    if (kind === 'announce')
      return body.kind === 'cib-agreed' ? (body.isRefused ? 'refused' : `agreed ${body.agreed}`) : body.kind;
    return message?.body.kind ?? [];
  });

test('a node that reads its CIB during a round announces it, and then sends its position', () => {
  const cluster = new CibCluster(1, 2);
  const [first, second] = cluster.nodes;
  second.isUp = true;
  cluster.start(first);
  cluster.sendView(second);
  cluster.settle();
  assert.deepEqual(take(second), []);
  cluster.step(second, { kind: 'started', problems: [] });
  assert.deepEqual(take(second), ['cib-changed', 'position']);
});

test('a round ends the agreement once, and a position of another round does not count', () => {
  const { first, receive } = start();
  for (const round of ['old', 'new']) receive(first, { kind: 'round', round });
  const [old, present] = first.inbox.map(({ message }) => message.body);
  assert.deepEqual(take(first), ['agreed false', 'position', 'position']);
  for (const from of ['n1', 'n2', 'n3']) receive(first, from === 'n3' ? old : present, from);
  assert.deepEqual(take(first), []);
  receive(first, present, 'n3');
  assert.deepEqual(take(first), ['agreed true']);
  receive(first, present, 'n3');
  assert.deepEqual(take(first), []);
});

const createView = (peers: string[], changes = {}) => ({
  ...{ kind: 'membership', peers, quorate: true, members: peers.map(name => ({ id: name, name })) },
  ...{ configuredNodes: ['n1', 'n2', 'n3'].map(name => ({ name, votes: 1 })), ...changes },
});

test('the same peers start a round when they gain or lose the quorum or the majority', () => {
  const startsRound = (before, after) => {
    const { cluster, first } = start();
    for (const view of [before, after]) {
      take(first);
      cluster.step(first, view);
    }
    return take(first).includes('round');
  };
  const two = createView(['n1', 'n2']);
  const configuredNodes = ['n1', 'n2', 'n3', 'n4'].map(name => ({ name, votes: 1 }));
  assert.ok(startsRound(createView(['n1']), createView(['n1'], { quorate: false })));
  assert.ok(startsRound(two, { ...two, configuredNodes }));
  assert.ok(!startsRound(two, two));
});

test('peers with a majority of the votes but without quorum start no term', () => {
  const { cluster, first } = start();
  for (const node of cluster.nodes) cluster.step(node, createView(['n1', 'n2', 'n3'], { quorate: false }));
  cluster.request(first, 1, addNode('a'));
  cluster.settle();
  assert.match(cluster.replies.get(1).provisional, /no quorum/);
});

test('a node that is no peer takes no part in a round', () => {
  const { cluster, first, receive } = start();
  cluster.step(first, createView(['n2', 'n3']));
  receive(first, { kind: 'round', round: 'x' }, 'n2');
  assert.deepEqual(take(first), ['agreed false']);
});

/** The third node has missed a change, and waits for the CIB. The messages before that are delivered. */
function awaitCib() {
  const { cluster, first, third, receive } = start();
  cluster.setPartitions([['n1', 'n2'], ['n3']]);
  cluster.request(first, 1, addNode('missed'));
  cluster.settle();
  cluster.setPartitions([['n1', 'n2', 'n3']]);
  for (let i = 0; i < 4; i += 1) for (const node of cluster.nodes) cluster.deliver(node);
  assert.equal(third.state.agreement.kind, 'awaiting-cib');
  take(third);
  return { cluster, first, third, receive };
}

test('a CIB of another round is ignored', () => {
  const { cluster, first, third, receive } = awaitCib();
  for (const node of [first, third]) {
    take(node);
    receive(node, { kind: 'document', round: 'other', cib: emptyCib() });
    assert.deepEqual(take(node), []);
  }
  cluster.settle();
  assertSameCib(cluster);
  assert.ok(third.log.includes('replacing the local CIB with that of n1'));
});

test('a node that adopts a CIB keeps its own objects for the equal parts, and no backup of an outdated one', () => {
  const { cluster, third } = awaitCib();
  const findResources = () => third.state.cib.children[0].children.find(({ name }) => name === 'resources');
  const resources = findResources();
  for (const envelope of third.inbox) envelope.message = structuredClone(envelope.message);
  cluster.settle();
  assert.ok(findResources() === resources);
  assert.deepEqual(third.backups, []);
});

test('a write that arrives while a node waits for the CIB is not applied again after the next round', () => {
  const { cluster, third, receive } = awaitCib();
  const write = {
    kind: 'write',
    call: 99,
    request: addStatus('x'),
    identity: { user: 'root', groups: [] },
    sentAt: 0,
  };
  third.inbox = [];
  receive(third, { kind: 'writes', writes: [write] });
  for (const node of cluster.nodes)
    node.inbox.push({ from: 'n1', message: { to: 'cib', body: { kind: 'round', round: 'next' } } });
  cluster.settle();
  assertSameCib(cluster);
});

test('a check of another round is ignored, and a difference in this one is logged', () => {
  const { first, receive } = start();
  const { round, applied } = first.state.agreement;
  receive(first, { kind: 'check', round: 'other', applied, fingerprint: 'x' }, 'n2');
  assert.deepEqual(take(first), []);
  receive(first, { kind: 'check', round, applied, fingerprint: 'x' }, 'n2');
  assert.deepEqual(take(first), ['round']);
  assert.match(first.log.at(-1), /differs from that of n2/);
});

test('a refusal is announced to the daemons and their writes wait, and a choice starts one round', () => {
  const cluster = new CibCluster(1, 2);
  const [first] = cluster.nodes;
  cluster.partitions = [['n1'], ['n2']];
  for (const [i, node] of cluster.nodes.entries()) {
    cluster.nodeLists.set(node.name, [node.name]);
    cluster.start(node);
    cluster.request(node, -i - 1, addNode(`own${i}`));
    cluster.settle();
  }
  cluster.nodeLists.clear();
  cluster.setPartitions([['n1', 'n2']]);
  cluster.settle();
  assert.equal(take(first).at(-1), 'refused');
  cluster.writeAsDaemon(first, 1, addStatus('x'));
  cluster.request(first, 2, { kind: 'cib', operation: 'bump' });
  cluster.step(first, { kind: 'tick' });
  assert.deepEqual([take(first), cluster.daemonReplies.size], [['round'], 0]);
  cluster.settle();
  assert.ok(cluster.daemonReplies.get(1).ok);
});

test('a CIB without an identity is foreign only if both are configured, and its nodes show that', () => {
  const create = (epoch: number, nodes: string[], changes = {}) => ({
    ...{ version: { adminEpoch: 0, epoch, numUpdates: 0 }, lineage: { term: epoch, writes: 0 } },
    ...{ fingerprint: String(epoch), isConfigured: true, nodes, ...changes },
  });
  const isRefused = (a, b) =>
    selectCandidates(
      new Map([
        ['a', a],
        ['b', b],
      ]),
      { configuredNodes: ['a', 'b'].map(name => ({ name, votes: 1 })) },
    ) === undefined;
  const [a, b] = [create(2, ['a']), create(1, ['b'])];
  assert.ok(isRefused(a, b));
  assert.ok(isRefused(a, { ...b, lineage: { term: 0, writes: 0 } }));
  assert.ok(!isRefused(a, { ...b, isConfigured: false }));
  assert.ok(!isRefused(create(2, []), b));
  assert.ok(!isRefused(a, create(1, [])));
  assert.ok(!isRefused(create(2, ['a', 'b']), { ...b, lineage: { term: 1, writes: 0, cluster: 'x' } }));
});

test('no backup is kept of an empty CIB, or of one that differs only in its status', () => {
  const { cluster, first, third } = start();
  cluster.stop(third);
  third.disk = {};
  cluster.start(third);
  cluster.settle();
  cluster.setPartitions([['n1', 'n2'], ['n3']]);
  cluster.request(first, 1, addStatus('x'));
  cluster.settle();
  cluster.setPartitions([['n1', 'n2', 'n3']]);
  cluster.settle();
  assertSameCib(cluster);
  assert.deepEqual(third.backups, []);
});

test('a minority stores its CIB at an agreement only if its disk has another one', () => {
  const cluster = startCibCluster(1, 5);
  const [first, second] = cluster.nodes;
  cluster.request(first, 1, addNode('first'));
  cluster.settle();
  const regroup = (...partitions: string[][]) => {
    second.effects = [];
    cluster.setPartitions([...partitions, ['n3', 'n4', 'n5']]);
    cluster.settle();
    return second.effects.some(({ kind }) => kind === 'store-cib');
  };
  assert.ok(!regroup(['n1'], ['n2']));
  cluster.request(first, 2, addNode('provisional'));
  cluster.settle();
  assert.ok(regroup(['n1', 'n2']) && hasMatch(second.disk.cib, "//node[@id='provisional']"));
});

test('a write that arrives during a refused round is answered, and a user without permissions cannot choose', () => {
  const cluster = new CibCluster(1, 2);
  const [first] = cluster.nodes;
  const input = parseXml(
    '<cluster_property_set id="s"><nvpair id="p" name="enable-acl" value="true"/></cluster_property_set>',
  ).root;
  cluster.partitions = [['n1'], ['n2']];
  for (const [i, node] of cluster.nodes.entries()) {
    cluster.nodeLists.set(node.name, [node.name]);
    cluster.start(node);
    cluster.request(node, -i - 1, { kind: 'cib', operation: 'create', section: 'crm_config', input });
    cluster.settle();
  }
  cluster.tick(1000);
  cluster.request(first, 1, addStatus('x'));
  const writes = first.inbox.splice(0);
  cluster.nodeLists.clear();
  cluster.setPartitions([['n1', 'n2']]);
  first.inbox.unshift(...writes);
  cluster.settle();
  const identity = { user: 'ann', groups: [] };
  cluster.step(first, {
    kind: 'client-request',
    client: 1,
    request: 2,
    identity,
    body: { kind: 'cib', operation: 'bump' },
  });
  assert.deepEqual(
    [1, 2].map(request => cluster.replies.get(request)?.refusal),
    ['timeout', 'failed'],
  );
});

test('the agreed lineage has the facts of all candidates, and only the holders of the winning CIB can request a term', () => {
  const mark = { term: 5, writes: 1 };
  const winner = {
    fingerprint: 'w',
    isConfigured: true,
    sentAt: 0,
    lineage: { term: 5, writes: 2, changed: mark },
  };
  const conclude = (other, quorate = true) => {
    const positions = new Map([
      ['a', winner],
      ['b', { ...winner, ...other }],
    ]);
    const view = {
      peers: ['a', 'b'],
      configuredNodes: [...'abcd'].map(name => ({ name })),
      hasMajority: false,
      quorate,
    };
    return concludeLineage(winner, { round: 'r', view, positions, candidates: positions });
  };
  const facts = { cluster: 'x', confirmed: mark };
  assert.deepEqual(conclude({ lineage: { term: 4, writes: 0, ...facts } }).lineage, {
    ...winner.lineage,
    ...facts,
  });
  assert.equal(conclude({ lineage: { term: 9, writes: 0 } }).lineage.term, 9);
  assert.deepEqual(conclude({ termRequest: 'change' }).lineage.changed, { term: 6, writes: 0 });
  assert.deepEqual(conclude({ termRequest: 'fencing' }).lineage.changed, mark);
  assert.ok(!conclude({ termRequest: 'change', fingerprint: 'other' }).hasOwnTerm);
  assert.ok(!conclude({ termRequest: 'change' }, false).hasOwnTerm);
});
