import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareTexts, mergeTexts } from './statements.ts';

const base =
  'node 1: a\n# The first\nprimitive a Dummy \\\n\tparams x=1 \\\n\top start \\\n\top stop \\\n\tmeta y=1\nprimitive b Dummy\n';

test('a difference has whole statements with their comments', () => {
  const differences = compareTexts({
    base,
    text: `\n${base.replace('x=1', 'x=2').replace('primitive b Dummy\n', 'group g a')}`,
  });
  assert.deepEqual(
    differences.map(({ id, before, after }) => [id, before.slice(0, 5), after.slice(0, 5)]),
    [
      ['a', '# The', '# The'],
      ['b', 'primi', ''],
      ['g', '', 'group'],
    ],
  );
});

test('changes of other objects and of distant lines are merged', () => {
  const present = `${base.replace('y=1', 'y=2')}primitive c Dummy\n`;
  const edit = (text: string) => text.replace('x=1', 'x=2').replace('primitive b Dummy\n', '');
  assert.deepEqual(mergeTexts({ base, text: edit(base) }, present), { text: edit(present), conflicts: [] });
});

test('two changes of a line, and a change of a deleted object, are conflicts', () => {
  const draft = { base, text: base.replace('x=1', 'x=2').replace('b Dummy', 'b Stateful') };
  const { conflicts } = mergeTexts(draft, base.replace('x=1', 'x=3').replace('primitive b Dummy\n', ''));
  assert.deepEqual(
    conflicts.map(({ id }) => id),
    ['a', 'b'],
  );
});
