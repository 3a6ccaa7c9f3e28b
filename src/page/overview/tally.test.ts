import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listEntries } from '../../planning/history/history-entries.ts';
import { formatTally } from './tally.ts';

const tally = (...events: readonly object[]): string =>
  formatTally(listEntries(events.map((event, order) => ({ author: 'n1', time: order, order, ...event }))));

const FENCING = { kind: 'fencing', node: 'n3', action: 'reboot', client: 'dc', origin: 'n1', services: [] };
const FAILED_FENCING = { ...FENCING, failure: 'no answer' };

test('failed attempts are no fencings', () =>
  assert.equal(tally(...Array(15).fill(FAILED_FENCING), FENCING), '1 fencing, 15 failed attempts to fence'));

test('an unfencing is no fencing, whatever its result', () =>
  assert.equal(tally({ ...FENCING, action: 'on' }, { ...FAILED_FENCING, action: 'on' }), ''));

test('a failure counts once, and not again for its retries or for a weakness', () => {
  const failure = { kind: 'result', resource: 'web', node: 'n1', operation: 'monitor', outcome: 'failed' };
  const healing = { kind: 'healing', resource: 'web', state: 'down' };
  const weakness = { kind: 'weakness', text: 'n2 is not ready for web', subjects: ['web'] };
  assert.equal(
    tally({ ...failure, exitStatus: 7, executionStatus: 0 }, healing, weakness),
    '1 failed operation',
  );
});

test('a node counts once, although two nodes report its loss', () => {
  const loss = { kind: 'lost', node: 'n3', hasQuorum: true, observers: ['n1'], services: [] };
  assert.equal(tally(loss, { ...loss, author: 'n2' }), '1 lost node');
});
