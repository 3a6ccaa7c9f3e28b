/** Declares replays as tests. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCEPTED } from '../accepted.ts';
import { checkAdvice } from '../advice/advice-check.ts';
import type { Observation } from '../cluster.ts';
import { compareRuns, type Difference, formatDifferences } from '../compare.ts';
import { loadTopics, type Scenario } from '../scenario.ts';
import { findReplayObstacle, listUnobserved, replayScenario } from './replay.ts';
import type { SimulatedCluster } from './simulated-cluster.ts';

const topics = [...(await loadTopics()).values()];
const accepted = [...ACCEPTED, ...topics.flatMap(topic => topic.accepted ?? [])];

export const WRITTEN_SCENARIOS = topics.flatMap(topic => topic.scenarios);

const compare = (scenario: Scenario, observations: readonly Observation[]): readonly Difference[] =>
  compareRuns(scenario, observations, [...accepted, ...listUnobserved(scenario)]);

export async function findDifferences(
  scenario: Scenario,
  alterProgram: SimulatedCluster['alterProgram'],
): Promise<readonly Difference[]> {
  const { observations } = await replayScenario(scenario, cluster =>
    Object.assign(cluster, { alterProgram }),
  );
  return compare(scenario, observations);
}

export function testReplays(scenarios: readonly Scenario[]): void {
  for (const scenario of scenarios) {
    test(`${scenario.name} runs as on ${scenario.reference ? 'the release before' : 'Pacemaker'}`, {
      skip: findReplayObstacle(scenario) ?? false,
    }, async context => {
      const { observations } = await replayScenario(scenario);
      const differences = compare(scenario, observations);
      assert.ok(differences.length === 0, formatDifferences(scenario, differences));
      if (scenario.reference !== undefined) return;
      const { faults, summary } = await checkAdvice(scenario, observations);
      context.diagnostic(summary);
      assert.ok(faults.length === 0, faults.join('\n'));
    });
  }
}
