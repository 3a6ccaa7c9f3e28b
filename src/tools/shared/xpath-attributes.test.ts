import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runToolOnCib } from '../../../test/support/data/run-tool-on-cib.ts';
import { tool } from '../cibadmin.ts';

const primitive = (id: string) => `<primitive id="${id}" class="lsb" type="x" description="about ${id}"/>`;
const CIB = `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes/>
<resources>${['a', 'b', 'c'].map(primitive).join('')}</resources><constraints/></configuration><status/></cib>`;

/** The exit code, and the remaining resources and descriptions. */
async function change(...args: readonly string[]): Promise<string> {
  const { exit, cib } = await runToolOnCib(tool, CIB, ...args);
  return [exit, ...[...cib.matchAll(/(?:id|description)="([^"]*)"/g)].map(([, value]) => value)].join(', ');
}

const UNCHANGED = 'a, about a, b, about b, c, about c';

test('a deletion by the XPath of an attribute deletes only that attribute', async () => {
  assert.equal(
    await change('-D', '-A', '//primitive[@id="b"]/@description'),
    'ok, a, about a, b, c, about c',
  );
  assert.equal(await change('-D', '-A', '//attribute::description'), 'ok, a, b, about b, c, about c');
  assert.equal(await change('-d', '-f', '-A', '//@description'), 'ok, a, b, c');
  assert.equal(await change('-d', '-f', '-A', '//primitive[@id="a"] | //@description'), 'ok, b, c');
  assert.equal(await change('-D', '-A', '//@missing'), `ok, ${UNCHANGED}`);
});

test('an attribute in a condition, or on the way to an element, selects the element', async () => {
  assert.equal(await change('-D', '-A', '//primitive[@description="about a"]'), 'ok, b, about b, c, about c');
  assert.equal(await change('-D', '-A', '//@description/..'), 'ok, b, about b, c, about c');
});

test('the schema protects a required attribute', async () => {
  assert.equal(await change('-D', '-A', '//primitive/@id'), `config, ${UNCHANGED}`);
});

test('an attribute cannot be replaced, modified or extended by an element', async () => {
  for (const command of ['--replace', '--modify', '--create'])
    assert.equal(
      await change(command, '-A', '//@description', '-X', primitive('new')),
      `usage, ${UNCHANGED}`,
    );
});
