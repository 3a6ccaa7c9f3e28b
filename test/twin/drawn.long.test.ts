import { test } from 'node:test';
import { drawScenarios } from './draw.ts';
import { testReplays } from './replay/test-replays.ts';

const RECORDED_SEEDS = 104;

/** A comparison needs a state of rest. With these seeds, Pacemaker has none. */
const RESTLESS_SEEDS: Readonly<Record<string, string>> = {
  'drawn-45': 'a negative stickiness moves the services back and forth',
  'drawn-63': 'each run of the scheduler starts the running members of a cloned group again',
  'drawn-73': 'it migrates a promoted instance again and again',
};

testReplays(drawScenarios(1, RECORDED_SEEDS).filter(({ name }) => !(name in RESTLESS_SEEDS)));
for (const [name, cause] of Object.entries(RESTLESS_SEEDS))
  test(`${name} runs as on Pacemaker`, { skip: `Pacemaker does not come to rest: ${cause}` });
