import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../base/time.ts';
import { Draft } from '../../crm-language/draft.ts';
import { schedule } from '../../scheduler/schedule.ts';
import { parseXml } from '../../xml/parse.ts';
import { readClusterOptions } from '../cluster-options.ts';
import { idIndexOf } from '../id-index.ts';
import { findExceededLimit } from '../limits.ts';
import { checkSemantics } from '../validate/semantics.ts';
import { evaluateRule } from './rule.ts';

const now = instant(Date.UTC(2026, 0, 1));

const refer = (id: string): string => `<rule id-ref="${id}"/>`;
const rule = (id: string, inner: string, operator = 'and'): string =>
  `<rule id="${id}" score="-INFINITY" boolean-op="${operator}">${inner}</rule>`;
const always = (id: string): string => `<date_expression id="${id}" operation="gt" start="2001-01-01"/>`;

/** Each rule is a ban of `web`. `options` are further sets of cluster options. */
const createCib = (rules: readonly string[], options = '') =>
  parseXml(`<cib validate-with="pacemaker-3.9" have-quorum="1"><configuration>
    <crm_config>${options}<cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/></nodes>
    <resources><primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></resources>
    <constraints>${rules.map((xml, i) => `<rsc_location id="ban-${i}" rsc="web">${xml}</rsc_location>`).join('')}</constraints>
  </configuration><status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`)
    .root;

const startsWeb = (rules: readonly string[]): boolean =>
  schedule({ cib: createCib(rules), now }).graph.synapses.some(({ actions }) =>
    actions.some(({ operationKey }) => operationKey === 'web_start_0'),
  );

const SELF = rule('a', refer('a'));
const CYCLES = {
  directly: [SELF],
  'from an inner rule': [rule('a', rule('inner', refer('a')))],
  'through another constraint': [rule('a', refer('b')), rule('b', refer('a'))],
  'beside a true condition': [rule('a', always('t') + refer('a'), 'or')],
};

for (const [way, rules] of Object.entries(CYCLES)) {
  test(`a rule that refers to itself ${way} is refused`, () => {
    const [before, after] = [createCib([]), createCib(rules)];
    assert.match(findExceededLimit(before, after) ?? '', /^rule [ab] refers to itself/);

    const draft = new Draft(before);
    draft.cib = after;
    assert.ok(draft.check({ isCommit: true }).some(({ message }) => /refers to itself/.test(message)));
  });

  test(`a stored rule that refers to itself ${way} is false, and crm_verify names it`, () => {
    assert.ok(startsWeb(rules));
    assert.match(checkSemantics(createCib(rules))[0]?.message ?? '', /refers to itself/);
  });
}

test('a stored cycle blocks no other change, but excuses no second one', () => {
  const [before, after] = [createCib([SELF]), createCib([SELF, rule('b', always('t'))])];
  assert.equal(findExceededLimit(before, after), undefined);
  assert.match(findExceededLimit(before, createCib([SELF, rule('b', refer('b'))])) ?? '', /^rule b /);

  const draft = new Draft(before);
  draft.cib = after;
  assert.deepEqual(draft.check({ isCommit: true }), []);
});

test('two references to one rule are no cycle', () => {
  const rules = [rule('a', refer('b') + refer('b')), rule('b', always('t'))];
  assert.equal(findExceededLimit(createCib([]), createCib(rules)), undefined);
  assert.equal(startsWeb(rules), false);
});

test('a rule outside the cycle keeps its other conditions', () => {
  const cib = createCib([SELF, rule('b', refer('a') + always('t'), 'or')]);
  const ids = idIndexOf(cib);
  assert.equal(evaluateRule(ids.get('b'), { now }, ids).status, 'satisfied');
});

test('the daemons ignore cluster options with such a rule', () => {
  const options = `<cluster_property_set id="s">${SELF}<nvpair id="m" name="maintenance-mode" value="true"/></cluster_property_set>`;
  assert.equal(readClusterOptions(createCib([], options), { now }).flag('maintenance-mode'), false);
});
