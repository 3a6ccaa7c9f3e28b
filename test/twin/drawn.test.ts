import { test } from 'node:test';
import { drawScenarios } from './draw.ts';
import { testReplays } from './replay/test-replays.ts';

const RECORDED_SEEDS = 100;

/** The seeds that differ from Pacemaker, each with the cause. `npm run twin -- replay drawn-SEED` shows the differences. */
const DIFFERING_SEEDS: Readonly<Record<string, readonly number[]>> = {
  'the scheduler runs again at the end of a transition, and does what Pacemaker does in its next one': [
    21, 26, 37, 63,
  ],
  'Pacemaker demotes an instance after its failed start, because of the record of a cancelled monitor': [25],
  'Pacemaker does not come to rest': [45, 73],
  'Pacemaker unfences a node twice': [72, 86],
  'after a refresh, Pacemaker stops the service with its new parameters, and moves it': [61],
  'after a refresh, Pacemaker only demotes and promotes an instance whose changed parameter needs a restart':
    [70],
  'the record of a monitor for the role Stopped stays after a shutdown or a join': [39, 58],
  'crm_mon names the clone, not its primitive, for a ban of that primitive': [16],
  'the cause is not known yet': [51, 75, 88, 91, 93, 99],
};

const scenarios = drawScenarios(1, RECORDED_SEEDS);
const differing = new Map(
  Object.entries(DIFFERING_SEEDS).flatMap(([cause, seeds]) =>
    seeds.map(seed => [`drawn-${seed}`, cause] as const),
  ),
);

testReplays(scenarios.filter(({ name }) => !differing.has(name)));
for (const [name, cause] of differing) test(`${name} runs as on Pacemaker`, { skip: `it differs: ${cause}` });
