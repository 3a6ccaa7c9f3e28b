import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runScenario } from '../../../test/support/clusters/scheduler-scenario.ts';
import { instant } from '../base/time.ts';
import { simulateNodeLosses } from '../healing/node-losses.ts';
import { UTC } from '../model/calendar.ts';
import { parseXml } from '../xml/parse.ts';
import { type Assumptions, simulateAssumptions } from './node-loss.ts';

const TIME = { now: instant(1_700_000_000_000), timeZone: UTC };

const monitor = (resource: string, parameter: string): string =>
  `<lrm_resource id="${resource}" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="${resource}_last_0"
  operation_key="${resource}_start_0" operation="start" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" call-id="1"
  rc-code="0" op-status="0" interval="0" op-digest="${parameter}"/></lrm_resource>`;

/** Two nodes; `web` runs on n1, and `fixed` may run only there. */
function createCib({ webNode = '', standby = '' }: { readonly webNode?: string; readonly standby?: string }) {
  const primitive = (id: string) => `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy"/>`;
  const location = (resource: string, node: string, score: string) =>
    `<rsc_location id="l-${resource}-${node}" rsc="${resource}" node="${node}" score="${score}"/>`;
  const parsed = parseXml(`<cib have-quorum="1" dc-uuid="1"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes>${['n1', 'n2'].map((name, index) => `<node id="${index + 1}" uname="${name}">${name === standby ? `<instance_attributes id="a-${name}"><nvpair id="s-${name}" name="standby" value="on"/></instance_attributes>` : ''}</node>`).join('')}</nodes>
    <resources>${primitive('web')}${primitive('fixed')}</resources>
    <constraints>${location('fixed', 'n2', '-INFINITY')}${webNode === '' ? '' : location('web', webNode, 'INFINITY')}</constraints>
    </configuration><status>${['n1', 'n2'].map((name, index) => `<node_state id="${index + 1}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="${index + 1}"><lrm_resources>${name === 'n1' ? `${monitor('web', 'f2317cad3d54cec5d7d7aa7d0bf35cf8')}${monitor('fixed', 'f2317cad3d54cec5d7d7aa7d0bf35cf8')}` : ''}</lrm_resources></lrm></node_state>`).join('')}</status></cib>`);
  assert.ok(parsed.ok);
  return parsed.root;
}

test('the loss of a node leaves those resources inactive that may run nowhere else', () => {
  assert.deepEqual(simulateNodeLosses({ cib: createCib({}), ...TIME }), [
    { nodes: ['n1'], inactive: ['fixed'] },
    { nodes: ['n2'], inactive: [] },
  ]);
});

const settleWith = (assumptions: Partial<Assumptions>) => {
  const none = { lostNodes: [], standbyNodes: [], revokedTickets: [] };
  return simulateAssumptions({ cib: createCib({}), ...TIME }, { ...none, ...assumptions });
};

test('an assumed standby moves the services of the node', () => {
  const { status, effects } = settleWith({ standbyNodes: ['n1'] });
  assert.deepEqual(
    effects.map(({ text }) => text),
    ['web moves from n1 to n2', 'fixed stops on n1'],
  );
  assert.deepEqual(
    status.resources.map(({ activeOn }) => activeOn.map(({ name }) => name)),
    [['n2'], []],
  );
  assert.deepEqual(settleWith({}).effects, []);
});

test('of two nodes, either keeps the quorum', () => {
  assert.equal(settleWith({ lostNodes: ['n1'] }).status.quorate, true);
  assert.equal(settleWith({ lostNodes: ['n1', 'n2'] }).status.quorate, false);
});

test('an assumed failure of a resource is followed by its recovery', () => {
  assert.deepEqual(
    settleWith({ failedResources: ['fixed'] })
      .effects.filter(({ subject }) => subject === 'fixed')
      .map(({ text }) => text),
    ['fixed is recovered on n1'],
  );
});

const MAIL = 'primitive mail ocf:pacemaker:Dummy; location home mail 100: n2';
const device = (id: string, hosts: string) =>
  `primitive ${id} stonith:fence_x params pcmk_host_list="${hosts}"`;

function getInput(running: string, edit?: (xml: string) => string) {
  const { cib, now } = runScenario({ running: `${MAIL}; ${running}`, edit }).status;
  return { cib, now };
}

for (const [name, running, obstacle] of [
  ['a device', device('power', 'n1 n2'), undefined],
  ['no device', device('power', 'n1'), /n2 cannot be fenced, because no fence device/],
  [
    'a device that only it may use',
    `${device('power', 'n2')}; location l power -inf: n1`,
    /no online node may use/,
  ],
  [
    'a fencing level with a device for other nodes',
    `${device('power', 'n1 n2')}; ${device('other', 'n1')}; fencing_topology n2: power,other`,
    /n2 cannot be fenced.*levels.*other/,
  ],
] as const) {
  test(`the services of a lost node return only after its fencing: the node has ${name}`, () => {
    const { inactive, obstacles } = simulateNodeLosses(getInput(running))[1] ?? assert.fail();
    assert.equal(inactive.includes('mail'), obstacle !== undefined);
    assert.match(obstacles?.join() ?? '', obstacle ?? /^$/);
  });
}

test('a forecast does not promise the fencing of a node without a device, nor the moves after it', () => {
  const { effects } = simulateAssumptions(getInput(device('power', 'n1')), { lostNodes: ['n2'] });
  assert.deepEqual(
    effects.filter(({ subject }) => subject !== 'power').map(({ text }) => text),
    ['n2 is fenced, but cannot now', 'mail moves from n2 to n1, but cannot now'],
  );
});

test('of three nodes with one offline, the loss of another ends the quorum and the services', () => {
  const input = getInput(device('power', 'n1 n2 n3'), xml =>
    xml
      .replace('</nodes>', '<node id="3" uname="n3"/></nodes>')
      .replace(
        '</status>',
        '<node_state id="3" uname="n3" in_ccm="false" crmd="offline" join="down" expected="down"/></status>',
      ),
  );
  const losses = simulateNodeLosses(input);
  assert.equal(losses.length, 2);
  for (const { inactive, obstacles } of losses) {
    assert.ok(inactive.includes('mail'));
    assert.deepEqual(obstacles, ['the other nodes have no quorum (no-quorum-policy=stop)']);
  }
});
