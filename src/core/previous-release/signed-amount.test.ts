import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeAttributeMessage, encodeAttributeMessage } from '../messages/attributes-codec.ts';
import { parseXml } from '../xml/parse.ts';

test('a decrement is sent and read as its sum, as by 0.8.0', () => {
  const { root: written } = parseXml('<attrd task="update" attr_name="x" attr_host="a" attr_value="3"/>');
  const update = { kind: 'update', operation: 'update', names: { name: 'x' }, node: 'a', value: '3' };
  assert.deepEqual(encodeAttributeMessage({ ...update, amount: -2 }).attributes, written.attributes);
  assert.deepEqual(decodeAttributeMessage(written), update);
});
