/** Queries, the limits of a message, and the announcements of a write to the other daemons. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tabulate } from '../../../../test/support/data/tabulate.ts';
import {
  addNode,
  addStatus,
  assertSameCib,
  CibCluster,
  hasMatch,
  startCibCluster,
} from '../../../../test/support/machines/cib-cluster.ts';
import { attribute, element } from '../../xml/element.ts';
import { parseXml } from '../../xml/parse.ts';
import { deadline } from './cib-manager.ts';

const modify = (section: string, xml: string) => ({
  ...{ kind: 'cib', operation: 'modify', section, allowCreate: true },
  input: parseXml(`<${section}>${xml}</${section}>`).root,
});
const addHistory = (id: string) =>
  modify(
    'status',
    `<node_state id="1" uname="n1"><lrm id="1"><lrm_resources><lrm_resource id="${id}"/></lrm_resources></lrm></node_state>`,
  );
const setMaintenance = (value: boolean) =>
  modify(
    'crm_config',
    `<cluster_property_set id="s"><nvpair id="m" name="maintenance-mode" value="${value}"/></cluster_property_set>`,
  );

/** Three nodes with a term, and with a history of `n1`. */
function start() {
  const cluster = startCibCluster(1);
  const [first, second] = cluster.nodes;
  cluster.request(first, -1, addNode('first'));
  cluster.writeAsDaemon(first, -2, addHistory('first'));
  cluster.settle();
  cluster.now += 1000;
  for (const node of cluster.nodes) node.effects = [];
  return { cluster, first, second };
}

const take = (node, kind: string) => node.effects.splice(0).filter(effect => effect.kind === kind);
/** The number of writes in each message. */
const takeSizes = node => take(node, 'multicast').flatMap(({ message }) => message.body.writes?.length ?? []);
const delay = (cluster: CibCluster, node, request: number, body) =>
  cluster.step(node, { kind: 'cib-write', from: 'controller', request, body, sendBy: cluster.now + 10_000 });

test('a query is answered at once from the local CIB, as soon as that is read', () => {
  const query = { kind: 'cib', operation: 'query', xpath: '//node' };
  const unread = new CibCluster(1);
  unread.request(unread.nodes[0], 1, query);
  assert.equal(unread.replies.get(1).refusal, 'not-connected');
  const { cluster, first } = start();
  cluster.request(first, 1, query);
  cluster.request(first, 2, { ...query, xpath: '//absent' });
  assert.deepEqual(
    [attribute(cluster.replies.get(1).output, 'id'), cluster.replies.get(2).refusal],
    ['first', 'no-such-object'],
  );
});

test('a write is refused while 10,000 others wait to be sent', () => {
  const cluster = new CibCluster(1);
  const [node] = cluster.nodes;
  cluster.request(node, 1, addNode('a'));
  node.state = { ...node.state, unsent: new Array(9999).fill(node.state.unsent[0]) };
  for (const request of [2, 3]) cluster.request(node, request, addNode('a'));
  assert.deepEqual(
    [...cluster.replies].map(([request, { refusal }]) => [request, refusal]),
    [[3, 'failed']],
  );
});

test('a write that may wait is sent at its time, or at a flush', () => {
  for (const send of [
    (cluster: CibCluster) => cluster.tick(10_000),
    (cluster, node) => cluster.step(node, { kind: 'cib-flush' }),
  ]) {
    const { cluster, first } = start();
    delay(cluster, first, 1, addHistory('r'));
    assert.deepEqual(takeSizes(first), []);
    assert.equal(deadline(first.state), cluster.now + 9999);
    send(cluster, first);
    assert.deepEqual(takeSizes(first), [1]);
  }
});

test('500 writes of daemons do not wait for more, and a message has no more than that', () => {
  const { cluster, first } = start();
  const body = addHistory('r');
  for (let i = 0; i < 1001; i += 1) delay(cluster, first, i, addHistory(`r${i}`));
  cluster.writeAsDaemon(first, 2000, body);
  cluster.settleMessages();
  assert.deepEqual(takeSizes(first), [500, 500, 2]);
});

test('500 waiting writes that include one of a client are not sent before the answer to its earlier write', () => {
  const { cluster, first } = start();
  cluster.request(first, 1, addNode('a'));
  cluster.settleMessages();
  cluster.request(first, 2, addNode('b'));
  const body = addHistory('r');
  for (let i = 0; i < 500; i += 1) delay(cluster, first, i, body);
  assert.deepEqual(takeSizes(first), [1]);
});

test('a message has at most 100 other writes, and ends after 256 KiB', () => {
  for (const [count, length, sizes] of [
    [102, 1, [1, 100, 1]],
    [4, 140_000, [1, 2, 1]],
  ]) {
    const { cluster, first } = start();
    for (let i = 0; i < count; i += 1)
      cluster.writeAsDaemon(first, i, modify('status', `<node_state id="x" text="${'x'.repeat(length)}"/>`));
    cluster.settleMessages();
    assert.deepEqual(takeSizes(first), sizes);
  }
});

test('a write that deletes nothing shares the message of a delayed result', () => {
  for (const body of [modify('status', '<node_state id="x"/>'), addStatus('x')]) {
    const { cluster, first } = start();
    delay(cluster, first, 1, addHistory('r'));
    cluster.writeAsDaemon(first, 2, body);
    assert.deepEqual(takeSizes(first), [2]);
  }
});

test('a write is validated on the result of those before it in its message', () => {
  const { cluster, first } = start();
  const hasAll = cib =>
    ["//node[@id='a']", "//node[@id='b']", "//lrm_resource[@id='r']"].every(path => hasMatch(cib, path));
  cluster.validate = cib => (hasAll(cib) ? [{ message: 'not together', kind: 'schema' }] : []);
  for (const [i, body] of [addStatus('x'), addHistory('r'), addNode('a'), addNode('b')].entries())
    cluster.writeAsDaemon(first, i, body);
  cluster.settle();
  assert.deepEqual(takeSizes(first), [1, 3]);
  assert.deepEqual(
    tabulate([0, 1, 2, 3], i => cluster.daemonReplies.get(i).ok),
    { 0: true, 1: true, 2: true, 3: false },
  );
  assertSameCib(cluster);
});

test('a history reaches all nodes, and only its own write is answered', () => {
  const { cluster, first, second } = start();
  second.state = { ...second.state, nextCall: first.state.nextCall };
  cluster.writeAsDaemon(first, 1, addHistory('r'));
  cluster.writeAsDaemon(second, 2, addStatus('x'));
  for (const node of cluster.nodes) node.inbox.pop();
  cluster.tick(200);
  cluster.tick(200);
  assert.deepEqual(
    tabulate([1, 2], request => cluster.daemonReplies.get(request)?.ok),
    { 1: true, 2: undefined },
  );
  assert.ok(cluster.nodes.every(({ state }) => hasMatch(state.cib, "//lrm_resource[@id='r']")));
});

test('histories of two senders that arrive during a round are both answered', () => {
  const { cluster, first, second } = start();
  for (const node of cluster.nodes)
    node.inbox.push({ from: 'n1', message: { to: 'cib', body: { kind: 'round', round: 'next' } } });
  cluster.writeAsDaemon(first, 1, addHistory('r'));
  cluster.writeAsDaemon(second, 2, addHistory('s'));
  cluster.settle();
  assert.deepEqual(
    tabulate([1, 2], request => cluster.daemonReplies.get(request)?.ok),
    { 1: true, 2: true },
  );
});

test('every node announces a change once, and a write without a change not at all', () => {
  const { cluster, first, second } = start();
  const [change, repetition] = [1, 2].map(request => {
    cluster.request(first, request, modify('nodes', '<node id="a"/>'));
    cluster.settle();
    return take(second, 'announce').length;
  });
  assert.deepEqual({ change, repetition }, { change: 1, repetition: 0 });
});

test("the attribute manager gets a client's change of the status, and the recorder each change of the configuration", () => {
  const { cluster, first, second } = start();
  const list = (write: 'request' | 'writeAsDaemon', body) => {
    cluster[write](first, cluster.now, body);
    cluster.settle();
    return second.effects
      .splice(0)
      .filter(({ kind }) => /^send-to/.test(kind))
      .map(({ kind, body }) => [kind, body.origin, body.isByCluster]);
  };
  assert.deepEqual(list('request', addStatus('a')), [['send-to-attributes', 'n1', undefined]]);
  assert.deepEqual(list('writeAsDaemon', addStatus('b')), []);
  assert.deepEqual(list('request', addNode('c')), [['send-to-recorder', 'n1', false]]);
  assert.deepEqual(list('writeAsDaemon', addNode('d')), [['send-to-recorder', 'n1', true]]);
});

test('a client counts as a daemon only with both the user and the name of one', () => {
  const { cluster, first } = start();
  for (const [user, name] of [
    ['root', 'crmd'],
    ['hacluster', 'cibadmin'],
  ]) {
    const identity = { user, name, groups: [] };
    cluster.step(first, {
      kind: 'client-request',
      client: 1,
      request: cluster.now,
      identity,
      body: addNode(user),
    });
    cluster.settle();
    assert.equal(take(first, 'send-to-recorder')[0].body.isByCluster, false);
  }
});

test('a new epoch and another schema are stored, although the configuration is the same', () => {
  const { cluster, first } = start();
  const epoch = Number(attribute(first.disk.cib, 'epoch'));
  cluster.request(first, 1, { kind: 'cib', operation: 'bump' });
  cluster.settle();
  assert.equal(attribute(first.disk.cib, 'epoch'), String(epoch + 1));
  cluster.request(first, 2, {
    kind: 'cib',
    operation: 'modify',
    input: element('cib', { 'validate-with': 'none' }),
  });
  cluster.settle();
  assert.equal(attribute(first.disk.cib, 'validate-with'), 'none');
});

test('only force ends the maintenance while a service may run on a stopped node', () => {
  const endMaintenance = (standard: string, changes = {}, isInMaintenance = true) => {
    const { cluster, first } = start();
    const history = `<lrm><lrm_resources><lrm_resource id="r" class="${standard}"/></lrm_resources></lrm>`;
    cluster.writeAsDaemon(
      first,
      1,
      modify('status', `<node_state id="9" crmd="offline" expected="down">${history}</node_state>`),
    );
    if (isInMaintenance) cluster.writeAsDaemon(first, 2, setMaintenance(true));
    cluster.request(first, 3, { ...setMaintenance(false), ...changes });
    cluster.settle();
    return cluster.replies.get(3).ok;
  };
  assert.equal(endMaintenance('ocf'), false);
  assert.equal(endMaintenance('ocf', { force: true }), true, 'forced');
  assert.equal(endMaintenance('stonith'), true, 'a fence device');
  assert.equal(endMaintenance('ocf', {}, false), true);
});

test('with full disks, a client can write the status, but a repeated change is not confirmed', () => {
  const { cluster, first } = start();
  const change = modify('nodes', '<node id="a"/>');
  for (const node of cluster.nodes) node.hasFullDisk = true;
  cluster.writeAsDaemon(first, 1, change);
  cluster.settle();
  for (const [i, body] of [addStatus('x'), change, addNode('a')].entries()) {
    cluster.request(first, 2 + i, body);
    cluster.settle();
  }
  assert.equal(cluster.daemonReplies.get(1).ok, true);
  assert.deepEqual(
    [2, 3, 4].map(request => cluster.replies.get(request).refusal),
    [undefined, 'failed', 'exists'],
  );
});

test('the peers are asked for their progress after 100 ms, then after twice that, and not after the reply', () => {
  const { cluster, first } = start();
  cluster.request(first, 1, addNode('a'));
  cluster.deliver(first);
  const count = (ms: number) => {
    cluster.now += ms - 1;
    cluster.step(first, { kind: 'tick' });
    return take(first, 'multicast').filter(({ message }) => message.body.kind === 'progress-request').length;
  };
  assert.equal(count(99), 0);
  assert.equal(count(1), 1);
  assert.equal(count(199), 0);
  assert.equal(count(1), 1);
  cluster.settle();
  assert.equal(count(10_000), 0);
});

test('a request for the progress of another round, or of the node itself, gets no report', () => {
  const { cluster, first } = start();
  const { round } = first.state.agreement;
  const [otherRound, ownRequest, peerRequest] = [
    ['n2', 'other'],
    ['n1', round],
    ['n2', round],
  ].map(([from, round]) => {
    cluster.step(first, { kind: 'message', from, body: { kind: 'progress-request', round } });
    return take(first, 'multicast').length;
  });
  assert.deepEqual({ otherRound, ownRequest, peerRequest }, { otherRound: 0, ownRequest: 0, peerRequest: 1 });
});

test('only a report of this round, with the write applied, confirms a write', () => {
  const { cluster, first } = start();
  cluster.writeAsDaemon(first, 1, addStatus('x'));
  cluster.deliver(first);
  const { round, applied } = first.state.agreement;
  const isConfirmed = changes => {
    cluster.step(first, {
      kind: 'message',
      from: 'n2',
      body: { kind: 'progress', round, applied, durable: applied, ...changes },
    });
    return cluster.daemonReplies.has(1);
  };
  const problem = { durable: -1, problem: 'disk full' };
  assert.equal(isConfirmed({ round: 'other' }), false, 'another round');
  assert.equal(isConfirmed({ applied: applied - 1 }), false, 'an earlier write');
  assert.equal(isConfirmed(problem), false, 'a full disk');
  assert.equal(isConfirmed({}), true, 'a complete report');
});

test('the record of a confirmed change is only replaced by a later one of this round', () => {
  const { cluster, first } = start();
  const { lineage, agreement } = first.state;
  const receive = (round: string, change: number) => {
    const confirmed = { ...lineage.confirmed, writes: lineage.confirmed.writes + change };
    cluster.step(first, {
      kind: 'message',
      from: 'n2',
      body: { kind: 'progress', round, applied: 0, durable: 0, confirmed },
    });
    return first.state.lineage.confirmed.writes - lineage.confirmed.writes;
  };
  assert.equal(receive(agreement.round, -1), 0, 'an earlier change');
  assert.equal(receive('other', 1), 0, 'another round');
  assert.equal(receive(agreement.round, 1), 1, 'a later change');
});

test("only a client's change of the configuration is recorded as the last change", () => {
  const { cluster, first } = start();
  const { changed } = first.state.lineage;
  cluster.writeAsDaemon(first, 1, addNode('a'));
  cluster.request(first, 2, addStatus('b'));
  cluster.settle();
  assert.deepEqual(first.state.lineage.changed, changed);
  cluster.request(first, 3, addNode('c'));
  cluster.settle();
  assert.equal(first.state.lineage.changed.writes, first.state.lineage.writes);
});

test('further writes do not delay the comparison of the CIBs', () => {
  const { cluster, first } = start();
  cluster.tick(30_000);
  cluster.request(first, 1, addStatus('x'));
  cluster.settle();
  cluster.tick(30_000);
  assert.ok(take(first, 'multicast').some(({ message }) => message.body.kind === 'check'));
});

test('an exception at the arrival of a write is logged with its place, and changes nothing', () => {
  const { cluster, second } = start();
  const { cib } = second.state;
  cluster.validate = () => assert.fail('the cause');
  const write = {
    kind: 'write',
    call: 1,
    request: addNode('a'),
    identity: { user: 'root', groups: [] },
    sentAt: 0,
  };
  cluster.step(second, { kind: 'message', from: 'n1', body: { kind: 'writes', writes: [write] } });
  assert.match(second.log.at(-1), /^cannot apply a write of n1: .*the cause at \S/);
  assert.equal(second.state.cib, cib);
});

test('only the attribute shutdown shows that a node leaves during the maintenance', () => {
  const { cluster, first } = start();
  const attributes =
    '<transient_attributes><instance_attributes id="i"><nvpair id="p" name="other" value="1"/></instance_attributes></transient_attributes>';
  cluster.writeAsDaemon(
    first,
    1,
    modify('status', `<node_state id="1" crmd="online">${attributes}</node_state>`),
  );
  cluster.writeAsDaemon(first, 2, setMaintenance(true));
  cluster.request(first, 3, setMaintenance(false));
  cluster.settle();
  assert.ok(cluster.replies.get(3).ok);
});

test('the record of a confirmation is sent after 250 ms, and not before', () => {
  const { cluster, first } = start();
  cluster.request(first, 1, addNode('a'));
  for (const _ of [1, 2]) {
    cluster.settleMessages();
    for (const node of cluster.nodes) cluster.finishStore(node);
  }
  const isSent = (ms: number) => {
    cluster.tick(ms);
    return take(first, 'multicast').some(({ message }) => message.body.confirmed !== undefined);
  };
  assert.equal(isSent(100), false);
  assert.equal(isSent(200), true);
});

test('with full disks, the write of a daemon is answered, also if it changes nothing', () => {
  const { cluster, first } = start();
  for (const node of cluster.nodes) node.hasFullDisk = true;
  for (const [i, id] of ['a', 'b', 'b'].entries()) {
    cluster.writeAsDaemon(first, i, modify('nodes', `<node id="${id}"/>`));
    cluster.settle();
    assert.ok(cluster.daemonReplies.get(i).ok);
  }
});
