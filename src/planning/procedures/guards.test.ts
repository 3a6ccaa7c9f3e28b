/** The conditions that keep a procedure from promoting old data, from stopping a service, and from fencing a node again. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load, REMOTE_EXAMPLE, startWithDc } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../../core/base/time.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { applyAssumptions } from '../../core/rehearsal/node-loss.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { findReplicaProblem, listBadPromotions, listLosses, listServices } from './copies.ts';
import type { Decision } from './decision.ts';
import { beginDrain } from './drain.ts';
import { planDrill } from './drill.ts';
import { decideDrill, giveDrillBack } from './drill-steps.ts';
import { beginProcedure } from './procedure.ts';
import { giveRestoreBack } from './restore-steps.ts';
import { listObstacles } from './roll.ts';
import { writeProgress } from './roll-progress.ts';
import { decideRoll, giveRollBack } from './roll-steps.ts';
import { beginSwitchover } from './switchover.ts';
import { undoDifferences } from './undo.ts';

const now = instant(Date.UTC(2026, 0, 1));
const WEB = 'primitive web ocf:pacemaker:Dummy op monitor interval=10s';
const NODE_B = 'node 2: b attributes master-store=30';
const ONLY_ON_B = 'location only web rule -inf: #uname ne b';

/** `web` and the primary of `db` run on b. The replica on c is not ready. */
const IDLE = startWithDc(
  `node 1: a attributes master-store=20\n${NODE_B}\nnode 3: c attributes master-store=0
primitive power stonith:fence_x params pcmk_host_list="a b c"
primitive store ocf:pacemaker:Stateful op monitor interval=10s\nclone db store meta promotable=true
${WEB}\nlocation home web 50: b\nrsc_defaults resource-stickiness=1`,
  now,
);

const run = (cib: XmlElement): XmlElement => settle({ cib, now }).status.cib;
const lose = (node: string): XmlElement => inject(IDLE, { nodesFailed: [node] }, now);
const report = (cib: XmlElement, ...operations: string[]): XmlElement => inject(cib, { operations }, now);
const fail = (cib: XmlElement, place: string): XmlElement =>
  applyAssumptions(schedule({ cib, now }).status, { failedResources: [place] });
const readServices = (cib: XmlElement) => listServices(schedule({ cib, now }).status);

const describe = (next: Decision<{ readonly kind: string }>): string =>
  next.kind === 'act'
    ? next.action.kind
    : `${next.kind}: ${next.kind === 'wait' ? next.activity : next.lines}`;
const recall = (kinds: readonly string[]) => ({
  attempts: kinds.map(kind => ({ action: { kind, node: 'b', knownFailures: [] }, result: { kind: 'ok' } })),
  waitedMs: new Map(),
});

const SWITCHOVER = { kind: 'switchover', resource: 'web', node: 'a' } as const;
const DRAIN = { kind: 'drain', node: 'b' } as const;

for (const [request, text, refusal] of [
  [SWITCHOVER, `${WEB} meta is-managed=false`, 'the cluster does not manage web now'],
  [SWITCHOVER, 'location avoid web -1: a', 'web cannot run on a'],
  [
    SWITCHOVER,
    'primitive mail Dummy meta critical=false; location only mail rule -inf: #uname ne b; colocation near inf: mail web',
    'a move to a would stop mail',
  ],
  [{ ...SWITCHOVER, resource: 'db', node: 'c' }, '', 'the replica of db on c is not ready'],
  [{ ...DRAIN, mayStop: ['wbe'] }, '', 'there is no service wbe'],
  [{ ...DRAIN, mayStop: ['db'] }, ONLY_ON_B, 'without b, web cannot run anywhere'],
  [{ ...DRAIN, mayStop: ['web'] }, ONLY_ON_B, 'no refusal'],
  [DRAIN, `${WEB} meta is-managed=false`, 'the cluster cannot stop web on b'],
] as const)
  test(`a ${request.kind}: ${refusal}`, () => {
    const input = { cib: run(load(IDLE, text)), now };
    const begun = beginProcedure(input, schedule(input), request);
    assert.match('refusals' in begun ? begun.refusals.join() : 'no refusal', new RegExp(`^${refusal}`));
  });

test('no service is moved to a node that shuts down, and no roll begins while a node joins', () => {
  const draft = new CibDraft(IDLE);
  draft.setTransientAttribute('a', 'shutdown', '1');
  draft.setNodeState('c', { join: 'pending' });
  const input = { cib: draft.toCib(), now };
  assert.deepEqual(beginSwitchover(input, schedule(input), SWITCHOVER), { refusals: ['a is offline'] });
  assert.equal(listObstacles(schedule(input).status, ['b', 'c'])[0], 'c is offline');
});

test('a constraint that promotes a replica without a positive score is noticed', () => {
  const forced = run(load(IDLE, 'location force db role=Promoted inf: c'));
  assert.match(listBadPromotions(readServices(IDLE), readServices(forced)).join(), /on c is not ready/);
});

test('a copy that has failed, or whose node is lost, does not count', () => {
  const [db] = readServices(report(IDLE, 'store_monitor_10000@a=1'));
  assert.equal(findReplicaProblem(db, 'a'), 'the replica of db on a has failed');
  assert.deepEqual(
    listLosses(readServices(IDLE), readServices(lose('b'))).map(({ service }) => service),
    ['db', 'web'],
  );
});

const CONTEXT = { durations: {}, detectionMs: undefined, keepsQuorum: () => true };
const plan = (request: object, cib = IDLE) =>
  planDrill({ cib, now }, { kind: 'fence', node: 'b', mayStop: [], ...request }, CONTEXT);
const KILL = { kind: 'service', subject: 'web' };
const FENCED = { cib: run(lose('b')), attempts: ['fault', 'report'], events: ['fencing'] };

/** The administrator has confirmed the plan for the idle cluster. */
function continueDrill(
  { cib = IDLE, attempts = [], events = [], request = {}, ...facts },
  decide = decideDrill,
): string {
  const drill = plan(request);
  const input = { cib, now };
  const recorded = events.map(kind => ({ kind, node: drill.node, outcome: 'failed', resource: 'web' }));
  return describe(
    decide(
      { ...CONTEXT, ...facts, input, events: recorded },
      { drill, staysMoved: true, timeoutMs: 1000 },
      recall(attempts),
    ),
  );
}

for (const [title, situation, expected] of [
  ['begins in an unchanged cluster', {}, /^fault$/],
  ['does not begin after the loss of another node', { cib: lose('c') }, /^stop: c is lost/],
  [
    'does not begin with other effects than its plan',
    { cib: run(load(IDLE, 'primitive new Dummy; location there new 5: b')) },
    /^stop: the cluster has changed/,
  ],
  ['starts a former primary that would start at boot', { ...FENCED, startsAtBoot: true }, /^start$/],
  [
    'does not start a former primary whose start at boot is disabled',
    { ...FENCED, startsAtBoot: false },
    /^stop: .*check its data first/,
  ],
  [
    'starts a former replica whose start at boot is disabled',
    { ...FENCED, cib: run(lose('c')), request: { node: 'c' }, startsAtBoot: false },
    /^start$/,
  ],
  [
    'does not start a node that has left after its return',
    { ...FENCED, events: ['fencing', 'joined'], startsAtBoot: true },
    /^wait: the return of b/,
  ],
  [
    'ends at a second fencing',
    { ...FENCED, events: ['fencing', 'joined', 'fencing'] },
    /^stop: .*fenced again/,
  ],
] as const)
  test(`a drill ${title}`, () => assert.match(continueDrill(situation), expected));

test('a failed drill clears only the failure that it has caused', () => {
  const cornered = load(IDLE, `${ONLY_ON_B}; ${WEB} meta migration-threshold=1`);
  const giveBack = (cib: XmlElement) =>
    continueDrill({ cib: run(cib), request: KILL, attempts: ['fault'], events: ['result'] }, giveDrillBack);
  assert.equal(giveBack(fail(cornered, 'web@b')), 'cleanup');
  assert.notEqual(giveBack(report(cornered, 'web_start_0@b=1')), 'cleanup');
  assert.notEqual(giveBack(fail(load(cornered, 'location home web -inf: b'), 'store@b')), 'cleanup');
});

test('a failed drill starts the only node of a service, unless that was fenced again', () => {
  const situation = { ...FENCED, cib: run(load(lose('b'), ONLY_ON_B)), startsAtBoot: true };
  assert.equal(continueDrill(situation, giveDrillBack), 'start');
  assert.match(
    continueDrill({ ...situation, events: ['fencing', 'joined', 'fencing'] }, giveDrillBack),
    /^done: .*keep b offline/,
  );
});

test('a drill hits no node in maintenance, no connection, and no daemon of a remote node', () => {
  const remote = startWithDc(REMOTE_EXAMPLE, now);
  assert.deepEqual(plan({}, startWithDc('node 1: a\nnode 2: b attributes maintenance=on', now)).refusals, [
    'b is in maintenance',
  ]);
  assert.match(plan({ kind: 'cut', node: 'far' }, remote).refusals.join(), /only the drill "fence"/);
  assert.match(plan({ ...KILL, subject: 'far' }, remote).refusals.join(), /no service of an agent/);
});

const DRAINED = run(load(IDLE, `${NODE_B} standby=on`));
const RUNNER = { node: 'a', pid: 7, start: 'x' };

/** It is the turn of b. */
function continueRoll(
  { cib = DRAINED, attempts = ['drain'], facts = {}, goal = {}, ...changes },
  decide = decideRoll,
) {
  const progress = {
    format: 1,
    nodes: ['a', 'b'],
    standbyNodes: [],
    census: {},
    firstEvent: 0,
    position: 1,
    runner: RUNNER,
    ...changes,
  };
  const options = {
    first: progress,
    command: 'patch',
    reboots: true,
    mayStop: [],
    members: ['a', 'b'],
    knownFailures: [],
  };
  return decide(
    { input: { cib: writeProgress(cib, progress), now }, boot: 'old', ...facts },
    { ...options, ...goal },
    recall(attempts),
  );
}

for (const [title, situation, expected] of [
  [
    'drains no node while a replica is missing',
    { step: 'drain', cib: IDLE, attempts: ['write'], census: { db: [4, 1, 2] } },
    /^wait: .*db/,
  ],
  ['does not run its command twice', { step: 'command', attempts: ['drain', 'command'] }, /^write$/],
  [
    'waits for a host that may be booting',
    { step: 'reboot', boot: 'old', facts: { boot: undefined } },
    /^wait: the boot of b/,
  ],
  ['does not start a node that is not fenced yet', { step: 'join', cib: lose('b') }, /^stop: b is lost/],
  [
    'does not continue before its node has joined',
    { step: 'join', cib: FENCED.cib, attempts: ['start'] },
    /^wait: the join of b/,
  ],
  ['without a command runs none', { step: 'command', goal: { command: undefined } }, /^write$/],
  [
    'ends after the request to reboot its own host',
    { step: 'reboot', boot: 'old', runner: { ...RUNNER, node: 'b' }, attempts: ['drain', 'reboot'] },
    /^done: No other host/,
  ],
  ['ends its own standby', { step: 'join', attempts: ['start'] }, /^readmit$/],
  ["keeps an administrator's standby", { step: 'join', attempts: ['start'], standbyNodes: ['b'] }, /^write$/],
] as const)
  test(`a roll ${title}`, () => assert.match(describe(continueRoll(situation)), expected));

test('a roll that stops keeps the record of a reboot that an earlier process has requested for this node', () => {
  const keepsBoot = (goal: object): boolean => {
    const { request } = continueRoll({ step: 'reboot', boot: 'old', goal }, giveRollBack).action;
    return !/"delete"[^}]*boot/.test(JSON.stringify(request));
  };
  const saved = { boot: 'old', position: 1 };
  assert.equal(keepsBoot({ saved }), true);
  assert.equal(keepsBoot({ saved, isHandover: true }), false);
  assert.equal(keepsBoot({ saved: { ...saved, position: 0 } }), false);
});

test("an undo leaves an agent's constraint, which keeps old data from a promotion", () => {
  const id = 'drbd-fence-by-handler-r0-db';
  const after = `location ${id} db role=Promoted -inf: c`;
  const cib = load(IDLE, after);
  assert.deepEqual(undoDifferences(cib, [{ id, before: '', after }]), { cib });
});

for (const [title, difference, reason] of [
  [
    'deletes no object whose old text is damaged',
    { id: 'home', before: 'lo', after: 'location home web 50: b' },
    /cannot be read/,
  ],
  [
    'changes no object whose new text is damaged',
    { id: 'home', before: 'location home web 9: b', after: 'lo' },
    /cannot be read/,
  ],
  [
    'adds no removed node, which the cluster would fence',
    { id: 'd', before: 'node 4: d', after: '' },
    /has been removed/,
  ],
] as const)
  test(`an undo ${title}`, () => assert.match(undoDifferences(IDLE, [difference]).message, reason));

test('a drain does not move a primary first if that would stop a service which may stop only later', () => {
  const list = (text: string) => {
    const input = { cib: run(load(IDLE, text)), now };
    const { refusals, stages } = beginDrain(input, schedule(input), { ...DRAIN, mayStop: ['web'] });
    return refusals ?? stages.map(({ standbyNode }) => standbyNode);
  };
  assert.deepEqual(list(ONLY_ON_B), [undefined, 'b']);
  assert.deepEqual(list(`${ONLY_ON_B}; ${WEB} meta critical=false; colocation near inf: web db:Promoted`), [
    'b',
  ]);
});

test('a failed drill and a failed restore name the node that has not returned', () => {
  const draft = new CibDraft(FENCED.cib);
  draft.setNodeState('b', { in_ccm: true, crmd: 'online', join: 'pending' });
  const waitedMs = new Map([['the cluster to settle', 3_600_000]]);
  const giveBack = (facts, goal, past) => giveDrillBack(facts, goal, { ...past, waitedMs });
  assert.match(
    continueDrill({ ...FENCED, cib: draft.toCib(), attempts: ['fault', 'report', 'record'] }, giveBack),
    /b has not joined yet/,
  );
  const restore = giveRestoreBack(
    { cib: FENCED.cib, now },
    { census: {}, saved: IDLE, knownFailures: [], timeoutMs: 0 },
    recall([]),
  );
  assert.deepEqual(describe(restore).match(/\w+ is offline/g), ['b is offline']);
});
