import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runToolOnCib } from '../../test/support/data/run-tool-on-cib.ts';
import { tool as crmAttribute } from './crm-attribute.ts';
import { tool as crmMon } from './crm-mon.ts';
import { tool as crmSimulate } from './crm-simulate.ts';

const ONLINE = 'in_ccm="true" crmd="online" join="member" expected="member"';
const createCib = (
  constraints = '',
) => `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="DB1"/><node id="2" uname="DB2"/></nodes>
    <resources><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/></resources>
    <constraints>${constraints}</constraints>
  </configuration>
  <status><node_state id="1" uname="DB1" ${ONLINE}/><node_state id="2" uname="DB2" ${ONLINE}/></status>
</cib>`;

async function findStart(constraints: string, ...args: string[]) {
  const { out } = await runToolOnCib(crmSimulate, createCib(constraints), '--live-check', '--run', ...args);
  return /Start +db +\( *(\w+)/.exec(out)?.[1];
}

test('a ban applies whatever the case of the name in its node attribute or its rule', async () => {
  assert.equal(await findStart(''), 'DB1');
  assert.equal(await findStart('<rsc_location id="l" rsc="db" node="db1" score="-INFINITY"/>'), 'DB2');
  const rule =
    '<rule id="r" score="-INFINITY"><expression id="e" attribute="#uname" operation="eq" value="db1"/></rule>';
  assert.equal(await findStart(`<rsc_location id="l" rsc="db">${rule}</rsc_location>`), 'DB2');
});

test('crm_simulate injects events for the existing node', async () => {
  assert.equal(await findStart('', '--node-down', 'db1'), 'DB2');
  const { out } = await runToolOnCib(
    crmSimulate,
    createCib(),
    '-L',
    '--run',
    '--op-inject',
    'db_start_0@db1=1',
  );
  assert.match(out, /Recover +db +\( *DB1 -> DB2/);
});

test('crm_attribute and crm_mon find the node', async () => {
  const { cib } = await runToolOnCib(crmAttribute, createCib(), '-N', 'db2', '-n', 'site', '-v', 'north');
  assert.match(cib, /<node id="2" uname="DB2">\s*<instance_attributes/);
  assert.match((await runToolOnCib(crmMon, createCib(), '-1', '--node', 'db2')).out, /Online: \[ DB2 \]/);
});
