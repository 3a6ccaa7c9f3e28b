import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readDifferences } from '../manual/differences.ts';
import { ACCEPTED } from './accepted.ts';
import { MINOR_DIFFERENCES, RELEASE_DIFFERENCES } from './minor-differences.ts';
import { loadTopics } from './scenario.ts';

const topics = [...(await loadTopics()).values()];
const scenarios = topics.flatMap(topic => topic.scenarios);

test('each accepted difference has its reason either in the manual or among the minor differences', () => {
  const manual = readDifferences();
  const rows = [...ACCEPTED, ...topics.flatMap(topic => topic.accepted ?? [])].map(({ row }) => row);
  assert.deepEqual(
    new Set(rows.filter(row => !manual.includes(`\n- **${row}**: `))),
    new Set(Object.keys({ ...MINOR_DIFFERENCES, ...RELEASE_DIFFERENCES })),
  );
});

test('each scenario has a name of its own', () => {
  const names = scenarios.map(({ name }) => name);
  assert.deepEqual(
    names.filter((name, index) => names.indexOf(name) !== index || !/^[a-z\d-]+$/.test(name)),
    [],
  );
});
