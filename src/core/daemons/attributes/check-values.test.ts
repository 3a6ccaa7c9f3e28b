import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCib, LoneAttributes, update } from '../../../../test/support/machines/lone-attributes.ts';
import { element } from '../../xml/element.ts';

/** The node a sends a value. `table` has the values of a and b. Returns the operations of the messages. */
function listOperations({ inCib, table, value }) {
  const bench = new LoneAttributes().join('a b', 'a');
  for (const [i, node] of ['a', 'b'].entries()) bench.receive({ ...update('serves', node), value: table[i] });
  const pairs = inCib === undefined ? [] : [element('nvpair', { id: 'p', name: 'serves', value: inCib })];
  bench.feed({ kind: 'cib-changed', after: createCib(...pairs) });
  bench.take('multicast');

  bench.feed({ kind: 'check-value', node: 'a', name: 'serves', value, dampeningMs: 1250 });
  return bench.take('multicast').map(({ message }) => message.body.operation);
}

test('a value that changes the CIB sets its dampening first', () => {
  assert.deepEqual(listOperations({ inCib: '1', table: '11', value: '0' }), ['update-delay', 'update']);
  assert.deepEqual(listOperations({ inCib: '0', table: '01', value: '1' }), ['update-delay', 'update']);
  assert.deepEqual(listOperations({ inCib: '1', table: '11', value: undefined }), ['update-delay', 'delete']);
});

test('a node that takes its 0 back does not have it written beside the 1 of another node', () => {
  assert.deepEqual(listOperations({ inCib: '1', table: '01', value: '1' }), ['update']);
});

test('the first node that returns after a 0 of all nodes sets the longer dampening', () => {
  assert.deepEqual(listOperations({ inCib: '1', table: '00', value: '1' }), ['update-delay', 'update']);
});

test('the 0 of a node that joins does not end the dampening of the others', () => {
  assert.deepEqual(listOperations({ inCib: undefined, table: '00', value: '0' }), ['update']);
});
