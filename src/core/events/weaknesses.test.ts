import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listWeaknessPeriods } from './weaknesses.ts';

for (const [weakness, text, subjects] of [
  ['replica db b', 'db on b is not ready to take over', ['db', 'b']],
  ['vote b', 'b has no vote from the quorum device', ['b']],
  ['procedure crm node drain b', '"crm node drain b" is unfinished', []],
])
  test(`"${text}" of 0.4.0 ends by its id, and not by its sentence`, () => {
    const begin = { kind: 'weakness', text, subjects };
    const other = { ...begin, weakness: 'vote c', isOver: true };
    const end = { ...begin, weakness, text: 'another sentence', isOver: true };
    assert.deepEqual(listWeaknessPeriods([begin, other, end]), [{ begin, end }]);
  });
