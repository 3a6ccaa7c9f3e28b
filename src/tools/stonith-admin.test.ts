import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runTool } from '../../test/support/data/run-tool-on-cib.ts';
import { child, element } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { parseXml } from '../core/xml/parse.ts';
import { tool } from './stonith-admin.ts';

const run = (line: string) => runTool(tool, line.split(' '), { PATH: process.env.PATH ?? '' });

test('in XML, the metadata can be read both as lines and as the text of the element', async () => {
  const { out } = await run('--metadata --agent fence_watchdog --output-as=xml');
  assert.match(out, /<metadata><!\[CDATA\[<resource-agent name="fence_watchdog"/);
  const parsed = parseXml(out);
  assert.ok(parsed.ok);
  assert.equal(child(parsed.root, 'metadata')?.text, (await run('--metadata --agent fence_watchdog')).out);
});

test('a text that a CDATA section cannot hold is escaped', () => {
  assert.equal(formatXml({ ...element('a', {}, [], ']]><b/>'), isCdata: true }), '<a>]]&gt;&lt;b/&gt;</a>');
});

test('a validation names its device', async () => {
  const { exit, out } = await run('--validate --agent fence_watchdog --device watchdog');
  assert.deepEqual([exit, out], ['ok', 'Validation of fence_watchdog on watchdog succeeded\n']);
});

test('an invalid timeout or index, or a missing device, is a usage error', async () => {
  for (const line of [
    '--query d --timeout soon',
    '--power-status n',
    '--register-level n --device d',
    '--deregister-level n --index 10',
  ])
    assert.equal((await run(line)).exit, 'usage', line);
});
