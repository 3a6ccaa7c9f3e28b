import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareRuns } from './compare.ts';
import { loadRecording } from './recordings.ts';
import { findDifferences, testReplays, WRITTEN_SCENARIOS } from './replay/test-replays.ts';
import type { Scenario } from './scenario.ts';

testReplays(WRITTEN_SCENARIOS);

const reloading = WRITTEN_SCENARIOS.find(
  ({ name }) => name === 'primitive-reloads-with-older-agent',
) as Scenario;

test('the comparison fails if an older agent gets reload-agent in the place of reload', async () => {
  const differences = await findDifferences(reloading, program =>
    program.arguments[0] === 'reload' ? { ...program, arguments: ['reload-agent'] } : program,
  );
  const calls = differences.find(({ fact }) => fact === 'calls node1 a actions');
  assert.deepEqual(calls?.pacemaker, { '2.1': 'reload=0', '3.0': 'reload=0' });
  assert.match(calls.ours, /^reload-agent=3, stop=0/);
});

test('the comparison fails if one variable is missing from the environment of one call', async () => {
  const differences = await findDifferences(reloading, program => {
    const { OCF_RESKEY_CRM_meta_timeout: _, ...environment } = program.environment;
    return program.arguments[0] === 'stop' ? { ...program, environment } : program;
  });
  assert.deepEqual(
    differences.map(({ step, fact, ours }) => `${step} ${fact}: ${ours}`),
    ['2 call node1 a stop=0 OCF_RESKEY_CRM_meta_timeout: (absent)'],
  );
});

test('where the releases differ, 3.0 counts, and an entry that follows 2.1 accepts only the value of 2.1', () => {
  const [older = [], newer = []] = (['2.1', '3.0'] as const).map(
    release => loadRecording(reloading, release)?.observations,
  );
  const follows = [{ fact: /^/, follows: '2.1' }] as const;
  assert.deepEqual(compareRuns(reloading, newer, []), []);
  assert.ok(compareRuns(reloading, older, []).some(({ fact }) => fact.endsWith(' in_ccm')));
  assert.deepEqual(compareRuns(reloading, older, follows), []);
  const neither = older.map(step => ({ ...step, cib: step.cib.replace('crmd="online"', 'crmd="up"') }));
  assert.ok(compareRuns(reloading, neither, follows).some(({ ours }) => ours === 'up'));
});
