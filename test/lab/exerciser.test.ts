/** Random faults on three hosts; `npm run exercise` causes more of them, on more hosts. */
import { test } from 'node:test';
import { Random } from '../../src/core/base/random.ts';
import { Exerciser, FAULT_NAMES } from './exerciser/exerciser.ts';
import { findObstacle } from './hosts.ts';

test('services survive each fault', { skip: findObstacle() ?? false, timeout: 1_800_000 }, async context => {
  const exerciser = await Exerciser.start(3);
  const random = new Random(1);
  try {
    for (const name of random.shuffle(FAULT_NAMES)) {
      context.diagnostic(await exerciser.step([name], random.fork()));
    }
  } catch (error) {
    context.diagnostic(exerciser.hosts.saveLogs());
    throw error;
  } finally {
    await exerciser.stop();
  }
});
