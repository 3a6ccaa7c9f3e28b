import assert from 'node:assert/strict';
import { test } from 'node:test';
import { holds } from '../replication/position.ts';
import {
  addReceived,
  findStateOfBackup,
  formatGtids,
  hasTransaction,
  parseGtids,
  toPosition,
  toState,
} from './gtid.ts';

const place = state => toPosition(7, parseGtids(state));

test('each server_id of the domain is a timeline, in the order of the transactions', () => {
  assert.deepEqual(place('0-1-900,7-20-15,7-30-10'), {
    system: '7',
    ancestors: [{ id: 30, begin: 1 }],
    timeline: { id: 20, begin: 11 },
    lsn: 16,
  });
});

test('a position gives its state back', () => {
  assert.equal(formatGtids(toState(place('7-20-15,7-30-10'))), '7-30-10,7-20-15');
});

test('a successor holds the transactions of its former primary only up to its promotion', () => {
  const successor = place('7-30-10,7-20-15');
  assert.equal(holds(successor, place('7-30-10')), true);
  assert.equal(holds(successor, place('7-30-11')), false);
});

test('no copy holds a server whose binary log was reset', () => {
  assert.equal(holds(place('7-30-10'), place('')), false);
});

test('a stray write does not count as the transaction with its number', () => {
  const [next] = parseGtids('7-30-11');
  assert.equal(hasTransaction(parseGtids('7-30-10,7-99-11'), next), false);
  assert.equal(hasTransaction(parseGtids('7-30-12'), next), true);
});

test('the relay log extends a position only on its present timeline', () => {
  assert.equal(addReceived(place('7-30-10'), parseGtids('7-30-14')).lsn, 15);
  assert.equal(addReceived(place('7-30-10'), parseGtids('7-20-14')).lsn, 11);
});

test('a backup has the earlier timelines of its source, and ends with its own GTID', () => {
  const state = findStateOfBackup(parseGtids('7-20-99,7-40-5,7-30-10'), parseGtids('3-1-66,7-20-50'));
  assert.equal(formatGtids(state), '7-40-5,7-30-10,7-20-50');
});
