/** The numbered invariants of `election.ts` and `process-group.ts`, one step at a time. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeCorosync, type Host, nodesNamed } from '../../../test/support/machines/fake-corosync.ts';
import { instant, seconds } from '../base/time.ts';
import { nodeName } from '../model/names.ts';
import * as election from './election.ts';

const [a, b, c] = ['a', 'b', 'c'].map(nodeName);
const credentials = (uptime: number) => ({ featureSet: '3.20.1', uptime: seconds(uptime) });

/** A step of the node a, which has been running for `time` seconds. */
const stepAt = (time: number, state: election.State, event) =>
  election.step(state, event, {
    ...{ now: instant(time * 1000), self: a, credentials: credentials(time) },
    ...{ peers: new Set([a, b, c]), timeout: seconds(120) },
  });

test('election 1: a candidate is compared by the uptime in its vote, although it has grown since', () => {
  const [voting] = stepAt(10, election.initial, { kind: 'begin' });
  const [state, effects] = stepAt(30, voting, {
    kind: 'vote',
    from: b,
    round: 4,
    credentials: credentials(20),
  });
  assert.deepEqual([state.kind, effects], ['lost', [{ kind: 'no-vote', to: b, round: 4 }]]);
});

test('election 2: a candidate wins with the last concession to itself, or at the timeout', () => {
  const concede = (from, owner = a) => ({ kind: 'no-vote', from, owner, round: 1 });
  const [voting] = stepAt(10, election.initial, { kind: 'begin' });
  const [supported, effects] = stepAt(11, voting, concede(b));
  assert.deepEqual(effects, []);
  assert.deepEqual(stepAt(12, supported, concede(c, b))[1], []);
  assert.deepEqual(stepAt(12, supported, concede(c))[1], [{ kind: 'won' }]);
  assert.deepEqual(stepAt(129, supported, { kind: 'tick' })[1], []);
  assert.deepEqual(stepAt(130, supported, { kind: 'tick' })[1], [{ kind: 'won' }]);
});

function startCluster() {
  const cluster = new FakeCorosync();
  for (const host of cluster.hosts) cluster.start(host);
  cluster.settle();
  for (const host of cluster.hosts) host.memberships.length = 0;
  const [first, second, third] = cluster.hosts as [Host, Host, Host];
  const settle = (...hosts: Host[]) => {
    while (hosts.some(host => cluster.deliver(host, 0) || cluster.deliver(host, 1)));
  };
  return { cluster, first, second, third, settle };
}

const listPeers = ({ memberships }: Host) => memberships.map(({ peers }) => peers.join(' '));

test('membership 1: the previous membership continues until the last greeting', () => {
  const { cluster, first, second, settle } = startCluster();
  cluster.partition([0, 0, 1]);
  settle(first);
  assert.deepEqual(first.memberships, []);
  settle(first, second);
  assert.deepEqual([listPeers(first), listPeers(second)], [['a b'], ['a b']]);
});

test('membership 1: a greeting for an earlier ring does not count', () => {
  const { cluster, first, second, settle } = startCluster();
  cluster.partition([0, 0, 1]);
  cluster.partition([0, 0, 0]);
  cluster.partition([0, 0, 1]);
  cluster.deliver(second, 1);
  for (let i = 0; i < 2; i += 1) cluster.deliver(second, 0);
  settle(first);
  assert.deepEqual(first.memberships, []);
});

test('membership 2: there is no quorum unless Corosync has reported it to every process', () => {
  const { cluster, first, third } = startCluster();
  third.handle({ kind: 'quorum', ring: third.ring, quorate: false });
  cluster.settle();
  assert.deepEqual([first.membership?.quorate, listPeers(first)], [false, ['a b c']]);
});

test('membership 3: a process that missed a message before a new ring is reported as left, then as joined', () => {
  const { cluster, first, third } = startCluster();
  cluster.send(first);
  third.inbox = [];
  cluster.partition([0, 0, 1]);
  cluster.partition([0, 0, 0]);
  for (const host of cluster.hosts) host.quorumInbox.shift();
  cluster.settle();
  assert.deepEqual(
    [listPeers(first), listPeers(third)],
    [
      ['a b', 'a b c'],
      ['c', 'a b c'],
    ],
  );
});

for (const [names, hadQuorum] of [
  ['a b c', true],
  ['a b c d e', false],
] as const)
  test(`membership 3: while c was cut off, a and b ${hadQuorum ? 'had' : 'lacked'} the quorum of ${names}`, () => {
    const cluster = new FakeCorosync(nodesNamed(...names.split(' ')));
    const [first, second, third] = cluster.hosts as [Host, Host, Host];
    cluster.partition([0, 0, 0, 2, 2]);
    for (const host of [first, second, third]) cluster.start(host);
    cluster.settle();
    assert.deepEqual([first.membership?.peers, first.membership?.quorate], [['a', 'b', 'c'], true]);
    first.memberships.length = 0;

    cluster.send(first);
    third.inbox = [];
    cluster.partition([0, 0, 1, 2, 2]);
    cluster.partition([0, 0, 0, 2, 2]);
    for (const host of cluster.hosts) host.quorumInbox.shift();
    cluster.settle();

    assert.deepEqual(listPeers(first), ['a b', 'a b c']);
    assert.deepEqual(
      first.memberships.map(({ quorate }) => quorate),
      [hadQuorum, true],
    );
  });

test('membership 4: a silent process is excluded after 15 s, and reports itself as isolated before it rejoins', () => {
  const { cluster, first, second, third, settle } = startCluster();
  const pass = () => {
    cluster.now = instant(cluster.now + 5000);
    for (const host of [first, second]) host.handle({ kind: 'tick' });
    settle(first, second);
  };
  for (let i = 0; i < 2; i += 1) pass();
  assert.deepEqual(first.memberships, []);
  pass();
  assert.deepEqual(listPeers(first), ['a b']);
  cluster.settle();
  assert.deepEqual(
    third.memberships.map(({ peers, quorate }) => ({ peers: peers.length, quorate })),
    [
      { peers: 1, quorate: false },
      { peers: 3, quorate: true },
    ],
  );
});

test('membership 6: after a lost connection, only the messages that have not arrived are delivered locally', () => {
  const { cluster, first } = startCluster();
  cluster.send(first);
  cluster.settle();
  first.delivered.clear();
  for (let i = 0; i < 2; i += 1) cluster.send(first);
  first.inbox = [];
  first.handle({ kind: 'disconnected' });
  cluster.tick(1000);
  assert.deepEqual([...first.delivered.keys()], ['payload 2', 'payload 3']);
});

test('membership 6: a message to one node arrives there only', () => {
  const { cluster, first, second } = startCluster();
  first.handle({ kind: 'send', payload: 'for b', to: second.node.name });
  cluster.settle();
  assert.deepEqual(
    Object.fromEntries(cluster.hosts.map(({ node, delivered }) => [node.name, delivered.size])),
    { a: 0, b: 1, c: 0 },
  );
});
