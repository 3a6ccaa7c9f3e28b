import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeCause, selectCause } from './systemd-cause.ts';

const toLine = (text: string, timeMs = 10_000) => ({
  text,
  timeMs,
  isFromSystemd: text.startsWith('a.service'),
});
const END = toLine("a.service: Failed with result 'exit-code'.");

for (const [title, texts, position] of [
  ['an error of the system before other errors', ['cannot start', 'dd: No space left on device'], 1],
  ['the first error of a program', ['[ALERT] line 3: unknown keyword', '[ALERT] Fatal errors found'], 0],
  ['the message below a stack trace', ['Traceback:', '  raise KeyError(name)', "KeyError: 'PORT'"], 2],
  ['a step of systemd', ['a.service: Failed to locate executable /bin/a: No such file or directory'], 0],
  ['no warning', ['WARNING: cache: Permission denied'], undefined],
  ['no ordinary output', ['order 17 of alice is paid'], undefined],
] as const)
  test(`the cause is ${title}`, () =>
    assert.equal(selectCause([...texts.map(text => toLine(text)), END], 0), texts[position]));

test('an error that the service has survived is no cause', () =>
  assert.equal(selectCause([toLine('mail: Connection refused', 1000), END], 0), undefined));

test('the last line of a program that ends at once is its cause', () => {
  const journal = [toLine('starting'), toLine('no database'), END];
  assert.equal(selectCause(journal, 9000), 'no database');
});

const createUnit = (failure: string, status: number) => ({
  readState: async () => ({}),
  readFailure: async () => failure,
  readNumber: async () => status,
});

test('without a line of the journal, an exit status of systemd is the cause', async () => {
  assert.match(await describeCause(createUnit('exit-code', 203), [END], 0), /cannot execute the program/);
  assert.equal(await describeCause(createUnit('exit-code', 1), [END], 0), undefined);
});

test('the last error of a killed program is no cause', async () =>
  assert.equal(
    await describeCause(createUnit('signal', 9), [toLine('mail: Connection refused'), END], 0),
    undefined,
  ));
