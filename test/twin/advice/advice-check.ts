/** Judges the plans and remedies for the observations of replays. `TWIN_REMEDIES=reasons` or `all` carries out more remedies. */
import type { Observation } from '../cluster.ts';
import type { Scenario } from '../scenario.ts';
import { judgePlans, readInputs } from './plans.ts';
import { carryOut, type Selection, TrialFinder } from './remedies.ts';

/** `faults` are the wrong plans and the broken promises. They do not depend on the scenarios that were checked before. */
export async function checkAdvice(scenario: Scenario, observations: readonly Observation[]) {
  const inputs = readInputs(observations);
  const verdicts = await judgePlans(scenario, observations, inputs);
  const faults = verdicts.flatMap(({ text }) => text ?? []);
  const trials = new TrialFinder((process.env.TWIN_REMEDIES ?? 'changes') as Selection).find(
    scenario,
    inputs,
  );
  for (const trial of trials) faults.push(...[(await carryOut(trial)) ?? []].flat());
  const summary = `plans: ${verdicts.map(({ kind }) => kind).join(', ')}; remedies: ${trials.length}`;
  return { faults, summary };
}
