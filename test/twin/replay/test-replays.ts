/** Declares replays as tests. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCEPTED } from '../accepted.ts';
import { compareRuns, type Difference, formatDifferences } from '../compare.ts';
import { loadTopics, type Scenario } from '../scenario.ts';
import { findReplayObstacle, listUnobserved, replayScenario } from './replay.ts';
import type { SimulatedCluster } from './simulated-cluster.ts';

const topics = [...(await loadTopics()).values()];
const accepted = [...ACCEPTED, ...topics.flatMap(topic => topic.accepted ?? [])];

export const WRITTEN_SCENARIOS = topics.flatMap(topic => topic.scenarios);

export async function findDifferences(
  scenario: Scenario,
  alterProgram: SimulatedCluster['alterProgram'] = program => program,
): Promise<readonly Difference[]> {
  const { observations } = await replayScenario(scenario, cluster =>
    Object.assign(cluster, { alterProgram }),
  );
  return compareRuns(scenario, observations, [...accepted, ...listUnobserved(scenario)]);
}

export function testReplays(scenarios: readonly Scenario[]): void {
  for (const scenario of scenarios) {
    test(`${scenario.name} runs as on Pacemaker`, {
      skip: findReplayObstacle(scenario) ?? false,
    }, async () => {
      const differences = await findDifferences(scenario);
      assert.ok(differences.length === 0, formatDifferences(scenario, differences));
    });
  }
}
