import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replayScenario } from '../replay/replay.ts';
import { judgePlans, readInputs } from './plans.ts';
import { carryOut, TrialFinder } from './remedies.ts';

const scenario = {
  name: 'stop',
  configuration: 'primitive a ocf:twin:Service',
  steps: 'crm_resource --resource a --meta --set-parameter target-role --parameter-value Stopped',
};
const { observations } = await replayScenario(scenario);

test('a plan is wrong if an agent gets another call than planned', async () => {
  const judge = async calls =>
    (await judgePlans(scenario, observations.with(1, { ...observations[1], calls })))[1];
  const [stop] = observations[1].calls;
  assert.equal((await judge([stop])).kind, 'right');
  assert.match((await judge([])).text, /a stop on node1: planned, but not done/);
  assert.match(
    (await judge([stop, { ...stop, action: 'start' }])).text,
    /a start on node1: done, but not planned/,
  );
});

test('a remedy is broken if the service does not run where it was promised', async () => {
  const trial = new TrialFinder('all')
    .find(scenario, readInputs(observations))
    .find(({ step }) => step === 1);
  assert.equal(await carryOut(trial), undefined);
  assert.match(await carryOut({ ...trial, remedy: { ...trial.remedy, changes: [] } }), /promised: .*node1/);
});
