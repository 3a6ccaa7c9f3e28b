import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatWindow, getScrollDistance, splitKeys } from './window.ts';

const STATUS =
  'Resources:\n  * a: Started n1\n  * b: Stopped\n\nFailed Resource Actions:\n  * b start on n1\n';
const WINDOW = { rows: 4, columns: 60, top: 0, hasColors: false };

test('a small window names the failures that are out of view', () => {
  assert.deepEqual(formatWindow(STATUS, WINDOW).lines, [
    'Resources:',
    '  * a: Started n1',
    '1 problem out of view: b start on n1',
    '?: keys  q: quit  arrows: scroll (1-2 of 6)',
  ]);
});

test('scrolling ends at the last line', () => {
  const { lines, top } = formatWindow(STATUS, { ...WINDOW, top: Infinity });
  assert.deepEqual([top, lines[1], lines[2]], [4, '  * b start on n1', '']);
});

test('a long line continues in the next row, with the color of its state', () => {
  const { lines } = formatWindow('  * a: FAILED n1', { ...WINDOW, columns: 10, hasColors: true });
  assert.deepEqual(lines.slice(0, 2), ['\x1b[31m  * a: FAI\x1b[0m', '\x1b[31mLED n1\x1b[0m']);
});

test('the arrow up scrolls, and the letter A does not', () => {
  const [arrowUp, letter, pageDown] = splitKeys('\x1b[AA\x1b[6~').map(key => getScrollDistance(key, 10));
  assert.deepEqual({ arrowUp, letter, pageDown }, { arrowUp: -1, letter: undefined, pageDown: 8 });
});
