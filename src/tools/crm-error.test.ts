import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runTool } from '../../test/support/data/run-tool-on-cib.ts';
import { tool } from './crm-error.ts';

const DESCRIPTIONS: readonly (readonly [args: string, output: string])[] = [
  ['13', 'Permission denied'],
  ['-n 201 -- -13', 'pcmk_err_generic - Error\nEACCES - Permission denied'],
  ['-V 5', '    5: Input/output error'],
  ['300', 'Unknown error 300'],
  ['-r -n -- -1005', 'pcmk_rc_node_unknown - Node not found'],
  ['-r -n -- -5', 'Unknown - Error'],
  ['-X -n 78', 'CRM_EX_CONFIG - Invalid configuration'],
  ['-r -X 137', 'Interrupted by signal'],
  ['-X 17', 'Unknown exit status'],
];

for (const [args, output] of DESCRIPTIONS) {
  test(`crm_error ${args}`, async () => {
    assert.deepEqual(await runTool(tool, args.split(' ')), { exit: 'ok', out: `${output}\n`, err: '' });
  });
}

test('without a code, all named codes are listed', async () => {
  const { out } = await runTool(tool, ['-X', '-n']);
  assert.match(out, /^ {4}0: CRM_EX_OK {19}OK\n/);
  assert.doesNotMatch(out, /UNKNOWN/);
});

test('a text that is not a number is refused', async () => {
  assert.deepEqual(await runTool(tool, ['EIO']), {
    exit: 'usage',
    out: '',
    err: 'crm_error: Invalid code: EIO\n',
  });
});
