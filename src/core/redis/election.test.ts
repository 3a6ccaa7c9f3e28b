import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findObstacle, planPromotion } from './election.ts';
import { parseMark } from './mark.ts';
import { chooseSource, planList, planMark, rateReplica } from './replication.ts';

const RECORD = { store: 's', generation: 2, primary: 'a', mark: parseMark('s.2.5'), replicas: ['b'] };
const STREAM = { id: 'x', offset: 100 };

const copy = (node, mark, more = {}) => ({
  node,
  state: 'replica',
  mark: parseMark(mark),
  hasKeys: true,
  saves: true,
  ...more,
});
const empty = (node, more = {}) => copy(node, '', { hasKeys: false, ...more });
const look = (record, local, ...peers) => ({
  record,
  local,
  peers,
  absent: ['a', 'b', 'c'].filter(name => ![local, ...peers].some(({ node }) => node === name)),
});

for (const [title, view, obstacle] of [
  ['a listed replica replaces a lost primary', look(RECORD, copy('b', 's.2.9'))],
  [
    'an unlisted replica waits for the listed ones',
    look(RECORD, copy('c', 's.2.9')),
    /latest keys are on a, b/,
  ],
  ['a listed replica with an old dump waits', look(RECORD, copy('b', 's.2.4')), /latest keys are on a$/],
  ['an empty primary loses', look(RECORD, empty('a'), copy('b', 's.2.9')), /newer keys are on b/],
  [
    'an equal mark does not replace the list',
    look(RECORD, copy('c', 's.2.9'), copy('b', 's.2.9')),
    /newer keys are on b/,
  ],
  ['a higher mark does, beside a fit copy', look(RECORD, copy('c', 's.2.10'), copy('b', 's.2.9'))],
  [
    'the higher mark of a former primary does not count against one at maxmemory',
    look({ ...RECORD, generation: 3, isFrozen: true }, copy('b', 's.2.5'), copy('c', 's.2.6')),
  ],
  [
    'among old dumps, the highest mark wins',
    look(RECORD, copy('c', 's.2.3'), copy('a', 's.2.1'), empty('b')),
  ],
  [
    'listed copies without their files need a person',
    look(RECORD, copy('c', 's.1.1'), empty('a'), empty('b')),
    /files .* missing on a, b/,
  ],
  ['a cache starts again', look(RECORD, empty('a', { saves: false }), empty('b', { saves: false }))],
  [
    'listed keys without a mark need a person',
    look(RECORD, copy('a', 's.2.1'), copy('b', '')),
    /keys on b lack the mark/,
  ],
  [
    'a restarted copy waits for one that loads',
    look(RECORD, copy('b', 's.2.9'), { node: 'a', state: 'loading' }),
    /on a are not compared/,
  ],
  [
    'a replica that has run on does not',
    look(RECORD, copy('b', 's.2.9', { stream: STREAM }), { node: 'a', state: 'loading' }),
  ],
  ['keys of another store are never promoted', look(RECORD, copy('b', 't.9.9')), /no copy of this store/],
  ['unless a person has chosen them', look({ ...RECORD, mark: undefined }, copy('a', 't.9.9'))],
  [
    'no other node is promoted then',
    look({ ...RECORD, mark: undefined }, copy('b', 's.2.9')),
    /a is the chosen primary/,
  ],
  [
    'without a record, all nodes must run',
    look(undefined, copy('a', 's.2.9'), { node: 'b', state: 'stopped' }),
    /newer keys can be on b, c/,
  ],
  [
    'without a record, no empty server wins',
    look(undefined, empty('a'), copy('b', ''), empty('c')),
    /newer keys are on b/,
  ],
  [
    'without a record, two stores need a person',
    look(undefined, copy('a', 's.2.9'), copy('b', 't.1.1'), empty('c')),
    /different stores/,
  ],
  [
    'so do two hosts with unnamed keys',
    look(undefined, copy('a', ''), copy('b', ''), empty('c')),
    /different stores/,
  ],
])
  test(title, () =>
    obstacle ? assert.match(findObstacle(view), obstacle) : assert.equal(findObstacle(view), undefined),
  );

test('a promotion exceeds each present generation, and keeps only equal listed copies', () => {
  const view = look(
    { ...RECORD, replicas: ['b', 'c'] },
    copy('b', 's.7.1'),
    copy('c', 's.7.1'),
    copy('a', 's.2.9'),
  );
  const { generation, primary, replicas, mark } = planPromotion(view, { run: 'r', newStore: 'new' });
  assert.deepEqual(
    { generation, primary, replicas, mark },
    { generation: 8, primary: 'b', replicas: ['c'], mark: parseMark('s.7.1') },
  );
});

test('a mark that a person has set back begins a generation', () => {
  assert.deepEqual(
    planMark(RECORD, { present: parseMark('s.2.9'), last: parseMark('s.2.9') }),
    parseMark('s.2.10'),
  );
  assert.deepEqual(
    planMark(RECORD, { present: parseMark('s.2.6'), last: parseMark('s.2.9') }),
    parseMark('s.3.1'),
  );
});

test('a higher count alone changes the record only in a demotion', () => {
  const list = { mark: parseMark('s.2.9'), replicas: ['b'] };
  assert.equal(planList(RECORD, { ...list, isFinal: false }), undefined);
  assert.deepEqual(planList(RECORD, { ...list, isFinal: true }).mark, list.mark);
});

test('a replica without a link leaves a primary that is gone', () => {
  const view = look(RECORD, copy('b', 's.2.9'));
  assert.equal(chooseSource(view, { node: 'a', isUp: false }), undefined);
  assert.equal(chooseSource(view, { node: 'a', isUp: true }), 'a');
});

test('among equal marks, the former primary has the highest score, and then the highest offset', () => {
  const copies = [
    copy('a', 's.2.9'),
    copy('b', 's.2.9', { stream: { ...STREAM, offset: 99 } }),
    copy('c', 's.2.9', { stream: STREAM }),
  ];
  const record = { ...RECORD, replicas: ['b', 'c'] };
  const scores = copies.map(
    local => rateReplica(look(record, local, ...copies.filter(other => other !== local)), {}).score,
  );
  assert.deepEqual(scores, ['200', '90', '100']);
});
