/** A node whose disk is full, by all daemons of a cluster together with the scheduler. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SmallCluster } from '../../../test/support/clusters/small-cluster.ts';
import { schedule } from '../scheduler/schedule.ts';
import { element } from '../xml/element.ts';
import { parseXml } from '../xml/parse.ts';

/** The nodes that run the service `web`, after the disk of its first node has become full. */
function runWithFullDisk(strategy: string): {
  readonly before: readonly string[];
  readonly after: readonly string[];
} {
  const parsed =
    parseXml(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-f" name="stonith-enabled" value="false"/>
    <nvpair id="o-s" name="node-health-strategy" value="${strategy}"/></cluster_property_set></crm_config>
    <nodes/><resources><primitive id="web" class="ocf" provider="x" type="y"/></resources><constraints/>
    </configuration><status/></cib>`);
  assert.ok(parsed.ok);
  const cluster = new SmallCluster(
    ['a', 'b', 'c'],
    parsed.root,
    (cib, transition, now) => schedule({ cib, transition, now }).graph,
  );
  const active = new Set<string>();
  cluster.agent = (node, _resource, action) => {
    if (action === 'start') active.add(node);
    if (action === 'stop') active.delete(node);
    return action !== 'monitor' || active.has(node) ? 0 : 7;
  };
  cluster.run(30_000);
  const before = [...active];
  cluster.node(before[0]).disk.fail('ENOSPC');
  const input = element('node', { id: 'new', uname: 'new' });
  cluster.request('a', { kind: 'cib', operation: 'create', section: 'nodes', input });
  cluster.run(30_000);
  return { before, after: [...active] };
}

test('services stay on a node with a full disk, unless node-health-strategy moves them away', () => {
  const stay = runWithFullDisk('none');
  assert.equal(stay.before.length, 1);
  assert.deepEqual(stay.after, stay.before);
  const move = runWithFullDisk('migrate-on-red');
  assert.equal(move.after.length, 1);
  assert.notDeepEqual(move.after, move.before);
});
