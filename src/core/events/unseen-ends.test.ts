import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isProvenEnd, listSuspectedEnds } from './unseen-ends.ts';

const RESULT = { kind: 'result', resource: 'web', node: 'a', outcome: 'ok' };
const START = { ...RESULT, operation: 'start', isAvailable: true };
const JOIN = { kind: 'joined', node: 'a', how: 'start' };
const TROUBLED = { kind: 'settled', hasQuorum: true, troubled: ['web'] };
const DOWN = { ...TROUBLED, down: ['web'] };

for (const [subject, expected, ...rest] of [
  ['is down after a join', true, JOIN, DOWN],
  ['is only unstable', false, JOIN, TROUBLED],
  ['a probe has found', false, JOIN, { ...START, operation: 'probe', outcome: 'active' }, DOWN],
  ['was demoted', false, { ...RESULT, operation: 'demote' }, JOIN, DOWN],
  ['had crashed', false, { ...RESULT, operation: 'monitor', outcome: 'failed', awaySince: 1 }, JOIN, DOWN],
  ['was shut down', false, { kind: 'attribute', node: 'a', name: 'shutdown', value: '17' }, JOIN, DOWN],
])
  test(`a service that ${subject} has ${expected ? 'an' : 'no'} unseen end`, () => {
    const events = [START, ...rest];
    assert.equal(
      listSuspectedEnds(events).some(end => isProvenEnd(end, events, [])),
      expected,
    );
  });
