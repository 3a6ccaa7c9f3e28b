import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseEnvironmentFile } from './environment-file.ts';

for (const [text, expected] of [
  ['\t A = b c \t\r\nB=', { A: 'b c', B: '' }],
  ['#A=1\n ;B=2\nexport C=3\n4D=4\nnonsense\nE=5', { E: '5' }],
  ['A=1\nA=2', { A: '2' }],
  ['A=key==\nB=x # y', { A: 'key==', B: 'x # y' }],
  [`A="x y" 'z' w "v"`, { A: 'x yzw "v"' }],
  [`A=bob's\nB=2`, { A: "bob's", B: '2' }],
  ['A="1\nB=2"\nC=\'3\n\\n\'', { A: '1\nB=2', C: '3\n\\n' }],
  [String.raw`A="\"\$\\\n"`, { A: String.raw`"$\\n` }],
  ['A=1\\\n2\\ \nB="3\\\n4"', { A: '12 ', B: '34' }],
  ['A="open\nB=2', { A: 'open\nB=2' }],
] as const)
  test(`a file of variables with ${JSON.stringify(text)}`, () =>
    assert.deepEqual(parseEnvironmentFile(text), expected));
