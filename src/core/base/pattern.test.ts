import assert from 'node:assert/strict';
import { test } from 'node:test';
import { measureProcessorTime } from '../../../test/support/hosts/processor-time.ts';
import { parsePattern } from './pattern.ts';

/** The results of `regcomp` and `regexec` of the GNU C library with REG_EXTENDED. */
const CASES: readonly (readonly [pattern: string, text: string, match: readonly string[] | undefined])[] = [
  ['(a+)b', 'xaab', ['aab', 'aa']],
  ['^web-(.*)$', 'web-1', ['web-1', '1']],
  ['(a|ab)(c|bcd)?', 'abcd', ['abcd', 'a', 'bcd']],
  ['a.b', 'a\nb', ['a\nb']],
  ['^(a+?)$', '', ['', '']],
  ['a**', 'aa', ['aa']],
  ['a{,2}', 'aaa', ['aa']],
  ['x{2}{3}', 'xxxxxx', ['xxxxxx']],
  ['a)', 'a)', ['a)']],
  ['[]a]+', '-]a', [']a']],
  ['[a\\d]+', 'x\\d', ['\\d']],
  ['[[:digit:]_-]+', 'a1_-', ['1_-']],
  ['[[.a.][=b=]]+', 'cab', ['ab']],
  ['\\d', '1d', ['d']],
  ['\\<b', 'ab b', ['b']],
  ['a\\>', 'ab', undefined],
  ['\\w+\\.', 'ä a_1.', ['a_1.']],
];

test('patterns match as POSIX extended regular expressions', () => {
  for (const [pattern, text, match] of CASES)
    assert.deepEqual(parsePattern(pattern)?.match(text), match, pattern);
});

test('invalid and excessive patterns are rejected', () => {
  const excessive = ['(a{30}){30}{30}', `${'a'.repeat(2000)}`, '((((a{9}){9}){9}){9}){9}'];
  const invalid = ['*a', '(', '(*a)', '(?:a)', 'a{1', 'a{x}', '[a', '[b-a]', '[[:foo:]]', '\\', '(a)\\1'];
  for (const pattern of [...invalid, ...excessive]) assert.equal(parsePattern(pattern), undefined, pattern);
});

test('a pattern that backtracks in other engines takes linear time', () => {
  const duration = measureProcessorTime(() => {
    for (const pattern of ['^(([a-z-]+)+)+!$', '(a*)*b', '(a|aa|aaa)*b$', '(x+x+)+y']) {
      for (let i = 0; i < 100; i += 1) assert.equal(parsePattern(pattern)?.test('a'.repeat(200)), false);
    }
  });
  assert.ok(duration < 5000, `${duration} ms`);
});
