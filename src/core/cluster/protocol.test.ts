import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeCorosync } from '../../../test/support/machines/fake-corosync.ts';
import type { Protocol } from './process-frames.ts';
import { PROTOCOL } from './protocol.ts';

const PREVIOUS: Protocol = { version: 6, oldest: 5 };
const TOO_OLD: Protocol = { version: 5, oldest: 3 };

/** Starts the hosts a, b and c one after the other. */
function startHosts(...protocols: readonly Protocol[]): FakeCorosync {
  const cluster = new FakeCorosync();
  for (const [i, host] of cluster.hosts.entries()) {
    cluster.protocols.set(host.node.name, protocols[i]);
    cluster.start(host);
    cluster.settle();
  }
  return cluster;
}

const listPeers = ({ hosts }: FakeCorosync) => hosts.map(({ membership }) => membership.peers.join(''));

test('nodes of this release and of the release before are in one membership', () => {
  assert.deepEqual(listPeers(startHosts(PREVIOUS, PROTOCOL, PREVIOUS)), ['abc', 'abc', 'abc']);
});

test('a node of protocol 5 is never a peer of this release, and the log has the way out', () => {
  const cluster = startHosts(PROTOCOL, PROTOCOL, TOO_OLD);
  const [a, , c] = cluster.hosts;
  assert.deepEqual(listPeers(cluster), ['ab', 'ab', 'c']);
  assert.equal(c.membership.quorate, false);
  assert.ok(a.memberships.every(({ peers }) => !peers.includes('c')));
  assert.match(
    a.logs.join(),
    /^c cannot join the cluster: .* The release on c is too old: stop Pacemaker there/,
  );
});

test('a node of this release waits until a running cluster has no node of protocol 5', () => {
  const cluster = startHosts(PREVIOUS, TOO_OLD, PROTOCOL);
  assert.deepEqual(listPeers(cluster), ['ab', 'ab', 'c']);
  cluster.stop(cluster.hosts[1]);
  cluster.settle();
  assert.deepEqual(cluster.hosts[2].membership.peers, ['a', 'c']);
});
