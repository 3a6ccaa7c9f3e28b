import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseArguments } from './arguments.ts';

const parse = (line: string) => parseArguments(line.split(' '));

test('the first word that is no option begins the command, which keeps its own options', () => {
  const { options, shadow, command } = parse('-wn -c trial cluster init -F --name shop');
  assert.deepEqual(command, ['cluster', 'init', '-F', '--name', 'shop']);
  assert.equal(shadow, 'trial');
  assert.deepEqual([options.wait, options.answerNo, options.force], [true, true, false]);
  assert.deepEqual(parse('-F -- -x status').command, ['-x', 'status']);
});

test('a value follows its option, or is attached to it', () => {
  for (const line of ['-f -', '-f-', '--file -', '--file=-']) assert.equal(parse(line).file, '-', line);
});

test('the later one of a flag and its setting counts', () => {
  assert.equal(parse('-F -o force=no status').options.force, false);
  assert.equal(parse('-o force=no -F status').options.force, true);
});

test('an unknown option, a missing value and a value for a flag are refused', () => {
  assert.match(JSON.stringify(parse('--forse status')), /Unknown option '--forse'/);
  assert.match(JSON.stringify(parse('--file')), /--file <value>' argument missing/);
  assert.match(JSON.stringify(parse('--force=no status')), /does not take an argument/);
});
