import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listRecordedIncidents } from './incidents.ts';
import { describeIncident, formatIncident } from './story.ts';
import { describeCause, describeCost, isResolved, listTroubles } from './trouble.ts';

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
const write = (id, after, origin = {}) => [
  { kind: 'configuration', user: 'root', client: 'crm', node: 'n1', differences: [{ id, after }], ...origin },
  SETTLED,
];
const REQUEST = [{ kind: 'request', subjects: ['web'] }];
const delay = facts => facts.map(fact => ({ ...fact, time: 15_000 }));
const HOLD = write('cli-switchover-db', 'location');
const RELEASE = write('cli-switchover-db', '');

const createEvents = facts =>
  facts.map((fact, i) => ({ id: `e${i}`, order: i, time: 1000 * i, author: 'n1', ...fact }));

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
    const events = createEvents(facts);
    assert.deepEqual(
      listRecordedIncidents(events).map(incident => (isResolved(incident, events) ? 'resolved' : 'open')),
      expected,
    );
  });

for (const [title, parts, count] of [
  ['a switchover and the deletion of its constraint are one incident', [HOLD, RELEASE], 1],
  ['a request and its prompt effect are one incident', [REQUEST, CRASH], 1],
  ['a crash after a request without effect is a new incident', [REQUEST, delay(CRASH)], 2],
  ['a loss after a request without effect is a new incident', [REQUEST, delay(SPLIT)], 2],
  ['two requests without effect are two incidents', [REQUEST, delay(REQUEST)], 2],
  ['a slow fencing belongs to its request', [REQUEST, delay([{ ...SPLIT[0], isBeingFenced: true }])], 1],
  [
    'a slow write of the page belongs to its request',
    [REQUEST, delay(write('web', '', { client: 'pacemaker-web' }))],
    1,
  ],
  ['the next switchover is a new incident', [HOLD, RELEASE, HOLD, RELEASE], 2],
  ['a fault during the wait of a switchover is a new incident', [HOLD, CRASH], 2],
  ['a change by another user is no step of a switchover', [HOLD, write('web', '', { user: 'ann' })], 2],
  ['a change on another node is no step of a switchover', [HOLD, write('web', '', { node: 'n2' })], 2],
  [
    'a change by another tool is no step of a switchover',
    [HOLD, write('web', '', { client: 'cibadmin' })],
    2,
  ],
  [
    'the cleanup of a killed switchover is a new incident',
    [HOLD, write('cli-switchover-db', '', { time: 600_000 })],
    2,
  ],
  [
    'the deletion of an ordinary constraint is a new incident',
    [write('ban', 'location'), write('ban', '')],
    2,
  ],
])
  test(title, () => assert.equal(listRecordedIncidents(createEvents(parts.flat())).length, count));

test('an incident that a relapse resumes is settled by a node that has returned meanwhile', () => {
  const crash = { kind: 'result', resource: 'web', operation: 'monitor', node: 'a', outcome: 'failed' };
  const events = [
    crash,
    { kind: 'lost', node: 'b', hasQuorum: true, observers: ['a'], services: [] },
    { kind: 'settled', hasQuorum: true },
    { kind: 'ticket', ticket: 'site', state: 'granted' },
    { kind: 'joined', node: 'b' },
    { ...crash, relapseOf: 'web' },
    { kind: 'decision', decisions: [] },
    { kind: 'settled', hasQuorum: true, author: 'b' },
  ].map((fact, i) => ({ id: `${i}`, order: i, time: i * 1000, author: 'a', ...fact }));
  assert.deepEqual(
    listRecordedIncidents(events).map(({ isComplete }) => isComplete),
    [true, true],
  );
});

test('the cause of a split is the loss that the side with the quorum has seen', () => {
  const ofMinority = {
    kind: 'lost',
    part: 'host',
    node: 'a',
    hasQuorum: false,
    observers: ['b'],
    services: [],
  };
  const ofMajority = { ...ofMinority, node: 'b', hasQuorum: true, observers: ['a', 'c'] };
  assert.match(describeCause({ events: [ofMinority, ofMajority], unseenEnds: [] }), /^b was lost/);
  assert.match(describeCause({ events: [ofMinority], unseenEnds: [] }), /^a was lost: b cannot reach it/);
});

const STOP = {
  kind: 'result',
  resource: 'db',
  node: 'n1',
  operation: 'stop',
  outcome: 'ok',
  awaySince: 1000,
  durationMs: 0,
};

test('a drain that was over before a fault is no cost of it', () => {
  const standby = { kind: 'attribute', name: 'standby' };
  const start = { kind: 'result', resource: 'db', operation: 'start', outcome: 'ok', isAvailable: true };
  const readCost = (...facts) => describeCost(listRecordedIncidents(createEvents(facts))[0]);
  assert.equal(readCost(standby, STOP, start, ...CRASH), '');
  assert.match(readCost(standby, STOP, ...CRASH, start), /^db was away/);
  assert.match(readCost(standby, STOP, start), /^db was away/);
});

test('the downtime of a clone whose instances crash in turn is a lower limit', () => {
  const relapse = { ...CRASH[0], resource: 'db', relapseOf: 'db' };
  const start = {
    kind: 'result',
    resource: 'db',
    operation: 'start',
    outcome: 'ok',
    isAvailable: true,
    isAlone: true,
    node: 'n1',
  };
  const events = createEvents([relapse, STOP, start, { ...STOP, awaySince: 3000 }, start, SETTLED]);
  assert.equal(describeCost(listRecordedIncidents(events)[0]), 'db was away for 2.0 s (at least)');
});

test('in the story, a service whose stop has failed is only possibly away', () => {
  const isUncertain = outcome =>
    describeIncident(
      listRecordedIncidents(createEvents([{ ...STOP, outcome, executionStatus: 0, exitStatus: 1 }]))[0],
    ).absences[0].isUncertain;
  assert.deepEqual(['failed', 'ok'].map(isUncertain), [true, undefined]);
});

const JOIN = { kind: 'joined', node: 'n2', how: 'start' };

test('a shutdown during the work for a join is a cause, too', () => {
  const shutdown = { kind: 'attribute', node: 'n1', name: 'shutdown', value: '1' };
  const [incident] = listRecordedIncidents(createEvents([JOIN, DECISION, shutdown, SETTLED]));
  assert.deepEqual(describeIncident(incident).causes, ['n2 joined the cluster', 'n1 is shutting down']);
});

test('a restart after a join is a trouble only for a second copy', () => {
  const web = { kind: 'result', resource: 'web', node: 'n2' };
  const restartFor = (reason, isSecondCopy) =>
    listRecordedIncidents(
      createEvents([
        JOIN,
        { ...web, operation: 'probe', outcome: 'active', isAvailable: true },
        {
          kind: 'decision',
          decisions: [{ action: 'restart', subjects: ['web'], isSecondCopy, reasons: [reason] }],
        },
        { ...web, operation: 'stop', outcome: 'ok', awaySince: 3000 },
      ]),
    )[0];
  const twice = 'web is active on several nodes: n1, n2';
  assert.equal(listTroubles(restartFor(twice, true)).length, 1);
  assert.equal(describeCause(restartFor(twice, true)), twice);
  assert.deepEqual(listTroubles(restartFor('its parameters have changed')), []);
});

test('the cause of a split of two nodes is the loss of the fenced one', () => {
  const events = createEvents([lose('n2', 'n1'), lose('n1', 'n2'), DECISION, FENCING, ...RETURN]);
  assert.match(describeCause(listRecordedIncidents(events)[0]), /^n2 was lost/);
});

test('a power cut is a fault of the incident that brings the quorum, and no other fault hides it', () => {
  const start = {
    kind: 'result',
    resource: 'web',
    node: 'n1',
    operation: 'start',
    outcome: 'ok',
    isAvailable: true,
  };
  const boot = [
    start,
    SETTLED,
    { kind: 'joined', node: 'n1', how: 'start' },
    { ...SETTLED, hasQuorum: false },
  ];
  const quorum = { kind: 'quorum', hasQuorum: true, members: ['n1'], missing: ['n2'] };
  const describe = (...facts) =>
    describeCause(
      listRecordedIncidents(createEvents([...boot, quorum, ...facts, { ...SETTLED, down: ['web'] }])).at(-1),
    );
  assert.match(describe(), /^web went down without/);
  assert.match(describe(lose('n1', 'n2')), /^n2 was lost.*; web went down without/);
});

test('the story calls no service unstable that is away', () => {
  const story = { begin: 0, end: 0, causes: [], decisions: [], actions: [], inputs: [], unstable: ['web'] };
  const format = to => formatIncident({ ...story, absences: [{ resource: 'web', from: 0, to }] }, String);
  assert.match(format(1), /unstable/);
  assert.doesNotMatch(format(undefined), /unstable/);
});
