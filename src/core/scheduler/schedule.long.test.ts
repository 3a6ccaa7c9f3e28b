import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import { parseXml } from '../xml/parse.ts';
import { schedule } from './schedule.ts';

interface TestCluster {
  readonly resources: string;
  readonly constraints?: string;
  readonly options?: Readonly<Record<string, string>>;
  /** The node on which each resource is active. */
  readonly running?: Readonly<Record<string, 'a' | 'b'>>;
  /** Whether node b is lost. */
  readonly lost?: boolean;
  /** Additional history of node a, as XML. */
  readonly history?: string;
}

const nvpairXml = (owner: string, name: string, value: string) =>
  `<nvpair id="${owner}-${name}" name="${name}" value="${value}"/>`;
const dummyXml = (id: string, meta: Readonly<Record<string, string>> = {}) =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="${id}-m">` +
  `${Object.entries(meta)
    .map(([name, value]) => nvpairXml(id, name, value))
    .join('')}</meta_attributes></primitive>`;
/** Digest of an empty parameter set. */
const DIGEST = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';
const DEVICE = '<primitive id="fence" class="stonith" type="fence_x"/>';

function historyXml(node: string, running: TestCluster['running'] = {}): string {
  return Object.entries(running)
    .filter(([, on]) => on === node)
    .map(
      ([id], index) =>
        `<lrm_resource id="${id}" class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="${id}_last_0" operation="start" operation_key="${id}_start_0" ` +
        `call-id="${index + 1}" rc-code="0" op-status="0" interval="0" op-digest="${DIGEST}" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u"/></lrm_resource>`,
    )
    .join('');
}

function runScheduler({
  resources,
  constraints = '',
  options = {},
  running,
  lost = false,
  history = '',
}: TestCluster) {
  const properties = Object.entries({
    'stonith-enabled': 'false',
    'enable-startup-probes': 'false',
    ...options,
  });
  const stateOfB = lost ? 'in_ccm="false" crmd="offline"' : 'in_ccm="true" crmd="online"';
  const parsed = parseXml(
    `<cib have-quorum="1"><configuration><crm_config><cluster_property_set id="o">` +
      `${properties.map(([name, value]) => nvpairXml('o', name, value)).join('')}</cluster_property_set></crm_config>` +
      `<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources>${resources}</resources>` +
      `<constraints>${constraints}</constraints></configuration><status>` +
      `<node_state id="1" uname="a" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>${historyXml('a', running)}${history}</lrm_resources></lrm></node_state>` +
      `<node_state id="2" uname="b" ${stateOfB} join="member" expected="member"><lrm id="2"><lrm_resources>${historyXml('b', running)}</lrm_resources></lrm></node_state>` +
      `</status></cib>`,
  );
  assert.ok(parsed.ok);
  return schedule({ cib: parsed.root, now: instant(Date.UTC(2026, 0, 1)) });
}

const getChanges = (cluster: TestCluster) =>
  runScheduler(cluster)
    .changes.filter(({ kind }) => kind !== 'Leave')
    .map(({ kind, subject, from, to }) => [kind, subject, to ?? from].join(' '));

/** Returns the actions of the graph, each with its inputs, as operation keys. */
const getGraph = (cluster: TestCluster) => {
  const { synapses } = runScheduler(cluster).graph;
  const keys = new Map(
    synapses.flatMap(({ actions }) => actions.map(action => [action.id, action.operationKey])),
  );
  return Object.fromEntries(
    synapses.map(({ actions, inputs }) => [
      actions[0]?.operationKey,
      inputs.map(({ id }) => keys.get(id)).sort(),
    ]),
  );
};

const colocationXml = (score: string) =>
  `<rsc_colocation id="k" rsc="y" with-rsc="x" score="${score}"/><rsc_location id="l" rsc="x" node="b" score="10"/>`;

test('resources are distributed over the nodes', () => {
  assert.deepEqual(getChanges({ resources: dummyXml('x') + dummyXml('y') }), ['Start x a', 'Start y b']);
});

test('a resource stays on its node if the stickiness is higher than the preference for another node', () => {
  const constraints = '<rsc_location id="l" rsc="x" node="b" score="50"/>';
  const moves = (stickiness: string) =>
    getChanges({
      resources: dummyXml('x', { 'resource-stickiness': stickiness }),
      constraints,
      running: { x: 'a' },
    });
  assert.deepEqual([moves('100'), moves('10')], [[], ['Move x b']]);
});

test('a resource follows its colocated resource, or avoids it if the score is negative', () => {
  const resources = dummyXml('x') + dummyXml('y');
  assert.deepEqual(getChanges({ resources, constraints: colocationXml('INFINITY') }), [
    'Start x b',
    'Start y b',
  ]);
  assert.deepEqual(getChanges({ resources, constraints: colocationXml('-INFINITY') }), [
    'Start x b',
    'Start y a',
  ]);
});

test('a resource with a mandatory colocation cannot run without its primary, one with an optional colocation can', () => {
  const resources = dummyXml('x', { 'target-role': 'Stopped' }) + dummyXml('y');
  assert.deepEqual(getChanges({ resources, constraints: colocationXml('INFINITY') }), []);
  assert.equal(getChanges({ resources, constraints: colocationXml('100') }).length, 1);
});

test('stops are ordered in the reverse order of starts', () => {
  const order = '<rsc_order id="o" first="x" then="y"/>';
  const resources = dummyXml('x') + dummyXml('y');
  assert.deepEqual(getGraph({ resources, constraints: order }), { x_start_0: [], y_start_0: ['x_start_0'] });
  const stopping = dummyXml('x', { 'target-role': 'Stopped' }) + dummyXml('y', { 'target-role': 'Stopped' });
  assert.deepEqual(getGraph({ resources: stopping, constraints: order, running: { x: 'a', y: 'a' } }), {
    x_stop_0: ['y_stop_0'],
    y_stop_0: [],
  });
});

test('only a mandatory ordering stops the dependent resource together with the first one', () => {
  const resources = dummyXml('x', { 'target-role': 'Stopped' }) + dummyXml('y');
  const ordered = (kind: string) =>
    getChanges({
      resources,
      constraints: `<rsc_order id="o" first="x" then="y" kind="${kind}"/>`,
      running: { x: 'a', y: 'b' },
    });
  assert.deepEqual(ordered('Optional'), ['Stop x a']);
  assert.deepEqual(ordered('Mandatory'), ['Stop x a', 'Stop y b']);
});

test('a group starts in order on one node, up to the first member that must be stopped', () => {
  const group = (last: Readonly<Record<string, string>>) =>
    `<group id="g">${dummyXml('x')}${dummyXml('y', last)}${dummyXml('z')}</group>`;
  assert.deepEqual(getChanges({ resources: group({}) }), ['Start x a', 'Start y a', 'Start z a']);
  assert.deepEqual(getChanges({ resources: group({ 'target-role': 'Stopped' }) }), ['Start x a']);
});

test('active instances of a clone stay on their nodes, and new ones start on the free nodes', () => {
  const clone = `<clone id="c">${dummyXml('x')}</clone>`;
  assert.deepEqual(getChanges({ resources: clone }), ['Start x:0 a', 'Start x:1 b']);
  assert.deepEqual(getChanges({ resources: clone, running: { x: 'b' } }), ['Start x:1 a']);
});

test('a lost node is fenced before its resources start on another node', () => {
  const cluster: TestCluster = {
    resources: DEVICE + dummyXml('x'),
    options: { 'stonith-enabled': 'true' },
    running: { x: 'b' },
    lost: true,
  };
  const graph = getGraph(cluster);
  assert.deepEqual(graph.x_stop_0, ['stonith-b-reboot']);
  assert.ok(graph.x_start_0?.includes('stonith-b-reboot'));
});

test('a live migration consists of migrate_to, migrate_from and a stop on the source', () => {
  const graph = getGraph({
    resources: dummyXml('x', { 'allow-migrate': 'true' }),
    constraints: '<rsc_location id="l" rsc="x" node="b" score="INFINITY"/>',
    running: { x: 'a' },
  });
  assert.deepEqual(graph.x_migrate_from_0, ['x_migrate_to_0']);
  assert.deepEqual(graph.x_stop_0, ['x_migrate_from_0']);
});

test('an unmanaged resource is not stopped', () => {
  const resources = dummyXml('x', { 'is-managed': 'false', 'target-role': 'Stopped' });
  assert.deepEqual(getChanges({ resources, running: { x: 'a' } }), []);
});

test('a resource that is banned from all nodes is stopped', () => {
  const ban = (node: string) => `<rsc_location id="l-${node}" rsc="x" node="${node}" score="-INFINITY"/>`;
  const constraints = ban('a') + ban('b');
  assert.deepEqual(getChanges({ resources: dummyXml('x'), constraints, running: { x: 'a' } }), ['Stop x a']);
});

test('a resource with changed parameters is restarted', () => {
  const changed = dummyXml('x').replace(
    '<meta_attributes',
    '<instance_attributes id="x-i"><nvpair id="x-p" name="p" value="1"/></instance_attributes><meta_attributes',
  );
  assert.deepEqual(getChanges({ resources: changed, running: { x: 'a' } }), ['Restart x a']);
});

test('a blocked start blocks all later starts in a chain of 20,000 orderings', () => {
  const ids = Array.from({ length: 20_000 }, (_, index) => `r${index}`);
  const orders = ids.slice(1).map((id, index) => `<rsc_order id="o-${id}" first="r${index}" then="${id}"/>`);
  const bans = ['a', 'b'].map(
    node => `<rsc_location id="ban-${node}" rsc="r0" node="${node}" score="-INFINITY"/>`,
  );
  const resources = ids.map(id => dummyXml(id)).join('');
  const startsLast = ({ graph }: ReturnType<typeof runScheduler>) =>
    JSON.stringify(graph).includes('r19999_start_0');
  assert.ok(startsLast(runScheduler({ resources, constraints: orders.join('') })));
  assert.ok(!startsLast(runScheduler({ resources, constraints: [...bans, ...orders].join('') })));
});

test('all rules of a location constraint are applied (several are valid in schemas before 4.0)', () => {
  const rule = (id: string, score: string, node: string) =>
    `<rule id="${id}" score="${score}"><expression id="${id}-e" attribute="#uname" operation="eq" value="${node}"/></rule>`;
  const constraints = `<rsc_location id="l" rsc="x">${rule('r1', '10', 'a')}${rule('r2', '20', 'b')}</rsc_location>`;
  assert.deepEqual(getChanges({ resources: dummyXml('x'), constraints }), ['Start x b']);
});

test('the scheduler runs again when the rule of a parameter changes its result', () => {
  const resources = dummyXml('x').replace(
    '<meta_attributes',
    '<instance_attributes id="x-i"><rule id="x-r" score="1"><date_expression id="x-d" operation="gt" start="2026-02-01"/></rule>' +
      '<nvpair id="x-p" name="p" value="1"/></instance_attributes><meta_attributes',
  );
  const constraints =
    '<rsc_location id="l" rsc="x"><rule id="r" score="1"><expression id="e" attribute="#uname" operation="eq" value="a"/></rule></rsc_location>';
  const { recheckAt } = runScheduler({ resources, constraints }).graph;
  assert.equal(recheckAt, Date.UTC(2026, 1, 1, 0, 0, 1));
});

test('the history of another agent is deleted unless its last operation is pending', () => {
  const historyOf = (status: string) =>
    '<lrm_resource id="x" class="ocf" provider="heartbeat" type="Other"><lrm_rsc_op id="x_last_0" operation="stop" operation_key="x_stop_0" ' +
    `call-id="1" ${status} interval="0" transition-key="1:1:0:u"/></lrm_resource>`;
  const stopped = historyOf('rc-code="0" op-status="0" transition-magic="0:0;1:1:0:u"');
  const pending = historyOf('rc-code="193" op-status="-1" transition-magic="-1:193;1:1:0:u"');
  const keys = (history: string) =>
    Object.keys(
      getGraph({ resources: dummyXml('x'), options: { 'enable-startup-probes': 'true' }, history }),
    );
  assert.ok(keys(stopped).includes('x_delete_0'));
  assert.ok(!keys(pending).includes('x_delete_0'));
});

test('a location constraint applies only while a rule of its lifetime is satisfied', () => {
  const ban = (start: string) =>
    `<rsc_location id="l" rsc="r" node="a" score="-INFINITY"><lifetime><rule id="u"><date_expression id="e" operation="in_range" start="${start}" end="2027-01-01"/></rule></lifetime></rsc_location>`;
  const changesWithBanFrom = (start: string) =>
    getChanges({ resources: dummyXml('r'), constraints: ban(start) });
  assert.deepEqual(changesWithBanFrom('2025-12-31'), ['Start r b']);
  assert.deepEqual(changesWithBanFrom('2026-02-01'), ['Start r a']);
});

test('remote nodes that were never online count as the same node in a colocation', () => {
  const guest = (id: string) => dummyXml(`vm-${id}`, { 'remote-node': id });
  const { scores } = runScheduler({
    resources: guest('g1') + guest('g2') + dummyXml('x') + dummyXml('y'),
    constraints:
      '<rsc_location id="l" rsc="x" node="g1" score="INFINITY"/>' +
      '<rsc_colocation id="c" rsc="y" with-rsc="x" score="INFINITY"/>',
  });
  const scoresOfY = (node: string) =>
    scores.flatMap(score =>
      score.kind === 'assignment' && score.resource === 'y' && score.node === node ? [score.score] : [],
    );
  assert.deepEqual(scoresOfY('g2'), [0]);
  assert.deepEqual(scoresOfY('a'), [-1_000_000]);
});
