import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseXml } from '../xml/parse.ts';
import { compareCalls, findActiveSpan, sortByCall } from './call-order.ts';
import { readOperationRecords } from './operation-record.ts';

const readRecords = (...entries: readonly string[]) => {
  const parsed = parseXml(
    `<lrm_resource id="r">${entries.map(entry => `<lrm_rsc_op ${entry}/>`).join('')}</lrm_resource>`,
  );
  assert.ok(parsed.ok);
  return readOperationRecords(parsed.root);
};
const ids = (...entries: readonly string[]) => sortByCall(readRecords(...entries)).map(({ id }) => id);

const MAGIC = (transition: number, engine = 'u') => `transition-magic="0:0;1:${transition}:0:${engine}"`;

test('records of one node are sorted by call number', () => {
  assert.deepEqual(ids('id="b" call-id="9"', 'id="a" call-id="3"', 'id="c" call-id="12"'), ['a', 'b', 'c']);
});

test('two records of the same call are sorted by time', () => {
  const late = 'id="late" call-id="3" last-rc-change="20"';
  assert.deepEqual(ids(late, 'id="early" call-id="3" last-rc-change="10"'), ['early', 'late']);
});

test('a pending operation is newer than the results of earlier transitions', () => {
  const pending = `id="p" call-id="-1" ${MAGIC(8)}`;
  assert.deepEqual(ids(pending, `id="f" call-id="4" ${MAGIC(7)}`), ['f', 'p']);
});

test('records of two nodes are compared by time, not by call number', () => {
  const [left, right] = readRecords(
    'id="x" on_node="a" call-id="50" last-rc-change="10"',
    'id="y" on_node="b" call-id="2" last-rc-change="20"',
  );
  assert.ok(left !== undefined && right !== undefined);
  assert.ok(compareCalls(left, right) < 0);
});

test('the active span begins at a start, or at a successful monitor', () => {
  const start = 'operation="start" op-status="0" rc-code="0"';
  const stop = 'operation="stop" op-status="0" rc-code="0"';
  const monitor = 'operation="monitor" rc-code="0"';
  assert.deepEqual(findActiveSpan(readRecords(start, monitor)), { start: 0, stop: -1 });
  assert.deepEqual(findActiveSpan(readRecords(start, stop)), { start: 0, stop: 1 });
  assert.deepEqual(findActiveSpan(readRecords(stop, monitor)), { start: 1, stop: 0 });
});
