import assert from 'node:assert/strict';
import { test } from 'node:test';
import { schedule } from '../../scheduler/schedule.ts';
import { parseXml } from '../../xml/parse.ts';

const record = (id: string, operation: string, call: number, exitStatus: number, rest = '') =>
  `<lrm_rsc_op id="vm_${id}_0" operation_key="vm_${operation}_0" operation="${operation}" call-id="${call}" rc-code="${exitStatus}"
    op-status="0" interval="0" last-rc-change="${call}" transition-key="1:1:0:run" transition-magic="0:${exitStatus};1:1:0:run" ${rest}/>`;

const history = (records: string) =>
  `<lrm><lrm_resources><lrm_resource id="vm" class="ocf" provider="test" type="Vm">${records}</lrm_resource></lrm_resources></lrm>`;

test('a node that has stopped an instance after its failed migration, and has left, is not fenced', () => {
  const failed = record('migrate_to', 'migrate_to', 20, 1, 'migrate_source="b" migrate_target="a"');
  const { root } = parseXml(`<cib have-quorum="1" dc-uuid="1"><configuration><crm_config/>
    <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
    <resources><primitive id="power" class="stonith" type="fence_test"/>
      <clone id="vms"><primitive id="vm" class="ocf" provider="test" type="Vm"/></clone></resources><constraints/>
    </configuration><status>
    <node_state id="1" uname="a" in_ccm="true" crmd="online" join="member" expected="member">${history(record('last', 'stop', 22, 0))}</node_state>
    <node_state id="2" uname="b" in_ccm="false" crmd="offline" join="down" expected="down">${history(failed + record('last', 'stop', 24, 0))}</node_state>
    </status></cib>`);
  const { graph } = schedule({ cib: root, now: 100_000 });
  const operations = graph.synapses.flatMap(({ actions }) => actions.map(({ operation }) => operation));
  assert.ok(operations.includes('start'));
  assert.deepEqual(
    operations.filter(operation => operation === 'stop' || operation === 'stonith'),
    [],
  );
});
