/** Each fault at each step of the set-ups of the databases. Without `FULL_SWEEP=1`, a share of these runs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { sweepProcedure } from '../support/hosts/procedure-sweep.ts';
import { sweepSetUp } from './database-trial.ts';
import { MARIADB_TRIALS } from './mariadb-scenarios.ts';
import { POSTGRESQL_TRIALS } from './postgresql-scenarios.ts';
import { SERVER_TRIALS } from './server-scenarios.ts';
import { isInShare } from './share.ts';

const SPACING = 40;

/** The later runs of PostgreSQL are quick. Of the others, one scenario of each database meets each kill. */
const isAlwaysTried = (title: string, name: string): boolean =>
  title.includes('a new') || (title.endsWith('from b') && name.startsWith('kill at'));

for (const [title, createTrial] of [...SERVER_TRIALS, ...POSTGRESQL_TRIALS, ...MARIADB_TRIALS])
  test(`the set-up of ${title}`, async context => {
    // The runner needs the event loop for its output and its signals.
    await setImmediate();
    context.mock.timers.enable({ apis: ['setInterval'] });
    const { result, trials, violations } = await sweepProcedure(
      injector => sweepSetUp(createTrial(injector), injector),
      name => isAlwaysTried(title, name) || isInShare(title + name, SPACING),
    );
    context.diagnostic(`${trials} runs`);
    assert.deepEqual(violations, []);
    assert.equal(result?.status, 0, result?.errors);
  });
