import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseXml } from '../../../core/xml/parse.ts';
import {
  compareActiveResources,
  findMaintenanceMode,
  listActiveResources,
  listInterventions,
  listNodeAttributes,
} from './takeover-record.ts';

function parse(text: string) {
  const parsed = parseXml(text);
  assert.ok(parsed.ok);
  return parsed.root;
}

const REPORT = parse(`<pacemaker-result><resources>
  <resource id="power" resource_agent="stonith:fence_ipmilan" role="Started"><node name="n1"/></resource>
  <clone id="dbs">
    <resource id="db:0" resource_agent="ocf:heartbeat:pgsql" role="Promoted"><node name="n2"/></resource>
    <resource id="db:1" resource_agent="ocf:heartbeat:pgsql" role="Unpromoted"><node name="n1"/></resource>
    <resource id="db:2" resource_agent="ocf:heartbeat:pgsql" role="Stopped"/>
  </clone></resources></pacemaker-result>`);

test('services are compared by name, role and node, without fence devices and numbers of instances', () => {
  const before = listActiveResources(REPORT);
  assert.deepEqual(before, ['db is Promoted on n2', 'db is Unpromoted on n1']);
  assert.deepEqual(compareActiveResources(before, before), []);
  assert.deepEqual(compareActiveResources(before, ['db is Unpromoted on n1', 'db is Unpromoted on n2']), [
    'before: db is Promoted on n2',
    'now: db is Unpromoted on n2',
  ]);
  assert.deepEqual(compareActiveResources(['a', 'a'], ['a']), ['before: a']);
});

test('the record has the attributes of agents, not those that control a node', () => {
  const cib = parse(`<cib><configuration><crm_config><cluster_property_set id="s">
      <nvpair id="m" name="maintenance-mode" value="false"/></cluster_property_set></crm_config></configuration>
    <status><node_state id="1" uname="n1"><transient_attributes id="1"><instance_attributes id="status-1">
      <nvpair id="a" name="#feature-set" value="3.16.1"/><nvpair id="b" name="shutdown" value="5"/>
      <nvpair id="c" name="pingd" value="100"/></instance_attributes></transient_attributes></node_state></status></cib>`);
  assert.deepEqual(listNodeAttributes(cib), [{ node: 'n1', name: 'pingd', value: '100' }]);
  assert.equal(findMaintenanceMode(cib), 'false');
  assert.equal(findMaintenanceMode(REPORT), undefined);
});

test('only actions that affect a service or a node prevent the end of maintenance', () => {
  const report = parse(`<pacemaker-result><cluster_status><resources>
      <resource id="power" resource_agent="stonith:fence_ipmilan" role="Stopped"/></resources></cluster_status>
    <actions>
      <node_action node="n3" task="Fence (reboot)" reason="peer is unclean"/>
      <rsc_action action="start" resource="power" node="n1"/>
      <rsc_action action="start" resource="web" node="n1" blocked="true"/>
      <rsc_action action="move" resource="address" source="n1" dest="n2"/>
    </actions>
    <transition><rsc_action resource="web" op="monitor" node="n1" interval="10000"/></transition></pacemaker-result>`);
  assert.deepEqual(listInterventions(report), ['Fence (reboot) n3', 'move address from n1 to n2']);
});

test('a connection may start after a takeover, but its stop is an intervention', () => {
  const actions = ['start', 'stop'].map(action => `<rsc_action action="${action}" resource="far" node="a"/>`);
  const { root } = parseXml(`<result><actions>${actions.join('')}</actions></result>`);
  assert.deepEqual(listInterventions(root, ['far']), ['stop far on a']);
});
