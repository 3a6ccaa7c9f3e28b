/** The sentences beside a plan: the reasons of its actions, and the loss of a node afterwards. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, startWithDc } from '../../test/support/clusters/paper-cluster.ts';
import { now } from '../../test/support/clusters/planning-fixture.ts';
import { REDIS } from '../core/crm-language/recipes/redis.ts';
import { fillTemplate } from '../core/crm-language/recipes/templates.ts';
import { rehearseLosses } from '../core/healing/node-losses.ts';
import { listNewStarts } from '../core/rehearsal/forecast.ts';
import { settle } from '../core/rehearsal/settle.ts';
import type { AnswerReason } from '../core/report/explanation/answer.ts';
import { applyChange, type Change } from './change.ts';
import { Planner } from './planner.ts';

const NODES =
  'node 1: a\nnode 2: b\nnode 3: c\nprimitive power stonith:fence_x params pcmk_host_list="a b c"\n';
const SERVICES = `${NODES}primitive db Dummy\nprimitive web Dummy\nlocation home db 9: a
colocation near inf: web db\nlocation never web -inf: c
primitive ip Dummy\nprimitive unit Dummy\ngroup shop ip unit`;

const cib = startWithDc(SERVICES, now);
const planner = new Planner({ cib, now });

const listTexts = (reasons: readonly AnswerReason[]): readonly string[] =>
  reasons.flatMap(({ text, because = [] }) => [text, ...listTexts(because)]);

const explainAction = (key: string, change: Change): readonly string[] =>
  listTexts(planner.why({ subject: { about: 'action', key }, change })[0].reasons);

const WEB_NEEDS_DB = 'web must run with db (colocation constraint near), but db will not run';

for (const [verb, subject, stopped, reasons] of [
  ['restart', 'web', 'web', ['a restart of web was requested']],
  ['restart', 'unit', 'unit', ['a restart of unit was requested']],
  ['restart', 'shop', 'unit', ['a restart of shop was requested']],
  ['restart', 'db', 'db', ['a restart of db was requested']],
  ['restart', 'db', 'web', [WEB_NEEDS_DB, 'a restart of db was requested']],
  ['stop', 'web', 'web', ['target-role of web is Stopped']],
] as const)
  test(`in a ${verb} of ${subject}, the stop of ${stopped} has only the reasons that cause it`, () => {
    const change = { steps: [{ verb, subject }] };
    assert.deepEqual(explainAction(`${stopped}_stop_0`, change), reasons);
    assert.equal(planner.plan(change).effects.find(effect => effect.subject === stopped).reason, reasons[0]);
  });

test('a ban is no reason for a stop of all resources', () => {
  const update = 'property stop-all-resources=true\nlocation never-shop shop -inf: c';
  assert.match(explainAction('ip_stop_0', { update }).join('\n'), /^[^\n]*stop-all-resources[^\n]*$/);
});

test('bans that leave no node remain reasons beside the target role', () => {
  const update = 'location nowhere ip rule -inf: defined #uname';
  const reasons = explainAction('ip_stop_0', { update, steps: [{ verb: 'stop', subject: 'ip' }] });
  assert.match(reasons.join('\n'), /target-role of ip is Stopped\nlocation constraint nowhere/);
});

test('the start of a restart has a reason, although it is in the second transition', () =>
  assert.deepEqual(explainAction('web_start_0', { steps: [{ verb: 'restart', subject: 'web' }] }), [
    'web changes from Stopped to Started',
  ]));

test('a restarted resource does not count as a new one', () => {
  const { effects } = planner.plan({
    update: 'primitive mail Dummy',
    steps: [{ verb: 'restart', subject: 'db' }],
  });
  assert.deepEqual(listNewStarts(effects), ['mail']);
});

test('the plan of a deletion names the deletion as the cause of the stop', () => {
  const [stop] = planner.plan({ steps: [{ verb: 'delete', subject: 'web' }] }).effects;
  assert.equal(stop.reason, 'web is being deleted');
});

test('the loss of a node is rehearsed after a cleanup in the draft', () => {
  const failed = inject(cib, { operations: ['web_start_0@b=1'] }, now);
  const afterFailure = new Planner({ cib: settle({ cib: failed, now }).status.cib, now });
  const change = { steps: [{ verb: 'cleanup', subject: 'web' }] } as const;
  assert.deepEqual(afterFailure.loss({ nodes: ['a'] }).inactive, ['web']);
  assert.deepEqual(afterFailure.loss({ nodes: ['a'], change }).inactive, []);
});

const redis = fillTemplate('redis', REDIS, { id: 'cache', ip: '192.0.2.9' }).text;

test('the loss of a node names its assumption for a new promotable clone', () => {
  const expected = { nodes: ['a'], inactive: [], unscored: ['cache'] };
  assert.deepEqual(planner.loss({ nodes: ['a'], change: { update: redis } }), expected);

  const committed = applyChange(cib, { update: redis }, now).cib;
  assert.deepEqual(rehearseLosses({ cib: committed, now }, 'node')[0].loss, expected);
});

test('an address that only one node may have is down without that node, whichever instance is promoted', () => {
  const update = `${redis}location only cache-ip rule -inf: #uname ne a`;
  assert.deepEqual(planner.loss({ nodes: ['a'], change: { update } }).inactive, ['cache-ip']);
});

test('a clone that runs without promotion scores gets none', () => {
  const running = new Planner({ cib: startWithDc(`${NODES}${redis}`, now), now });
  assert.deepEqual(running.loss({ nodes: ['a'], change: {} }), { nodes: ['a'], inactive: ['cache-ip'] });
});

test('the plan of a new promotable clone names the actions that it lacks', () =>
  assert.equal(
    planner.plan({ update: redis }).uncertainties[0].text,
    'The agents of cache choose its primary after their start, so this plan lacks the promotion and the start of cache-ip',
  ));

const findReason = (change: Change, subject: string): string =>
  planner.plan(change).effects.find(effect => effect.subject === subject).reason;

test('the stop of a resource without a node names the obstacles', () => {
  const update = 'location only db rule -inf: #uname ne a';
  const reason = findReason({ update, steps: [{ verb: 'standby', subject: 'a' }] }, 'db');
  assert.match(reason, /^a is in standby.*; location constraint only /);
});

test('the stop of an instance names only the cause on its own node, also in a forecast', () => {
  const cloned = new Planner({ cib: startWithDc(`${NODES}primitive p Dummy\nclone all p`, now), now });
  const planned = cloned.plan({ steps: [{ verb: 'standby', subject: 'b' }] });
  const assumed = cloned.forecast({
    lostNodes: [],
    standbyNodes: ['b'],
    revokedTickets: [],
    failedResources: [],
  });
  for (const { effects } of [planned, assumed])
    assert.match(effects.find(({ kind }) => kind === 'Stop').reason, /^b is in standby[^;]*$/);
});

test('the reason of a requested fencing is the request', () =>
  assert.equal(
    findReason({ steps: [{ verb: 'fence', subject: 'b' }] }, 'b'),
    'an administrator requests it',
  ));
