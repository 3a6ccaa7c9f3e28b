import assert from 'node:assert/strict';
import { test } from 'node:test';
import { onFirstTimeline, SUCCESSOR } from '../../../test/support/hosts/fake-postgresql.ts';
import { failWith, isExpectedFailure } from '../base/failure.ts';
import {
  advanceMark,
  chooseCourse,
  planPromotion,
  planReplication,
  type Report,
  type View,
} from './decision.ts';
import { type Position, parseHistory, toMark } from './position.ts';
import { listRecordedNodes } from './record.ts';

/** The second timeline leaves the first at the byte 256. */
const first = (lsn: number): Position => ({ system: '7', ...parseHistory(1, ''), lsn });
const second = (lsn: number, stamp = 'x'): Position => ({
  system: '7',
  ...parseHistory(2, `1\t0/100\tno recovery target specified\n# promotion ${stamp}\n`),
  lsn,
});
const record = (primary: string, standby?: string, generation = 5) => ({
  system: '7',
  generation,
  primary,
  standby,
});
const copy = (node: string, facts: Partial<Report> = {}): Report => ({
  node,
  state: 'standby',
  position: first(200),
  ...facts,
});
const byHand = (isBypassed: boolean) => ({ manualWork: { reason: 'by hand', isBypassed } });
const look = (view: Partial<View>): View => ({
  record: record('a', 'b'),
  local: copy('a'),
  peers: [],
  absent: [],
  ...view,
});

function describe(steps: ReturnType<typeof planPromotion>): string {
  if (isExpectedFailure(steps)) return steps.message;
  return steps
    .map(step =>
      step.kind === 'write'
        ? `write ${step.record.generation} ${listRecordedNodes(step.record)}`
        : Object.values(step).join(' ').trim(),
    )
    .join('; ');
}

for (const [title, view, expected] of [
  [
    'the recorded standby, beside unconfirmed WAL',
    { local: copy('b'), peers: [copy('a', { position: first(300) })] },
    /^write 6 b; wait-for; promote$/,
  ],
  ["a person's work", { local: copy('a', byHand(true)) }, /a was restored/],
  ["beside a person's work", { peers: [copy('c', byHand(false))] }, /c was restored/],
  ['beside work that was found beside a primary', { peers: [copy('c', byHand(true))] }, /^write 6 a/],
  ['a node outside the record', { local: copy('c') }, /only a or b/],
  ['a node without the mark of a peer', { peers: [copy('c', { mark: first(201) })] }, /confirmed on c/],
  [
    'a recovery before a mark',
    { local: copy('a', { state: 'starting', mark: first(201) }) },
    /not recovered/,
  ],
  [
    'a recovery that is stuck before a mark',
    { local: copy('a', { state: 'starting', isAtEnd: true, mark: first(201) }) },
    /confirmed on a/,
  ],
  ['a node without its own mark', { local: copy('a', { mark: first(201) }) }, /confirmed on a/],
  [
    'a primary that has less than its standby',
    { peers: [copy('b', { position: first(201) })] },
    /b has changes/,
  ],
  ['another database', { record: { ...record('a'), system: '8' } }, /another database/],
  ['without a record, beside an absent node', { record: undefined, absent: ['b'] }, /of b are unknown/],
  ['without a record, beside a recovery', { record: undefined, peers: [copy('b')] }, /of b are unknown/],
  [
    'without a record, beside newer data',
    { record: undefined, peers: [copy('b', { isAtEnd: true, position: second(300) })] },
    /b has changes/,
  ],
  [
    'without a record, with the newest data',
    { record: undefined, peers: [copy('b', { isAtEnd: true })] },
    /^write 1 a/,
  ],
] as const)
  test(`promotion: ${title}`, () => assert.match(describe(planPromotion(look(view))), expected));

for (const [title, present, awaited, wanted, expected] of [
  ['nothing changes on an ordinary day', record('a', 'b'), 'b', 'b', ''],
  ['a standby enters last', record('a'), undefined, 'b', 'wait-for b; catch-up b; write 6 a,b'],
  ['a standby leaves first', record('a', 'b'), 'b', 'c', 'write 6 a; wait-for c'],
  ['a reading does not release the commits', record('a'), 'b', undefined, 'write 6 a; wait-for'],
  ['a reading does not change the standby', record('a'), 'b', 'c', 'write 6 a; wait-for c'],
  [
    'a standby for which commits have not waited leaves',
    record('a', 'b'),
    undefined,
    'b',
    'write 6 a; wait-for b',
  ],
  ['a restored record is replaced', record('b', 'a', 2), 'b', 'b', 'write 5 a; wait-for b'],
  ['the record of a successor stays', record('b'), 'b', undefined, 'the record names b as the primary'],
] as const)
  test(`replication: ${title}`, () =>
    assert.equal(
      describe(planReplication(look({ record: present }), { system: '7', generation: 4, awaited, wanted })),
      expected,
    ));

for (const [title, facts, expected] of [
  ['at the fork', { position: first(256) }, 'follow'],
  ['past the last report of the primary', { position: second(900) }, 'follow'],
  ['past the fork', { position: first(257), mark: first(256) }, 'rewind 256'],
  ['with a mark past the fork', { position: first(257), mark: first(257) }, 'conflict'],
  ['past the fork during its recovery', { position: first(257), state: 'starting' }, 'wait'],
  ['past the fork that does not start', { position: first(257), state: 'stopped' }, 'copy 256'],
  ['on a twin of the timeline', { position: second(300, 'y') }, 'copy 256'],
  ['that needs deleted WAL', { position: first(99), isAtEnd: true }, 'copy'],
  ['that still applies old WAL', { position: first(99) }, 'follow'],
  ['of another database', { position: { ...first(1), system: '8' } }, 'conflict'],
  ['without data', { position: undefined, state: 'empty' }, 'copy'],
] as const)
  test(`a copy ${title}: ${expected}`, () => {
    const peers = [copy('a', { state: 'primary', position: second(400), oldestLsn: 100 })];
    const course = chooseCourse(look({ local: copy('b', facts), peers }));
    assert.equal('fork' in course ? `${course.kind} ${course.fork}` : course.kind, expected);
    assert.equal(chooseCourse(look({ local: copy('b', facts), peers, record: record('c') })).kind, 'wait');
  });

test('a mark moves only forward, within the WAL of its copy', () => {
  const move = (mark: Position, confirmed: Position) =>
    advanceMark(copy('a', { position: second(400), mark: toMark(mark) }), confirmed)?.lsn;
  assert.deepEqual(
    [first(99), second(400), second(401)].map(confirmed => move(first(100), confirmed)),
    [100, 400, 100],
  );
  assert.equal(move(first(300), second(400)), 300);
});

const RECORD = { system: '7', generation: 5, primary: 'b' };
const DIVERGED: Report = { node: 'a', state: 'standby', position: onFirstTimeline(256) };
const BEHIND = { position: onFirstTimeline(100) };
const VIEW: View = { record: RECORD, local: DIVERGED, peers: [SUCCESSOR], absent: [] };

for (const [title, local, primary, course] of [
  ['a diverged copy is rewound', {}, {}, 'rewind'],
  ['the recorded node is no source before its promotion', {}, { state: 'standby' }, 'wait'],
  [
    'a primary with another database is no source for an empty folder',
    { state: 'empty', position: undefined },
    { position: { ...SUCCESSOR.position, system: '8' } },
    'wait',
  ],
  ['data with an unknown position stay', { state: 'stopped', position: undefined }, {}, 'wait'],
  ['a standby that only waits for WAL keeps its data', { ...BEHIND, isAtEnd: true }, {}, 'follow'],
  ['a stuck recovery needs a copy', { ...BEHIND, state: 'starting', isAtEnd: true }, {}, 'copy'],
  ['diverged data that have not recovered are not rewound', { state: 'starting', isAtEnd: true }, {}, 'copy'],
  ['no rewind begins if the primary lacks the WAL from the fork on', {}, { oldestLsn: 201 }, 'copy'],
] as const)
  test(title, () => {
    const view = { ...VIEW, local: { ...DIVERGED, ...local }, peers: [{ ...SUCCESSOR, ...primary }] };
    assert.equal(chooseCourse(view).kind, course);
  });

test('a recorded node is not promoted before it has a position', () =>
  assert.deepEqual(
    planPromotion({ ...VIEW, local: { node: 'b', state: 'empty' }, peers: [] }),
    failWith('b has not recovered its data yet'),
  ));

test('without a record, a peer whose recovery is stuck prevents a promotion, and an empty one does not', () => {
  const plan = (peer: Report) => planPromotion({ ...VIEW, record: undefined, peers: [peer] });
  assert.deepEqual(
    plan({ node: 'b', state: 'starting', isAtEnd: true, ...BEHIND }),
    failWith('the cluster has no record of the primary, and the data of b are unknown'),
  );
  assert.partialDeepStrictEqual(plan({ node: 'b', state: 'empty' }), [{ kind: 'promote' }]);
});

const PRIMARY = { system: '7', generation: 6, awaited: undefined, wanted: undefined };

test('a primary does not overwrite the record of another database', () =>
  assert.deepEqual(
    planReplication(VIEW, { ...PRIMARY, system: '8' }),
    failWith('the record is that of another database'),
  ));

for (const [title, record, wanted] of [
  ['a former primary', RECORD, undefined],
  ['a former primary, also while a standby catches up', RECORD, 'c'],
  ['a standby for which no commit waits', { ...RECORD, primary: 'a', standby: 'b' }, undefined],
] as const)
  test(`a primary first corrects a restored record that names ${title}`, () =>
    assert.deepEqual(planReplication({ ...VIEW, record }, { ...PRIMARY, wanted }), [
      { kind: 'write', record: { system: '7', generation: 7, primary: 'a', standby: undefined } },
      { kind: 'wait-for', standby: wanted },
    ]));

test('a mark stays without a position, and without a confirmation', () => {
  const mark = onFirstTimeline(50);
  assert.equal(advanceMark({ node: 'a', state: 'empty', mark }, onFirstTimeline(60)), mark);
  assert.equal(advanceMark({ ...DIVERGED, mark }, undefined), mark);
});

const backUp = (id: number, lsn: number, system = '7') => ({
  backup: { start: lsn - 10, reached: { system, timeline: { id, begin: 0 }, lsn } },
});

for (const [title, local, expected] of [
  ['of the present timeline follows', backUp(2, 250), /^follow/],
  ['of an earlier timeline follows', backUp(1, 110), /^follow/],
  ['from before the oldest WAL is copied', backUp(1, 109), /^copy.*has deleted the WAL/],
  ['from after the fork is copied', backUp(1, 201), /^copy.*outside of the history/],
  ['of another timeline is copied', backUp(3, 250), /^copy.*outside of the history/],
  ['of an earlier twin of the timeline is copied', backUp(2, 199), /^copy.*outside of the history/],
  ['whose recovery is stuck is copied', { ...backUp(2, 250), isAtEnd: true }, /^copy.*no progress/],
  ['of another database is kept', backUp(2, 250, '8'), /^conflict/],
  [
    'with WAL and without its history is copied',
    { state: 'standby', position: { ...first(250), timeline: { id: 2, begin: 0 } } },
    /^copy: it lacks the history file/,
  ],
] as const)
  test(`a backup ${title}`, () => {
    const { kind, reason } = chooseCourse({
      ...VIEW,
      local: { node: 'a', state: 'starting', ...local },
      peers: [{ ...SUCCESSOR, oldestLsn: 100 }],
    });
    assert.match(`${kind}: ${reason}`, expected);
  });

for (const [title, id, lsn, view, expected] of [
  ['is older', 2, 300, {}, /^write 6 a/],
  ['is newer', 2, 301, {}, /b has changes/],
  ['is from before that timeline', 2, 255, {}, /b has changes/],
  ['is on another timeline', 3, 300, {}, /b has changes/],
  ['is older, without a record', 2, 300, { record: undefined }, /b has changes/],
] as const)
  test(`promotion: beside a backup without history that ${title}`, () => {
    const peers = [copy('b', { isAtEnd: true, position: { system: '7', ...parseHistory(id, ''), lsn } })];
    const local = copy('a', { position: second(300) });
    assert.match(describe(planPromotion(look({ local, peers, ...view }))), expected);
  });

test('promotion: a standby with the history of a twin timeline is no older backup', () => {
  const peers = [copy('b', { position: second(290, 'y') })];
  assert.match(
    describe(planPromotion(look({ local: copy('a', { position: second(300) }), peers }))),
    /b has changes/,
  );
});

test('without a record, the empty database of a new server is not said to have changes', () => {
  const stranger = copy('b', { position: { ...first(1), system: '8' }, isAtEnd: true });
  const view = look({ record: undefined, peers: [stranger] });
  assert.equal(describe(planPromotion(view)), 'b has another database than a');
});
