import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { createBench } from '../../../testing/shell-fixture.ts';
import { failWith } from '../../base/failure.ts';
import { fillTemplate, TEMPLATES } from './templates.ts';

test('every script creates a valid configuration, with and without its optional parameters', async context => {
  const { crm, createShell, file, takeErrors } = createBench(context);
  const texts = Object.entries(TEMPLATES).flatMap(([name, template]) =>
    [true, false].map(isComplete => {
      const values = Object.entries(template.parameters)
        .filter(([, { isOptional }]) => isComplete || isOptional === undefined)
        .map(([key]) => [key, { resource: `virtual-ip-${isComplete}`, count: '3' }[key] ?? 'x y']);
      const filled = fillTemplate(name, template, {
        id: `${name}-${isComplete}`,
        ...Object.fromEntries(values),
      });
      assert.ok(filled.ok, name);
      return filled.text;
    }),
  );
  const shell = createShell(`property stonith-enabled=false\n${texts.join('')}`);
  shell.session.isSingleCommand = true;
  assert.ok(await shell.executeWords(['configure', 'load', 'update', '-']), takeErrors());
  assert.ok(await crm('script', 'run', 'virtual-ip', 'ip=1.2.3.4'), takeErrors());
  const cib = readFileSync(file, 'utf8');
  assert.match(cib, /id="drbd-true-clone"/);
  assert.match(cib, /name="ip" value="1.2.3.4"/);
  assert.doesNotMatch(cib, /[{}]/);
});

test('missing and unknown parameters are named', () => {
  const template = TEMPLATES['virtual-ip'];
  assert.ok(template);
  assert.deepEqual(
    fillTemplate('virtual-ip', template, {}),
    failWith('virtual-ip needs values for: ip (IP address)'),
  );
  const unknown = fillTemplate('virtual-ip', template, { ip: '1.2.3.4', foo: '1' });
  assert.ok(!unknown.ok && unknown.message.includes('foo'));
});
