/** A test with real servers that passes without a rule does not check that rule. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { REMOVED_RULES } from './removed-rules.ts';
import { needsMariaDb } from './site.ts';

for (const [rule, { test: title, failure }] of Object.entries(REMOVED_RULES))
  test(`a test of MariaDB fails without rule ${rule}`, { skip: needsMariaDb }, () => {
    const words = [
      ...['--import', join(import.meta.dirname, 'remove-rule.ts')],
      `--test-name-pattern=${title}`,
      join(import.meta.dirname, 'rules.long.test.ts'),
    ];
    const env = { PATH: process.env.PATH, TMPDIR: process.env.TMPDIR, REMOVED_RULE: rule };
    const { status, stdout, stderr } = spawnSync(process.execPath, words, {
      env,
      encoding: 'utf8',
      timeout: 300_000,
    });

    assert.equal(status, 1, stdout + stderr);
    assert.match(stdout + stderr, failure);
  });
