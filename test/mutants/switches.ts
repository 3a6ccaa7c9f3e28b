/** Imported by the changed source: turns on one mutant at a time, and records which mutants a test reaches. */

export const switches = {
  /** The number of the mutant that is on, or -1. */
  active: -1,
  /** Exists during a run that records. */
  reached: undefined as Set<number> | undefined,
  passed: 0,
  /** Ends an endless loop. Unlike a time limit, it does not depend on the load of the machine. */
  maxPassed: Infinity,
};

export function isOn(number: number): boolean {
  switches.passed += 1;
  if (switches.passed > switches.maxPassed) throw new Error('the test does not end');
  switches.reached?.add(number);
  return number === switches.active;
}

export const negateIf = (isNegated: boolean, value: unknown): unknown => (isNegated ? !value : value);
