import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { FakeCorosync, type Host, NODES, nodesNamed } from '../../../test/support/machines/fake-corosync.ts';
import { instant, seconds } from '../base/time.ts';
import { createInitial } from './process-group-state.ts';

function startAll(cluster: FakeCorosync): void {
  for (const host of cluster.hosts) cluster.start(host);
  cluster.settle();
}

const configuredNodes = NODES.map(({ name }) => ({ name, votes: 1 }));
const restartTime = seconds(10);
const ALL = { members: NODES, peers: ['a', 'b', 'c'], quorate: true, configuredNodes, restartTime };

test('processes that start together see one membership with quorum', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  for (const host of cluster.hosts) assert.deepEqual(host.membership, ALL);
});

test('a change of the ring is reported before the greetings, and again after its membership', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  const [, second] = cluster.hosts;
  second.ringChanges.length = 0;
  cluster.partition([1, 0, 0]);
  cluster.settle();
  assert.deepEqual(second.ringChanges, ['pending a b c', 'complete b c']);
});

test('a starting node never sees itself alone with quorum', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  const [first] = cluster.hosts;
  assert.ok(first !== undefined);
  cluster.stop(first);
  cluster.settle();
  first.memberships.length = 0;
  cluster.start(first);
  cluster.settle();
  assert.deepEqual(first.memberships, [ALL]);
});

test('a process that restarts with the same process id is reported as left, then as joined', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  const [first, second] = cluster.hosts;
  assert.ok(first?.key !== undefined && second !== undefined);
  second.memberships.length = 0;
  // No change of the group reports the restart: only the greeting does.
  first.state = createInitial();
  first.boot += 1;
  first.handle({ kind: 'connected', self: first.key });
  first.inbox = [
    { kind: 'ring', ring: first.ring, members: NODES },
    {
      kind: 'processes',
      present: cluster.hosts.flatMap(({ key }) => key ?? []),
      joined: [first.key],
      ringChanged: false,
    },
  ];
  first.quorumInbox = [{ ring: first.ring, quorate: true }];
  cluster.settle();
  const peersOnly = second.memberships.map(({ peers }) => peers.join(' '));
  assert.deepEqual(peersOnly.slice(0, 1), ['b c']);
  assert.ok(second.memberships.some(({ members }) => members.length === 2));
  assert.deepEqual(second.membership, ALL);
  assert.deepEqual(first.membership, ALL);
});

test('a node that reboots after its loss was reported is reported as joined once', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  const [first, second] = cluster.hosts;
  assert.ok(first !== undefined && second !== undefined);
  cluster.stop(first);
  cluster.settle();
  cluster.tick(2000);
  cluster.partition([1, 0, 0]);
  cluster.settle();
  second.memberships.length = 0;
  first.boot += 1;
  cluster.partition([0, 0, 0]);
  cluster.settle();
  cluster.start(first);
  cluster.settle();
  const memberships = second.memberships.map(({ members, peers }) => ({
    members: members.length,
    peers: peers.length,
  }));
  assert.deepEqual(memberships, [
    { members: 3, peers: 2 },
    { members: 3, peers: 3 },
  ]);
});

test('the minority loses quorum, the majority keeps it without interruption', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  const [first, second] = cluster.hosts;
  assert.ok(first !== undefined && second !== undefined);
  second.memberships.length = 0;
  cluster.partition([1, 0, 0]);
  cluster.settle();
  assert.deepEqual(first.membership, {
    members: [first.node],
    peers: ['a'],
    quorate: false,
    configuredNodes,
    restartTime,
  });
  assert.deepEqual(second.memberships, [
    { members: NODES.slice(1), peers: ['b', 'c'], quorate: true, configuredNodes, restartTime },
  ]);
});

test('a suspended process is excluded and rejoins when it continues', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  const [first, second, third] = cluster.hosts;
  assert.ok(first !== undefined && second !== undefined && third !== undefined);
  const running = [second, third];
  for (let count = 0; count < 4; count += 1) {
    cluster.now = instant(cluster.now + 5000);
    for (const host of running) host.handle({ kind: 'tick' });
    for (const host of running) while (cluster.deliver(host, 0));
  }
  assert.deepEqual(second.membership?.peers, ['b', 'c']);
  assert.deepEqual(second.membership?.members, NODES, 'its node is still a member');
  first.memberships.length = 0;
  cluster.settle();
  assert.deepEqual(first.memberships[0], {
    members: NODES,
    peers: ['a'],
    quorate: false,
    configuredNodes,
    restartTime,
  });
  for (const host of cluster.hosts) assert.deepEqual(host.membership, ALL);
});

test('a process with an incompatible protocol version is refused and alone, with the reason on all nodes', () => {
  const cluster = new FakeCorosync();
  cluster.protocols.set('c', { version: 3, oldest: 2 });
  startAll(cluster);
  const [first, , third] = cluster.hosts;
  assert.deepEqual(first?.membership?.peers, ['a', 'b']);
  assert.deepEqual(third?.membership, {
    members: [third?.node],
    peers: ['c'],
    quorate: false,
    configuredNodes,
    restartTime,
  });
  for (const { logs } of cluster.hosts) {
    assert.equal(logs.length, 1);
    assert.match(logs[0] ?? '', /^c cannot join the cluster: it uses protocol version 3, a uses version 1/);
  }
});

test('a node with an older protocol does not displace the members of a running cluster', () => {
  const cluster = new FakeCorosync(nodesNamed('a', 'b', 'c', 'd', 'e'));
  for (const host of cluster.hosts) cluster.protocols.set(host.node.name, { version: 3, oldest: 2 });
  for (const host of cluster.hosts.slice(0, 3)) cluster.start(host);
  cluster.settle();
  for (const host of cluster.hosts.slice(3)) {
    cluster.protocols.set(host.node.name, { version: 1, oldest: 1 });
    cluster.start(host);
    cluster.settle();
  }
  assert.deepEqual(cluster.hosts[0]?.membership?.peers, ['a', 'b', 'c']);
});

test('quorum that changes without a new ring changes at one place in the order', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  const [first, second, third] = cluster.hosts;
  assert.ok(first !== undefined && second !== undefined && third !== undefined);
  first.handle({ kind: 'quorum', ring: first.ring, quorate: false });
  cluster.send(second);
  cluster.settle();
  for (const host of cluster.hosts) assert.equal(host.membership?.quorate, false);
  const places = cluster.hosts.map(({ delivered }) => delivered.get('payload 1'));
  assert.equal(new Set(places).size, 1);
  for (const host of cluster.hosts) host.handle({ kind: 'quorum', ring: host.ring, quorate: true });
  cluster.settle();
  for (const host of cluster.hosts) assert.deepEqual(host.membership, ALL);
});

test('messages sent while Corosync restarts are delivered to the sender alone', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  const [first] = cluster.hosts;
  assert.ok(first !== undefined);
  first.handle({ kind: 'disconnected' });
  first.handle({ kind: 'send', payload: 'waiting' });
  assert.equal(first.delivered.has('waiting'), false);
  cluster.now = instant(cluster.now + 1000);
  first.handle({ kind: 'tick' });
  assert.equal(
    first.delivered.get('waiting'),
    JSON.stringify({ members: [first.node], peers: ['a'], quorate: false, configuredNodes, restartTime }),
  );
});

const action = fc.record({
  kind: fc.constantFrom('start', 'stop', 'partition', 'send', 'deliver', 'deliver', 'deliver', 'deliver'),
  host: fc.integer({ min: 0, max: 2 }),
  number: fc.integer({ min: 0, max: 7 }),
});

test('under any faults a message is delivered in the same membership everywhere, and all agree in the end', () => {
  fc.assert(
    fc.property(fc.array(action, { maxLength: 80 }), actions => {
      const cluster = new FakeCorosync();
      for (const { kind, host: index, number } of actions) {
        const host = cluster.hosts[index] as Host;
        if (kind === 'start') cluster.start(host);
        else if (kind === 'stop') cluster.stop(host);
        else if (kind === 'partition') cluster.partition([number & 1, (number >> 1) & 1, (number >> 2) & 1]);
        else if (kind === 'send') cluster.send(host);
        else cluster.deliver(host, number % 2);
      }
      cluster.partition([0, 0, 0]);
      startAll(cluster);
      for (const host of cluster.hosts) assert.deepEqual(host.membership, ALL);
      const memberships = new Map<string, string>();
      for (const { delivered } of cluster.hosts) {
        for (const [payload, membership] of delivered) {
          assert.equal(memberships.get(payload) ?? membership, membership, payload);
          memberships.set(payload, membership);
        }
      }
    }),
    { numRuns: 2000 },
  );
});

test('a node whose Corosync was restarted keeps its membership until it has found the other nodes', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  const [first] = cluster.hosts;
  assert.ok(first?.key !== undefined);
  const { key } = first;
  first.memberships.length = 0;
  first.handle({ kind: 'disconnected' });
  cluster.partition([1, 0, 0]);
  cluster.settle();
  first.handle({ kind: 'connected', self: key });
  first.handle({ kind: 'quorum', ring: first.ring, quorate: false });
  first.handle({ kind: 'ring', ring: first.ring, members: [first.node] });
  first.handle({ kind: 'processes', present: [key], joined: [key], ringChanged: false });
  cluster.settle();
  assert.deepEqual(first.memberships, []);
  cluster.partition([0, 0, 0]);
  cluster.settle();
  assert.deepEqual(
    first.memberships.map(({ quorate }) => quorate),
    [false, true],
  );
  assert.deepEqual(first.membership, ALL);
});

test('a node whose Corosync was stopped in order stays a member until it returns or its time is over', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  const [first, second] = cluster.hosts;
  assert.ok(first !== undefined && second !== undefined);
  second.memberships.length = 0;
  const summarize = () =>
    second.memberships.splice(0).map(({ members, peers }) => `${members.length} ${peers.length}`);
  const stopCorosync = () => {
    cluster.stop(first);
    cluster.partition([1, 0, 0]);
    cluster.settle();
  };
  stopCorosync();
  cluster.tick(9000);
  assert.deepEqual(summarize(), ['3 2']);
  cluster.partition([0, 0, 0]);
  cluster.start(first);
  cluster.settle();
  assert.deepEqual(summarize(), ['3 3']);
  stopCorosync();
  cluster.tick(11_000);
  assert.deepEqual(summarize(), ['3 2', '2 2']);
});

test('restarted processes get an absent node from their peers, with its remaining time', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  const [first, ...others] = cluster.hosts;
  assert.ok(first !== undefined);
  const countMembers = () =>
    Object.fromEntries(
      others.map(({ node, memberships }) => [node.name, memberships.at(-1)?.members.length]),
    );
  cluster.stop(first);
  cluster.partition([1, 0, 0]);
  cluster.settle();
  for (const host of others) {
    cluster.tick(4000);
    cluster.stop(host);
    cluster.start(host);
    cluster.settle();
  }
  assert.deepEqual(countMembers(), { b: 3, c: 3 });
  cluster.tick(3000);
  assert.deepEqual(countMembers(), { b: 2, c: 2 });
});

test('a node that fails, or loses its connection, leaves the membership at once', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  const [, second] = cluster.hosts;
  cluster.partition([1, 0, 0]);
  cluster.settle();
  assert.deepEqual(second?.membership?.members, NODES.slice(1));
});

test('a node whose Corosync was restarted waits for the other nodes, even if a quorum device gives it quorum', () => {
  const cluster = new FakeCorosync();
  startAll(cluster);
  const [first] = cluster.hosts;
  assert.ok(first !== undefined);
  const self = '1:200';
  const restartAlone = () => {
    first.handle({ kind: 'disconnected' });
    cluster.tick(1000);
    first.handle({ kind: 'connected', self });
    first.memberships.length = 0;
    first.handle({ kind: 'ring', ring: 50, members: [first.node] });
    first.handle({ kind: 'processes', present: [self], joined: [self], ringChanged: false });
    first.handle({ kind: 'quorum', ring: 50, quorate: true });
    const { incarnation } = first.state;
    const greeting = { node: first.node, incarnation, number: first.state.greetingCount, boot: 'boot 1' };
    const protocol = { version: 1, oldest: 1 };
    const settings = {
      protocol,
      configuredNodes,
      previous: '',
      ring: 50,
      quorate: true,
      isEstablished: false,
    };
    first.handle({ kind: 'frame', from: self, frame: { kind: 'greeting', ...greeting, ...settings } });
  };
  restartAlone();
  assert.ok(!first.memberships.some(({ quorate }) => quorate));
  cluster.tick(1000);
  assert.deepEqual([first.membership?.peers, first.membership?.quorate], [['a'], true]);
});
