import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findObstacle } from '../../src/core/redis/election.ts';
import { chooseSource, planList, planMark } from '../../src/core/redis/replication.ts';
import { explore, RULES } from './redis.ts';

/** `FULL_SWEEP=1` raises the bounds. */
const MORE = process.env.FULL_SWEEP ? 1 : 0;
const TWO = { nodes: 2, writes: 1 + MORE, monitors: 2, promotions: 2 };
const THREE = { nodes: 3, writes: 1, monitors: 1 + MORE, promotions: 1 + MORE };

for (const fault of [undefined, 'wipe', 'dump', 'record', 'flush', 'full', 'foreign'])
  for (const bounds of [TWO, THREE].map(size => ({ ...size, fault })))
    test(`Redis loses no promised write: ${JSON.stringify(bounds)}`, context => {
      const { states, violation, trace } = explore(bounds);
      assert.equal(violation, undefined, `${violation}:\n${trace}`);
      assert.ok(states > 200);
      context.diagnostic(`${states} states`);
    });

const changeReports = change => ({
  findObstacle: view =>
    findObstacle({
      ...view,
      local: change(view.local, view),
      peers: view.peers.map(peer => change(peer, view)),
    }),
});

const LOSS = /lacks a promised write/;

for (const [rule, fault, changes, violation] of [
  ['a start is one of a replica', 'wipe', { startsAsReplica: false }, LOSS],
  [
    'the mark is inside the data',
    'wipe',
    changeReports((report, { record }) => ({ ...report, mark: record.mark })),
    LOSS,
  ],
  [
    'the primary judges the links',
    undefined,
    { planList: (record, list) => planList(record, { ...list, replicas: record.replicas }) },
    /./,
  ],
  [
    'no copy is lower than a present one',
    'dump',
    { findObstacle: view => findObstacle({ ...view, peers: [] }) },
    LOSS,
  ],
  ['a demotion pauses the writes', undefined, { pauses: false }, LOSS],
  [
    'a lost mark returns as a new generation',
    'flush',
    { planMark: (record, marks) => ({ ...planMark(record, marks), generation: record.generation }) },
    /./,
  ],
  [
    'keys without the name are never overwritten',
    'foreign',
    {
      chooseSource: (view, link) => chooseSource({ ...view, local: { ...view.local, hasKeys: false } }, link),
    },
    /foreign keys are overwritten/,
  ],
  [
    'a replica that streams stays',
    'flush',
    { chooseSource: view => chooseSource(view, { isUp: false }) },
    /is detached/,
  ],
  [
    'all nodes report if there is no record',
    'record',
    { findObstacle: view => findObstacle({ ...view, absent: [] }) },
    LOSS,
  ],
])
  test(`the model fails without the rule that ${rule}`, () => {
    assert.match(
      explore({ ...TWO, writes: 2, monitors: 3, fault }, { ...RULES, ...changes }).violation ?? '',
      violation,
    );
  });
