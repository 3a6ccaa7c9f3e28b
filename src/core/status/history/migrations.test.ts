import assert from 'node:assert/strict';
import { test } from 'node:test';
import { schedule } from '../../scheduler/schedule.ts';
import { parseXml } from '../../xml/parse.ts';

const record = (id: string, operation: string, call: number, exitStatus: number, rest = '') =>
  `<lrm_rsc_op id="vm_${id}_0" operation_key="vm_${operation}_0" operation="${operation}" call-id="${call}" rc-code="${exitStatus}"
    op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" last-rc-change="${call}" transition-key="1:1:0:run" transition-magic="0:${exitStatus};1:1:0:run" ${rest}/>`;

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

/** An instance of an anonymous clone has left b, which is in standby, for a. */
function listActionsAfterMigration(onTarget: string) {
  const ends = 'migrate_source="b" migrate_target="a"';
  const onSource = record('last', 'start', 10, 0) + record('migrate_to', 'migrate_to', 20, 0, ends);
  const member = 'in_ccm="true" crmd="online" join="member" expected="member" incarnation="0/1"';
  const { root } = parseXml(`<cib have-quorum="1" dc-uuid="1"><configuration><crm_config/>
    <nodes><node id="1" uname="a"/><node id="3" uname="c"/>
      <node id="2" uname="b"><instance_attributes id="i"><nvpair id="s" name="standby" value="on"/></instance_attributes></node></nodes>
    <resources><primitive id="power" class="stonith" type="fence_test"/>
      <clone id="vms"><meta_attributes id="m"><nvpair id="x" name="clone-max" value="2"/><nvpair id="y" name="allow-migrate" value="true"/></meta_attributes>
        <primitive id="vm" class="ocf" provider="test" type="Vm"/></clone></resources><constraints/>
    </configuration><status>
    <node_state id="1" uname="a" ${member}>${history(record('last', 'stop', 5, 0) + onTarget.replace('/>', ` ${ends}/>`))}</node_state>
    <node_state id="2" uname="b" ${member}>${history(onSource)}</node_state>
    <node_state id="3" uname="c" ${member}>${history(record('last', 'stop', 5, 0))}</node_state>
    </status></cib>`);
  return schedule({ cib: root, now: 100_000 })
    .graph.synapses.flatMap(({ actions }) => actions)
    .filter(({ kind, resource }) => kind === 'rsc_op' && resource.type === 'Vm')
    .map(({ operation, node }) => `${operation} ${node.name}`)
    .sort();
}

test('an instance whose migration was interrupted is stopped on its source, and does not migrate again', () => {
  const pending = record('migrate_from', 'migrate_from', -1, 193).replace('op-status="0"', 'op-status="-1"');
  assert.deepEqual(listActionsAfterMigration(pending), ['start a', 'start c', 'stop b']);
});

test('an instance that has arrived stays, and only its source is stopped', () => {
  const arrived = record('migrate_from', 'migrate_from', 21, 0);
  assert.deepEqual(listActionsAfterMigration(arrived), ['start c', 'stop b']);
});

const VM = '<primitive id="vm" class="ocf" provider="test" type="Vm"/>';
const CLONED_VM = `<clone id="vms"><meta_attributes id="m"><nvpair id="x" name="clone-max" value="1"/></meta_attributes>${VM}</clone>`;

for (const [kind, resource] of [
  ['a primitive', VM],
  ['an instance', CLONED_VM],
]) {
  test(`${kind} does not restart for an interrupted migration whose source a probe has found empty`, () => {
    const left = record('migrate_to', 'migrate_to', 20, 0, 'migrate_source="b" migrate_target="a"');
    const probe = record('last', 'monitor', 21, 7).replaceAll('1:1:0:run', '1:1:7:run');
    const member = 'in_ccm="true" crmd="online" join="member" expected="member" incarnation="0/1"';
    const { root } = parseXml(`<cib have-quorum="1" dc-uuid="1"><configuration><crm_config/>
      <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
      <resources>${resource}<primitive id="power" class="stonith" type="fence_test"/></resources><constraints/>
      </configuration><status>
      <node_state id="2" uname="b" ${member}>${history(left + probe)}</node_state>
      <node_state id="1" uname="a" ${member}>${history(record('last', 'start', 30, 0))}</node_state>
      </status></cib>`);
    const actions = schedule({ cib: root, now: 100_000 }).graph.synapses.flatMap(synapse => synapse.actions);
    assert.deepEqual(
      actions.filter(({ resource }) => resource?.type === 'Vm').map(({ operation }) => operation),
      [],
    );
  });
}

test('a connection whose move was interrupted is active on its source while that is the holder', () => {
  const left = record('migrate_to', 'migrate_to', 20, 0, 'migrate_source="b" migrate_target="a"');
  const probe = record('last', 'monitor', 21, 7).replaceAll('1:1:0:run', '1:1:7:run');
  const member = 'in_ccm="true" crmd="online" join="member" expected="member" incarnation="0/1"';
  const locate = holder => {
    const text = `<cib have-quorum="1" dc-uuid="1"><configuration><crm_config/>
      <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources>${VM}</resources><constraints/>
      </configuration><status>
      <node_state id="1" uname="a" ${member}>${history(probe)}</node_state>
      <node_state id="2" uname="b" ${member}>${history(record('last', 'start', 10, 0) + left)}</node_state>
      <node_state id="vm" uname="vm" remote_node="true" expected_up="true" in_ccm="true" holder="${holder}"/>
      </status></cib>`;
    const { root } = parseXml(
      text.replaceAll('provider="test" type="Vm"', 'provider="pacemaker" type="remote"'),
    );
    const { flags, activeOn } = schedule({ cib: root, now: 100_000 }).status.resourceById.get('vm');
    assert.equal(flags.failed, false);
    return activeOn.map(({ name }) => name);
  };
  assert.deepEqual(locate('b'), ['b']);
  assert.deepEqual(locate(''), []);
});
