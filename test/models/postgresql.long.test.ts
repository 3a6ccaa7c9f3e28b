import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isExpectedFailure } from '../../src/core/base/failure.ts';
import {
  chooseCourse,
  planPromotion,
  planReplication,
  type Step,
  type View,
} from '../../src/core/replication/decision.ts';
import { type Bounds, explore, RULES, type Rules } from './postgresql.ts';

/** `FULL_SWEEP=1` raises the bounds, and takes twice as long. */
const MORE = process.env.FULL_SWEEP ? 1 : 0;
const TWO: Bounds = { nodes: 2, commits: 1, promotions: 2 };

for (const bounds of [
  { ...TWO, commits: 2 },
  { ...TWO, commits: 1 + MORE, restore: 'record' },
  { ...TWO, commits: 1 + MORE, restore: 'disk' },
  { nodes: 3, commits: 1, promotions: 1, restore: 'record' },
  { nodes: 3, commits: 1, promotions: 1, restore: 'disk' },
  { ...TWO, hasArchive: true },
  { ...TWO, promotions: 1 + MORE, restore: 'person', hasArchive: true },
  { nodes: 3, commits: MORE, promotions: 1, restore: 'person' },
  { nodes: 4, commits: 1, promotions: 0, sites: 'aabb' },
  { nodes: 3, commits: 1, promotions: 1 + MORE, sites: 'aab' },
] as const) {
  test(`PostgreSQL loses no confirmed commit: ${JSON.stringify(bounds)}`, context => {
    const { states, violation, trace } = explore(bounds);
    assert.equal(violation, undefined, `${violation}:\n${trace}`);
    assert.ok(states > 1000);
    context.diagnostic(`${states} states`);
  });
}

test('the model of PostgreSQL fails without the preference for another site', () => {
  const rankStandbys: Rules['rankStandbys'] = candidates =>
    RULES.rankStandbys(candidates.map(candidate => ({ ...candidate, isAtOtherSite: false })));
  const { violation } = explore(
    { nodes: 4, commits: 1, promotions: 0, sites: 'aabb' },
    { ...RULES, rankStandbys },
  );
  assert.equal(violation, 'no node at another site can be promoted');
});

type Change = (steps: readonly Step[], view: View) => readonly Step[];

const changeReplication = (change: Change): Partial<Rules> => ({
  planReplication: (view, facts) => {
    const steps = planReplication(view, facts);
    return isExpectedFailure(steps) ? steps : change(steps, view);
  },
});

const withoutMarks = (view: View): View => ({
  ...view,
  local: { ...view.local, mark: undefined },
  peers: view.peers.map(peer => ({ ...peer, mark: undefined })),
});

const assumeBypassed = (isBypassed: boolean): Partial<Rules> => ({
  planPromotion: view =>
    planPromotion({
      ...view,
      peers: view.peers.map(peer =>
        peer.manualWork ? { ...peer, manualWork: { ...peer.manualWork, isBypassed } } : peer,
      ),
    }),
});

const LOSS = /the primary lacks a confirmed commit/;

const BROKEN_RULES: readonly (readonly [string, Partial<Rules>, RegExp, Bounds['restore']?])[] = [
  [
    '1: a node outside the record is promoted',
    {
      planPromotion: view =>
        planPromotion({ ...view, record: view.record && { ...view.record, standby: view.local.node } }),
    },
    LOSS,
  ],
  [
    '2: the record changes after the promotion',
    {
      planPromotion: view => {
        const steps = planPromotion(view);
        return isExpectedFailure(steps) ? steps : steps.toReversed();
      },
    },
    LOSS,
  ],
  ['2: a provisional write counts', { needsConfirmation: false }, LOSS],
  [
    '2: the primary continues alone after a reading',
    changeReplication((steps, { record }) =>
      steps[0]?.kind === 'write' && record?.standby === undefined ? steps.slice(1) : steps,
    ),
    LOSS,
  ],
  [
    '2: a write keeps the generation',
    changeReplication(steps =>
      steps.map(step =>
        step.kind === 'write' ? { ...step, record: { ...step.record, generation: 1 } } : step,
      ),
    ),
    LOSS,
  ],
  [
    '3: a standby enters before it has caught up',
    changeReplication(steps => steps.filter(({ kind }) => kind !== 'catch-up')),
    LOSS,
  ],
  [
    '3: a standby leaves last',
    changeReplication(steps => (steps[0]?.kind === 'write' ? steps.toReversed() : steps)),
    LOSS,
  ],
  ['4: a former primary starts as one', { startsAsStandby: false }, LOSS],
  [
    '5: an old record is trusted',
    { planPromotion: view => planPromotion(withoutMarks(view)) },
    /chosen without a marked commit/,
    'record',
  ],
  [
    '5: an old disk is trusted',
    { planPromotion: view => planPromotion(withoutMarks(view)) },
    /chosen without a marked commit/,
    'disk',
  ],
  [
    '5: a repair ignores the mark',
    { chooseCourse: view => chooseCourse(withoutMarks(view)) },
    /removes a marked commit/,
    'disk',
  ],
  [
    '6: a repair keeps no WAL',
    {
      chooseCourse: view => {
        const course = chooseCourse(view);
        return 'fork' in course ? { kind: course.kind, primary: course.primary } : course;
      },
    },
    /destroys a confirmed commit/,
    'disk',
  ],
  [
    '7: each timeline counts as that of the agent',
    { isManualTimeline: () => false },
    /changed unasked/,
    'person',
  ],
  [
    "7: a timeline counts as the primary's by its number",
    {
      isManualTimeline: (line, accepted) =>
        RULES.isManualTimeline(line, []) && !accepted.some(({ id }) => id === line.id),
    },
    /changed unasked/,
    'person',
  ],
  ['7: another node is promoted', assumeBypassed(true), /before the person has decided/, 'person'],
  ['7: each conflict blocks', assumeBypassed(false), /blocks a failover/, 'person'],
  ['7: the stamp follows the promotion', { stampsWithPromotion: false }, /no node can be promoted/],
  ['8: a former primary recycles its files', { setsAsideUnarchived: false }, /has a hole/],
  ['8: a former primary archives all its files', { belongsInArchive: () => true }, /diverged is archived/],
];

for (const [title, change, expected, restore] of BROKEN_RULES) {
  test(`the model of PostgreSQL fails without rule ${title}`, () => {
    const { violation = 'none', trace } = explore(
      { ...TWO, hasArchive: title.startsWith('8'), ...(restore && { restore }) },
      { ...RULES, ...change },
      expected,
    );
    assert.match(violation, expected, `${violation}:\n${trace}`);
  });
}
