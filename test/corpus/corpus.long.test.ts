import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  formatOutputs,
  isEqual,
  OUTPUTS,
  readCases,
  readExpectedLines,
  simulateCase,
  skipWithoutCases,
} from './cases.ts';

test("graph, DOT file, scores and summary of every case equal Pacemaker's", {
  skip: skipWithoutCases,
}, () => {
  const differences: string[] = [];
  for (const testCase of readCases()) {
    const lines = formatOutputs(simulateCase(testCase));
    for (const output of OUTPUTS) {
      if (!isEqual(lines[output], readExpectedLines(testCase.name, output)))
        differences.push(`${testCase.name}: ${output}`);
    }
  }
  assert.deepEqual(differences, []);
});
