import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findOutdatedRuns, followJobs, listNewFacts } from './jobs.ts';

/** The job is due at each full hundred. */
const WAITING = { resource: 'job', time: 50, activeSince: 50, next: 100 };
const run = (state: string, startedAt: number) => ({
  time: startedAt + 5,
  triggeredAt: startedAt,
  next: Math.floor(startedAt / 100) * 100 + 100,
  run: { state, startedAt, endedAt: state === 'running' ? undefined : startedAt + 5 },
});
const startOn = (node: string, time: number, next: number) => ({ node, time, activeSince: time, next });

function record(...reports: readonly object[]) {
  const facts = [];
  for (const { node = 'a', ...report } of [{}, ...reports]) {
    const listFacts = () => listNewFacts(followJobs(facts).get('job'), { ...WAITING, ...report }, node);
    facts.push(...listFacts());
    assert.deepEqual(listFacts(), [], 'a repeated report adds nothing');
  }
  return facts;
}

const describe = ({ state, node, from, to }) => [state, node, from, to].filter(Boolean).join(' ');

for (const [title, reports, expected] of [
  [
    'a run has its begin and its end',
    [run('running', 100), run('failed', 100)],
    ['running a 100', 'failed a 100 105'],
  ],
  ['a move between two due times misses none', [startOn('b', 70, 100)], ['scheduled b']],
  ['a start after due times reports them', [startOn('b', 250, 300)], ['missed b 100 250']],
  ['so does one on the same node', [startOn('a', 101, 200)], ['missed a 100 101']],
  ['and one without a further due time', [startOn('b', 101, undefined)], ['missed b 100 101']],
  [
    'a run that has begun is not missed',
    [run('succeeded', 100), startOn('b', 150, 200)],
    ['succeeded a 100 105', 'scheduled b'],
  ],
  [
    'the run of a lost node is cut off',
    [run('running', 100), startOn('b', 150, 200)],
    ['running a 100', 'cut-off a 100', 'scheduled b'],
  ],
  [
    'later due times are missed, too',
    [run('running', 100), startOn('b', 250, 300)],
    ['running a 100', 'cut-off a 100', 'missed b 200 250'],
  ],
  ['a late trigger is no missed run', [{ time: 130 }, run('running', 140)], ['running a 140']],
  [
    'a due time that systemd drops is missed',
    [run('succeeded', 100), { ...run('succeeded', 100), time: 230, next: 300 }],
    ['succeeded a 100 105', 'missed a 200 230'],
  ],
  [
    'a change that the executor finds after the due time misses nothing',
    [{ time: 101, next: 900, hasNewCalendar: true }],
    ['scheduled a'],
  ],
  ['a changed calendar misses nothing', [{ time: 60, next: 900 }], ['scheduled a']],
  [
    'runs without an executor are not missed',
    [run('running', 100), run('succeeded', 400)],
    ['running a 100', 'ended a 100', 'succeeded a 400 405'],
  ],
  [
    'a long run skips due times',
    [run('succeeded', 100), { ...run('running', 350), skippedSince: 300 }],
    ['succeeded a 100 105', 'missed a 300 350', 'running a 350'],
  ],
] as const)
  test(title, () => assert.deepEqual(record(...reports).map(describe), ['scheduled a', ...expected]));

test('the late events of a node that was cut off refute a missed run', () => {
  const [, missed] = record(startOn('b', 150, 200));
  const { last, node } = followJobs([...record(run('succeeded', 100)), missed]).get('job');
  assert.deepEqual([missed.state, last.result, node], ['missed', 'succeeded', 'b']);
});

test('a full record drops old good runs, and keeps the bad ones and the state', () => {
  const reports = [run('succeeded', 100), run('failed', 200), run('succeeded', 300), run('running', 400)];
  const events = record(...reports).map((fact, order) => ({ ...fact, order }));
  const dropped = [...findOutdatedRuns(events)].flat();
  assert.deepEqual(dropped.map(describe), ['scheduled a', 'succeeded a 100 105']);
  assert.deepEqual(followJobs(events.filter(event => !dropped.includes(event))), followJobs(events));
});
