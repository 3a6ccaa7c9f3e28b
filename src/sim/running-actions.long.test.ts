/** Whole clusters in which the DC or a node restarts during a long action. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createService, ScriptedCluster } from '../../test/support/clusters/scripted-cluster.ts';

for (const operation of ['migrate_to', 'migrate_from', 'stop'])
  for (const restarted of ['the DC', 'the source', 'all nodes'])
    test(`a live migration completes if pacemakerd restarts on ${restarted} during its ${operation}`, () => {
      const cluster = new ScriptedCluster();
      const { dc, others } = cluster;
      const [source, target] = others;
      cluster.configure(createService('vm', source, 'meta allow-migrate=true'));
      cluster.durationsMs.set(`vm ${operation}`, 30_000);
      cluster.configure(`location vm-home vm 5000: ${target}`);
      const names = { 'the DC': [dc], 'the source': [source], 'all nodes': [dc, ...others] }[restarted];
      for (const name of names) cluster.node(name).endSupervisor(false);
      cluster.run(70_000);
      assert.deepEqual(cluster.listRuns('vm'), [
        `start ${source}`,
        `migrate_to ${source}`,
        `migrate_from ${target}`,
        `stop ${source}`,
      ]);
    });

test('a virtual machine continues if its source is lost during the stop after a second migration', () => {
  const cluster = new ScriptedCluster();
  const [first, second] = cluster.others;
  cluster.configure(createService('vm', first, 'meta allow-migrate=true'));
  cluster.configure(`location vm-home vm 5000: ${second}`);
  cluster.durationsMs.set('vm stop', 30_000);
  cluster.configure(`location vm-home vm 5000: ${first}`);
  cluster.destroy(second);
  cluster.run(60_000);
  assert.deepEqual(cluster.listRuns('vm').slice(-2), [`migrate_from ${first}`, `stop ${second}`]);
  assert.deepEqual([cluster.locate('vm'), cluster.fenced], [[first], [second]]);
});

test('after the loss of the DC, twelve services fail over at once to a node with two long stops', () => {
  const cluster = new ScriptedCluster();
  const [busy] = cluster.others;
  const addresses = Array.from({ length: 12 }, (_, index) => `ip${index}`);
  const slow = (meta: string) => ['erp', 'dwh'].map(id => createService(id, busy, meta));
  const placed = addresses.map(
    id => `${createService(id, cluster.dc)}; location ${id}-next ${id} 100: ${busy}`,
  );
  cluster.configure([...placed, ...slow('')].join(';'));
  cluster.durationsMs.set('erp stop', 400_000).set('dwh stop', 400_000);
  cluster.configure(slow('meta target-role=Stopped').join(';'));
  cluster.destroy(cluster.dc);
  cluster.run(20_000);
  assert.deepEqual(new Set(addresses.map(id => cluster.locate(id).join())), new Set([busy]));
  assert.deepEqual(cluster.listRuns('erp'), [`start ${busy}`, `stop ${busy}`]);
});
