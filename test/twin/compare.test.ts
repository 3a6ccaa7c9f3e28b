import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareRuns } from './compare.ts';
import { listReferences, loadRecording } from './recordings.ts';
import { scenarios } from './scenarios/shell-changes.ts';

test('no entry accepts the stop of a database that has continued with the release before', () => {
  const scenario = scenarios.find(({ name }) => name === 'shell-deletes-middle-member');
  const [start, deletion] = loadRecording(scenario, 'previous').observations;
  const stop = { ...deletion.calls.find(({ action }) => action === 'stop'), subject: 'database' };
  assert.deepEqual(
    compareRuns(scenario, [start, { ...deletion, calls: [...deletion.calls, stop] }], [{ fact: /^/ }]),
    [{ step: 1, fact: 'stops of database on node1', pacemaker: { previous: '0' }, ours: '1' }],
  );
});

test('each scenario of the shell is recorded with the release before', () => {
  for (const scenario of scenarios)
    for (const release of listReferences(scenario))
      assert.ok(loadRecording(scenario, release), `${scenario.name} ${release}`);
});
