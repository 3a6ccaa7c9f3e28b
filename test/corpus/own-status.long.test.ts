/** A running cluster schedules with `hasOwnStatus`. src/core/status/own-rules.ts has the rules that this adds. */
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
  type TestCase,
} from './cases.ts';

/** Lines that the DOT file may gain, each with its reason. */
const ADDED_ORDERINGS: readonly (readonly [RegExp, string])[] = [
  [/"probes_complete"/, 'healthy resources leave their nodes after the probes'],
  [/_monitor_0[^"]*"->"stonith'reboot'lxc/, 'a guest counts as fenced after the probes of its machine'],
  [
    /^"(\w+)_stop_0[^"]*"->"\1_stop_0/,
    'the target of a migration without a result is stopped after the source',
  ],
];

const OTHER_DIFFERENCES: Readonly<Record<string, string>> = {
  'migrate-fail-7':
    'a target without a pending migrate_from is empty, also if its probe has the second of the failed migrate_to',
};

/** Pacemaker restarts `testfs` on a third node. It first stays on its target, and the load is balanced afterwards. */
const COMPLETED_MIGRATION = 'migrate-partial-4';

const SAME = 'no difference';

/** The attributes of all actions in a graph, which further orderings do not change. */
const listAttributes = (graph: readonly string[]): readonly string[] =>
  graph.filter(line => line.startsWith('<attributes') && line !== '<attributes/>');

function explainDifference(testCase: TestCase): string {
  const { name } = testCase;
  const lines = formatOutputs(simulateCase(testCase, { hasOwnStatus: true }));
  const isSame = OUTPUTS.every(output => isEqual(lines[output], readExpectedLines(name, output)));
  assert.ok(!isSame || !(name in OTHER_DIFFERENCES), `${name} no longer differs`);
  if (isSame) return SAME;
  const expected = new Set(readExpectedLines(name, 'dot'));
  if (name === COMPLETED_MIGRATION) {
    const stops = lines.dot.flatMap(line => /^"([^"]*_stop_0[^"]*)"\[/.exec(line)?.[1] ?? []);
    assert.deepEqual(stops, ['testfs_stop_0lustre01-left']);
    return 'a migration is completed before the next move';
  }
  assert.deepEqual(
    [...expected.difference(new Set(lines.dot))],
    [],
    `${name} keeps all actions and orderings`,
  );
  const added = lines.dot.filter(line => !expected.has(line));
  if (added.length === 0) return OTHER_DIFFERENCES[name] ?? assert.fail(`${name} differs without a reason`);
  assert.deepEqual(lines.scores, readExpectedLines(name, 'scores'), name);
  assert.deepEqual(listAttributes(lines.graph), listAttributes(readExpectedLines(name, 'graph')), name);
  const [, reason] = ADDED_ORDERINGS.find(([pattern]) => added.every(line => pattern.test(line))) ?? [];
  return reason ?? assert.fail(`${name} has orderings without a reason: ${added.join(' ')}`);
}

test("in a running cluster, each difference from Pacemaker's result has a reason", {
  skip: skipWithoutCases,
}, context => {
  for (const [reason, cases] of Map.groupBy(readCases(), explainDifference))
    context.diagnostic(`${cases.length}: ${reason}`);
});
