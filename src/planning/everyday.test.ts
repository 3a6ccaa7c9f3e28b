/** The answers of the planner behind the forms, the draft and the matrix of the page. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../test/support/clusters/paper-cluster.ts';
import { instant } from '../core/base/time.ts';
import { settle } from '../core/rehearsal/settle.ts';
import { isChanging } from '../core/rehearsal/timeline.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { EXAMPLE } from '../playground/example.ts';
import { compareTexts } from './base/statements.ts';
import { formatStep, type Step } from './base/steps.ts';
import { applyChange, type Change } from './change.ts';
import { getDifferenceAbility } from './edits/abilities.ts';
import type { FormEdit } from './edits/form-edits.ts';
import { isRelease, listDepartures } from './history/departures.ts';
import type { JournalEntry } from './history/history-entries.ts';
import { Planner } from './planner.ts';

const now = instant(Date.UTC(2030, 0, 1));
const NODES = ['hamper', 'pannier', 'punnet', 'trug'];

/** The example cluster. Each commit is executed on paper, and recorded. */
class Scene {
  cib: XmlElement;
  readonly entries: JournalEntry[] = [];

  constructor(text = '') {
    this.cib = startOnPaper(`${EXAMPLE}${text}`, now).cib;
  }

  get planner(): Planner {
    return new Planner({ cib: this.cib, now });
  }

  commit(...steps: readonly Step[]): void {
    const { differences, actions } = this.planner.plan({ steps });
    this.entries.push(
      { differences, actions: [] } as never,
      { differences: [], actions: actions.filter(isChanging) } as never,
    );
    this.cib = settle({ cib: applyChange(this.cib, { steps }, now).cib, now }).status.cib;
  }

  findNode(id: string): string {
    return readClusterStatus({ cib: this.cib, now }).resourceById.get(id)?.activeOn[0]?.name ?? '';
  }

  listReturns(...steps: readonly Step[]): readonly Step[] {
    const releases = this.planner.plan({ steps }).differences.filter(isRelease);
    return this.planner.returns({ steps, departures: listDepartures(this.entries, releases) });
  }

  /** The changed statements, without line breaks. */
  edit(change: Change & FormEdit): string {
    const result = this.planner.edit(change);
    assert.deepEqual(this.planner.plan({ text: result.text }).problems, []);
    const texts = [
      ...result.problems.map(({ message }) => message),
      ...compareTexts(result).map(({ after }) => after),
    ];
    return texts.map(text => text.replace(/\s*\\\n\s*/g, ' ').trim()).join('; ');
  }
}

test('a resource could run where its primaries could run', () => {
  const places = new Scene(`primitive a Dummy
primitive b Dummy
primitive c Dummy
primitive d Dummy
colocation a-b inf: a grp-Www
colocation b-c inf: b a
location not-a res-Apache -inf: trug
location rather-not c -5: hamper
colocation apart -inf: d res-Backup
location no-primary ms-Drbd-R0 role=Promoted -inf: hamper`).planner.places(null);
  const list = (id: string) => places[id]?.toSorted().join(' ');
  for (const id of ['grp-Mysql', 'res-Mysql', 'ms-Drbd-R0', 'res-Drbd-R0'])
    assert.equal(list(id), 'pannier punnet', id);
  for (const id of ['grp-Www', 'res-Apache', 'a', 'b', 'd'])
    assert.equal(list(id), 'hamper pannier punnet', id);
  assert.equal(list('c'), 'pannier punnet trug');
  assert.equal(list('res-Backup'), 'trug');
});

test('a service that needs a primary cannot run where the promotion is banned, or without its storage', () => {
  const scene = new Scene('location no-primary ms-Drbd-R0 role=Promoted -inf: punnet');
  assert.deepEqual(scene.planner.places(null)['grp-Mysql'], ['pannier']);
  scene.commit({ verb: 'stop', subject: 'ms-Drbd-R0' });
  assert.deepEqual(scene.planner.places(null)['grp-Mysql'], []);
});

test('after the loss of any node, each resource runs on one of its places', () => {
  const { planner } = new Scene('primitive a Dummy\ncolocation with inf: a grp-Mysql');
  const places = planner.places(null);
  for (const node of NODES) {
    const assumptions = { lostNodes: [node], standbyNodes: [], revokedTickets: [], failedResources: [] };
    for (const { id, cells } of planner.forecast(assumptions).overview.resources)
      for (const name of Object.keys(cells)) assert.ok(places[id]?.includes(name), `${id} on ${name}`);
  }
});

test('the draft states the intent of everyday commands', () => {
  const scene = new Scene();
  const describe = (change: Change) =>
    Object.values(scene.planner.intents({ text: scene.planner.edit(change).text })).join('; ');
  const move = { verb: 'move', subject: 'grp-Www', node: 'trug' } as const;
  const cases: readonly (readonly [Step, string])[] = [
    [move, 'Move grp-Www to trug for an hour'],
    [{ ...move, lifetimeMs: 0 }, 'Move grp-Www to trug until you end it'],
    [{ ...move, lifetimeMs: 57 * 60_000 }, 'Move grp-Www to trug for an hour'],
    [{ ...move, lifetimeMs: 90 * 60_000 }, 'Move grp-Www to trug for 90 minutes'],
    [{ ...move, verb: 'ban', lifetimeMs: 86_400_000 }, 'Keep grp-Www off trug for a day'],
    [
      { ...move, subject: 'ms-Drbd-R0', role: 'Promoted' },
      'Move the primary of ms-Drbd-R0 to trug for an hour',
    ],
    [{ verb: 'standby', subject: 'trug' }, 'Empty trug (standby)'],
    [{ verb: 'maintenance', subject: 'pannier' }, 'Put pannier in maintenance'],
    [{ verb: 'stop', subject: 'res-Mail' }, 'Stop res-Mail'],
    [{ verb: 'unmanage', subject: 'ms-Drbd-R0' }, 'Stop managing ms-Drbd-R0'],
  ];
  for (const [step, text] of cases) assert.equal(describe({ steps: [step] }), text);
  assert.equal(
    describe({ update: 'property maintenance-mode=true' }),
    'Put the whole cluster in maintenance',
  );
  scene.commit(move, { verb: 'standby', subject: 'hamper' });
  assert.equal(
    describe({ steps: [{ verb: 'clear', subject: 'grp-Www' }] }),
    'End the move of grp-Www to trug',
  );
  assert.equal(describe({ steps: [{ verb: 'online', subject: 'hamper' }] }), 'End the standby of hamper');
});

test('an intent never hides another change of its object', () => {
  const { planner } = new Scene();
  for (const update of [
    'primitive res-Mail ocf:heartbeat:postfix params config_dir=/x meta target-role=Stopped op monitor interval=10s timeout=20s',
    'property maintenance-mode=true stonith-enabled=false',
    'location cli-prefer-grp-Www grp-Www 5: trug',
    'location cli-prefer-grp-Www grp-Www rule inf: #uname ne trug and date lt 2031-01-01',
    'location cli-prefer-grp-Www grp-Www rule inf: site eq trug and date lt 2031-01-01',
    'location cli-prefer-grp-Www grp-Www role=Unpromoted inf: trug',
    'location cli-ban-grp-Www-on-trug grp-Www inf: trug',
  ])
    assert.deepEqual(planner.intents({ update }), {}, update);
});

test('the undo of a move offers the move back, and only if stickiness prevents it', () => {
  const scene = new Scene();
  const home = scene.findNode('res-Mail');
  const node = NODES.find(name => name !== home);
  scene.commit({ verb: 'move', subject: 'res-Mail', node });
  const clear = { verb: 'clear', subject: 'res-Mail' } as const;
  assert.deepEqual(scene.listReturns(clear), [{ verb: 'move', subject: 'res-Mail', node: home }]);
  assert.deepEqual(scene.listReturns(clear, { verb: 'standby', subject: home }), []);
  scene.cib = applyChange(scene.cib, { update: `location home res-Mail 500: ${home}` }, now).cib;
  assert.deepEqual(scene.listReturns(clear), []);
});

test('the end of a standby offers the moves that bring back the services that have left the node', () => {
  const scene = new Scene('location prefer res-Mail 10: hamper');
  scene.commit({ verb: 'move', subject: 'grp-Www', node: 'hamper' });
  scene.commit({ verb: 'move', subject: 'grp-Www', node: 'trug' });
  scene.commit({ verb: 'clear', subject: 'grp-Www' });
  scene.commit({ verb: 'standby', subject: 'hamper' });
  const online = { verb: 'online', subject: 'hamper' } as const;
  const returns = scene.listReturns(online);
  assert.deepEqual(returns.map(formatStep), ['crm resource move res-Mail hamper PT60M']);
  assert.deepEqual(scene.listReturns(online, ...returns), []);
  scene.commit(online, ...returns);
  assert.equal(scene.findNode('res-Mail'), 'hamper');
});

test('a primary returns with one move, and its services follow', () => {
  const scene = new Scene();
  scene.commit({ verb: 'standby', subject: 'pannier' });
  assert.equal(scene.findNode('res-Mysql'), 'punnet');
  const returns = scene
    .listReturns({ verb: 'online', subject: 'pannier' })
    .filter(({ subject }) => /Mysql|Drbd/.test(subject));
  assert.deepEqual(returns, [{ verb: 'move', subject: 'ms-Drbd-R0', node: 'pannier', role: 'Promoted' }]);
});

test('the form of the options sets, changes and deletes values', () => {
  const scene = new Scene();
  assert.equal(
    scene.edit({
      options: {
        kind: 'property',
        values: { 'cluster-name': '', 'stonith-enabled': 'false', 'no-quorum-policy': 'freeze' },
      },
    }),
    'property cib-bootstrap-options: stonith-enabled=false no-quorum-policy=freeze',
  );
  assert.equal(
    scene.edit({ options: { kind: 'op_defaults', values: { timeout: '1min' } } }),
    'op_defaults op-options: timeout=1min',
  );
  assert.equal(scene.planner.snapshot({}).options.rsc_defaults['resource-stickiness'], '100');
});

test('the form of the operations keeps the values that it does not show', () => {
  const scene = new Scene(
    'primitive a Dummy op monitor interval=10s OCF_CHECK_LEVEL=10 op stop interval=0 timeout=9s',
  );
  const [monitor] = scene.planner.objects({}).find(({ id }) => id === 'a')?.operations ?? [];
  const list = [
    { ...monitor, interval: '30s', 'on-fail': 'block', role: '' },
    { name: 'start', interval: '', timeout: '1min' },
  ];
  assert.equal(
    scene.edit({ operations: { resource: 'a', list } }),
    'primitive a Dummy op monitor interval=30s on-fail=block op_params OCF_CHECK_LEVEL=10 op start timeout=1min interval=0',
  );
  assert.equal(scene.edit({ operations: { resource: 'a', list: [] } }), 'primitive a Dummy');
  assert.equal(scene.edit({ operations: { resource: 'grp-Www', list } }), 'there is no primitive grp-Www');
});

test('a group has any number of members, and their constraints keep their meaning', () => {
  const scene = new Scene('primitive a Dummy\nprimitive b Dummy');
  assert.equal(
    scene.edit({ create: 'group g res-Backup a b res-Mail' }),
    'location loc-Backup-tape g rule -inf: #uname ne trug; group g res-Backup a b res-Mail',
  );
  const setMembers = (...list: readonly string[]) => scene.edit({ members: { group: 'grp-Www', list } });
  assert.equal(setMembers('a', 'res-Apache', 'b'), 'group grp-Www a res-Apache b');
  assert.equal(setMembers('res-Mysql'), 'res-Mysql is already a member of grp-Mysql');
  assert.match(setMembers(), /needs a member/);
});

test('a command on a ticket has a plan', () => {
  const { planner } = new Scene('rsc_ticket needs site-a: res-Mail');
  assert.deepEqual(planner.tickets(null), [
    { id: 'site-a', isGranted: false, isStandby: false, resources: ['res-Mail'] },
  ]);
  const plan = (subject: string) => planner.plan({ steps: [{ verb: 'grant', subject }] });
  assert.match(
    plan('site-a')
      .effects.map(({ text }) => text)
      .join(),
    /^res-Mail starts on \w+$/,
  );
  assert.equal(plan('site-b').problems[0]?.message, 'there is no ticket site-b');
});

test('an operator can undo operating changes only', () => {
  const { planner } = new Scene();
  const list = (change: Change) => [...new Set(planner.plan(change).differences.map(getDifferenceAbility))];
  const steps: readonly Step[] = [
    { verb: 'stop', subject: 'res-Mail' },
    { verb: 'standby', subject: 'trug' },
    { verb: 'ban', subject: 'grp-Www', node: 'trug' },
  ];
  assert.deepEqual(list({ steps }), ['operate']);
  assert.deepEqual(list({ update: 'primitive res-Mail Dummy' }), ['configure']);
  assert.deepEqual(list({ update: 'role mine read xpath:"/cib"' }), ['give-access']);
});
