import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ClusterFacts,
  formatPrimitive,
  formatSet,
  readStatedCluster,
} from '../../../test/support/clusters/stated-cluster.ts';
import { RemedySearch } from '../rehearsal/find-remedy.ts';
import { describeDecisions } from '../report/simulation/decisions.ts';
import { explain } from '../scheduler/explain/explain.ts';
import { schedule } from '../scheduler/schedule.ts';
import { assessProblems } from './assessment.ts';
import { createOverview } from './overview.ts';
import { selectFailures, selectWarnings } from './problems.ts';

const listFailures = (facts: ClusterFacts) =>
  selectFailures(createOverview(readStatedCluster(facts)).problems).map(({ text }) => text);

const stateDouble = (policy: string, home = 'n1'): ClusterFacts => ({
  resources: `<group id="g">${formatSet('meta_attributes', 'g', { 'multiple-active': policy })}${formatPrimitive('ip')}${formatPrimitive('shop')}</group>`,
  history: [`${home} ip start`, 'n1 shop monitor', 'n2 shop monitor'],
});

for (const policy of ['block', 'stop_only', 'stop_start', 'stop_unexpected'])
  test(`a second copy is a failure with multiple-active=${policy}`, () => {
    assert.deepEqual(listFailures(stateDouble(policy)), ['shop is active on n1, n2 at once']);
    const { present: weaknesses } = assessProblems(readStatedCluster(stateDouble(policy)));
    assert.equal(weaknesses.length, Number(policy === 'block'));
  });

test('the story gives the second copy as the cause for a blocked neighbour', () => {
  const story = JSON.stringify(describeDecisions(schedule(readStatedCluster(stateDouble('block')))));
  assert.doesNotMatch(story, /failed operation/);
  assert.match(story, /"ip"[^}]*shop is blocked, because it is active on/);
});

for (const [home, stray] of [
  ['n1', 'n2'],
  ['n2', 'n1'],
])
  test(`the remedy spares the copy beside its address on ${home}`, () => {
    const status = readStatedCluster(stateDouble('block', home));
    const { remedies } = new RemedySearch(status).advise(
      explain(schedule(status), { about: 'resource', resource: 'shop' })[0],
    );
    assert.deepEqual(remedies[0].changes, [{ kind: 'stop-by-hand', resource: 'shop', node: stray }]);
  });

test('an unmanaged service that its address has left is a failure', () => {
  const judge = (node: string, terms = 'score="INFINITY"', managed = 'false') =>
    listFailures({
      resources: formatPrimitive('ip') + formatPrimitive('shop', { 'is-managed': managed }),
      constraints: `<rsc_colocation id="c" rsc="shop" with-rsc="ip" ${terms}/>`,
      history: ['n1 shop start', `${node} ip start`],
    });
  assert.deepEqual(judge('n2'), ['shop is on n1, but must run with ip, which is on n2']);
  assert.deepEqual(judge('n1'), []);
  assert.deepEqual(judge('n2', 'score="100"'), []);
  assert.deepEqual(judge('n2', 'score="INFINITY" node-attribute="site"'), []);
  assert.deepEqual(judge('n2', undefined, 'true'), []);
});

test('a standby that a failure has caused is a warning', () => {
  const status = readStatedCluster({
    resources: formatPrimitive(
      'shop',
      {},
      '<operations><op id="s" name="start" interval="0" on-fail="standby"/></operations>',
    ),
    history: ['n1 shop start 1'],
  });
  assert.ok(
    selectWarnings(createOverview(status).problems).some(
      ({ text }) => text === 'n1 is in standby after a failure',
    ),
  );
});
