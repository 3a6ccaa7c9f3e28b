/** Each fault at each step of each command of the set-up. Without `FULL_SWEEP=1`, an awkward state gets a share of them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { SCENARIOS, STATES, sweep } from './setup-scenarios.ts';
import { isInShare } from './share.ts';

const SPACING = 13;

for (const { line } of SCENARIOS) {
  test(`crm ${line} keeps the rules after each fault`, async context => {
    // The marks are renewed and expire by the clock, which must not depend on the load of the host.
    context.mock.timers.enable({ apis: ['setInterval', 'Date'], now: Date.now() });
    const violations: string[] = [];
    let trials = 0;
    for (const state of Object.keys(STATES)) {
      const swept = await sweep(
        line,
        state,
        name => state === 'healthy' || isInShare(line + state + name, SPACING),
      );
      if (state === 'healthy') assert.equal(swept.result.status, 0, swept.result.errors);
      violations.push(...swept.violations.map(text => `${state}: ${text}`));
      trials += swept.trials;
      // The runner needs the event loop for its output and its signals.
      await setImmediate();
    }
    context.diagnostic(`${trials} trials`);
    const examples = new Map(violations.toReversed().map(text => [/: (.*?) \(/s.exec(text)[1], text]));
    assert.ok(
      violations.length === 0,
      `${violations.length} violations, such as:\n${[...examples.values()].join('\n')}`,
    );
  });
}
