import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordedCluster } from '../../../../test/support/clusters/recorded-cluster.ts';
import { createRecord, LoneRecorder } from '../../../../test/support/machines/lone-recorder.ts';
import { summarizeRecord } from '../../events/record.ts';
import { describeEvent } from '../../events/sentences.ts';
import { element } from '../../xml/element.ts';
import { findExchangeDeadline } from './exchange.ts';
import { createProvisionalTest } from './provisional.ts';

const describe = events => events.flatMap(event => describeEvent(event));
const MOVE = { action: 'move', subjects: ['web'], from: 'n1', to: 'n2', reasons: ['standby'] };
const START = { action: 'start', subjects: ['web'], to: 'n2', reasons: ['stopped'] };
const FENCE = { action: 'fence', subjects: ['n3'], reasons: [] };
const SETTLED = 'the cluster has nothing more to do';

/** Begins a transition with these decisions, and returns its events. */
function schedule(recorder, decisions, problems = []) {
  const synapses = decisions.map(() => ({ actions: [{ kind: 'crm_event', operation: 'other' }] }));
  recorder.step({ effects: [{ kind: 'compute-transition', cib: recorder.state.cib }] });
  return recorder.step({
    input: { kind: 'transition-computed', result: { graph: { synapses }, decisions, problems } },
    effects: [
      { kind: 'publish', topic: 'transition', body: element('transition', { id: 7, state: 'active' }) },
    ],
  });
}

const decide = decision => recorder => schedule(recorder, [decision]);
const report =
  (node, ...record) =>
  recorder =>
    recorder.setNode(node, { history: { web: [createRecord(...record)] } });
const receive =
  (fact, { isLate = false } = {}) =>
  recorder => {
    const order = recorder.state.lastOrder + 1;
    const events = [{ id: `e${order}`, order, time: recorder.now, author: 'n2', ...fact }];
    return recorder
      .receive('recorder', { kind: 'events', events, isLate })
      .filter(({ author }) => author === 'n1');
  };
const inherit = decision => receive({ kind: 'decision', decisions: [decision] });
const fence = result => recorder =>
  recorder.announce({ kind: 'fencing-ended', target: 'n3', action: 'off', ...result });

for (const [title, steps, decisions, expected] of [
  ['a repeated decision is no event', [decide(MOVE)], [MOVE], []],
  ['the start that remains of a move is no event', [decide(MOVE)], [START], []],
  [
    'a start on another node names the first one',
    [decide(MOVE)],
    [{ ...START, to: 'n3' }],
    ['will start web on n3: in place of the start on n2'],
  ],
  [
    'a start that is no longer blocked is an event',
    [decide({ ...START, isBlocked: true })],
    [START],
    ['will start web on n2: stopped'],
  ],
  ['an unused decision is withdrawn', [decide(START)], [], ['will no longer start web on n2', SETTLED]],
  ['a decision with a result is not withdrawn', [decide(START), report('n2', 1, 'start')], [], [SETTLED]],
  [
    'a decision with a pending action is not withdrawn',
    [decide(START), report('n2', -1, 'start')],
    [],
    [SETTLED],
  ],
  [
    'a stop on a lost node is not withdrawn',
    [
      decide({ ...MOVE, action: 'stop', from: 'n3', to: undefined }),
      recorder => recorder.setMembers(['n1', 'n2']),
    ],
    [],
    [SETTLED],
  ],
  [
    'a start after its failure is a new attempt',
    [decide(START), report('n2', 1, 'start', { rc: 1 })],
    [START],
    ['will start web on n2: stopped'],
  ],
  [
    'a fencing after a failed one is no event',
    [decide(FENCE), fence({ failure: { reason: 'x' } })],
    [FENCE],
    [],
  ],
  [
    'a fencing after a successful one is an event',
    [decide(FENCE), fence({ ok: true })],
    [FENCE],
    ['will fence n3'],
  ],
  ['a new DC repeats no decision', [inherit(START)], [START], []],
  [
    'a new DC records what the last one has withdrawn',
    [inherit(START), inherit({ ...START, isWithdrawn: true })],
    [START],
    ['will start web on n2: stopped'],
  ],
  [
    'a new DC records what the last one has finished',
    [inherit(START), receive({ kind: 'settled' })],
    [START],
    ['will start web on n2: stopped'],
  ],
  ['an idle cluster settles once', [inherit(START), recorder => schedule(recorder, [])], [], []],
])
  test(title, () => {
    const recorder = new LoneRecorder();
    for (const step of steps) step(recorder);
    assert.deepEqual(describe(schedule(recorder, decisions)), expected);
  });

test('the input of a transition is recorded only with its decisions', () => {
  const recorder = new LoneRecorder();
  schedule(recorder, [START]);
  const events = [7, 8].flatMap(transition =>
    recorder.step({ input: { kind: 'input-saved', transition, file: `pe-${transition}` } }),
  );
  assert.deepEqual(
    events.map(({ file }) => file),
    ['pe-7'],
  );
});

test('a problem of the scheduler is a warning only the first time', () => {
  const recorder = new LoneRecorder();
  for (const level of ['warning', 'info']) {
    schedule(recorder, [], ['warning: odd']);
    assert.deepEqual(recorder.effects, [{ kind: 'log', level, text: 'odd' }]);
  }
});

test('late events get a correction for the members, the running and the deleted services that they have as lost', () => {
  const recorder = new LoneRecorder({
    n1: { history: { web: [createRecord(1, 'start')] } },
    n3: { state: { crmd: 'offline' } },
  });
  schedule(recorder, []);
  const lose = (node, resources) => {
    const services = resources.map(resource => ({ resource, since: 0 }));
    const events = receive(
      { kind: 'lost', node, part: 'host', hasQuorum: true, observers: ['n2'], services },
      { isLate: true },
    )(recorder);
    recorder.wait(1000);
    return events.map(({ running = [], closed = [] }) => ({ running, closed }));
  };
  assert.deepEqual(lose('n1', ['web', 'db', 'deleted']), [{ running: ['web'], closed: ['n1', 'deleted'] }]);
  assert.deepEqual(lose('n3', []), [{ running: [], closed: [] }]);
  assert.deepEqual(lose('removed', []), [{ running: [], closed: ['removed'] }]);
  schedule(recorder, [START]);
  assert.deepEqual(lose('n1', []), [], 'a busy DC corrects at its end');
});

test('a peer gets events only if its summary lacks some', () => {
  const recorder = new LoneRecorder();
  const empty = summarizeRecord(recorder.state.record);
  const events = schedule(recorder, [START]);
  recorder.receive('recorder', { kind: 'summary', parts: summarizeRecord(recorder.state.record) });
  assert.equal(findExchangeDeadline(recorder.state), undefined);
  recorder.receive('recorder', { kind: 'summary', parts: empty });
  recorder.wait(500);
  assert.deepEqual(
    recorder.effects.map(({ message }) => message.body),
    [{ kind: 'events', events, isLate: true }],
  );
});

test('while a probe is open, a start is recorded when it begins', () => {
  const cluster = new RecordedCluster();
  const listStarts = () =>
    describe(cluster.readEvents('node2')).flatMap(text => /^will start (quick|slow)/.exec(text)?.[1] ?? []);
  Object.assign(cluster.world.settings.agents, { start: 10_000 });
  cluster.misbehave('slow', 'monitor', 'node1', { duration: 9000 });
  cluster.change('primitive quick ocf:heartbeat:Dummy\nprimitive slow ocf:heartbeat:Dummy');
  cluster.run(5000);
  assert.deepEqual(listStarts(), ['quick']);
  cluster.run(15_000);
  assert.deepEqual(listStarts(), ['quick', 'slow']);
});

test('a decision is provisional only if the transition lacks an action on one of its own nodes', () => {
  const stop = { kind: 'rsc_op', operation: 'stop', resource: { id: 'cache' }, node: { name: 'n1' } };
  const isProvisional = createProvisionalTest({ synapses: [{ actions: [stop] }] }, undefined, {
    awaitsProbes: false,
  });
  assert.equal(isProvisional({ action: 'stop', from: 'n1' }, 'cache'), true);
  assert.equal(isProvisional({ action: 'stop', from: 'n2' }, 'cache'), false);
});

test('the events from the disk are not saved again', () => {
  const events = schedule(new LoneRecorder(), [START]);
  const recorder = new LoneRecorder();
  assert.deepEqual(recorder.step({ input: { kind: 'started', events } }), events);
  assert.deepEqual(recorder.effects, []);
});

test('a running promotion does not confirm the recovery of its instance', () => {
  const place = { kind: 'rsc_op', resource: { id: 'db' }, node: { name: 'n1' } };
  const plan = (...names) => ({ synapses: [{ actions: names.map(operation => ({ ...place, operation })) }] });
  const recovery = plan('stop', 'start', 'promote');
  const decision = { action: 'recover', from: 'n1', to: 'n1' };
  const isProvisionalIn = graph =>
    createProvisionalTest(recovery, { graph }, { awaitsProbes: false })(decision, 'db');
  assert.equal(isProvisionalIn(plan('promote')), true);
  assert.equal(isProvisionalIn(recovery), false);
});
