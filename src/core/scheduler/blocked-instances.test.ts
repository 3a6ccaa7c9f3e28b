import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import { parseXml } from '../xml/parse.ts';
import { schedule } from './schedule.ts';

const EMPTY_DIGEST = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';

function formatRecord(operation: string, exitStatus: number, expected = exitStatus): string {
  const key = `1:1:${expected}:u`;
  return `<lrm_rsc_op id="db_last_0" operation="${operation}" operation_key="db_${operation}_0" interval="0" last-rc-change="1"
    op-digest="${EMPTY_DIGEST}" call-id="1" rc-code="${exitStatus}" op-status="0" transition-key="${key}" transition-magic="0:${exitStatus};${key}"/>`;
}

const STOPPED = formatRecord('monitor', 7);
const UNPROMOTED = formatRecord('start', 0);
const PROMOTED = formatRecord('promote', 0);
const FAILED_PROMOTION = formatRecord('promote', 1, 0);
const FAILED_DEMOTION = formatRecord('demote', 1, 0);
const FAILED_STOP = formatRecord('stop', 1, 0);

interface NodeState {
  readonly record: string;
  readonly score?: number;
  readonly isInMaintenance?: boolean;
}

const formatNodeState = ({ record, score = 0, isInMaintenance = false }: NodeState, index: number) =>
  `<node_state id="n${index}" uname="n${index}" in_ccm="true" crmd="online" expected="member" join="member" incarnation="0/1">
    <transient_attributes id="n${index}"><instance_attributes id="a${index}">
      <nvpair id="s${index}" name="master-db" value="${score}"/><nvpair id="m${index}" name="maintenance" value="${isInMaintenance}"/>
    </instance_attributes></transient_attributes>
    <lrm id="n${index}"><lrm_resources>
      <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">${record}</lrm_resource>
    </lrm_resources></lrm></node_state>`;

/** The starts, stops and promotions of a promotable clone that prefers n0. A failed promotion or stop blocks its instance. */
function listActions(cloneMax: number, states: readonly NodeState[]): readonly string[] {
  const parsed = parseXml(`<cib have-quorum="1" dc-uuid="n0"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes>${states.map((_, index) => `<node id="n${index}" uname="n${index}"/>`).join('')}</nodes>
    <resources><clone id="clone"><meta_attributes id="m">
      <nvpair id="p" name="promotable" value="true"/><nvpair id="x" name="clone-max" value="${cloneMax}"/></meta_attributes>
      <primitive id="db" class="ocf" provider="pacemaker" type="Stateful">
        <operations><op id="b" name="promote" interval="0" on-fail="block"/>
          <op id="i" name="monitor" interval="10s" role="Promoted" on-fail="ignore"/></operations></primitive></clone></resources>
    <constraints><rsc_location id="l" rsc="clone" node="n0" score="50"/></constraints>
    </configuration><status>${states.map(formatNodeState).join('')}</status></cib>`);
  assert.ok(parsed.ok);
  const { graph } = schedule({ cib: parsed.root, now: instant(1_700_000_000_000) });
  return graph.synapses
    .flatMap(({ actions }) => actions)
    .flatMap(({ operationKey, node }) => {
      const [, operation] = /^db.*_(start|stop|promote)_0$/.exec(operationKey) ?? [];
      return operation === undefined ? [] : `${operation} ${node?.name}`;
    })
    .toSorted();
}

test('no instance starts on the node of a blocked one', () => {
  const actions = listActions(2, [
    { record: FAILED_STOP },
    { record: STOPPED },
    { record: STOPPED, score: 10 },
  ]);
  assert.deepEqual(actions, ['promote n2', 'start n2']);
});

test('a blocked instance beyond clone-max keeps the promoted role from the others', () => {
  assert.deepEqual(listActions(1, [{ record: UNPROMOTED, score: 10 }, { record: FAILED_PROMOTION }]), []);
});

test('an instance beyond clone-max on a node in maintenance keeps the promoted role from the others', () => {
  const unmanaged = { record: PROMOTED, score: 5, isInMaintenance: true };
  assert.deepEqual(listActions(1, [{ record: UNPROMOTED, score: 10 }, unmanaged]), []);
});

test('an instance is stopped after a failed demotion, although its monitor has on-fail=ignore', () => {
  const actions = listActions(2, [{ record: UNPROMOTED, score: 10 }, { record: FAILED_DEMOTION }]);
  assert.deepEqual(actions, ['promote n0', 'start n1', 'stop n1']);
});
