/** Checks all states of `service.pml` with Spin. `MODEL_FAULTS=3` raises the bound, and needs minutes and gigabytes. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

const FAULTS = process.env.MODEL_FAULTS ?? '2';
const missing = ['spin', 'cc'].find(program => spawnSync(program, ['-V']).error !== undefined);
const skip = missing === undefined ? false : `${missing} is not installed`;

/** Returns the report of the search, which ends at the first violation. */
function search(removedRule?: string): string {
  const cwd = mkdtempSync(join(tmpdir(), 'model-'));
  const run = (program: string, ...words: string[]) =>
    execFileSync(program, words, { cwd, encoding: 'utf8' });
  try {
    const macros = [`-DFAULTS=${FAULTS}`, ...(removedRule === undefined ? [] : [`-DWITHOUT_${removedRule}`])];
    run('spin', ...macros, '-a', join(import.meta.dirname, 'service.pml'));
    run(
      'cc',
      removedRule === undefined ? '-O1' : '-O0',
      '-w',
      '-DSAFETY',
      '-DNOREDUCE',
      '-o',
      'pan',
      'pan.c',
    );
    return run('./pan', '-m2000000', '-w24');
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

test('with all rules, a service never runs twice and is always recovered', { skip }, context => {
  const report = search();
  assert.match(report, /errors: 0/);
  assert.doesNotMatch(report, /too small|not completed/);
  context.diagnostic(/\d\S* states, stored/.exec(report)?.[0] ?? '');
});

const TWICE_ACTIVE = /assertion violated .*service\[2\]==\d+\)\)==1/;
const VIOLATIONS = {
  WRITE_AHEAD: TWICE_ACTIVE,
  STOP_AFTER_INTERRUPTION: TWICE_ACTIVE,
  END_OF_SHUTDOWN_REQUEST: TWICE_ACTIVE,
  VOID_ORDERS: TWICE_ACTIVE,
  INCARNATIONS: TWICE_ACTIVE,
  JOIN_LIMIT: /assertion violated .*isBroken/,
  SAVED_STATUS: /assertion violated .*hasLeftInOrder/,
};

for (const [rule, violation] of Object.entries(VIOLATIONS)) {
  test(`the model fails without the rule ${rule}`, { skip }, () => assert.match(search(rule), violation));
}
