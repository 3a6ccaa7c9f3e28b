import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../base/time.ts';
import { readClusterStatus } from '../../status/read-cluster-status.ts';
import { parseXml } from '../../xml/parse.ts';
import { simpleStatus } from './simple-status.ts';

const UP = 'in_ccm="true" crmd="online" join="member" expected="member"';

function statusOf({ dc = ' dc-uuid="1"', second = UP, standby = false, problems = {} as string[] }): string {
  const attributes = standby
    ? '<instance_attributes id="i"><nvpair id="s" name="standby" value="on"/></instance_attributes>'
    : '';
  const parsed =
    parseXml(`<cib validate-with="pacemaker-3.9" have-quorum="1"${dc}><configuration><crm_config><cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="a"/><node id="2" uname="b">${attributes}</node></nodes>
    <resources><primitive id="r" class="ocf" provider="x" type="y"/></resources><constraints/></configuration>
    <status><node_state id="1" uname="a" ${UP}/><node_state id="2" uname="b" ${second}/></status></cib>`);
  assert.ok(parsed.ok);
  return simpleStatus(readClusterStatus({ cib: parsed.root, now: instant(1_700_000_000_000) }), problems);
}

test('the cluster status fits in one line, with the nodes and the number of instances', () => {
  assert.equal(statusOf({}), 'CLUSTER OK: 2 nodes online, 1 resource instance configured');
  assert.equal(
    statusOf({ standby: true }),
    'CLUSTER OK: 1 node online, 1 standby node, 1 resource instance configured',
  );
  assert.equal(statusOf({ problems: { others: ['r is not running'] } }), 'CLUSTER WARN: r is not running');
  const unhealthy = statusOf({ dc: '', second: 'in_ccm="false" crmd="offline" join="down" expected="down"' });
  assert.equal(unhealthy, 'CLUSTER WARN: No DC, offline node: b');
});

test('the finding of a node does not continue the nodes of a failure', () => {
  const others = ['r failed on a', 'b: the disk is full'];
  assert.equal(statusOf({ problems: { others } }), 'CLUSTER WARN: r failed on a; b: the disk is full');
});

test('of 500 problems, the line names five and counts the others', () => {
  const others = Array.from({ length: 500 }, (_, i) => `r${i} failed`);
  const line = 'CLUSTER WARN: r0 failed, r1 failed, r2 failed, r3 failed, r4 failed, and 495 more';
  assert.equal(statusOf({ problems: { others } }), line);
});
