import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../base/time.ts';
import { RemedySearch } from '../../rehearsal/find-remedy.ts';
import { explain, type Question } from '../../scheduler/explain/explain.ts';
import { schedule } from '../../scheduler/schedule.ts';
import { parseXml } from '../../xml/parse.ts';
import { answerElement, answerLines, describeAnswer } from './answer.ts';

const primitive = (id: string, targetRole = 'Started') =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="${id}-meta"><nvpair id="${id}-role" name="target-role" value="${targetRole}"/></meta_attributes></primitive>`;
const UP = 'in_ccm="true" crmd="online" join="member" expected="member"';
const STANDBY =
  '<transient_attributes id="1"><instance_attributes id="t"><nvpair id="t-standby" name="standby" value="on"/></instance_attributes></transient_attributes>';

/** Answers about a cluster of node1, which is in standby, and node2. */
function answersTo(question: Question, resources: string, constraints: string) {
  const parsed = parseXml(
    '<cib have-quorum="1"><configuration><crm_config><cluster_property_set id="o">' +
      '<nvpair id="o-fencing" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>' +
      `<nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes><resources>${resources}</resources>` +
      `<constraints>${constraints}</constraints></configuration><status><node_state id="1" uname="node1" ${UP}>` +
      `${STANDBY}</node_state><node_state id="2" uname="node2" ${UP}/></status></cib>`,
  );
  assert.ok(parsed.ok);
  const input = { cib: parsed.root, now: instant(Date.UTC(2026, 0, 1)) };
  const explanations = explain(schedule(input), question);
  assert.ok(!('unknown' in explanations));
  return explanations.map(explanation =>
    describeAnswer(explanation, new RemedySearch(input).advise(explanation)),
  );
}

const linesTo = (question: Question, resources: string, constraints: string): readonly string[] =>
  answersTo(question, resources, constraints).flatMap(answer => answerLines(answer, { scores: false }));

const BAN = '<rsc_location id="web-ban" rsc="web" node="node2" score="-INFINITY"/>';

test('an answer lists one reason for each node, and a change that helps', () => {
  assert.deepEqual(linesTo({ about: 'resource', resource: 'web' }, primitive('web'), BAN), [
    'web is not running and will not be started',
    '  * node1 is in standby',
    '  * location constraint web-ban bans web from node2',
    '  To change this: take node1 out of standby',
    '    Result: web will run on node1',
  ]);
});

test('the reasons of a reason are indented below it', () => {
  const order = '<rsc_order id="db-first" first="db" then="web"/>';
  const resources = primitive('db', 'Stopped') + primitive('web');
  assert.deepEqual(linesTo({ about: 'resource', resource: 'web' }, resources, order), [
    'web is not running and will not be started',
    '  * start of db is not possible (order constraint db-first), because',
    '    * target-role of db is Stopped',
    '  To change this: set target-role=Started for db',
    '    Result: web will run on node2',
  ]);
});

test('an answer about a node names the planned node', () => {
  const question = { about: 'resource', resource: 'web', node: 'node1' } as const;
  assert.deepEqual(linesTo(question, primitive('web'), '').slice(0, 2), [
    'web will run on node2, not on node1',
    '  * node1 is in standby',
  ]);
});

test('an order with require-all=false is described without the internal name of its action', () => {
  const order =
    '<rsc_order id="o"><resource_set id="s1" require-all="false" sequential="false"><resource_ref id="db"/></resource_set><resource_set id="s2"><resource_ref id="web"/></resource_set></rsc_order>';
  const resources = primitive('db', 'Stopped') + primitive('web');
  const lines = linesTo({ about: 'resource', resource: 'web' }, resources, order);
  assert.match(lines[1] ?? '', /start of enough resources in s1 is not possible/);
});

test('the XML element has the same sentences, with the change that removes each cause', () => {
  const [answer] = answersTo({ about: 'resource', resource: 'web' }, primitive('web'), BAN);
  assert.ok(answer);
  const [cause] = answerElement(answer).children;
  assert.deepEqual(cause?.attributes, [
    'kind',
    'node-standby',
    'text',
    'node1 is in standby',
    'node',
    'node1',
  ]);
  assert.deepEqual(cause?.children[0]?.attributes, [
    'kind',
    'end-standby',
    'text',
    'take node1 out of standby',
  ]);
});
