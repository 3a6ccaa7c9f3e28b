import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OPERATION_NAMES } from './operations.ts';
import { drawPairs, type Finding, sweepSingleFaults } from './sweep.ts';

const listViolations = (findings: readonly Finding[]): readonly string[] =>
  findings.flatMap(({ options, violation, missed }) =>
    violation === undefined && missed.length === 0
      ? []
      : `${options}: ${violation ?? 'a fault was not injected'}`,
  );

for (const name of OPERATION_NAMES) {
  test(`${name}: no single fault causes a violation`, () => {
    const findings = [...sweepSingleFaults(name)];
    assert.ok(findings.length > 1, 'the operation has steps');
    assert.deepEqual(listViolations(findings), []);
  });
}

test('drawn pairs of faults cause no violation', () => {
  assert.deepEqual(listViolations([...drawPairs(OPERATION_NAMES, { seed: 1, count: 100 })]), []);
});
