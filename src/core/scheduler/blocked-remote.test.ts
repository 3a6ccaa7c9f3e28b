import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import { parseXml } from '../xml/parse.ts';
import { schedule } from './schedule.ts';

const EMPTY_DIGEST = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';
const record = (id, operation, exitStatus) => {
  const key = `1:1:${operation === 'monitor' ? 7 : 0}:u`;
  return `<lrm_resource id="${id}" class="ocf" provider="pacemaker" type="${id === 'r1' ? 'remote' : 'Dummy'}">
    <lrm_rsc_op id="${id}_last_0" operation="${operation}" operation_key="${id}_${operation}_0" interval="0" last-rc-change="1"
      op-digest="${EMPTY_DIGEST}" call-id="1" rc-code="${exitStatus}" op-status="0" transition-key="${key}" transition-magic="0:${exitStatus};${key}"/></lrm_resource>`;
};
const nodeState = (name, attributes, records) =>
  `<node_state id="${name}" uname="${name}" incarnation="0/1" ${attributes}>
    <lrm id="${name}"><lrm_resources>${records}</lrm_resources></lrm></node_state>`;
const MEMBER = 'in_ccm="true" crmd="online" expected="member" join="member"';
const STOPPED = record('db', 'monitor', 7) + record('web', 'monitor', 7);

const MOVE = '<rsc_location id="move" rsc="r1" node="b" score="INFINITY"/>';
const BAN = '<rsc_location id="ban" rsc="r1" node="a" score="-INFINITY"/>';

/** Node a holds the connection to r1, which runs `web` and `db`. A failed start blocks `db`. */
function listActions(constraint, statusOfStart) {
  const { root } = parseXml(`<cib have-quorum="1" dc-uuid="a"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="a" uname="a"/><node id="b" uname="b"/></nodes><resources>
    <primitive id="r1" class="ocf" provider="pacemaker" type="remote"/>
    <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>
    <primitive id="db" class="ocf" provider="pacemaker" type="Dummy">
      <operations><op id="s" name="start" interval="0" on-fail="block"/></operations></primitive>
    </resources><constraints><rsc_location id="l" rsc-pattern="web|db" node="r1" score="100"/>${constraint}</constraints>
    </configuration><status>
    ${nodeState('a', MEMBER, record('r1', 'start', 0) + STOPPED)}
    ${nodeState('b', MEMBER, record('r1', 'monitor', 7) + STOPPED)}
    ${nodeState('r1', 'remote_node="true" in_ccm="true" expected_up="true" holder="a"', record('web', 'start', 0) + record('db', 'start', statusOfStart))}
    </status></cib>`);
  const { graph } = schedule({ cib: root, now: instant(1_700_000_000_000) });
  return graph.synapses.flatMap(({ actions }) => actions.map(({ operationKey }) => operationKey));
}

test('a connection moves and the other services continue, also while a resource on its node is blocked', () => {
  for (const constraint of [MOVE, BAN]) {
    for (const statusOfStart of [0, 1]) {
      const actions = listActions(constraint, statusOfStart);
      assert.ok(actions.includes('r1_migrate_to_0') && actions.includes('r1_stop_0'), actions.join());
      assert.ok(!actions.includes('web_stop_0') && !actions.includes('db_stop_0'), actions.join());
    }
  }
});

test('a connection does not stop for good while a resource on its node is blocked', () => {
  const actions = listActions(BAN + BAN.replaceAll('"a"', '"b"').replace('"ban"', '"ban-b"'), 1);
  assert.ok(!actions.includes('r1_stop_0'), actions.join());
});
