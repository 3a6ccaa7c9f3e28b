import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withObstacle } from '../../../test/support/clusters/checked-nodes.ts';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { Planner } from '../../planning/planner.ts';
import { instant } from '../base/time.ts';
import { judgeFailovers } from '../healing/node-losses.ts';
import { isAccepted } from './acceptance.ts';
import { assessProblems } from './assessment.ts';
import { createOverview } from './overview.ts';
import { selectWarnings } from './problems.ts';

const now = instant(Date.UTC(2030, 0, 1));
const NODES =
  'node 1: n1 attributes master-db=10; node 2: n2 attributes master-db=-1; primitive power stonith:fence_x';
const WEB = 'primitive web Dummy op monitor interval=9s';
const DB = 'primitive db ocf:pacemaker:Stateful op monitor interval=9s op monitor interval=8s role=Promoted';
const APART = 'primitive shop Dummy op monitor interval=9s; colocation apart -inf: web shop';

const toText = (text: string): string => `${NODES}; ${text}`.replaceAll('; ', '\n');

function judge(text: string) {
  const status = startOnPaper(toText(text), now);
  const { problems } = createOverview(status, [], { failovers: judgeFailovers(status) });
  return {
    warnings: selectWarnings(problems).map(problem => problem.text),
    notes: problems.filter(isAccepted).map(({ severity, details }) => `${severity}: ${details}`),
    alerts: assessProblems(status).present,
  };
}

const plan = (text: string) =>
  new Planner({ cib: startOnPaper(toText(WEB), now).cib, now }).plan({ text: toText(text) });

for (const [kind, text] of [
  ['no-monitor', 'primitive web Dummy META'],
  ['no-monitor', 'primitive web Dummy; group site web META'],
  ['no-failover', `${WEB} META; ${APART}`],
  ['unsafe-setting', `${WEB} META op stop interval=0 on-fail=ignore`],
  ['unsafe-setting', `${WEB} META; location l web resource-discovery=never 5: n1`],
]) {
  const open = text.replace('META', '');
  const accepted = text.replace(/( op monitor interval=9s)? META/, ` meta accept-${kind}="on purpose"$1`);
  test(`accept-${kind} turns the warning into a note: ${text}`, () => {
    assert.equal(judge(open).warnings.length > 0, true);
    assert.deepEqual(judge(accepted), { warnings: [], notes: ['note: Accepted: on purpose.'], alerts: [] });
  });
  test(`a change with accept-${kind} removes no protection: ${text}`, () => {
    const hasRisk = (change: string) => plan(change).risks.some(risk => risk.kind === 'protection');
    assert.equal(hasRisk(open), true);
    assert.equal(hasRisk(accepted), false);
    assert.deepEqual(plan(accepted).warnings, []);
  });
}

test('an accepted replica sends no alert, and the missing failover needs its own acceptance', () => {
  const clone = `${DB}; clone store db meta promotable=true`;
  assert.equal(judge(clone).alerts.length, 1);
  assert.deepEqual(judge(`${clone} accept-replica-not-ready=delayed`), {
    warnings: ['the primary of store would stay down after the loss of n1'],
    notes: ['note: Accepted: delayed.'],
    alerts: [],
  });
});

test('an acceptance does not cover another resource', () =>
  assert.deepEqual(judge('primitive a Dummy meta accept-no-monitor=once; primitive b Dummy').warnings, [
    'b has no monitor',
  ]));

test('the acceptance of one member does not cover its group', () => {
  const text = `primitive a Dummy meta accept-no-failover=test op monitor interval=9s; ${WEB}; group g a web; location cli-ban-g-on-n2 g -inf: n2`;
  assert.deepEqual(judge(text).warnings, ['g would stay down after the loss of n1']);
});

test('no acceptance hides a service that is down', () => {
  const meta = 'accept-no-monitor=x accept-no-failover=x accept-not-running=x';
  assert.match(
    judge(`primitive web Dummy meta ${meta}; location l web rule -inf: defined #uname`).warnings.join(),
    /^web is/,
  );
});

for (const [text, warning] of [
  ['primitive web Dummy meta accept-no-monitor=true', /no effect without a reason/],
  ['primitive web Dummy meta accept-no-monitor=" "', /no effect without a reason/],
  ['primitive web Dummy meta accept-monitor=once', /these accept a finding: accept-no-monitor/],
  ['primitive web Dummy; rsc_defaults accept-no-monitor=once', /no effect as a default/],
] as const)
  test(`this accepts nothing, and gets a warning: ${text}`, () => {
    assert.deepEqual(judge(text).warnings, ['web has no monitor']);
    assert.match(
      plan(text)
        .warnings.map(({ message }) => message)
        .join(),
      warning,
    );
  });

for (const [meta, kinds] of [
  ['priority=0', ['no-failover']],
  ['accept-service-check=known', []],
  ['accept-no-failover=known', ['service-check']],
] as const)
  test(`a program that is missing on the spare node warns of [${kinds}] with ${meta}`, () => {
    const text = `primitive web Dummy meta ${meta} op monitor interval=9s; location home web 5: n1; property cluster-infrastructure=corosync`;
    const status = withObstacle(startOnPaper(toText(text), now), 'web', 'n2', '/bin/web is missing');
    const { problems } = createOverview(status, [], { failovers: judgeFailovers(status) });
    assert.deepEqual(
      selectWarnings(problems)
        .map(({ kind }) => kind)
        .sort(),
      kinds,
    );
  });
