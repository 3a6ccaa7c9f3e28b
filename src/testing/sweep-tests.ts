/** The tests of the simulator's sweep. They take minutes, so several files share them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Layout } from '../sim/sweep/cluster.ts';
import { OPERATION_NAMES, OPERATIONS } from '../sim/sweep/operations.ts';
import { type Finding, sweepSingleFaults } from '../sim/sweep/sweep.ts';

export const listViolations = (findings: readonly Finding[]): readonly string[] =>
  findings.flatMap(({ options, violation, missed }) =>
    violation === undefined && missed.length === 0
      ? []
      : `${options}: ${violation ?? 'a fault was not injected'}`,
  );

export function testSingleFaults(isSelected: (layout: Layout) => boolean): void {
  for (const name of OPERATION_NAMES.filter(name => isSelected(OPERATIONS[name]))) {
    test(`${name}: no single fault causes a violation`, () => {
      const findings = [...sweepSingleFaults(name)];
      assert.ok(findings.length > 1, 'the operation has steps');
      assert.deepEqual(listViolations(findings), []);
    });
  }
}
