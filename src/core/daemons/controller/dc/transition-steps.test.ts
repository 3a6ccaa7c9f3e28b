/** When the DC runs the scheduler, and how it follows the actions of a transition. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  formatPairs,
  LoneController,
  parseAction,
  startDc,
} from '../../../../../test/support/machines/lone-controller.ts';
import { attribute } from '../../../xml/element.ts';
import { formatXml } from '../../../xml/format.ts';

const ORDERS = /lrm_invoke_all/;
const RUNS = /^compute/;
const REASONS = /new transition requested/;
const takeReason = (dc: LoneController) => dc.take(REASONS)[0]?.replace(/.*requested: /, '');
const countRuns = (dc: LoneController) => dc.take(RUNS).length;
const acknowledge = (dc: LoneController, outcome) =>
  dc.receive('b', { kind: 'lrm_ack', transitionKey: dc.orders[0].transitionKey, outcome });
const TWO_STEPS = ['stop r b', 'start r c after=1'];

test('a transition is logged and published, runs in its order, and is followed by one more run', () => {
  const dc = startDc().plan(TWO_STEPS);
  const id = dc.state.dcState.lastTransition;
  assert.deepEqual(dc.take(/^(log|publish|to)/), [
    'log info: new transition requested: the configuration changed',
    `log info: transition ${id} starts: 2 actions`,
    `publish <transition id="${id}" state="active"/>`,
    'to b: lrm_invoke_all r_stop_0',
  ]);
  assert.deepEqual(dc.record('stop r b', 'pending').take(/./), []);
  assert.deepEqual(dc.record('stop r b').take(/./), ['to c: lrm_invoke_all r_start_0']);
  assert.deepEqual(
    dc
      .record('start r c')
      .advance(5000)
      .take(/^(log|publish|compute)/)
      .slice(0, 3),
    [
      `log info: transition ${id} is complete`,
      `publish <transition id="${id}" state="complete"/>`,
      'compute-transition',
    ],
  );
  assert.equal(dc.state.dcState.lastTransition, id + 1);
});

test('a failure aborts the transition, is counted, and the scheduler waits 250 ms for that count', () => {
  const start = () => startDc().plan(TWO_STEPS).clear().record('stop r b', 1);
  const dc = start();
  assert.deepEqual(
    dc
      .advance(249)
      .take(/^(to|attribute|compute|log)/)
      .map(line => line.replace(/transition \d+/, 'transition')),
    [
      'log info: r_stop_0 on b failed',
      'log info: r_stop_0 failed on b',
      'attribute failure r#stop_0 b INFINITY',
      'log info: transition is incomplete: r_stop_0 on b failed',
      'log info: new transition requested: r_stop_0 on b failed',
    ],
  );
  assert.equal(countRuns(dc.advance(1)), 1);
  assert.equal(countRuns(start().setAttributes('b', { count: 1 })), 1);
});

test('with on-fail=ignore the transition continues, and the failure has no count', () => {
  const dc = startDc().plan(['stop r b on_fail=ignore', 'start r c after=1']).clear().record('stop r b', 1);
  assert.deepEqual(dc.take(/^(to|attribute)/), [
    'attribute failure r#stop_0 b',
    'to c: lrm_invoke_all r_start_0',
  ]);
});

test('a failed probe has no count, and the scheduler runs at once', () =>
  assert.deepEqual(
    startDc()
      .record('monitor r b', 1)
      .take(/^(attribute|compute)/),
    ['compute-transition'],
  ));

test('a result outside the transition requests a new one, and the log says where it is from', () => {
  assert.equal(takeReason(startDc().record('start r b')), 'r_start_0 on b was ordered by another DC');
  assert.equal(
    takeReason(startDc().record('asyncmon r b', 1, { transitionKey: '0:-1:0:x' })),
    'r_asyncmon_0 on b was reported by an administrator',
  );
  for (const [text, reason] of [
    ['start r b', 'r_start_0 on b arrived after its transition'],
    ['monitor r b interval=5', 'r_monitor_5 on b changed'],
  ])
    assert.equal(
      takeReason(startDc().plan([text]).record(text).advance(500).clear().record(text, 1)),
      reason,
    );
  assert.equal(takeReason(startDc().record('start r b', 0, { transitionKey: 'unreadable' })), undefined);
});

test('a second result of an ended action matters only if a monitor has changed', () => {
  const repeat = (text: string, ...result) =>
    takeReason(
      startDc()
        .plan([text, 'stop s c'])
        .record(text)
        .clear()
        .record(text, ...result),
    ) !== undefined;
  const monitor = 'monitor r b interval=5';
  assert.equal(repeat('start r b', 1), false, 'a failed start');
  assert.equal(repeat(monitor, 0), false, 'the same result');
  assert.equal(repeat(monitor, 7), true, 'not running');
  assert.equal(repeat(monitor, 0, { executionStatus: 2 }), true, 'a timeout');
  const dc = startDc().plan(TWO_STEPS).clear();
  const transitionKey = dc.orders[0].transitionKey.replace(/^1/, '2');
  assert.notEqual(takeReason(dc.record('start r c', 0, { transitionKey })), undefined);
});

test('a change of a ticket or of an attribute requests a transition', () => {
  assert.equal(
    takeReason(startDc().merge('status', '<tickets><ticket_state id="t"/></tickets>')),
    'a ticket changed',
  );
  assert.equal(takeReason(startDc().setAttributes('b', { x: 1 })), 'attributes of b changed');
});

test('the deletion of a history aborts the transition, unless that has ordered it', () => {
  const aborts = (...actions: string[]) =>
    takeReason(startDc().record('stop r b').plan(actions).clear().delete('//lrm_resource')) !== undefined;
  assert.equal(aborts('delete r b'), false);
  assert.equal(aborts('lrm_delete r b'), false);
  for (const actions of [['stop r b'], ['delete s b'], ['delete r c'], ['stop s c', 'delete r b after=1']])
    assert.ok(aborts(...actions), actions.join());
});

test('an acknowledgement ends an action, and a lost one aborts the transition', () => {
  const start = () => startDc().plan(['notify r b', 'stop r c after=1']).clear();
  assert.deepEqual(acknowledge(start(), { kind: 'ended' }).take(/^(to|log)/), [
    'to c: lrm_invoke_all r_stop_0',
  ]);
  assert.deepEqual(acknowledge(start(), { kind: 'lost', reason: 'why' }).take(/^to|warning|requested/), [
    'log warning: r_notify_0 on b was lost: why',
    'log info: new transition requested: r_notify_0 on b was lost: why',
  ]);
});

test('each action fails after its own timeout and cluster-delay', () => {
  const dc = startDc().plan(
    ['lrm_delete r b timeout=1000', 'lrm_delete s b', 'do_shutdown - c timeout=9000'],
    { settings: { 'cluster-delay': '2s' } },
  );
  assert.deepEqual(dc.advance(2999).take(/^log err/), []);
  assert.deepEqual(dc.advance(1).take(/^log err/), ['log err: r_lrm_delete_0: no result from b within 1 s']);
  assert.match(
    dc
      .advance(8000)
      .take(/^log err/)
      .join(),
    /do_shutdown_0: no result from c within 9 s$/,
  );
});

test('a monitor with a delay of more than five minutes ends with its pending record, and is not ordered again', () => {
  const monitor = 'monitor r b interval=5 start_delay=300001';
  const dc = startDc().plan([monitor, 'stop s c after=1']).clear();
  assert.deepEqual(dc.record(monitor, 'pending').take(ORDERS), ['to c: lrm_invoke_all s_stop_0']);
  dc.record('stop s c').advance(500).clear();
  assert.equal(countRuns(dc.plan([monitor]).advance(500)), 1);
  assert.deepEqual(dc.plan([monitor, 'stop t c after=1']).take(ORDERS), ['to c: lrm_invoke_all t_stop_0']);
  for (const prepare of [
    dc => dc,
    dc => dc.record(monitor),
    dc => dc.record('start r b', 'pending').record('start r b').record('monitor r b interval=9', 'pending'),
  ])
    assert.equal(prepare(startDc()).plan([monitor]).take(ORDERS).length, 1);
  for (const text of ['monitor r b interval=5 start_delay=300000', 'monitor r b start_delay=300001'])
    assert.deepEqual(
      startDc().plan([text, 'stop s c after=1']).clear().record(text, 'pending').take(ORDERS),
      [],
    );
});

test('an action without a resource fails, and an unknown cluster action is skipped', () => {
  const run = (text: string) =>
    startDc()
      .plan([text, 'stop s c after=1'])
      .take(/^(to|log (err|warn))/);
  assert.deepEqual(run('stop - b'), [
    'log err: -_stop_0 cannot run: the transition names no node or no resource for it',
  ]);
  assert.deepEqual(run('dance - b kind=crm_event'), [
    'log warning: skipping unknown cluster action dance',
    'to c: lrm_invoke_all s_stop_0',
  ]);
  assert.deepEqual(run('lrm_delete - b'), ['to c: lrm_invoke_all s_stop_0']);
});

test('clear_failcount deletes the count and the failure, behind the orders before it', () =>
  assert.deepEqual(
    startDc()
      .plan(['stop s b', 'clear_failcount r b', 'stop t c after=2'])
      .take(/^(to|attribute)/),
    [
      'to b: lrm_invoke_all s_stop_0',
      'attribute delete b ^(fail-count|last-failure)-r(#.*)?$',
      'to b: clear_failcount r',
      'to c: lrm_invoke_all t_stop_0',
    ],
  ));

test('a node gets one order to exit, after it is expected to be down, and its action ends when it has left', () => {
  const dc = startDc();
  dc.holds = /^write/;
  assert.deepEqual(dc.plan(['do_shutdown - b', 'do_shutdown - c']).take(/^to/), []);
  assert.deepEqual(dc.release().advance(2000).take(/^to/), ['to b: do_shutdown', 'to c: do_shutdown']);
  const listRunning = () => [...dc.state.dcState.actionDeadlines.keys()];
  dc.setMembers(['a', 'c']);
  assert.deepEqual([listRunning(), dc.readFields('b')], [[2], 'false offline down down']);
  assert.equal(dc.setMembers(['a', 'b', 'c']).readFields('b'), 'true online member member');
});

test('the departure of a pacemakerd does not end its action, until it has not restarted in time', () => {
  const dc = startDc()
    .plan(TWO_STEPS)
    .setMembers(['a', 'b', 'c'], { peers: ['a', 'c'] })
    .advance(9999);
  assert.deepEqual(
    [dc.state.dcState.actionDeadlines.size, dc.readFields('b')],
    [1, 'true online member member'],
  );
  assert.equal(takeReason(dc.clear().advance(1)), 'pacemakerd on b has not restarted in time');
  assert.deepEqual([dc.state.dcState.actionDeadlines.size, dc.readFields('b', 'crmd')], [0, 'offline']);
  assert.equal(takeReason(dc.advance(500).feed({ kind: 'tick' })), undefined);
});

test('the loss of a node fails its actions at once', () =>
  assert.equal(startDc().plan(TWO_STEPS).setMembers(['a', 'c']).state.dcState.actionDeadlines.size, 0));

test('a change of the quorum or of the peers requests a transition, and a new member without pacemakerd does not', () => {
  const dc = startDc();
  assert.equal(takeReason(dc.setMembers(['a', 'b'])), 'the membership changed');
  assert.equal(takeReason(dc.advance(500).setMembers(['a', 'b', 'c'], { peers: ['a', 'b'] })), undefined);
  assert.equal(
    takeReason(dc.setMembers(['a', 'b', 'c'], { peers: ['a', 'b'], quorate: false })),
    'the membership changed',
  );
});

test('the scheduler gets the quorum, and no-quorum-panic only after a quorum was lost', () => {
  const readInput = ({ effects }: LoneController) => {
    const { cib } = effects.findLast(({ kind }) => kind === 'compute-transition');
    return [attribute(cib, 'have-quorum'), attribute(cib, 'no-quorum-panic')];
  };
  assert.deepEqual(readInput(startDc().setOptions({ change: 1 })), ['1', undefined]);
  assert.deepEqual(readInput(startDc().setMembers(['a'])), ['0', '1']);
  const alone = new LoneController();
  alone.peers = ['a'];
  assert.deepEqual(readInput(alone.start('a')), ['0', undefined]);
});

for (const [cause, begin, end] of [
  ['the ring changes', { kind: 'ring-change', isPending: true }, { kind: 'ring-change', isPending: false }],
  ['the CIB is not agreed', { kind: 'cib-agreed', agreed: false }, { kind: 'cib-agreed', agreed: true }],
]) {
  test(`the scheduler does not run while ${cause}`, () => {
    const dc = startDc().feed(begin).setOptions({ change: 1 }).advance(500);
    assert.equal(countRuns(dc), 0);
    assert.equal(countRuns(dc.feed(end)), 1);
  });
  test(`no action starts while ${cause}, and that is no stall`, () => {
    const dc = startDc().plan(TWO_STEPS).clear().feed(begin).record('stop r b').advance(70_000);
    assert.deepEqual([dc.take(ORDERS), dc.feed(end).take(ORDERS)], [[], ['to c: lrm_invoke_all r_start_0']]);
  });
}

test('a refused write of the DC is repeated after a second, and the scheduler waits for it', () => {
  const dc = startDc();
  dc.holds = /^write/;
  dc.setMembers(['a', 'b']).clear().release({ ok: false, refusal: 'failed', message: 'why' });
  assert.deepEqual(dc.advance(999).take(/./), ['log warning: the CIB manager refused a write: why']);
  assert.deepEqual(dc.advance(1).take(/^(write|compute)/), ['write modify status', 'compute-transition']);
});

test('one computation runs at a time, and an outdated or unrequested graph is dropped', () => {
  const dc = startDc();
  dc.holds = RUNS;
  dc.plan(['stop old b']).plan(['stop new b']).advance(500);
  const [{ effect }, ...others] = dc.effects.filter(({ line }) => RUNS.test(line));
  assert.deepEqual(others, []);
  const result = { graph: { settings: {}, synapses: [] }, problems: [] };
  dc.feed({ kind: 'transition-computed', effect: effect - 1, result });
  assert.deepEqual(dc.release().take(ORDERS), ['to b: lrm_invoke_all new_stop_0']);
});

test('transition-delay delays the scheduler', () => {
  const dc = startDc().setOptions({ 'transition-delay': '2s' });
  assert.equal(countRuns(dc.advance(1999)), 0);
  assert.equal(countRuns(dc.advance(1)), 1);
});

test('the scheduler runs again after cluster-recheck-interval, unless that is 0', () => {
  for (const [interval, runs] of [
    ['5s', 2],
    ['0', 0],
  ])
    assert.equal(
      countRuns(startDc({ options: { 'cluster-recheck-interval': interval } }).advance(11_000)),
      runs,
    );
});

test('the scheduler runs at the time that the graph names, also during a long action', () => {
  for (const actions of [[], ['start r b']]) {
    const dc = startDc();
    dc.plan(actions, { recheckAt: dc.now + 5300 }).clear();
    assert.equal(countRuns(dc.advance(4999)), 0);
    assert.equal(countRuns(dc.advance(1)), 1);
  }
});

test('no further run follows a final graph, a graph of pseudo events or one without progress', () => {
  const count = (...plan) =>
    countRuns(
      startDc()
        .plan(...plan)
        .advance(1000),
    );
  assert.equal(count(['clear_failcount r b']), 2);
  assert.equal(count(['clear_failcount r b'], { isFinal: true }), 1);
  assert.equal(count(['running r b kind=pseudo_event']), 1);
  assert.equal(count(['start r b after=9']), 1);
  const loop = ['clear_failcount r b', 'start r b after=3', 'start s b after=2'];
  assert.equal(count(loop), 2);
  assert.equal(count(['start r b after=2', 'start s b after=1']), 1);
  assert.match(
    startDc()
      .plan(loop)
      .take(/terminated/)
      .join(),
    /^log err/,
  );
});

test('a transition that has only notified is not repeated', () => {
  const dc = startDc().plan(['notify r b']).clear();
  assert.deepEqual(
    acknowledge(dc, 'done')
      .advance(5000)
      .take(/is complete|^compute/),
    [`log info: transition ${dc.state.dcState.lastTransition} is complete`],
  );
});

test('after five further runs in a row the DC waits', () => {
  const dc = startDc();
  const synapses = [{ id: 0, priority: 0, actions: [parseAction('clear_failcount r b')], inputs: [] }];
  dc.graphs.push(...new Array(9).fill({ synapses }));
  assert.equal(dc.setOptions({ change: 1 }).advance(5000).list(RUNS).length, 6);
  assert.deepEqual(dc.take(/^log warn/), [
    'log warning: more to do after 5 transitions in a row: waiting for the next recheck',
  ]);
});

test('a transition that has waited 60 s for a node without a running action is replaced', () => {
  const dc = startDc({ options: { 'join-integration-timeout': '10min' } });
  dc.holds = /join_offer/;
  dc.receive('c', { kind: 'join_announce' }).advance(5000).plan(['stop r b', 'stop r c after=1']);
  dc.advance(30_000).record('stop r b').clear();
  assert.equal(takeReason(dc.advance(59_999)), undefined);
  assert.deepEqual(dc.advance(1).take(/stalled$|^compute/).length, 3);
});

test('an action starts when its node has joined, or when its load allows it', () => {
  const dc = startDc();
  dc.holds = /join_offer/;
  dc.plan(TWO_STEPS).receive('c', { kind: 'join_announce' }).record('stop r b').clear();
  assert.deepEqual(dc.release().take(ORDERS), ['to c: lrm_invoke_all r_start_0']);
  const load = (level: string) => ({ kind: 'throttle', level, actionLimit: 8 });
  const busy = startDc().receive('b', load('extreme')).plan(['stop r b', 'stop s b']);
  assert.deepEqual(busy.take(ORDERS), ['to b: lrm_invoke_all r_stop_0']);
  assert.deepEqual(busy.receive('b', load('normal')).take(ORDERS), ['to b: lrm_invoke_all s_stop_0']);
});

test('probes fill only half of the queue of a node', () => {
  const countSent = (operation: string) =>
    startDc().plan(Array.from({ length: 1400 }, (_, i) => `${operation} r${i} b`)).orders.length;
  assert.equal(countSent('monitor'), 1366 + 16);
  assert.equal(countSent('stop'), 1400);
});

test('an abort recalls the orders of the joined nodes that still have some, and returned ones end the transition', () => {
  const dc = startDc()
    .plan(['stop r b', 'stop s c'])
    .record('stop s c')
    .clear()
    .setOptions({ change: 'abort' });
  assert.deepEqual(dc.take(/^(to|compute)/), ['to b: lrm_recall']);
  dc.receive('b', { kind: 'lrm_returned', transitionKeys: [dc.orders[0].transitionKey], isRecalled: true });
  assert.equal(countRuns(dc), 1);
});

test('a request for a restart is deleted when its resource has no stop left', () => {
  const request = formatPairs('meta_attributes', 'cli-restart-r', {});
  const isDeleted = (...actions: string[]) => {
    const dc = startDc();
    dc.holds = RUNS;
    dc.plan(actions).graphs.push(dc.graphs[0]);
    return !formatXml(
      dc.merge('resources', `<primitive id="r">${request}</primitive>`).release().cib,
    ).includes('cli-restart');
  };
  assert.equal(isDeleted('stop r b'), false);
  assert.equal(isDeleted('stop s b'), true);
  assert.equal(isDeleted('stop r b kind=pseudo_event'), true);
  const dc = startDc();
  dc.holds = /^write/;
  dc.merge('resources', `<primitive id="r">${request}</primitive>`);
  assert.deepEqual(dc.take(/restart/), ['log notice: restart: r may start again']);
  assert.deepEqual(
    dc
      .release({ ok: false, refusal: 'failed' })
      .advance(10_000)
      .take(/^write/),
    ['write patch'],
  );
});

test('only the DC sets the attribute for a shutdown', () => {
  assert.deepEqual(startDc().receive('b', { kind: 'req_shutdown' }).take(/./), [
    'log info: b requests its shutdown',
    'attribute update b shutdown 1000',
  ]);
  assert.deepEqual(
    new LoneController().start('b').clear().receive('c', { kind: 'req_shutdown' }).take(/./),
    [],
  );
});

test('without quorum a fence device may start on a node that has joined since, but no service', () => {
  const dc = startDc()
    .setMembers(['a'])
    .setNodeState('b', { expected: 'down' })
    .setNodeState('c', { expected: 'down' });
  dc.feed({ kind: 'cib-agreed', agreed: true, hasTerm: false }).setMembers(['a', 'b'], { quorate: false });
  dc.clear().plan(['start r b', 'start device b class=stonith', 'start s a']);
  assert.deepEqual(dc.take(/lrm_invoke|^execute/), [
    'to b: lrm_invoke_all device_start_0',
    'execute start s',
  ]);
});

test('no service starts while a connected remote node has no history', () => {
  const countStarts = (fields, prepare = dc => dc) =>
    prepare(startDc().setNodeState('far', { holder: 'c', expected_up: 'true', ...fields })).plan([
      'start r b',
      'start device b class=stonith',
      'start far b',
    ]).orders.length;
  const [all, withoutService] = [3, 2];
  assert.equal(countStarts({}), withoutService);
  assert.equal(countStarts({ holder: '' }), all, 'no connection host');
  assert.equal(countStarts({ expected_up: 'false' }), all, 'not expected');
  assert.equal(
    countStarts({}, dc => dc.record('stop r far')),
    all,
    'with a history',
  );
});

test('an instance is promoted beside a lost node only if its last demotion there has succeeded', () => {
  const isPromotedAfter = (result: 'successful demotion' | 'failed demotion') =>
    startDc()
      .record('demote r c', result === 'failed demotion' ? 1 : 0)
      .setMembers(['a', 'b'], { quorate: false })
      .plan(['promote r b clone=0']).orders.length === 1;
  assert.ok(isPromotedAfter('successful demotion'));
  assert.ok(!isPromotedAfter('failed demotion'));
});

test('an action on a remote node needs a holder, and does not overlap with the arrival of its connection', () => {
  const list = (holder: string, ...actions: string[]) =>
    startDc()
      .setNodeState('far', { holder })
      .plan(actions)
      .orders.map(({ operation }) => operation)
      .join();
  const stop = 'stop r far via=b';
  assert.deepEqual(
    [list('', stop), list('b', stop, 'migrate_from far c'), list('b', 'migrate_from far c', stop)],
    ['', 'stop', 'migrate_from'],
  );
  assert.equal(list('b', stop, 'migrate_from other c', 'stop far c'), 'stop,migrate_from,stop');
  assert.equal(list('b', 'migrate_from other c', 'stop far c', stop), 'migrate_from,stop,stop');
});
