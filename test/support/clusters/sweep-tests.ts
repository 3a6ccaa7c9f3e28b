/** The tests of the simulator's sweep. They take minutes, so several files share them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Layout } from '../../../src/sim/sweep/cluster.ts';
import { type Finding, listOperations, sweepSingleFaults } from '../../../src/sim/sweep/sweep.ts';

export const listViolations = (findings: readonly Finding[]): readonly string[] =>
  findings.flatMap(({ options, violation, missed }) =>
    violation === undefined && missed.length === 0
      ? []
      : `${options}: ${violation ?? 'a fault was not injected'}`,
  );

export function testSingleFaults(isSelected: (layout: Layout) => boolean): void {
  for (const operation of listOperations().filter(isSelected)) {
    test(`${operation.name}: no single fault causes a violation`, () => {
      const findings = [...sweepSingleFaults(operation)];
      assert.ok(findings.length > 1, 'the operation has steps');
      assert.deepEqual(listViolations(findings), []);
    });
  }
}
