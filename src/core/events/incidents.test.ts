import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listRecordedIncidents } from './incidents.ts';
import { isResolved } from './trouble.ts';

const lose = (author, node) => ({
  kind: 'lost',
  author,
  node,
  hasQuorum: true,
  observers: [author],
  services: [],
});
const DECISION = { kind: 'decision', decisions: [] };
const FENCING = { kind: 'fencing', node: 'n2', action: 'reboot', services: [] };
const SETTLED = { kind: 'settled', hasQuorum: true };
const RETURN = [{ kind: 'joined', node: 'n2' }, SETTLED];
const CRASH = [{ kind: 'result', resource: 'web', operation: 'monitor', outcome: 'failed' }, DECISION];
const SPLIT = [lose('n1', 'n2'), DECISION, lose('n2', 'n1'), FENCING, SETTLED];

for (const [title, facts, expected] of [
  ['a split of two nodes is resolved by the return of the loser', [...SPLIT, ...RETURN], ['resolved']],
  ['a fault before that return is a new incident', [...SPLIT, ...CRASH, SETTLED], ['open', 'resolved']],
  [
    'the clock of the loser can sort its view after its fencing',
    [lose('n1', 'n2'), DECISION, FENCING, lose('n2', 'n1'), ...RETURN],
    ['resolved'],
  ],
  [
    'the removal of a lost node resolves its incident',
    [...SPLIT, { ...SETTLED, closed: ['n2'] }],
    ['resolved'],
  ],
  [
    'unfinished work ends with that of a later incident',
    [...CRASH, ...[...CRASH, SETTLED].map(fact => ({ ...fact, time: 3_600_000 }))],
    ['resolved', 'resolved'],
  ],
])
  test(title, () => {
    const events = facts.map((fact, i) => ({ id: `e${i}`, order: i, time: 1000 * i, author: 'n1', ...fact }));
    assert.deepEqual(
      listRecordedIncidents(events).map(incident => (isResolved(incident, events) ? 'resolved' : 'open')),
      expected,
    );
  });
