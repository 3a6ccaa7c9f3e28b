import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import { parseXml } from '../xml/parse.ts';
import { schedule } from './schedule.ts';

const record = (id, operation, exitStatus, executionStatus = 0) => {
  const key = `1:1:${operation === 'monitor' ? 7 : 0}:u`;
  return `<lrm_resource id="${id}" class="ocf" provider="pacemaker" type="${id === 'r1' ? 'remote' : 'Dummy'}">
    <lrm_rsc_op id="${id}_last_0" operation="${operation}" operation_key="${id}_${operation}_0" interval="0" last-rc-change="1"
      call-id="${executionStatus === -1 ? -1 : 1}" rc-code="${exitStatus}" op-status="${executionStatus}"
      transition-key="${key}" transition-magic="${executionStatus}:${exitStatus};${key}"/></lrm_resource>`;
};
const nodeState = (name, attributes, records) =>
  `<node_state id="${name}" uname="${name}" incarnation="0/1" ${attributes}>
    <lrm id="${name}"><lrm_resources>${records}</lrm_resources></lrm></node_state>`;
const MEMBER = 'in_ccm="true" crmd="online" expected="member"';

const WEB = `<primitive id="web" class="ocf" provider="pacemaker" type="Dummy">
      <meta_attributes id="m"><nvpair id="t" name="failure-timeout" value="20s"/></meta_attributes></primitive>`;

/** Node b has held the connection to r1 and is joining again. Until its probe there, the tunnel and so the connection cannot start. */
const TUNNEL = '<primitive id="tunnel" class="ocf" provider="pacemaker" type="Dummy"/>';
const AFTER_TUNNEL = `<rsc_order id="after-tunnel" first="tunnel" then="r1"/>
  <rsc_location id="no-tunnel" rsc="tunnel" node="r1" score="-INFINITY" resource-discovery="never"/>`;

function computeGraph(
  historyOfRemote,
  {
    resources = WEB,
    onA = record('web', 'monitor', 7),
    holderJoin = 'down',
    needsTunnel = holderJoin === 'down',
    constraints = '',
    connection = record('r1', 'start', 0),
  } = {},
) {
  const { root } = parseXml(`<cib have-quorum="1" dc-uuid="a"><configuration><crm_config/>
    <nodes><node id="a" uname="a"><instance_attributes id="s"><nvpair id="u" name="master-web" value="5"/></instance_attributes></node><node id="b" uname="b"/></nodes><resources>
    <primitive id="fence" class="stonith" type="fence_dummy"/>
    <primitive id="r1" class="ocf" provider="pacemaker" type="remote"/>
    ${resources}${needsTunnel ? TUNNEL : ''}
    </resources><constraints><rsc_location id="l" rsc-pattern="web|c" node="a" score="100"/>${constraints}${needsTunnel ? AFTER_TUNNEL : ''}</constraints></configuration><status>
    ${nodeState('a', `${MEMBER} join="member"`, record('r1', 'monitor', 7) + onA)}
    ${nodeState('b', `${MEMBER} join="${holderJoin}"`, connection + record('web', 'monitor', 7))}
    ${nodeState('r1', 'remote_node="true" in_ccm="false" expected_up="true" holder=""', historyOfRemote)}
    </status></cib>`);
  return schedule({ cib: root, now: instant(1_700_000_000_000) }).graph;
}

const listActions = (historyOfRemote, parts) =>
  computeGraph(historyOfRemote, parts).synapses.flatMap(({ actions }) =>
    actions.map(({ operationKey }) => operationKey),
  );

const startsOnClusterNode = historyOfRemote => listActions(historyOfRemote).includes('web_start_0');

test('a resource that was stopped on a disconnected remote node starts elsewhere', () => {
  assert.equal(startsOnClusterNode(record('web', 'stop', 0)), true);
});

test('a resource that is unknown on a disconnected remote node waits for its probe', () => {
  assert.equal(startsOnClusterNode(''), false);
});

test('the connection starts without a probe on its joining former holder, and services wait for their probes', () => {
  const { synapses } = computeGraph('', { needsTunnel: false });
  const find = (key, node) =>
    synapses.find(({ actions: [action] }) => action.operationKey === key && action.node.name === node);
  const waitsFor = (second, first) => second.inputs.some(({ id }) => id === first.actions[0].id);
  const probe = find('web_monitor_0', 'r1');
  assert.ok(waitsFor(probe, find('r1_start_0', 'a')));
  assert.ok(waitsFor(find('web_start_0', 'a'), probe));
});

test('failure-timeout ends neither a pending nor a failed action on a disconnected remote node', () => {
  for (const history of [
    record('web', 'start', 193, -1),
    record('web', 'start', 1),
    record('web', 'stop', 1),
  ])
    assert.equal(startsOnClusterNode(history), false, history);
});

test('a running instance is not promoted while its clone is unknown on a disconnected remote node', () => {
  const resources = `<clone id="c"><meta_attributes id="p"><nvpair id="q" name="promotable" value="true"/></meta_attributes>${WEB}</clone>`;
  const parts = { resources, onA: record('web', 'start', 0) };
  assert.ok(listActions(record('web', 'stop', 0), parts).includes('web_promote_0'));
  assert.ok(!listActions('', parts).includes('web_promote_0'));
});

test('a resource that has failed on a remote node is stopped if a new connection revokes the fencing', () => {
  const parts = { holderJoin: 'member', connection: record('r1', 'stop', 0) };
  const actions = listActions(record('web', 'monitor', 1), {
    ...parts,
    resources: WEB.replace('failure-timeout" value="20s', 'resource-stickiness" value="1000'),
  });
  assert.ok(
    actions.includes('r1_start_0') && !actions.some(key => key.startsWith('stonith')),
    String(actions),
  );
  assert.ok(actions.includes('web_stop_0'), String(actions));
});

test('a move does not wait for the probes behind a failed connection', () => {
  const waitsForProbes = connection =>
    listActions('', {
      holderJoin: 'member',
      connection,
      onA: record('web', 'monitor', 7) + record('moved', 'start', 0),
      resources: `${WEB}<primitive id="moved" class="ocf" provider="pacemaker" type="Dummy"/>`,
      constraints: `<rsc_location id="n" rsc="moved" node="b" score="INFINITY"/>
        <rsc_location id="o" rsc="moved" node="r1" score="-INFINITY" resource-discovery="never"/>
        <rsc_location id="p" rsc="fence" resource-discovery="never">
          <rule id="q" score="0"><expression id="s" attribute="#uname" operation="defined"/></rule></rsc_location>`,
    }).includes('probes_complete');
  assert.equal(waitsForProbes(record('r1', 'start', 0)), true);
  assert.equal(waitsForProbes(record('r1', 'start', 1)), false);
});

test('a stop on a node without a holder follows the new connection', () => {
  const history = record('web', 'start', 1, 8);
  const { synapses } = computeGraph(history, { holderJoin: 'member', resources: WEB.replace('20s', '0') });
  const find = key => synapses.find(({ actions }) => actions[0].operationKey === key);
  assert.deepEqual(
    find('web_stop_0').inputs.map(({ id }) => id),
    [find('r1_start_0').actions[0].id],
  );
});
