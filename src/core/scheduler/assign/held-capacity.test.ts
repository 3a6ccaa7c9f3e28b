import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../../../test/support/clusters/healing-cluster.ts';

/** Each of the three nodes has room for one copy or worker. */
function loseNode(resource: string, workerPriority = 0): HealingCluster {
  const cluster = new HealingCluster(`primitive worker ocf:pacemaker:Dummy utilization memory=12
group mailer worker meta priority=${workerPriority}
primitive copy ocf:pacemaker:Dummy utilization memory=12
clone shop copy meta clone-max=2`);
  for (const id of [1, 2, 3]) cluster.change(`node ${id}: n${id} utilization memory=20`);
  cluster.change('property placement-strategy=utilization');
  cluster.run(10_000);
  assert.deepEqual([cluster.locate('worker').length, cluster.locate('copy').length], [1, 2]);

  const lost = cluster.node(cluster.locate(resource)[0]);
  lost.reset = () => lost.powerOff();
  cluster.runs.length = 0;
  lost.powerOff();
  cluster.run(60_000);
  return cluster;
}

for (const resource of ['worker', 'copy'])
  test(`a lost ${resource} without room stops nothing else`, () => {
    const cluster = loseNode(resource);
    assert.deepEqual([...cluster.listRuns('worker'), ...cluster.listRuns('copy')], []);
  });

test('a lost resource with a higher priority takes the room of a copy', () => {
  const cluster = loseNode('worker', 10);
  assert.deepEqual([cluster.locate('worker').length, cluster.locate('copy').length], [1, 1]);
});
