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

const record = (id, operation, exitStatus = 0) => {
  const key = `1:1:${operation === 'monitor' ? 7 : 0}:u`;
  return `<lrm_resource id="${id}" class="ocf" provider="pacemaker" type="${['guest', 'r'].includes(id) ? 'remote' : 'Dummy'}">
    <lrm_rsc_op id="${id}_last_0" operation="${operation}" operation_key="${id}_${operation}_0" interval="0" call-id="1" op-status="0"
      op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="${exitStatus}" transition-key="${key}" transition-magic="0:${exitStatus};${key}"/>
    </lrm_resource>`;
};
const history = records => `<lrm id="h"><lrm_resources>${records.join('')}</lrm_resources></lrm>`;
const absent = ids => ids.map(id => record(id, 'monitor', 7));

/** The machine of the guest runs on a, with the group of `web` in it. `db` is a clone. */
function listActions({ connection, guestState, constraints = '' }) {
  const member = name =>
    `id="${name}" uname="${name}" incarnation="0/1" in_ccm="true" crmd="online" join="member" expected="member"`;
  const { root } = parseXml(`<cib have-quorum="1" dc-uuid="a"><configuration><crm_config/>
    <nodes><node id="a" uname="a"/><node id="b" uname="b"/></nodes><resources>
    <group id="site"><primitive id="web" ${DUMMY}/></group>
    <clone id="dbs"><meta_attributes id="c"><nvpair id="x" name="clone-max" value="1"/></meta_attributes><primitive id="db" ${DUMMY}/></clone>
    <primitive id="fence" class="stonith" type="fence_dummy"/>
    <primitive id="machine" ${DUMMY}><meta_attributes id="m"><nvpair id="g" name="remote-node" value="guest"/></meta_attributes></primitive>
    </resources><constraints><rsc_location id="l" rsc="dbs" node="b" score="INFINITY"/>${constraints}</constraints></configuration><status>
    <node_state ${member('a')}>${history([record('machine', 'start'), record('guest', connection), ...absent(['web', 'db'])])}</node_state>
    <node_state ${member('b')}>${history([record('db', 'start'), ...absent(['web', 'machine', 'guest'])])}</node_state>
    <node_state id="guest" uname="guest" remote_node="true" incarnation="1" ${guestState}</node_state>
    </status></cib>`);
  const { graph } = schedule({ cib: root, now: instant(1_700_000_000_000) });
  return graph.synapses.flatMap(({ actions }) => actions.map(({ operationKey }) => operationKey));
}

const ON_GUEST = history([record('web', 'start'), ...absent(['db'])]);

test('the saved history of a guest counts after its connection has stopped for a move', () => {
  const guestState = `expected_up="false"><saved_history id="guest">${ON_GUEST}</saved_history>`;
  assert.ok(listActions({ connection: 'stop', guestState }).includes('machine_stop_0'));
  assert.ok(
    !listActions({ connection: 'stop', guestState: 'expected_up="false">' }).includes('machine_stop_0'),
  );
});

// The result of Pacemaker 2.1.5 and 3.0.0 for this input.
test('a clone continues while the group before it restarts with the machine of its guest', () => {
  const actions = listActions({
    connection: 'start',
    guestState: `expected_up="true" in_ccm="true" holder="a">${ON_GUEST}`,
    constraints: `<rsc_location id="k" rsc="site" node="guest" score="INFINITY"/>
      <rsc_location id="n" rsc="machine" node="b" score="INFINITY"/><rsc_order id="o" first="site" then="dbs"/>`,
  });
  assert.ok(actions.includes('web_stop_0') && !actions.includes('db_stop_0'), actions.join());
});

/** a holds the connection of r, which runs `web`. b has Corosync, but has not joined. */
function listActionsBesideJoiningNode({ onA, onB, remoteState, guest = '' }) {
  const { root } = parseXml(`<cib have-quorum="1" dc-uuid="a"><configuration><crm_config/>
    <nodes><node id="a" uname="a"/><node id="b" uname="b"/></nodes><resources>
    <primitive id="fence" class="stonith" type="fence_dummy"/>
    <primitive id="r" class="ocf" provider="pacemaker" type="remote"/><primitive id="web" ${DUMMY}/>
    ${guest && `<primitive id="db" ${DUMMY}/><primitive id="machine" ${DUMMY}><meta_attributes id="m"><nvpair id="g" name="remote-node" value="guest"/></meta_attributes></primitive>`}
    </resources><constraints><rsc_location id="l" rsc="web" node="r" score="INFINITY"/></constraints></configuration><status>
    <node_state id="a" uname="a" incarnation="0/1" in_ccm="true" crmd="online" join="member" expected="member">${history(onA)}</node_state>
    <node_state id="b" uname="b" in_ccm="true" crmd="offline" join="down" expected="down">${history(onB)}</node_state>
    <node_state id="r" uname="r" remote_node="true" expected_up="true" ${remoteState}>${history([record('web', 'start')])}</node_state>
    ${guest}</status></cib>`);
  const { graph } = schedule({ cib: root, now: instant(1_700_000_000_000) });
  return graph.synapses.flatMap(({ actions }) => actions.map(({ operationKey }) => operationKey));
}

test('the fencing of a guest that waits for a joining node stops no connection and no service of a remote node', () => {
  const actions = listActionsBesideJoiningNode({
    onA: [record('r', 'start'), ...absent(['web', 'db', 'machine', 'guest'])],
    onB: [],
    remoteState: 'in_ccm="true" holder="a"',
    guest: `<node_state id="guest" uname="guest" remote_node="true" expected_up="true">${history([record('db', 'start')])}</node_state>`,
  });
  assert.deepEqual(
    actions.filter(key => key.endsWith('_stop_0')),
    ['db_stop_0'],
  );
});

test('a lost connection starts although a node that has probed it is joining', () => {
  const actions = listActionsBesideJoiningNode({
    onA: absent(['r', 'web']),
    onB: absent(['r', 'web']),
    remoteState: 'in_ccm="false" holder=""',
  });
  assert.ok(actions.includes('r_start_0'), actions.join());
});
