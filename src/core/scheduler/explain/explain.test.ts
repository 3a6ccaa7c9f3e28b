import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../base/time.ts';
import { RemedySearch } from '../../rehearsal/find-remedy.ts';
import { parseXml } from '../../xml/parse.ts';
import { schedule } from '../schedule.ts';
import { applyEdit, type Edit } from './edit.ts';
import { type Explanation, explain, type Question } from './explain.ts';
import { type CommonFields, flattenReasons } from './reason.ts';

interface Config {
  readonly resources?: string;
  readonly constraints?: string;
  readonly options?: Readonly<Record<string, string>>;
  readonly quorate?: boolean;
  readonly status?: string;
  /** Further nodes. */
  readonly nodes?: string;
  /** Transient attributes of node a. */
  readonly attributes?: Readonly<Record<string, string>>;
}

const pair = (owner: string, name: string, value: string) =>
  `<nvpair id="${owner}-${name}" name="${name}" value="${value}"/>`;
const pairs = (owner: string, of: Readonly<Record<string, string>>) =>
  Object.entries(of)
    .map(([name, value]) => pair(owner, name, value))
    .join('');
const web = (meta: Readonly<Record<string, string>> = {}, id = 'web') =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="${id}-m">${pairs(id, meta)}</meta_attributes></primitive>`;
const UP = 'in_ccm="true" crmd="online" join="member" expected="member"';

function inputOf({
  resources = web(),
  constraints = '',
  options = {},
  quorate = true,
  status = '',
  nodes = '',
  attributes = {},
}: Config) {
  const parsed = parseXml(
    `<cib have-quorum="${Number(quorate)}"><configuration><crm_config><cluster_property_set id="o">` +
      `${pairs('o', { 'stonith-enabled': 'false', ...options })}</cluster_property_set></crm_config>` +
      `<nodes><node id="1" uname="a"/><node id="2" uname="b"/>${nodes}</nodes><resources>${resources}</resources>` +
      `<constraints>${constraints}</constraints></configuration><status>` +
      `<node_state id="1" uname="a" ${UP}><transient_attributes id="1"><instance_attributes id="t">${pairs('t', attributes)}</instance_attributes></transient_attributes></node_state>` +
      `<node_state id="2" uname="b" ${UP}/>${status}</status></cib>`,
  );
  assert.ok(parsed.ok);
  return { cib: parsed.root, now: instant(Date.UTC(2026, 0, 1)) };
}

function explainFirst(
  config: Config,
  question: Question,
): { readonly explanation: Explanation; readonly remedy: readonly Edit[] | undefined } {
  const input = inputOf(config);
  const explanations = explain(schedule(input), question);
  assert.ok(!('unknown' in explanations));
  const [explanation] = explanations;
  assert.ok(explanation);
  return { explanation, remedy: new RemedySearch(input).advise(explanation).remedies[0]?.changes };
}

const WEB = { about: 'resource', resource: 'web' } as const;
const ban = (node: string) => `<rsc_location id="ban-${node}" rsc="web" node="${node}" score="-INFINITY"/>`;

test('a fail count at the threshold is explained with the exit reason of the failure', () => {
  const status = `<node_state id="3" uname="c" ${UP}><transient_attributes id="3"><instance_attributes id="u">
    ${pair('u', 'fail-count-web#start_0', 'INFINITY')}</instance_attributes></transient_attributes>
    <lrm id="3"><lrm_resources><lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy">
    <lrm_rsc_op id="web_last_failure_0" operation="start" interval="0" call-id="2" rc-code="1" op-status="2"
      transition-key="1:1:0:x" exit-reason="start hung"/></lrm_resource></lrm_resources></lrm></node_state>`;
  const config = { nodes: '<node id="3" uname="c"/>', constraints: ban('a') + ban('b'), status };
  const reasons = flattenReasons(explainFirst(config, WEB).explanation.reasons);
  assert.equal([...reasons].find(({ kind }) => kind === 'failures')?.exitReason, 'start hung');
});

const STOPPED: readonly (readonly [string, Config, readonly string[], Edit])[] = [
  [
    'target-role',
    { resources: web({ 'target-role': 'Stopped' }) },
    ['target-role'],
    { kind: 'set-meta', resource: 'web', name: 'target-role', value: 'Started' },
  ],
  ['the loss of quorum', { quorate: false }, ['no-quorum'], { kind: 'gain-quorum' }],
  [
    'a ticket that is not granted',
    { constraints: '<rsc_ticket id="needs" rsc="web" ticket="T"/>' },
    ['ticket'],
    { kind: 'grant-ticket', ticket: 'T' },
  ],
  [
    'a ban on every node',
    { constraints: ban('a') + ban('b') },
    ['location'],
    { kind: 'delete-constraint', constraint: 'ban-a' },
  ],
  [
    'a ban on one node and standby on the other',
    { constraints: ban('b'), attributes: { standby: 'on' } },
    ['node-standby', 'location'],
    { kind: 'end-standby', node: 'a' },
  ],
  [
    'its fail count',
    {
      resources: web({ 'migration-threshold': '1' }),
      constraints: ban('b'),
      attributes: { 'fail-count-web#start_0': 'INFINITY' },
    },
    ['failures', 'location'],
    { kind: 'clear-failures', resource: 'web', node: 'a' },
  ],
  [
    'stop-all-resources',
    { options: { 'stop-all-resources': 'true' } },
    ['stop-all'],
    { kind: 'set-option', name: 'stop-all-resources', value: 'false' },
  ],
  [
    'maintenance-mode',
    { options: { 'maintenance-mode': 'true' } },
    ['maintenance'],
    { kind: 'set-option', name: 'maintenance-mode', value: 'false' },
  ],
  [
    'symmetric-cluster=false',
    { options: { 'symmetric-cluster': 'false' } },
    ['not-opted-in'],
    { kind: 'prefer-node', resource: 'web', node: 'a' },
  ],
];

for (const [cause, config, kinds, change] of STOPPED) {
  test(`a resource stopped by ${cause}: the explanation names the cause, and the remedy removes it`, () => {
    const { explanation, remedy } = explainFirst(config, WEB);
    assert.deepEqual(explanation.decision, {
      kind: 'resource',
      resource: 'web',
      activeNodes: [],
      plannedNode: undefined,
      ...(config.quorate === false && { isInMinority: true }),
    });
    assert.deepEqual([...new Set(explanation.reasons.map(({ kind }) => kind))], kinds);
    assert.deepEqual(remedy, [change]);
  });
}

test('a resource ordered after a stopped resource has the reasons of that resource', () => {
  const { explanation } = explainFirst(
    {
      resources: web() + web({ 'target-role': 'Stopped' }, 'db'),
      constraints: '<rsc_order id="db-first" first="db" then="web"/>',
    },
    WEB,
  );
  const reasons = flattenReasons(explanation.reasons).map(({ kind, constraint }: CommonFields) => [
    kind,
    constraint,
  ]);
  assert.deepEqual(reasons, [
    ['ordering', 'db-first'],
    ['target-role', undefined],
  ]);
});

test('a question about a node compares its score with that of the planned node', () => {
  const constraints =
    '<rsc_location id="likes-b" rsc="web" node="b" score="50"/><rsc_location id="likes-a" rsc="web" node="a" score="20"/>';
  const onPlannedNode = explainFirst({ constraints }, { ...WEB, node: 'b' }).explanation;
  assert.deepEqual(onPlannedNode.decision, {
    kind: 'resource',
    resource: 'web',
    activeNodes: [],
    plannedNode: 'b',
    requestedNode: 'b',
  });
  assert.deepEqual(
    onPlannedNode.reasons.map(({ constraint }: CommonFields) => constraint),
    ['likes-b'],
  );
  const { explanation, remedy } = explainFirst({ constraints }, { ...WEB, node: 'a' });
  const [reason] = explanation.reasons;
  assert.ok(reason?.kind === 'lower-score');
  assert.deepEqual(
    [reason.node, reason.nodeScore, reason.betterNode, reason.betterScore],
    ['a', 20, 'b', 50],
  );
  assert.deepEqual(remedy, [{ kind: 'move', resource: 'web', node: 'a', role: 'Started' }]);
  assert.deepEqual(
    explanation.scores?.map(({ node, score, parts }) => [node, score, parts.length]),
    [
      ['a', 20, 1],
      ['b', 50, 1],
    ],
  );
});

test('an action is explained by the rule that makes it necessary', () => {
  const { explanation, remedy } = explainFirst(
    { options: { 'enable-startup-probes': 'true' } },
    { about: 'action', key: 'web_monitor_0', node: 'a' },
  );
  assert.deepEqual(
    explanation.reasons.map(({ kind }) => kind),
    ['state-unknown'],
  );
  assert.equal(explanation.node, 'a');
  assert.equal(remedy, undefined, 'the probes stay');
});

test('a question about an unknown resource, node or action names it', () => {
  const plan = schedule(inputOf({}));
  assert.deepEqual(explain(plan, { about: 'resource', resource: 'none' }), {
    unknown: 'resource',
    name: 'none',
  });
  assert.deepEqual(explain(plan, { ...WEB, node: 'z' }), { unknown: 'node', name: 'z' });
  assert.deepEqual(explain(plan, { about: 'action', key: 'x_start_0' }), {
    unknown: 'action',
    name: 'x_start_0',
  });
});

const WITHOUT_EFFECT: readonly Edit[] = [
  { kind: 'delete-constraint', constraint: 'none' },
  { kind: 'set-meta', resource: 'none', name: 'target-role', value: 'Started' },
  { kind: 'disable-operation', operation: 'none' },
  { kind: 'end-standby', node: 'a' },
  { kind: 'clear-failures', resource: 'web', node: 'b' },
];

for (const edit of WITHOUT_EFFECT) {
  test(`the edit ${edit.kind} returns no document if it changes nothing`, () => {
    assert.equal(applyEdit(inputOf({}).cib, edit), undefined);
  });
}

const LOST = `<node_state id="3" uname="c" in_ccm="false" crmd="offline" join="down" expected="member"><lrm id="3"><lrm_resources>
  <lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="web_last_0" operation_key="web_start_0"
  operation="start" call-id="2" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
  </lrm_resource></lrm_resources></lrm></node_state>`;
const device = (hosts: string, meta: Readonly<Record<string, string>> = {}) =>
  `<primitive id="power" class="stonith" type="fence_x"><instance_attributes id="p">${pairs('p', { pcmk_host_list: hosts })}` +
  `</instance_attributes><meta_attributes id="p-m">${pairs('p-m', meta)}</meta_attributes></primitive>`;
const FAILED_DEVICE = `<node_state id="4" uname="d" ${UP}><lrm id="4"><lrm_resources><lrm_resource id="power" class="stonith"
  type="fence_x"><lrm_rsc_op id="power_last_failure_0" operation_key="power_start_0" operation="start" call-id="2" rc-code="1"
  op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:1;1:1:0:x"/></lrm_resource></lrm_resources></lrm></node_state>`;
const THIRD_NODE = '<node id="3" uname="c"/>';
const FENCING = { 'stonith-enabled': 'true' };

const OBSTACLES: readonly (readonly [string, Config, string | undefined])[] = [
  ['no device for the node', { resources: web() + device('a b') }, 'no-device'],
  ['a disabled device', { resources: web() + device('c', { 'target-role': 'Stopped' }) }, 'no-device'],
  [
    'a device that no node may use',
    {
      resources: web() + device('c'),
      constraints:
        '<rsc_location id="l" rsc="power" node="a" score="-INFINITY"/>' +
        '<rsc_location id="m" rsc="power" node="b" score="-INFINITY"/>',
    },
    'no-user',
  ],
  [
    'a failed device',
    {
      resources: web() + device('c'),
      status: LOST + FAILED_DEVICE,
      nodes: `${THIRD_NODE}<node id="4" uname="d"/>`,
    },
    'failed-devices',
  ],
  ['a partition without quorum', { resources: web() + device('c'), quorate: false }, 'no-quorum'],
  ['a working device', { resources: web() + device('c') }, undefined],
];

for (const [name, config, obstacle] of OBSTACLES) {
  test(`the answer for a service on a lost node names the obstacle of its fencing: ${name}`, () => {
    const { explanation } = explainFirst(
      { status: LOST, nodes: THIRD_NODE, ...config, options: FENCING },
      WEB,
    );
    const reasons = flattenReasons(explanation.reasons);
    assert.ok(reasons.some(({ kind }) => kind === 'node-unclean'));
    const found = reasons.flatMap(reason => (reason.kind === 'fencing-impossible' ? [reason.obstacle] : []));
    assert.deepEqual(found, obstacle === undefined ? [] : [obstacle]);
  });
}

test('a service on a guest that is fenced gets no stop, so the guest counts as unclean', () => {
  const { explanation } = explainFirst(
    {
      options: { 'stonith-enabled': 'true' },
      resources: `${web({ 'target-role': 'Stopped' })}${web({ 'remote-node': 'guest' }, 'machine')}
        <primitive id="fence" class="stonith" type="fence_dummy"/>`,
      status: `<node_state id="guest" uname="guest" remote_node="true"><lrm id="guest"><lrm_resources>
        <lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="web_last_0" operation="start"
          interval="0" call-id="1" rc-code="0" op-status="0" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u"/>
        </lrm_resource></lrm_resources></lrm></node_state>`,
    },
    { about: 'resource', resource: 'web' },
  );
  assert.equal(explanation.decision.uncleanNode, 'guest');
});
