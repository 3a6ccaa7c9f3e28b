import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineCommand, parseCommandLine } from './command-line.ts';
import { formatHelp } from './help.ts';

const command = defineCommand({
  name: 'probe',
  summary: 'probe - a command for this test',
  groups: { extra: { title: 'Extra Options', helpTopic: 'extra help' } },
  options: {
    once: { short: '1', takes: 'nothing', help: 'Once' },
    inactive: { short: 'r', takes: 'nothing', help: 'All' },
    interval: { short: 'i', takes: 'value', valueName: 'TIME', help: 'How often', group: 'extra' },
    verbose: { short: 'V', takes: 'count', help: 'More' },
    watch: { short: 'w', takes: 'optional-value', help: 'Watch', group: 'extra' },
    option: { short: 'o', takes: 'values', help: 'Several', group: 'extra' },
    wait: { short: 'W', takes: 'integer', help: 'Seconds', group: 'extra' },
    node: { short: 'N', takes: 'value', help: 'Node', aliases: ['U', 'uname'], group: 'extra' },
  },
});

const parse = (line: string) => parseCommandLine(command, line.split(' '));

test('combined short options end at the first one with a value', () => {
  const { values, operands } = parse('-1ri5 operand');
  assert.equal(values.once, true);
  assert.equal(values.inactive, true);
  assert.equal(values.interval, '5');
  assert.deepEqual(operands, ['operand']);
});

const VALUES: readonly (readonly [string, Readonly<Record<string, unknown>>])[] = [
  ['--interval=5', { interval: '5' }],
  ['--interval 5', { interval: '5' }],
  ['-i -5', { interval: '-5' }],
  ['--interval=', { interval: '' }],
  ['--once=no', { once: true }],
  ['-VVV', { verbose: 3 }],
  ['-w', { watch: true }],
  ['-w now', { watch: 'now' }],
  ['-wnow', { watch: 'now' }],
  ['--watch -1', { watch: true, once: true }],
  ['-o a=1 --option b=2', { option: ['a=1', 'b=2'] }],
  ['-W 12', { wait: 12 }],
  ['-U left --uname right', { node: 'right' }],
];

for (const [line, expected] of VALUES) {
  test(`option values of: ${line}`, () => {
    const { values } = parse(line);
    assert.deepEqual({ ...values, ...expected }, values);
  });
}

const USAGE_ERRORS: readonly (readonly [string, string])[] = [
  ['--nope', 'Unknown option --nope'],
  ['--inter=5', 'Unknown option --inter=5'],
  ['-1x', 'Unknown option -x'],
  ['-i', 'Missing argument for -i'],
  ['--interval', 'Missing argument for --interval'],
  ['-W soon', 'Cannot parse integer value “soon” for -W'],
  ['--help-nothing', 'Unknown option --help-nothing'],
];

for (const [line, message] of USAGE_ERRORS) {
  test(`usage error: ${line}`, () => assert.throws(() => parse(line), { name: 'UsageError', message }));
}

test('options are recorded in their order, and `--` ends the options', () => {
  const { givenOptions, operands } = parse('-r -1 -- -i');
  assert.deepEqual(givenOptions, ['inactive', 'once']);
  assert.deepEqual(operands, ['-i']);
});

test('help lists the option groups, and the options of a requested group', () => {
  assert.equal(parse('--help-extra').help, 'extra');
  assert.match(formatHelp(command, 'main'), /^ {2}--help-extra {12}Show extra help$/m);
  assert.doesNotMatch(formatHelp(command, 'main'), /--interval/);
  assert.match(formatHelp(command, 'all'), /^ {2}-i, --interval=TIME {5}How often$/m);
  assert.doesNotMatch(formatHelp(command, 'extra'), /--once/);
});
