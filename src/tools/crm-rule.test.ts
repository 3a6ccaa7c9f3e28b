import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runToolOnCib } from '../../test/support/data/run-tool-on-cib.ts';
import { tool } from './crm-rule.ts';

const run = (expressions: string, ...args: readonly string[]) =>
  runToolOnCib(
    tool,
    `<cib><configuration><constraints><rsc_location id="l" rsc="r"><rule id="rule">${expressions}</rule></rsc_location></constraints></configuration></cib>`,
    '-c',
    '-d',
    '2024-06-01 12:00:00Z',
    ...args,
  );

const spec = (attributes: string) =>
  `<date_expression id="e" operation="date_spec"><date_spec id="s" ${attributes}/></date_expression>`;

const RULES: readonly (readonly [expressions: string, exit: string, output: string])[] = [
  ['<date_expression operation="gt" start="2024-01-01"/>', 'ok', 'Rule rule is still in effect'],
  ['<date_expression operation="lt" end="2024-01-01"/>', 'expired', 'Rule rule is expired'],
  [
    '<date_expression operation="gt" start="2025-01-01"/>',
    'not-yet-in-effect',
    'Rule rule has not yet taken effect',
  ],
  [spec('years="2024"'), 'ok', 'Rule rule satisfies conditions'],
  [spec('hours="12"'), 'unimplemented', 'Rule must either not use date_spec, or use date_spec with years='],
  [
    '<expression attribute="a" operation="defined"/>',
    'unimplemented',
    'Rule does not have a date expression',
  ],
  [spec('years="2024"').repeat(2), 'unimplemented', 'Rule has more than one date expression'],
  ['<date_expression operation="gt" start="soon"/>', 'config', 'Error parsing rule'],
];

for (const [expressions, exit, output] of RULES) {
  test(`${expressions}: ${exit}`, async () => {
    const result = await run(expressions, '-r', 'rule');
    const isError = !output.startsWith('Rule rule');
    assert.equal(result.exit, exit);
    assert.equal(
      result.out + result.err,
      isError ? `Could not determine whether rule rule is in effect: ${output}\n` : `${output}\n`,
    );
  });
}

test('the exit code is that of the last rule that is not in effect', async () => {
  const { exit } = await run(spec('years="2023"'), '-r', 'missing', '-r', 'rule');
  assert.equal(exit, 'expired');
});
