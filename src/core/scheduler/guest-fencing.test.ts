import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import { parseXml } from '../xml/parse.ts';
import { schedule } from './schedule.ts';

const DUMMY = 'class="ocf" provider="pacemaker" type="Dummy"';

/** A service is recorded as active on a guest whose machine has no operation history. */
function fencingWaitsForProbe(markOfMember) {
  const { root } = parseXml(`<cib have-quorum="1" dc-uuid="a"><configuration><crm_config/>
    <nodes><node id="a" uname="a"/></nodes><resources>
    <primitive id="fence" class="stonith" type="fence_dummy"/>
    <primitive id="machine" ${DUMMY}><meta_attributes id="m"><nvpair id="g" name="remote-node" value="guest"/></meta_attributes></primitive>
    <primitive id="web" ${DUMMY}/>
    </resources><constraints/></configuration><status>
    <node_state id="a" uname="a" ${markOfMember} in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="guest" uname="guest" remote_node="true"><lrm id="guest"><lrm_resources><lrm_resource id="web" ${DUMMY}>
      <lrm_rsc_op id="web_last_0" operation="start" operation_key="web_start_0" interval="0" call-id="1" rc-code="0"
        op-status="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u"/>
    </lrm_resource></lrm_resources></lrm></node_state>
    </status></cib>`);
  const { drawing } = schedule({ cib: root, now: instant(1_700_000_000_000) });
  const fencing = drawing.actions.find(({ name }) => /^stonith .* guest$/.test(name));
  assert.ok(fencing);
  return drawing.edges.some(({ from, to }) => from === 'machine_monitor_0 a' && to === fencing.name);
}

test('a guest whose machine is unknown counts as fenced only after the probes of the machine', () => {
  assert.equal(fencingWaitsForProbe('incarnation="0/1"'), true);
});

test('for a status that Pacemaker has written, the fencing of that guest does not wait', () => {
  assert.equal(fencingWaitsForProbe(''), false);
});
