import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FencerCluster } from '../../../testing/fencer-cluster.ts';
import { seconds } from '../../base/time.ts';
import { nodeId, nodeName } from '../../model/names.ts';

test('a target that has restarted before the last step of its fencing does not count itself as fenced', () => {
  for (const hasRestarted of [true, false]) {
    const cluster = new FencerCluster();
    cluster.requestFencing('n1', 'n3');
    if (hasRestarted) cluster.states.delete(nodeName('n3'));
    // After two failures, the next peer gets an order, which the target receives, too.
    for (const exitStatus of [1, 1, 0]) cluster.finishAgent(exitStatus);
    assert.deepEqual(cluster.fencedWhileRunning, hasRestarted ? [] : ['n3']);
  }
});

test('a target has rejoined if it has a new pacemakerd, even if its loss was never reported', () => {
  const cluster = new FencerCluster();
  const { nodes } = cluster;
  cluster.requestFencing('n1', 'n3');
  const members = nodes.map(name => ({ id: nodeId(name.slice(1)), name }));
  for (const peers of [nodes.slice(0, 2), nodes]) {
    cluster.feed(nodeName('n1'), { kind: 'membership', members, peers, quorate: true, configuredNodes: [] });
    const [operation] = cluster.states.get(nodeName('n1'))?.operations.values() ?? [];
    assert.equal(operation?.targetRejoined, peers === nodes);
  }
});

test('a manual confirmation is for the last incarnation of a lost node, but not of a member', () => {
  for (const isMember of [false, true]) {
    const cluster = new FencerCluster();
    if (!isMember) cluster.join(['n1', 'n2']);
    cluster.feed(nodeName('n1'), {
      ...{ kind: 'client-request', client: 1, request: 1, identity: { user: 'root', groups: [] } },
      body: { kind: 'fencer', operation: 'confirm', target: nodeName('n3') },
    });
    cluster.settle();
    assert.equal(cluster.lastResults.get(nodeName('n1'))?.isTargetCurrent, !isMember);
  }
});

test('a target that joins before the first step has not rejoined', () => {
  const cluster = new FencerCluster();
  const [from, target] = [nodeName('n1'), nodeName('n3')];
  cluster.join(['n1', 'n2']);
  cluster.feed(from, { kind: 'fence', request: 1, target, action: 'reboot', timeout: seconds(60) });
  for (const { message } of cluster.queue.splice(0))
    for (const node of cluster.nodes) cluster.feed(node, { kind: 'message', from, body: message });
  cluster.join(['n1', 'n2', 'n3']);
  cluster.settle();
  const [operation] = cluster.states.get(from)?.operations.values() ?? [];
  assert.deepEqual([cluster.runningAgents.length, operation?.targetRejoined], [1, false]);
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
