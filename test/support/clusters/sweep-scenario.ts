/** For tests of accidents that need a certain configuration or several faults. */
import assert from 'node:assert/strict';
import type { Operation } from '../../../src/sim/sweep/operations.ts';
import { type Injection, runTrial } from '../../../src/sim/sweep/trial.ts';

/** Returns the steps. `expected` must occur among them in this order. */
export function play(
  operation: Operation,
  injections: readonly Injection[],
  expected: readonly string[],
): readonly string[] {
  const { steps, missed, violation } = runTrial(operation, injections);
  const story = steps.join(', ');
  assert.equal(violation, undefined, `${violation}: ${story}`);
  assert.equal(missed[0]?.[0], undefined, `no step "${missed[0]?.[0]}": ${story}`);
  let position = -1;
  for (const step of expected) {
    position = steps.indexOf(step, position + 1);
    assert.notEqual(position, -1, `"${step}" is missing or early: ${story}`);
  }
  return steps;
}

export const configure = (operation: Operation, text: string): Operation => ({
  ...operation,
  configuration: `${operation.configuration}${text}\n`,
});
