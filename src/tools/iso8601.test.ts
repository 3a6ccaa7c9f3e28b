import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runTool } from '../../test/support/data/run-tool-on-cib.ts';
import { tool } from './iso8601.ts';

const DATES: readonly (readonly [args: string, output: string])[] = [
  ['-d|2024-06-01 12:00 +02:00', 'Date: 2024-06-01 10:00:00Z'],
  ['-d|2024-06-01 12:00 +02:00|-L', 'Date: 2024-06-01 12:00:00 +02:00'],
  ['-d|2024-06-01|-O', 'Date: 2024-153 00:00:00Z'],
  ['-d|2024-12-30|-W|-O', 'Date: 2025-W01-1 00:00:00Z'],
  ['-d|1970-01-01|-s', 'Date: 62135596800'],
  ['-d|1970-01-02|-S', 'Date: 86400'],
  ['-p|2024-01-31/P1M', 'Period: 2024-01-31 00:00:00Z to 2024-02-29 00:00:00Z'],
  [
    '-d|2009-03-31 01:00:00 +01:00|-D|P-1M',
    'Date: 2009-03-31 00:00:00Z\nDuration: -1 months \nDuration ends at: 2009-02-28 01:00:00 +01:00',
  ],
];

for (const [args, output] of DATES) {
  test(`iso8601 ${args.replaceAll('|', ' ')}`, async () => {
    assert.deepEqual(await runTool(tool, args.split('|')), { exit: 'ok', out: `${output}\n`, err: '' });
  });
}

const DURATIONS = [
  ['P1Y2M3DT4H5M6S', '   1 year  2 months  3 days 14706 seconds (4 hours 5 minutes 6 seconds)'],
  ['P-1W', '-7 days '],
  ['PT-90M', '-5400 seconds (1 hour 30 minutes)'],
  ['PT1S', '1 second'],
  ['P0D', '0 seconds'],
] as const;

for (const [duration, description] of DURATIONS) {
  test(`the duration ${duration} is described as '${description}'`, async () => {
    const { out } = await runTool(tool, ['-D', duration]);
    assert.equal(out, `Duration: ${description}\n`);
  });
}

test('the exit code shows whether the result is the expected one', async () => {
  const run = async (...args: readonly string[]) => (await runTool(tool, args)).exit;
  assert.equal(await run('-d', '2024-01-01', '-E', '2024-01-01 00:00:00Z'), 'ok');
  assert.equal(await run('-d', '2024-01-01', '-E', '2024-01-01'), 'error');
  assert.equal(await run('-d', '2024-01-01', '-D', 'P1M', '-E', '2024-02-01 00:00:00Z'), 'ok');
});

test('an invalid date is named in the error', async () => {
  assert.deepEqual(await runTool(tool, ['-d', 'tomorrow']), {
    exit: 'invalid-parameter',
    out: '',
    err: 'iso8601: Invalid date/time specified: tomorrow\n',
  });
});

test('the date can be "now"', async () => {
  const { exit, out } = await runTool(tool, ['-d', 'now']);
  assert.equal(exit, 'ok');
  assert.match(out, /^Current date\/time: \d{4}-/);
});
