import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../../base/time.ts';
import type { Position } from '../../../messages/cib.ts';
import { nodeName } from '../../../model/names.ts';
import { rankPeers } from './winner.ts';

const position = (fingerprint: string, changes: Partial<Position> = {}): Position => ({
  version: { adminEpoch: 0, epoch: 5, numUpdates: 2 },
  lineage: { term: 1, writes: 3 },
  fingerprint,
  isConfigured: true,
  sentAt: instant(0),
  ...changes,
});

/** Each one wins over all that follow it. */
const ranking: readonly (readonly [reason: string, changes: Partial<Position>])[] = [
  ['an administrator raised admin_epoch', { version: { adminEpoch: 1, epoch: 0, numUpdates: 0 } }],
  [
    'the later term',
    { lineage: { term: 2, writes: 0 }, version: { adminEpoch: 0, epoch: 0, numUpdates: 0 } },
  ],
  ['more writes with quorum', { lineage: { term: 1, writes: 4 } }],
  ['the higher version', { version: { adminEpoch: 0, epoch: 9, numUpdates: 0 } }],
  ['the same term and writes', {}],
  [
    'a minority with a higher version',
    { lineage: { term: 1, writes: 2 }, version: { adminEpoch: 0, epoch: 99, numUpdates: 0 } },
  ],
  ['the cluster has never been configured', { isConfigured: false, lineage: { term: 9, writes: 9 } }],
];

test('the winner is selected by the criteria in their order', () => {
  for (const [index, [reason, changes]] of ranking.entries()) {
    for (const [lowerReason, lowerChanges] of ranking.slice(index + 1)) {
      const positions = new Map([
        [nodeName('a'), position('ff', lowerChanges)],
        [nodeName('b'), position('00', changes)],
        [nodeName('c'), position('ff', lowerChanges)],
      ]);
      assert.equal(rankPeers(positions)[0], 'b', `${reason}, not ${lowerReason}`);
    }
  }
});

test('of two CIBs with the same version, the more frequent one wins', () => {
  const positions = new Map([
    [nodeName('a'), position('ff')],
    [nodeName('b'), position('00')],
    [nodeName('c'), position('00')],
  ]);
  assert.equal(rankPeers(positions)[0], 'b');
});

const selectOf = (first: Partial<Position>, second: Partial<Position>) =>
  rankPeers(
    new Map([
      [nodeName('a'), position('ff', first)],
      [nodeName('b'), position('00', second)],
    ]),
  )[0];

const mark = { term: 1, writes: 3 };
const confirmed = { lineage: { ...mark, changed: mark, confirmed: mark } };
const withoutChange = { lineage: { term: 2, writes: 9, changed: { term: 1, writes: 2 } } };

test('a higher term loses if it lacks a confirmed change, but not if that change is unconfirmed', () => {
  assert.equal(selectOf(withoutChange, confirmed), 'b');
  assert.equal(selectOf(withoutChange, { lineage: { ...mark, changed: mark } }), 'a');
});

test('a term that an earlier release has stored counts as changed', () => {
  assert.equal(selectOf({ lineage: { term: 2, writes: 0 } }, confirmed), 'a');
});

test('of two CIBs that rank alike, every node selects the one with more updates, and then the higher fingerprint', () => {
  assert.equal(selectOf({}, { version: { adminEpoch: 0, epoch: 5, numUpdates: 3 } }), 'b');
  assert.equal(selectOf({}, {}), 'a');
  assert.equal(selectOf({ fingerprint: '0' }, {}), 'b');
});

test('peers with the same CIB are ranked by name, in any order of their positions', () =>
  assert.deepEqual(rankPeers(new Map([...'bca'].map(name => [nodeName(name), position('ff')]))), [...'abc']));
