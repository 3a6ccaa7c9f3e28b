import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createTestFolder } from '../../test/support/hosts/test-folder.ts';
import { formatReport, REPORT_PATH } from '../release/report.ts';
import { listRecentChanges } from './recent-changes.ts';

const COMMIT = 'git add . && git -c user.name=test -c user.email=test@example.org commit -qm change';

test('the changes begin where the gate has last passed, or after a given base', context => {
  const project = process.cwd();
  process.chdir(createTestFolder(context));
  const run = script => execFileSync('sh', ['-ec', script], { encoding: 'utf8' }).trim();
  try {
    const commit = run(`git init -q; echo old >old; ${COMMIT}; git rev-parse HEAD`);
    run(`git mv old renamed; ${COMMIT}`);
    assert.deepEqual(listRecentChanges(), [['old', 'renamed'], ['old']], 'without a report');

    mkdirSync('.ci');
    const verdict = { job: { name: 'tests', isGate: true }, state: 'passed', result: { commit, seconds: 1 } };
    writeFileSync(
      REPORT_PATH,
      formatReport([verdict], () => '1.0.0'),
    );
    run(`${COMMIT}; echo uncommitted >renamed`);
    assert.deepEqual(listRecentChanges(), [['renamed'], [REPORT_PATH], ['old', 'renamed']]);
    assert.deepEqual(listRecentChanges('HEAD~1'), [['renamed'], [REPORT_PATH]]);

    const failed = { ...verdict, state: 'failed', result: { ...verdict.result, failure: 'exit 1' } };
    writeFileSync(
      REPORT_PATH,
      formatReport([failed], () => '1.0.0'),
    );
    assert.deepEqual(listRecentChanges().at(-1), ['old'], 'after a failure');
  } finally {
    process.chdir(project);
  }
});
