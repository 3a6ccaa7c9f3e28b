import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FencerCluster } from '../../../testing/fencer-cluster.ts';
import { seconds } from '../../base/time.ts';
import type { FencingAction } from '../../messages/client.ts';
import { nodeName } from '../../model/names.ts';

const listIncarnations = ({ nodes, lastResults }: FencerCluster) =>
  nodes.map(node => lastResults.get(node)?.targetIncarnation);

test('a result names the incarnation from before the first agent ran, also for a target that has rebooted since', () => {
  const cluster = new FencerCluster();
  cluster.recordIncarnation('n3', 'n3-0/1');
  cluster.requestFencing('n1', 'n3');
  cluster.states.delete(nodeName('n3'));
  cluster.boots.set('n3', 1);
  cluster.recordIncarnation('n3', 'n3-1/1');
  // After two failures, the next peer gets an order, which the target receives, too.
  for (const exitStatus of [1, 1, 0]) cluster.finishAgent(exitStatus);
  assert.deepEqual(listIncarnations(cluster), ['n3-0/1', 'n3-0/1', 'n3-0/1']);
});

test('a peer that has missed the first run merges its request into the pending fencing', () => {
  const cluster = new FencerCluster();
  const n2 = nodeName('n2');
  cluster.recordIncarnation('n3', 'n3-0/1');
  cluster.join(['n1', 'n2']);
  cluster.requestFencing('n1', 'n3');
  cluster.states.set(n2, { ...cluster.states.get(n2), operations: new Map() } as never);
  for (const exitStatus of [1, 1]) cluster.finishAgent(exitStatus);
  cluster.requestFencing('n2', 'n3');
  assert.equal(cluster.states.get(n2)?.operations.size, 1);
});

test('a running target has its own incarnation, even if no DC has recorded it', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n3');
  cluster.finishAgent(0);
  assert.deepEqual(listIncarnations(cluster), ['none', 'none', 'n3-0/1']);
});

test('a manual confirmation names the incarnation of a lost node, but not of a running one', () => {
  for (const isPeer of [false, true]) {
    const cluster = new FencerCluster();
    cluster.recordIncarnation('n3', 'n3-0/1');
    if (!isPeer) cluster.join(['n1', 'n2']);
    cluster.feed(nodeName('n1'), {
      ...{ kind: 'client-request', client: 1, request: 1, identity: { user: 'root', groups: [] } },
      body: { kind: 'fencer', operation: 'confirm', target: nodeName('n3') },
    });
    cluster.settle();
    assert.equal(listIncarnations(cluster)[0], isPeer ? undefined : 'n3-0/1');
  }
});

test('an incarnation that joins between the request and the first run is the target', () => {
  const cluster = new FencerCluster();
  const [from, target] = [nodeName('n1'), nodeName('n3')];
  cluster.feed(from, { kind: 'fence', request: 1, target, action: 'reboot', timeout: seconds(60) });
  for (const { message } of cluster.queue.splice(0))
    for (const node of cluster.nodes) cluster.feed(node, { kind: 'message', from, body: message });
  cluster.recordIncarnation('n3', 'next/1');
  cluster.settle();
  cluster.finishAgent(0);
  assert.equal(listIncarnations(cluster)[0], 'next/1');
});

test('an order that arrives after the result of its fencing runs no agent and leaves no operation', () => {
  const cluster = new FencerCluster();
  const from = nodeName('n1');
  cluster.requestFencing(from, 'n3');
  const [operation] = cluster.states.get(from)?.operations.values() ?? [];
  assert.ok(operation?.run !== undefined);
  cluster.finishAgent(0);
  cluster.queue.push({ from, message: operation.run });
  cluster.settle();
  assert.deepEqual(cluster.runningAgents, []);
  assert.equal(cluster.states.get(from)?.operations.size, 0);
});

test('the targets of a device are listed when a node is lost, and its fencing uses that list', () => {
  const cluster = new FencerCluster({ devices: [{ id: 'switch', agent: 'fence_x', parameters: {} }] });
  cluster.join(['n1', 'n2']);
  const lists = ['n1 switch list', 'n2 switch list'];
  assert.deepEqual(cluster.listRunningAgents(), lists);
  cluster.requestFencing('n1', 'n3');
  assert.deepEqual(cluster.listRunningAgents(), lists);
  for (const _ of lists) cluster.finishAgent(0, 'n3');
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
});

/** The result of a fencing of n3 is in flight when n2 sends these requests. */
function crossResult(first: FencingAction, requests: readonly FencingAction[]): FencerCluster {
  const cluster = new FencerCluster();
  const [n1, n2, target] = [nodeName('n1'), nodeName('n2'), nodeName('n3')];
  cluster.requestFencing('n1', 'n3', { action: first });
  const [id = ''] = cluster.states.get(n1)?.operations.keys() ?? [];
  cluster.runningAgents.shift();
  const entry = { id, target, action: first, origin: n1, client: 'a', ok: true, completedAt: cluster.now };
  cluster.queue.push({ from: n1, message: { kind: 'result', entry } });
  for (const [i, action] of requests.entries())
    cluster.feed(n2, { kind: 'fence', request: 7 + i, target, action, timeout: seconds(60) });
  cluster.settle();
  return cluster;
}

test('requests of the controller that cross a sufficient result do not fence the node again', () => {
  const cluster = crossResult('off', ['reboot', 'off']);
  assert.deepEqual(cluster.listRunningAgents(), []);
  const outcomes = cluster.takeLog().filter(line => line.startsWith('n2 outcome'));
  assert.deepEqual(outcomes, ['n2 outcome 7 ok', 'n2 outcome 8 ok']);
  for (const state of cluster.states.values()) assert.equal(state.operations.size, 0);
  assert.equal(crossResult('reboot', ['off']).states.get(nodeName('n2'))?.coordinated.size, 1);
});

test('a request that was merged into a merged request gets the result', () => {
  const cluster = new FencerCluster();
  const [n2, target] = [nodeName('n2'), nodeName('n3')];
  cluster.requestFencing('n1', 'n3', { action: 'off' });
  cluster.feed(n2, { kind: 'fence', request: 7, target, action: 'reboot', timeout: seconds(60) });
  cluster.sendRequest('n2', { kind: 'fencer', operation: 'fence', target, action: 'reboot' });
  cluster.finishAllAgents();
  assert.equal(cluster.states.get(n2)?.pendingRequests.size, 0);
});
