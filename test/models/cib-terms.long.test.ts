import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';

/** `bounds`: the scenario, and the numbers of memberships and of changes. */
function explore(bounds: string, bug?: string) {
  const hook = bug === undefined ? [] : ['--import', join(import.meta.dirname, 'remove-rule.ts')];
  const words = [...hook, join(import.meta.dirname, 'cib-terms.ts'), ...bounds.split(' ')];
  const { stdout, stderr } = spawnSync(process.execPath, words, {
    env: { ...process.env, REMOVED_RULE: bug },
    encoding: 'utf8',
  });
  return stdout + stderr;
}

/** Each search, and the deliberate bugs, each without one rule, for which it finds a lost change. */
const SEARCHES: Readonly<Record<string, readonly string[]>> = {
  'three-nodes 1 1': ['one-disk-confirms'],
  'pairs-of-three 2 1': ['term-final-at-once'],
  'pairs-of-three 1 2': ['term-ignored'],
  'two-nodes 2 1': ['term-before-fencing', 'unheard-host-is-off'],
  'two-nodes 1 2': ['survivor-without-term'],
  'tickets 1 1': ['status-without-term', 'status-before-final-term', 'saved-rank-lost'],
  'foreign-node 1 1': ['identity-ignored'],
  'restored-disk 1 1': ['confirmation-ignored'],
};

for (const [bounds, bugs] of Object.entries(SEARCHES)) {
  test(`no confirmed change is lost: ${bounds}`, context => {
    const output = explore(bounds);
    assert.match(output, /^no violation in \d+ states, [1-9]\d* of them with a confirmed change/);
    context.diagnostic(output.trim());
  });
  for (const bug of bugs) {
    test(`a confirmed change is lost with the bug ${bug}: ${bounds}`, () =>
      assert.match(explore(bounds, bug), /^violation: .* select a CIB without a confirmed change/m));
  }
}
