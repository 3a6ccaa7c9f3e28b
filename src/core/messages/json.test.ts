import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../xml/element.ts';
import { formatXml } from '../xml/format.ts';
import { decodeMessage, encodeMessage } from './json.ts';

test('a message is one line, with its elements as text', () => {
  const message = { kind: 'cib', input: element('a', { b: 'x\ny' }, [element('c')]), list: [element('d')] };
  const line = encodeMessage(message);
  assert.ok(!line.includes('\n'));
  const decoded = decodeMessage(line);
  assert.ok(decoded.ok);
  const { input, list } = decoded.value as typeof message;
  assert.equal(formatXml(input), '<a b="x&#10;y"><c/></a>');
  assert.equal(list[0]?.name, 'd');
});

test('invalid JSON and invalid XML are reported as problems, without an exception', () => {
  assert.ok(!decodeMessage('{').ok);
  assert.ok(!decodeMessage('{"input":{"<>":"<a>"}}').ok);
  const nested = decodeMessage('['.repeat(100_000) + ']'.repeat(100_000));
  assert.ok(!nested.ok && nested.message === 'values are nested more than 20 levels deep');
  assert.ok(!decodeMessage('{"input":{"name":"a b","attributes":[],"children":[]}}').ok);
});
