import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseEventFile } from '../messages/event-file.ts';
import { parseEventLines } from './event.ts';
import { listWeaknessPeriods } from './weaknesses.ts';

/** Reads a stored fact from a file, and from a message. */
function read(fact) {
  const line = JSON.stringify({ id: 'e', order: 1, time: 1000, author: 'a', ...fact });
  const events = parseEventLines(line);
  assert.deepEqual(parseEventFile(line).events, events);
  return events[0];
}

for (const [weakness, text, subjects] of [
  ['replica db b', 'db on b is not ready to take over', ['db', 'b']],
  ['vote b', 'b has no vote from the quorum device', ['b']],
  ['procedure crm node drain b', '"crm node drain b" is unfinished', []],
])
  test(`"${text}" of 0.4.0 ends by its id, and not by its sentence`, () => {
    const begin = read({ kind: 'weakness', text, subjects });
    const other = read({ ...begin, weakness: 'vote c', isOver: true });
    const end = read({ ...begin, weakness, text: 'another sentence', isOver: true });
    assert.deepEqual(listWeaknessPeriods([begin, other, end]), [{ begin, end }]);
  });

test('a failed check of 0.9.0 gets the nodes of its sentences, and a later one keeps its own', () => {
  const text = 'web is not serving on n1: status 500; web is not serving on n2: its check fails';
  const fact = { kind: 'weakness', weakness: 'serving web', text, subjects: ['web'] };
  assert.deepEqual(read(fact).nodes, ['n1', 'n2']);
  assert.deepEqual(read({ ...fact, nodes: ['n3'] }).nodes, ['n3']);
});

test('a decision of 0.7.0 gets the flag for a second copy by its first reason', () => {
  const decisions = [['web is active on several nodes: n1, n2'], ['its parameters have changed'], []].map(
    reasons => ({ action: 'restart', subjects: ['web'], reasons }),
  );
  const event = read({ kind: 'decision', transition: 1, cibVersion: '0.1.2', decisions });
  assert.deepEqual(event.decisions, [{ ...decisions[0], isSecondCopy: true }, ...decisions.slice(1)]);
});

test('a damaged event of these kinds is omitted', () => {
  assert.equal(read({ kind: 'weakness', text: 'b has no vote' }), undefined);
  assert.equal(read({ kind: 'decision', transition: 1, cibVersion: '0.1.2', decisions: [null] }), undefined);
});
