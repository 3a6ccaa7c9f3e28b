/**
 * Runs the tests that an earlier `npm test` has skipped, and no others: CI runs these with root and with Pacemaker's data.
 * The argument is the file that list-skipped-tests.cjs has written.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

interface SkippedTest {
  readonly file: string;
  readonly title: string;
}

const skipped = readFileSync(process.argv[2] ?? '', 'utf8')
  .split('\n')
  .filter(line => line !== '')
  .map((line): SkippedTest => JSON.parse(line));

const toPattern = ({ title }: SkippedTest): string =>
  `--test-name-pattern=^${title.replace(/[^\w\s]/g, character => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)}$`;

for (const [file, tests] of Map.groupBy(skipped, test => test.file)) {
  const { status } = spawnSync('sh', ['scripts/unit', ...tests.map(toPattern), file], { stdio: 'inherit' });
  if (status !== 0) process.exitCode = 1;
}
