/** Selects the trials of the sweep: each fault at each step, or drawn pairs of faults. */
import { Random } from '../../core/base/random.ts';
import { type Fault, listFaults } from './faults.ts';
import { HEALING_OPERATIONS } from './healing-operations.ts';
import { OPERATIONS, type Operation } from './operations.ts';
import { type Injection, runTrial, type TrialResult } from './trial.ts';

export interface Finding extends TrialResult {
  /** The options of `npm run sim` that repeat the trial. */
  readonly options: string;
}

export interface NamedOperation extends Operation {
  readonly name: string;
}

export const listOperations = ({ selfHeal } = { selfHeal: false }): readonly NamedOperation[] =>
  Object.entries({ ...OPERATIONS, ...(selfHeal && HEALING_OPERATIONS) }).map(([name, operation]) => ({
    ...operation,
    name,
    selfHeal,
  }));

function attempt(operation: NamedOperation, injections: readonly Injection[]): Finding {
  const faults = injections.map(injection => injection.join('=')).join(',');
  return {
    ...runTrial(operation, injections),
    options: `--sweep ${operation.name}${operation.selfHeal ? ' --self-heal' : ''} --inject=${faults}`,
  };
}

/** The probes of a node begin together, so the first one stands for all. */
function listDistinctSteps(steps: readonly string[]): readonly number[] {
  const kinds = steps.map(step => step.replace(/^\w+ probe \S+/, 'probe'));
  return [...kinds.keys()].filter(i => !kinds[i]?.startsWith('probe') || kinds.indexOf(kinds[i] ?? '') === i);
}

/** n1 is only the DC in most operations. Pairs have its other faults, too. */
const isSingleFault = (fault: Fault): boolean => !fault.endsWith(':n1') || /^(reload|power)/.test(fault);

export function* sweepSingleFaults(operation: NamedOperation): Generator<Finding> {
  const undisturbed = attempt(operation, []);
  yield undisturbed;
  for (const step of listDistinctSteps(undisturbed.steps)) {
    for (const fault of listFaults(operation).filter(isSingleFault))
      if (!fault.startsWith('agent') || undisturbed.steps[step]?.startsWith('begin'))
        yield attempt(operation, [[step, fault]]);
  }
}

/** The second fault follows within so many steps, while the cluster recovers from the first. */
const MAX_DISTANCE = 12;
const PAIRS_PER_FIRST_FAULT = 5;

export function* drawPairs(
  operations: readonly NamedOperation[],
  { seed, count }: { readonly seed: number; readonly count: number },
): Generator<Finding> {
  const random = new Random(seed);
  const candidates = operations.map(operation => ({
    operation,
    steps: listDistinctSteps(attempt(operation, []).steps),
  }));
  for (let left = count; left > 0; left -= PAIRS_PER_FIRST_FAULT) {
    const { operation, steps } = random.pick(candidates);
    const faults = listFaults(operation);
    const first = [random.pick(steps), random.pick(faults)] as const;
    const later = listDistinctSteps(attempt(operation, [first]).steps).filter(step => step >= first[0]);
    for (let i = 0; i < Math.min(left, PAIRS_PER_FIRST_FAULT); i += 1)
      yield attempt(operation, [first, [random.pick(later.slice(0, MAX_DISTANCE)), random.pick(faults)]]);
  }
}
