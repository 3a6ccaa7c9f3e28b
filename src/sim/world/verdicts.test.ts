import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { ALLOWANCES } from '../sweep/allowances.ts';
import {
  ASSUMPTIONS,
  addVerdicts,
  CAUSES,
  EXCUSES,
  formatVerdicts,
  IMPRECISIONS,
  OPEN_FAULTS,
  Verdicts,
} from './verdicts.ts';

const manual = ['checkers.md', 'safety-rules.md']
  .map(page => readFileSync(new URL(`../../../docs/internals/${page}`, import.meta.url), 'utf8'))
  .join('\n');

/** The first two columns of the table in a section. */
function readTable(heading: string) {
  const section = manual.split(/\n#+ /).find(text => text.startsWith(`${heading}\n`)) ?? '';
  return Object.fromEntries([...section.matchAll(/^\| `(\S+)` \| (\S+) \| \S/gm)].map(row => row.slice(1)));
}

test('each cause and each allowance has a comment', () => {
  const source = ['verdicts.ts', '../sweep/allowances.ts']
    .map(path => readFileSync(new URL(path, import.meta.url), 'utf8'))
    .join('\n');
  const names = Object.keys({ ...CAUSES, ...ALLOWANCES });
  assert.deepEqual(
    names.filter(name => !new RegExp(`\\*/\\n  '?${name}'?: `).test(source)),
    [],
  );
});

test('the manual lists exactly the excuses of the checkers', () => {
  assert.deepEqual(readTable('Assumptions'), ASSUMPTIONS);
  assert.deepEqual(readTable('Imprecise checkers'), IMPRECISIONS);
  assert.deepEqual(readTable('Open faults'), OPEN_FAULTS);
});

test('the simulator uses each cause and each excuse', () => {
  const folder = new URL('..', import.meta.url);
  const source = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter(path => path.endsWith('.ts') && !/(\.test|verdicts|allowances|bugs)\.ts$/.test(path))
    .map(path => readFileSync(new URL(path, folder), 'utf8'))
    .join('\n');
  const unused = Object.entries({ ...CAUSES, ...ALLOWANCES, ...EXCUSES }).filter(
    ([name, checker]) => !source.includes(checker === 'settings' ? `excuse \`${name}\`` : `'${name}'`),
  );
  assert.deepEqual(unused, []);
});

test('the table has the judged share and the excuses of each checker', () => {
  const verdicts = new Verdicts(() => {});
  for (let i = 0; i < 3; i += 1) verdicts.judge('durability');
  verdicts.revoke('lost-disks');
  verdicts.justify('frozen', 'n1 is fenced');
  const total = {};
  addVerdicts(total, verdicts.counts);
  addVerdicts(total, verdicts.counts);
  assert.deepEqual(formatVerdicts(total), [
    'checker                events   judged  excused',
    'durability                  6   66.6 %  lost-disks 2',
    'unjustified-fencing         2  100.0 %',
  ]);
});
