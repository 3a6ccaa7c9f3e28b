/** The conditions under which a copy is not promoted, not followed and not overwritten. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { onFirstTimeline, SUCCESSOR } from '../../../test/support/hosts/fake-postgresql.ts';
import { failWith } from '../base/failure.ts';
import {
  advanceMark,
  chooseCourse,
  planPromotion,
  planReplication,
  type Report,
  type View,
} from './decision.ts';
import { holds } from './position.ts';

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

for (const change of [
  { system: '8' },
  { timeline: { id: 3, begin: 200 } },
  { timeline: { id: 2, begin: 199 } },
])
  test(`a copy lacks a mark at its own byte with ${JSON.stringify(change)}`, () =>
    assert.equal(holds(SUCCESSOR.position, { ...SUCCESSOR.position, ...change }), false));

test('a mark stays without a position, and without a confirmation', () => {
  const mark = onFirstTimeline(50);
  assert.equal(advanceMark({ node: 'a', state: 'empty', mark }, onFirstTimeline(60)), mark);
  assert.equal(advanceMark({ ...DIVERGED, mark }, undefined), mark);
});
