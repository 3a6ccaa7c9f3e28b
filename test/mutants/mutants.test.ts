import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { listMutants } from './mutants.ts';
import { judgeMutant, measureTestFile } from './test-runs.ts';

const SOURCE = `// Offsets count characters, not bytes: ½ … ✔
export function add(list: number[], item: number): void {
  if (item < 0) return;
  list.push(item);
}
export const sign = (item: number): number => (item < 0 ? -1 : 1);
`;

const TEST = `import assert from 'node:assert/strict';
import { test } from 'node:test';
import { add } from './list.ts';
test('adds', () => { const list = []; add(list, 1); assert.deepEqual(list, [1]); });
`;

test('a mutant is noticed, survives, or is not reached by the tests', async context => {
  const folder = mkdtempSync(join(tmpdir(), 'mutants-'));
  context.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'list.ts'), SOURCE);
  writeFileSync(join(folder, 'list.test.ts'), TEST);
  const tests = [await measureTestFile(join(folder, 'list.test.ts'))];
  const verdicts = [];
  for (const mutant of listMutants(join(folder, 'list.ts')))
    verdicts.push(`${mutant.id.split(':').at(-1)} ${mutant.original}: ${await judgeMutant(mutant, tests)}`);
  assert.deepEqual(verdicts, [
    'return list.push(item);: noticed',
    'negate item < 0: noticed',
    'drop if (item < 0) return;: survived',
    'drop list.push(item);: noticed',
    'negate item < 0: not reached',
  ]);
});

test('an assertion has no mutants', () =>
  assert.deepEqual(listMutants('a.ts', 'assert(a && b, "both");'), []));
