import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseInteger } from './integer.ts';
import { parsePattern } from './pattern.ts';
import { compareNames, encodeUtf8, escapePattern } from './text.ts';

test('names are sorted without regard to case, and their numbers by value', () => {
  assert.deepEqual(['node10', 'Node2', 'node1', 'node'].sort(compareNames), [
    'node',
    'node1',
    'Node2',
    'node10',
  ]);
});

test('names with a common prefix are sorted by the rest, where numbers count as a whole', () => {
  const sorted = ['n1', 'n1a', 'n01', 'n2', 'n12', 'n12-3', 'n12-20', 'n123'];
  assert.deepEqual([...sorted].reverse().sort(compareNames), sorted);
  assert.equal(compareNames('Node7', 'node7'), 0);
});

test('an integer is parsed from the beginning of a text', () => {
  assert.equal(parseInteger('12'), 12);
  assert.equal(parseInteger(' 7x'), 7);
  assert.equal(parseInteger('-3'), -3);
  assert.equal(parseInteger('x'), undefined);
  assert.equal(parseInteger(''), undefined);
});

test('a text is encoded in UTF-8', () => {
  const text = 'aß€\u{1F600}';
  assert.deepEqual([...encodeUtf8(text)], [...Buffer.from(text)]);
});

test('an escaped text matches only itself, in JavaScript and in POSIX', () => {
  for (const character of '.*+?^$(){}|[]\\') {
    const source = `^a${escapePattern(character)}b$`;
    for (const pattern of [new RegExp(source), parsePattern(source)])
      assert.deepEqual(
        [`a${character}b`, 'axb', 'ab'].filter(text => pattern.test(text)),
        [`a${character}b`],
      );
  }
});
