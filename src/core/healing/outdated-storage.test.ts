import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import { parseXml } from '../xml/parse.ts';
import { describeTransition } from './compute-transition.ts';
import { heal } from './heal.ts';

const JOINED = 'in_ccm="true" crmd="online" join="member" expected="member" incarnation="0/1"';
const agent = type => `class="ocf" provider="heartbeat" type="${type}"`;
const primitive = (id, type = 'Filesystem') => `<primitive id="${id}" ${agent(type)}/>`;

/** Whether the start of `new` waits for the stop of `old`, which is deleted, or runs with other parameters. */
function waitsForStop(resources, { oldType = 'Filesystem', constraints = '' } = {}) {
  const { root } = parseXml(`<cib have-quorum="1" dc-uuid="a"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="a" uname="a"/><node id="b" uname="b"/></nodes><resources>${resources}</resources>
    <constraints>${constraints}</constraints></configuration>
    <status><node_state id="a" uname="a" ${JOINED}><lrm id="a"><lrm_resources><lrm_resource id="old" ${agent(oldType)}>
      <lrm_rsc_op id="old_last_0" operation="start" operation_key="old_start_0" call-id="2" rc-code="0" op-status="0" interval="0"
        transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" op-digest="${'0'.repeat(32)}"/>
    </lrm_resource></lrm_resources></lrm></node_state><node_state id="b" uname="b" ${JOINED}/></status></cib>`);
  const { synapses } = describeTransition(heal({ cib: root, now: instant(1_700_000_000_000) })).graph;
  const find = key => synapses.find(({ actions }) => actions.some(action => key.test(action.operationKey)));
  assert.ok(find(/^old_stop/));
  return find(/^new(:\d)?_start/).inputs.some(({ attributes }) => attributes.operation_key === 'old_stop_0');
}

test('storage starts only after the stop of deleted storage, which may have had the same disk', () => {
  const disk = primitive('new');
  for (const resources of [disk, `<group id="g">${disk}</group>`, `<clone id="c">${disk}</clone>`])
    assert.equal(waitsForStop(resources), true, resources);
  assert.equal(waitsForStop(primitive('new', 'LVM-activate'), { oldType: 'LVM-activate' }), true);
});

test('storage starts only after the stop of storage with new parameters', () => {
  assert.equal(waitsForStop(primitive('old') + primitive('new')), true);
});

test('a start does not wait for a stop that is ordered after it', () => {
  const constraints = '<rsc_order id="s" first="new" then="old" then-action="stop" symmetrical="false"/>';
  assert.equal(waitsForStop(primitive('old') + primitive('new'), { constraints }), false);
});

test('other resources neither wait nor delay', () => {
  assert.equal(waitsForStop(primitive('new', 'apache')), false);
  assert.equal(waitsForStop(primitive('new'), { oldType: 'apache' }), false);
});
