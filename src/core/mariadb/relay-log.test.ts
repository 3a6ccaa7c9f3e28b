import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatGtids, parseGtids } from './gtid.ts';
import { scanEvent } from './relay-log.ts';

const transaction = gtid => [
  ['Gtid', `BEGIN GTID ${gtid}`],
  ['Write_rows_v1', ''],
  ['Xid', 'COMMIT /* xid=3 */'],
];

/** The offset of an event is its index. */
function scan(state, events) {
  const { backlog } = events.reduce(
    (result, [type, info], offset) =>
      scanEvent(result, { file: 'relay.1', offset, type, info }, parseGtids(state)),
    {},
  );
  return backlog && { offset: backlog.offset, received: formatGtids(backlog.received) };
}

test('the backlog begins after the applied transactions', () => {
  const events = ['7-30-1', '7-30-2', '7-30-3'].flatMap(transaction);
  assert.deepEqual(scan('7-30-1', events), { offset: 3, received: '7-30-3' });
  assert.equal(scan('7-30-3', events), undefined);
});

test('a transaction without its end is no part of the backlog', () => {
  const incomplete = [
    ['Gtid', 'BEGIN GTID 7-30-2'],
    ['Query', 'SAVEPOINT `a`'],
  ];
  assert.deepEqual(scan('', [...transaction('7-30-1'), ...incomplete]), { offset: 0, received: '7-30-1' });
  assert.equal(scan('7-30-1', incomplete), undefined);
});

for (const [kind, events] of Object.entries({
  'a statement': [
    ['Gtid', 'GTID 7-30-2'],
    ['Query', 'use `shop`; CREATE TABLE notes (id INT)'],
  ],
  'a change of another engine': [
    ['Gtid', 'BEGIN GTID 7-30-2'],
    ['Write_rows_v1', ''],
    ['Query', 'COMMIT'],
  ],
  'a prepared XA transaction': [
    ['Gtid', "XA START X'31',X'',1 GTID 7-30-2"],
    ['Query', "XA END X'31',X'',1"],
    ['XA_prepare', ''],
  ],
}))
  test(`${kind} is complete without an Xid`, () => {
    assert.deepEqual(scan('7-30-1', events), { offset: 0, received: '7-30-2' });
  });

test('a stray write does not hide the transaction with its number', () => {
  assert.deepEqual(scan('7-30-1,7-99-2', transaction('7-30-2')), { offset: 0, received: '7-30-2' });
});
