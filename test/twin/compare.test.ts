import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareRuns } from './compare.ts';
import { listReferences, loadRecording } from './recordings.ts';
import { scenarios } from './scenarios/shell-changes.ts';

test('no entry accepts the stop of a database that has continued with 0.3.0', () => {
  const scenario = scenarios.find(({ name }) => name === 'shell-deletes-middle-member');
  assert.deepEqual(compareRuns(scenario, loadRecording(scenario, '0.4.0').observations, [{ fact: /^/ }]), [
    { step: 1, fact: 'stops of database on node1', pacemaker: { '0.3.0': '0' }, ours: '1' },
  ]);
});

test('each scenario of the shell is recorded with each earlier release', () => {
  for (const scenario of scenarios)
    for (const release of listReferences(scenario))
      assert.ok(loadRecording(scenario, release), `${scenario.name} ${release}`);
});
