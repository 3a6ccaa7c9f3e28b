import assert from 'node:assert/strict';
import { test } from 'node:test';
import { R1, RemoteCluster, SERVICE } from '../../../../test/support/clusters/remote-cluster.ts';
import { decodeTaskAnswer } from '../../messages/node-tasks.ts';

const REQUEST = { kind: 'log', resource: SERVICE, node: R1 } as const;

test('our remote node sends a log through its holder, and the request changes no CIB', () => {
  const cluster = new RemoteCluster({ release: 'own' });
  const before = cluster.state().xml;
  const reply = cluster.request(cluster.other, REQUEST);
  assert.equal(reply.ok && reply.output?.name, 'answer');
  assert.deepEqual(cluster.record(10_000), []);
  assert.equal(cluster.state().xml, before);
});

test('our remote node gets a check through its holder', () => {
  const cluster = new RemoteCluster({ release: 'own' });
  const reply = cluster.request(cluster.other, { kind: 'check', node: R1 });
  assert.deepEqual(reply.ok && decodeTaskAnswer(reply.output), { kind: 'done' });
});

test("Pacemaker's remote node gets no request for a log, and the client gets the reason", () => {
  const cluster = new RemoteCluster({ release: '3.0' });
  const reply = cluster.request(cluster.other, REQUEST);
  assert.equal(!reply.ok && reply.refusal, 'unsupported');
  assert.match(reply.message, /^pacemaker-remoted on r1 is Pacemaker's/);
  assert.deepEqual(cluster.record(10_000), []);
});
