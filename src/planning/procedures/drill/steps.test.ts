import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  describe,
  FENCED,
  IDLE,
  lose,
  now,
  ONLY_ON_B,
  recall,
  report,
  run,
  WEB,
} from '../../../../test/support/clusters/decision-fixture.ts';
import { load, REMOTE_EXAMPLE, startWithDc } from '../../../../test/support/clusters/paper-cluster.ts';
import { CibDraft } from '../../../core/injection/cib-draft.ts';
import { applyAssumptions } from '../../../core/rehearsal/node-loss.ts';
import { schedule } from '../../../core/scheduler/schedule.ts';
import type { XmlElement } from '../../../core/xml/element.ts';
import { giveRestoreBack } from '../restore/steps.ts';
import { listUnmovedServices, planDrill, requireRecovery } from './drill.ts';
import { decideDrill, giveDrillBack } from './steps.ts';

const fail = (cib: XmlElement, place: string): XmlElement =>
  applyAssumptions(schedule({ cib, now }).status, { failedResources: [place] });
const CONTEXT = { durations: {}, detectionMs: undefined, keepsQuorum: () => true };
const plan = (request: object, cib = IDLE) =>
  planDrill({ cib, now }, { kind: 'fence', node: 'b', mayStop: [], ...request }, CONTEXT);
const KILL = { kind: 'service', subject: 'web' };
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

test('a drill ends only when its node has the vote of the quorum device again', () => {
  const goal = { drill: plan({}), staysMoved: true, timeoutMs: 1000 };
  const observe = (hasDeviceVote: boolean) => ({
    ...CONTEXT,
    input: { cib: IDLE, now },
    events: [],
    hasDeviceVote,
  });
  const decide = ({ hadVote, hasVote, waitedMs = 0 }) => {
    const { action } = decideDrill(observe(hadVote), goal, recall([]));
    const past = {
      attempts: [{ action, result: { kind: 'ok' } }, ...recall(['report', 'connect']).attempts],
      waitedMs: new Map([['the vote of the quorum device for b', waitedMs]]),
    };
    return describe(decideDrill(observe(hasVote), goal, past));
  };

  assert.equal(decide({ hadVote: true, hasVote: false }), 'wait: the vote of the quorum device for b');
  assert.match(decide({ hadVote: true, hasVote: false, waitedMs: 120_000 }), /^stop: b has no vote/);
  assert.equal(decide({ hadVote: true, hasVote: true }), 'record');
  assert.equal(decide({ hadVote: false, hasVote: false }), 'record');
});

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

test('a service that has started only on the fenced node has proven no failover', () => {
  const services = ['web', 'mail'].map(id => ({ id, node: 'a', copies: [{ resource: id }] }));
  const events = [
    { kind: 'fencing', node: 'a' },
    { kind: 'result', resource: 'mail', node: 'b', isAvailable: true },
  ];
  assert.deepEqual(listUnmovedServices({ node: 'a', services }, services, events), ['web']);
  assert.deepEqual(listUnmovedServices({ node: 'a', services }, services, []), []);
});

test('a failed drill advises no start of a node that awaits its fencing', () => {
  const waitedMs = new Map([['the cluster to settle', 3_600_000]]);
  const giveBack = (facts, goal, past) => giveDrillBack(facts, goal, { ...past, waitedMs });
  const text = continueDrill({ cib: lose('b'), attempts: ['fault'] }, giveBack);
  assert.match(text, /b is not fenced yet, and may still run services/);
  assert.doesNotMatch(text, /b is offline/);
});

test('a drill counts a failed action on its own node, unless that node was being lost', () => {
  const failure = (operation: string) => ({ kind: 'result', outcome: 'failed', resource: 'web', operation });
  const judge = (request: object, ...events: object[]) => {
    const drill = plan(request);
    const recorded = events.map(event => ({ ...event, node: drill.node }));
    const decision = requireRecovery(schedule({ cib: IDLE, now }), drill, recorded);
    return decision === undefined ? 'passed' : describe(decision);
  };
  const reboot = [{ kind: 'fencing' }, { kind: 'joined' }];
  assert.match(judge(KILL, failure('monitor'), failure('start')), /^stop: .*the start of web has failed/);
  assert.match(judge(KILL, failure('monitor'), failure('stop')), /^stop: .*the stop of web has failed/);
  assert.match(judge({}, ...reboot, failure('start')), /^stop: .*the start of web has failed/);
  const start = { ...failure('start'), outcome: 'ok' };
  assert.match(judge({}, ...reboot, start, failure('monitor')), /^stop: .*just after its start/);
  assert.equal(judge({}, failure('start'), ...reboot), 'passed');
  assert.equal(judge(KILL, failure('monitor'), failure('demote')), 'passed');
});
