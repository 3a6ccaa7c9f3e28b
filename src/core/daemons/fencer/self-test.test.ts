import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FencerCluster } from '../../../../test/support/machines/fencer-cluster.ts';
import { nodeName } from '../../model/names.ts';

const HOUR = 3_600_000;

test('each node tests its devices, and keeps the time of the last success after a failure', () => {
  const cluster = new FencerCluster();
  const readResults = () => cluster.states.get(nodeName('n1'))?.deviceResults.get('switch');
  const due = cluster.states.get(nodeName('n1'))?.selfTestAt ?? assert.fail();
  assert.ok(due < HOUR + 1000);
  cluster.advanceTo(due);
  assert.deepEqual(cluster.listRunningAgents(), [
    'n1 switch monitor',
    'n2 switch monitor',
    'n3 switch monitor',
  ]);
  for (const _ of cluster.nodes) cluster.finishAgent(0);
  assert.deepEqual(readResults(), { workedAt: due });
  cluster.advanceTo(due + 6 * HOUR);
  while (cluster.runningAgents.length > 0) cluster.finishAgent(1);
  assert.deepEqual(readResults(), { workedAt: due, problem: 'the agent failed with exit status 1' });
});

test('no device is tested while a fencing is pending', () => {
  const cluster = new FencerCluster();
  const due = cluster.states.get(nodeName('n1'))?.selfTestAt ?? assert.fail();
  cluster.advanceTo(due - 1);
  cluster.requestFencing('n1', 'n3');
  cluster.advanceTo(due);
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
});

test('no test of a device fails for lack of an executor', () => {
  const cluster = new FencerCluster({ nodes: ['n1'] });
  cluster.feed(nodeName('n1'), { kind: 'executor-disconnected' });
  cluster.advanceTo(2 * HOUR);
  assert.equal(cluster.states.get(nodeName('n1'))?.deviceResults.size, 0);
});
