import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failWith, isExpectedFailure } from '../base/failure.ts';
import { instant } from '../base/time.ts';
import type { GraphAction, TransitionGraph } from '../transition/graph.ts';
import { attribute, walk, type XmlElement } from '../xml/element.ts';
import { parseXml } from '../xml/parse.ts';
import { executeGraph } from './execute.ts';
import { injectAll, NO_INJECTIONS, parseInjectedResult } from './inject.ts';

const NOW = instant(1_700_000_000_000);

function cib(status = ''): XmlElement {
  const parsed = parseXml(
    `<cib><configuration><crm_config/><nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes></configuration>
     <status><node_state id="1" uname="a" in_ccm="true" crmd="online" join="member" expected="member">${status}</node_state></status></cib>`,
  );
  assert.ok(parsed.ok);
  return parsed.root;
}

const agentOf = (id: string) => (id === 'web' ? { class: 'ocf', provider: 'x', type: 'web' } : undefined);
const find = (root: XmlElement, name: string, key: string, value: string) =>
  [...walk(root)].find(element => element.name === name && attribute(element, key) === value);
const action = (id: number, operation: string, fields: Partial<GraphAction> = {}): GraphAction => ({
  kind: 'rsc_op',
  id,
  operation,
  operationKey: `web_${operation}_0`,
  node: { name: 'a', uuid: '1' },
  resource: { id: 'web', class: 'ocf', provider: 'x', type: 'web' },
  attributes: [['CRM_meta_timeout', '20000']],
  ...fields,
});
const graph = (...actions: readonly (readonly [GraphAction, ...number[]])[]): TransitionGraph => ({
  id: 1,
  settings: {},
  synapses: actions.map(([graphAction, ...inputs], id) => ({
    id,
    priority: 0,
    actions: [graphAction],
    inputs: inputs.map(input => ({ kind: 'rsc_op' as const, id: input, attributes: {} })),
  })),
});
const executeActions = (of: TransitionGraph, failures: string[] = [], document = cib()) =>
  executeGraph({
    graph: of,
    cib: document,
    now: NOW,
    failures: failures.map(text => {
      const parsed = parseInjectedResult(text);
      assert.ok(!isExpectedFailure(parsed));
      return parsed;
    }),
    isResource: id => id === 'web',
  });

test('actions are executed after their inputs, and the history records their results', () => {
  const recurring = action(3, 'monitor', { attributes: [['CRM_meta_interval', '10000']] });
  const execution = executeActions(graph([recurring, 2], [action(2, 'start'), 1], [action(1, 'stop')]));
  assert.deepEqual(
    execution.steps.map(step => step.kind === 'resource' && step.operation),
    ['stop', 'start', 'monitor'],
  );
  assert.equal(execution.complete, true);
  const last = find(execution.cib, 'lrm_rsc_op', 'id', 'web_last_0');
  assert.equal(last && attribute(last, 'operation_key'), 'web_start_0');
  assert.equal(last && attribute(last, 'call-id'), '2');
  const monitor = find(execution.cib, 'lrm_rsc_op', 'id', 'web_monitor_10000');
  assert.equal(monitor && attribute(monitor, 'last-rc-change'), '1700000000');
});

test('an injected failure ends the transition and increases the fail count', () => {
  const execution = executeActions(graph([action(1, 'start')], [action(2, 'promote'), 1]), [
    'web_start_0@a=1',
  ]);
  assert.deepEqual(
    execution.steps.map(({ kind }) => kind),
    ['resource', 'injected-failure', 'attribute', 'attribute'],
  );
  assert.ok(find(execution.cib, 'lrm_rsc_op', 'id', 'web_last_failure_0'));
  const count = find(execution.cib, 'nvpair', 'name', 'fail-count-web#start_0');
  assert.equal(count && attribute(count, 'value'), '1');
});

test('fencing sets a node offline and deletes its history; unfencing does not', () => {
  const history =
    '<lrm id="1"><lrm_resources><lrm_resource id="web"/></lrm_resources></lrm><transient_attributes id="1"/>';
  const fence = (how: string) =>
    executeActions(
      graph([action(1, 'stonith', { kind: 'crm_event', attributes: [['CRM_meta_stonith_action', how]] })]),
      [],
      cib(history),
    );
  const state = find(fence('reboot').cib, 'node_state', 'uname', 'a');
  assert.deepEqual(state && [attribute(state, 'crmd'), state.children.length], ['offline', 0]);
  const unfenced = find(fence('on').cib, 'node_state', 'uname', 'a');
  assert.deepEqual(unfenced && [attribute(unfenced, 'crmd'), unfenced.children.length], ['online', 2]);
});

test('an execution is incomplete if an input is missing from the graph', () => {
  assert.equal(executeActions(graph([action(1, 'start'), 9])).complete, false);
});

test('injections change the CIB in the order of their fields', () => {
  const { cib: changed, steps } = injectAll({
    cib: cib(),
    now: NOW,
    agentOf,
    startFailureIsFatal: true,
    injections: {
      ...NO_INJECTIONS,
      quorum: false,
      watchdog: true,
      nodesUp: ['c'],
      nodesDown: ['a'],
      nodesFailed: ['b'],
      ticketsGranted: ['T'],
      ticketsStandby: ['T'],
      operations: ['web_monitor_10000@b=7', 'other_start_0@b=1', 'nonsense'],
    },
  });
  assert.deepEqual(
    steps.map(({ kind }) => kind),
    [
      ...['quorum', 'watchdog', 'node-up', 'node-down', 'node-failed', 'grant', 'standby'],
      ...['operation', 'attribute', 'attribute', 'operation', 'rejected', 'operation', 'rejected'],
    ],
  );
  assert.equal(attribute(changed, 'have-quorum'), '0');
  const of = (name: string) => find(changed, 'node_state', 'uname', name);
  const lost = of('b');
  assert.deepEqual(lost && [attribute(lost, 'id'), attribute(lost, 'in_ccm'), attribute(lost, 'crmd')], [
    '2',
    'false',
    'online',
  ]);
  assert.ok(find(changed, 'node', 'uname', 'c'));
  const ticket = find(changed, 'ticket_state', 'id', 'T');
  assert.deepEqual(ticket?.attributes, ['id', 'T', 'granted', 'true', 'standby', 'true']);
  assert.ok(find(changed, 'nvpair', 'name', 'have-watchdog'));
  const failed = find(changed, 'lrm_rsc_op', 'id', 'web_last_failure_0');
  assert.equal(failed && attribute(failed, 'rc-code'), '7');
});

test('the error for an invalid operation specification names the problem', () => {
  assert.deepEqual(parseInjectedResult('web'), failWith('Invalid operation spec: web.  Only found 1 fields'));
  assert.deepEqual(parseInjectedResult('web@a=1'), failWith('Invalid operation key: web'));
});
