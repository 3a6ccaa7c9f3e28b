import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import { parseXml } from '../xml/parse.ts';
import { schedule } from './schedule.ts';

const JOINED = 'in_ccm="true" crmd="online" join="member" expected="member" incarnation="0/1"';

function listUnfencedNodes(stateOfB) {
  const { root } = parseXml(`<cib have-quorum="1" dc-uuid="a"><configuration><crm_config/>
    <nodes><node id="a" uname="a"/><node id="b" uname="b"/></nodes><resources>
    <primitive id="scsi" class="stonith" type="fence_scsi">
      <meta_attributes id="m"><nvpair id="p" name="provides" value="unfencing"/></meta_attributes></primitive>
    <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints/></configuration>
    <status><node_state id="a" uname="a" ${JOINED}/><node_state id="b" uname="b" ${stateOfB}/></status></cib>`);
  const { graph } = schedule({ cib: root, now: instant(1_700_000_000_000) });
  const actions = graph.synapses.flatMap(synapse => synapse.actions);
  return actions
    .filter(({ operation }) => operation === 'stonith')
    .map(({ node }) => node.name)
    .sort();
}

test('a node that runs only Corosync is not unfenced until it has joined', () => {
  assert.deepEqual(listUnfencedNodes('in_ccm="true" crmd="offline" join="down" expected="down"'), ['a']);
  assert.deepEqual(listUnfencedNodes(JOINED), ['a', 'b']);
});
