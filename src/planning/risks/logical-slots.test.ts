import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDatabase, type DatabaseState } from '../../../test/support/clusters/paper-database.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { applyChange, type Change } from '../change.ts';
import { judgePlan, type PlanOptions } from '../plan.ts';

const STANDBY: Change = { steps: [{ verb: 'standby', subject: 'n1' }] };
const FEED: DatabaseState = { slots: [{ name: 'feed' }] };

function change(input: ScheduleInput, request: Change) {
  const { cib, problems } = applyChange(input.cib, request, input.now);
  assert.deepEqual(problems, []);
  return cib;
}

const judge = (input: ScheduleInput, request: Change, options: PlanOptions = {}) =>
  judgePlan(input, change(input, request), { steps: request.steps, ...options });

const listSlotFindings = (...args: Parameters<typeof judge>) =>
  judge(...args).findings.filter(({ cause }) => cause.endsWith('-slot'));

const listCauses = (...args: Parameters<typeof judge>) => listSlotFindings(...args).map(({ cause }) => cause);

const carryOut = (input: ScheduleInput, request: Change): ScheduleInput => ({
  ...input,
  cib: settle({ ...input, cib: change(input, request) }).status.cib,
});

const MOVES: Readonly<Record<string, Change>> = {
  'a standby': STANDBY,
  'a move': { steps: [{ verb: 'move', subject: 'shop', node: 'n2', role: 'Promoted' }] },
  'a ban': { steps: [{ verb: 'ban', subject: 'shop', node: 'n1' }] },
  'a constraint': { update: 'location away shop role=Promoted -inf: n1' },
  'a fencing': { steps: [{ verb: 'fence', subject: 'n1' }] },
  "a restart of the primary's copy": { steps: [{ verb: 'restart', subject: 'db', node: 'n1' }] },
  'the move of a service that the primary follows': {
    update:
      'primitive web ocf:pacemaker:Dummy\nlocation there web inf: n2\ncolocation with inf: shop:Promoted web',
  },
};

for (const [title, move] of Object.entries(MOVES))
  test(`${title} is refused for a slot that would stay behind, unless --may-lose names it`, () => {
    const [finding, ...others] = listSlotFindings(createDatabase(FEED), move);
    assert.deepEqual([finding?.verdict, others], ['refused', []]);
    assert.match(finding.message, /^the logical slot feed of shop would stay behind on n1.*--may-lose feed/);

    assert.deepEqual(listCauses(createDatabase(FEED), move, { mayLose: ['audit'] }), ['left-slot']);
    assert.deepEqual(listCauses(createDatabase(FEED), move, { mayLose: ['feed'] }), ['accepted-slot']);
    assert.deepEqual(listCauses(createDatabase(), move), []);
  });

const OTHERS: Readonly<Record<string, Change>> = {
  'a stop': { steps: [{ verb: 'stop', subject: 'shop' }] },
  'a demotion': { steps: [{ verb: 'demote', subject: 'shop' }] },
  'a stop of all resources': { update: 'property stop-all-resources=true' },
  'a restart of all copies': { steps: [{ verb: 'restart', subject: 'shop' }] },
  'a restart of a standby': { steps: [{ verb: 'restart', subject: 'shop', node: 'n2' }] },
  'the standby of another node': { steps: [{ verb: 'standby', subject: 'n2' }] },
};

for (const [title, other] of Object.entries(OTHERS))
  test(`${title} leaves no slot behind`, () => assert.deepEqual(listCauses(createDatabase(FEED), other), []));

test('a slot follows only to a node that has its copy', () => {
  const withCopies = (...copies: string[]) => createDatabase({ slots: [{ name: 'orders', copies }] });
  assert.deepEqual(listCauses(withCopies('n2'), STANDBY), []);
  assert.deepEqual(listCauses(withCopies('n3'), STANDBY), ['uncopied-slot']);
});

test('the meta attribute may-lose accepts the slots that it names', () => {
  const input = createDatabase({
    slots: [{ name: 'audit' }, { name: 'feed' }],
    meta: 'may-lose="old, feed"',
  });
  assert.deepEqual(listCauses(input, STANDBY), ['left-slot', 'accepted-slot']);
});

test('a standby is refused also while no other copy has a promotion score', () => {
  const scores = { n2: { 'master-db': '-INFINITY' }, n3: { 'master-db': '-INFINITY' } };
  const input = createDatabase({ ...FEED, attributes: scores });
  assert.ok(!judge(input, STANDBY).plan.actions.some(({ operation }) => operation === 'promote'));
  assert.deepEqual(listCauses(input, STANDBY), ['left-slot']);
});

test('the start of a stopped database is refused if it promotes another node', () => {
  const start: Change = { steps: [{ verb: 'start', subject: 'shop' }] };
  const stopped = carryOut(createDatabase(FEED), OTHERS['a stop']);
  assert.deepEqual(listCauses(stopped, start), []);
  assert.deepEqual(listCauses(carryOut(stopped, STANDBY), start), ['left-slot']);
});

test('the end of a standby is refused if a constraint then takes the primary there', () => {
  const absent = carryOut(createDatabase({ ...FEED, attributes: { n2: { 'master-db': '-INFINITY' } } }), {
    steps: [{ verb: 'standby', subject: 'n2' }],
  });
  const online: Change = { steps: [{ verb: 'online', subject: 'n2' }] };
  assert.deepEqual(listCauses(absent, online), []);

  const preferring = carryOut(absent, { update: 'location home shop role=Promoted 5000: n2' });
  assert.deepEqual(listCauses(preferring, online), ['left-slot']);

  const due = carryOut(preferring, online);
  assert.deepEqual(listCauses(due, { update: 'property batch-limit=9' }), []);
});

test('a move that is due already blocks no other change', () => {
  const input = createDatabase(FEED);
  const moving = { ...input, cib: change(input, STANDBY) };
  assert.deepEqual(listCauses(moving, { update: 'primitive web ocf:pacemaker:Dummy' }), []);
});

for (const [title, attributes, cause] of [
  ['a problem of the primary', { n1: { 'db-state': 'hindered: the disk is full' } }, 'abandoned-slot'],
  ['a problem of its host', { n1: { '#links-down': '2:1' } }, 'abandoned-slot'],
  ['a problem of a standby', { n3: { 'db-state': 'hindered: the disk is full' } }, 'left-slot'],
  [
    'the lack of a synchronous standby',
    { n1: { 'db-state': 'primary: no synchronous standby' } },
    'left-slot',
  ],
] as const)
  test(`with ${title}, a standby is ${cause === 'left-slot' ? 'refused' : 'a question'}`, () =>
    assert.deepEqual(listCauses(createDatabase({ ...FEED, attributes }), STANDBY), [cause]));

test('an assumed loss of the primary is no change', () =>
  assert.deepEqual(listCauses(createDatabase(FEED), {}, { assumptions: { lostNodes: ['n1'] } }), []));

for (const [title, request, ending] of [
  ['a standby', STANDBY, 'stop'],
  ['a fencing', MOVES['a fencing'], 'stop'],
  ['a stop', OTHERS['a stop'], 'stop'],
  ['a restart', OTHERS['a restart of all copies'], 'restart'],
  ['a new parameter', { update: 'primitive db ocf:pacemaker:PostgreSQL params pgdata=/new' }, 'restart'],
  ['a restart of a standby', OTHERS['a restart of a standby'], undefined],
] as const)
  test(`${title} is ${ending ? `a ${ending}` : 'no end'} of the primary`, () =>
    assert.equal(judge(createDatabase(), request).primaries?.[0]?.ending, ending));
