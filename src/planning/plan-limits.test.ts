import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runScenario, type Scenario } from '../../test/support/clusters/scheduler-scenario.ts';
import { Planner } from './planner.ts';

const dummy = (id: string, rest = '') => `primitive ${id} ocf:pacemaker:Dummy ${rest}`;

function createPlanner(scenario: Scenario): Planner {
  const { cib, now } = runScenario(scenario).status;
  return new Planner({ cib, now });
}

const DATABASE = [
  'primitive db ocf:pacemaker:Stateful; clone m db meta promotable=true',
  'node 1: n1 attributes master-db=10; node 2: n2 attributes master-db=5',
  ...['ip', 'web', 'cache', 'agent', 'mail'].map(id => dummy(id)),
  'colocation c1 inf: ip m:Promoted; colocation c2 inf: web ip; colocation c3 inf: agent m',
  'order o Mandatory: m:promote cache:start',
].join(';');

test('a plan that touches a promotable clone names the services that follow its primary', () => {
  const planner = createPlanner({ running: DATABASE });
  for (const change of [
    { steps: [{ verb: 'standby', subject: 'n2' }] },
    { update: 'location l m 1: n2' },
  ] as const) {
    const [uncertainty] = planner.plan(change).uncertainties;
    assert.deepEqual(uncertainty?.followers.toSorted(), ['cache', 'ip', 'web']);
    assert.match(uncertainty.text, /agents of m decide on its primary/);
  }
  assert.deepEqual(planner.plan({ steps: [{ verb: 'stop', subject: 'mail' }] }).uncertainties, []);
});

test('a restart that is due anyway is no interruption of a change, unless the change makes it a stop', () => {
  const planner = createPlanner({
    running: `${dummy('a')}; ${dummy('b')}`,
    change: dummy('a', 'params fake=1'),
  });
  const stop = (subject: string) => planner.plan({ steps: [{ verb: 'stop', subject }] });
  assert.deepEqual(
    stop('b').effects.map(({ text, isDueAnyway }) => [text, isDueAnyway]),
    [
      ['a restarts on n1', true],
      ['b stops on n2', undefined],
    ],
  );
  assert.deepEqual(
    stop('b').interruptions.map(({ resource }) => resource),
    ['b'],
  );
  assert.equal(stop('a').interruptions.find(({ resource }) => resource === 'a')?.durationMs, null);
});

test('a plan does not promise starts that wait in a loop', () => {
  const update = `${dummy('b')}\n${dummy('c')}\norder o1 Mandatory: b c\norder o2 Mandatory: c b`;
  const { effects } = createPlanner({ running: dummy('a') }).plan({ update });
  assert.deepEqual(
    effects.map(({ text }) => text.endsWith('but cannot now')),
    [true, true],
  );
});

test('the steps of a remedy never delete a protection of data', () => {
  const running = `${dummy('web')}; primitive fs ocf:heartbeat:Filesystem; colocation with-fs inf: web fs`;
  const remedy = (rest: string) =>
    createPlanner({ running: `${running}; ${rest}` }).remedy({ resource: 'web', node: 'n2' });
  const deleted = remedy('location ban fs -inf: n2').steps.filter(({ verb }) => verb === 'delete');
  assert.deepEqual(deleted, [{ verb: 'delete', subject: 'ban' }]);
  const cutOff = remedy('location conn web rule -inf: not_defined pingd; node 1: n1 attributes pingd=1');
  assert.deepEqual(cutOff.steps, []);
  assert.match(cutOff.warnings.join(), /constraint conn tests the connectivity/);
});
