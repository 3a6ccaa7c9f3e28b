import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { attribute, walk } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';

const readValues = (file: string, name: string) =>
  [...walk(parseXml(readFileSync(file, 'utf8')).root)]
    .filter(element => attribute(element, 'name') === name)
    .map(element => attribute(element, 'value'));

test('quotes around an argument or its value are removed, and other quotes are stored', async context => {
  const { crm, file, takeErrors } = createBench(context);
  for (const [argument, value] of [
    ['note="a"', 'a'],
    ["note='b'", 'b'],
    ['"note=c"', 'c'],
    ['note="d\\"e"', 'd"e'],
    ['note="f g"', '"f g"'],
    ['note={"h":"i"}', '{"h":"i"}'],
    ['note="j', '"j'],
    ['note=k\\.l', 'k\\.l'],
  ]) {
    assert.ok(await crm('configure', 'rsc_defaults', '$id="defaults"', argument), takeErrors());
    assert.deepEqual(readValues(file, 'note'), [value], argument);
  }
  assert.match(readFileSync(file, 'utf8'), /<meta_attributes id="defaults">/);
});

test('parameters and values of other commands lose their quotes, too', async context => {
  const { crm, file, takeErrors } = createBench(context);
  assert.ok(await crm('configure', 'property', 'stonith-enabled="false"'), takeErrors());
  assert.ok(
    await crm('configure', 'primitive', 'web', 'ocf:pacemaker:Dummy', 'params', 'fake="a"'),
    takeErrors(),
  );
  assert.ok(await crm('resource', 'meta', 'web', 'set', 'priority', '"5"'), takeErrors());
  const values = ['stonith-enabled', 'fake', 'priority'].flatMap(name => readValues(file, name));
  assert.deepEqual(values, ['false', 'a', '5']);
});
