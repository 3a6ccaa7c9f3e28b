import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyCib } from '../../cib/empty.ts';
import { Draft } from '../draft.ts';
import { formatGraph } from './format-graph.ts';

test('members and constraints are arrows', () => {
  const draft = new Draft(emptyCib({ schema: 'pacemaker-3.9' }));
  const primitives = ['a', 'b', 'c'].map(id => `primitive ${id} lsb:x\n`).join('');
  draft.load(`${primitives}group g a\nlocation l g 5: n1\norder o Optional: g ( b c )`, 'create');
  assert.deepEqual(formatGraph(draft.cib).match(/".*->.*/g), [
    '"g" -> "a" [style=dotted]',
    '"g" -> "n1" [label="location 5"]',
    '"g" -> {"b" "c"} [label="order Optional"]',
  ]);
});
