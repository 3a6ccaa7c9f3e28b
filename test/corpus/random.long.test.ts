import assert from 'node:assert/strict';
import { test } from 'node:test';
import { skipWithoutConformance } from '../support/data/reference-data.ts';
import {
  ASPECTS,
  expectedLines,
  type RandomCase,
  readRandomCases,
  simulateRandomCase,
} from './random-cases.ts';

/** Classes of cases that are decided otherwise on purpose, with the reason. */
const EXCEPTED_CLASSES: Readonly<Record<string, string>> = {
  years: 'a year added to a date keeps the day of the month (docs/reference/differences.md)',
  'pending-arrival':
    'a resource may be active on the target of a pending migration (src/core/status/history/migrations.ts)',
  'upstream-id-ref': 'that version of Pacemaker ignores references to attribute sets: a fault',
  'upstream-lists': 'Pacemaker uses only the first of several inherited colocations: a fault',
};

/** Excepted cases that have no class. */
const EXCEPTED_CASES: Readonly<Record<string, string>> = {
  'large-030':
    'Pacemaker keeps the monitors after blocked starts in its graph, and its own simulation fails on them',
  'medium-289':
    'upstream-lists: web3 gets the score 100 of one of the three colocations of its group three times',
};

const isExcepted = ({ name, classes }: RandomCase): boolean =>
  name in EXCEPTED_CASES || classes.some(name => name in EXCEPTED_CLASSES);

test("decisions for random cluster states equal Pacemaker's", { skip: skipWithoutConformance }, () => {
  const differences: string[] = [];
  let count = 0;
  for (const randomCase of readRandomCases()) {
    if (isExcepted(randomCase)) continue;
    count += 1;
    const expected = expectedLines(randomCase);
    const actual = simulateRandomCase(randomCase);
    for (const aspect of ASPECTS) {
      if (actual[aspect].join('\n') !== expected[aspect].join('\n'))
        differences.push(`${randomCase.name}: ${aspect}`);
    }
  }
  assert.ok(count > 0);
  assert.deepEqual(differences, []);
});
