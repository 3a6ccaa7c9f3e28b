/** How the action requests of the DC and the results of the executor change the history of a node. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createListedAction,
  createOrder,
  LoneController,
  startMember,
} from '../../../../../test/support/machines/lone-controller.ts';
import { attribute } from '../../../xml/element.ts';

const MONITOR = 'monitor r interval=1000';
const PROBE = 'monitor r op_target_rc=7';
const ACKS = /lrm_ack/;
const REFUSED = { ok: false, refusal: 'failed', message: 'why' };
const startMonitored = () => startMember().run('start r +ip=1').run(MONITOR).clear();

test('a result is acknowledged when its record is durable, and is saved and alerted', () => {
  const node = startMember().order('start r').clear();
  node.holds = /^write/;
  node.finish('start r', 1, { exitReason: 'why' });
  assert.deepEqual(node.take(/^(ack|alert|save)/), ['alert resource a error', 'save-status history-r']);
  assert.deepEqual(node.release().take(/^(ack|save)/), ['acknowledge 1']);
  assert.deepEqual(node.readHistory('a', 'exit-reason'), ['r_last_0 why', 'r_last_failure_0 why']);
  assert.equal(attribute(node.select('a', 'lrm_resource')[0], 'provider'), 'heartbeat');
});

test('a refused record is written again after a second, and then its result is acknowledged', () => {
  const node = startMember().order('start r').clear();
  node.holds = /^write/;
  node.finish('start r').release(REFUSED).advance(999);
  assert.deepEqual(node.take(/^(ack|log)/), [
    'log warning: writing the history of r failed (failed): trying again',
  ]);
  assert.deepEqual(node.advance(1).take(/^ack/), ['acknowledge 1']);
  assert.deepEqual(node.readHistory(), ['r_last_0 start 0']);
});

test('a result whose write counts as refused, but is in the CIB, is acknowledged without a further write', () => {
  const node = startMember().order('start r');
  node.holds = /^write/;
  const { body } = node
    .clear()
    .finish('start r')
    .effects.find(({ kind }) => kind === 'send-to-cib');
  node.write(body.body).release(REFUSED).clear().advance(1000);
  assert.deepEqual(node.take(/^(ack|write)/), ['acknowledge 1']);
});

const agree = (node: LoneController) =>
  node.clear().feed({ kind: 'cib-agreed', agreed: true, hasTerm: true });

test('after an agreement, only the resources that differ are written, unless they are many', () => {
  const node = startMember();
  for (const i of [1, 2, 3, 4, 5]) node.run(`start r${i}`);
  const history = node.readHistory();
  assert.deepEqual(agree(node).take(/^write/), []);
  node.record('stop r1');
  assert.match(
    agree(node)
      .take(/^write/)
      .join(),
    /^write replace \S+lrm_resource\[@id='r1'\]$/,
  );
  node.record('stop unknown');
  assert.match(
    agree(node)
      .take(/^write/)
      .join(),
    /^write delete \S+lrm_resource\[@id='unknown'\]$/,
  );
  node.record('stop r1').record('stop r2');
  assert.match(
    agree(node)
      .take(/^write/)
      .join(),
    /^write replace \S+\/lrm$/,
  );
  node.merge(
    'status',
    '<node_state id="1"><lrm id="1"><lrm_resources><other/></lrm_resources></lrm></node_state>',
  );
  assert.match(
    agree(node)
      .take(/^write/)
      .join(),
    /^write replace \S+\/lrm$/,
  );
  assert.deepEqual(node.readHistory(), history);
});

test('the history is not written again before the CIB is agreed, or before the node joins', () => {
  const node = startMember().order('start r');
  node.holds = /^write/;
  node.finish('start r').release(REFUSED).feed({ kind: 'cib-agreed', agreed: false });
  assert.deepEqual(
    node
      .clear()
      .advance(2000)
      .take(/^write/),
    [],
  );
  assert.deepEqual(new LoneController().start('none').take(/^write/), []);
});

test('the history is not written again while a write of it is pending', () => {
  const node = startMember().order('start r');
  node.holds = /^write/;
  assert.deepEqual(agree(node.finish('start r')).take(/^write/), []);
});

test('a record replaces the pending one, although the write of that has no outcome yet', () => {
  const node = startMember();
  node.holds = /^write/;
  node.order('demote r').finish('demote r');
  assert.deepEqual(
    node.take(/^write/).map(line => line.split(' ')[1]),
    ['modify', 'replace'],
  );
});

test('a notification leaves no record, and succeeds whatever its exit status', () => {
  const node = startMonitored().order('notify r', 5);
  assert.deepEqual(node.take(/^(execute|cancel)/), ['execute notify r']);
  node.finish('notify r', 1);
  assert.deepEqual(node.take(/^(ack|write)|lrm_ack/), ['acknowledge 3', 'to b: lrm_ack 5 ended']);
  assert.deepEqual(node.readHistory(), ['r_last_0 start 0', 'r_monitor_1000 monitor 0']);
});

test('an operation that changes the resource cancels its monitor and deletes that record, but not the failure', () => {
  const node = startMonitored().finish(MONITOR, 7).clear().order('demote r');
  assert.deepEqual(node.take(/^execute/), ['execute demote r']);
  assert.deepEqual(node.readHistory(), ['r_last_0 demote 193', 'r_last_failure_0 monitor 7']);
  const other = startMonitored().order([PROBE, 'monitor r interval=5000']);
  assert.deepEqual(other.take(/^cancel/), []);
  assert.deepEqual(other.order('stop r').take(/^cancel/), ['cancel monitor r', 'cancel monitor r']);
});

test('a stop and a probe are recorded as pending only after 250 ms', () => {
  for (const action of ['stop r', PROBE]) {
    const node = startMember().run('start r').advance(1000).order(action).advance(249);
    assert.deepEqual(node.readHistory(), ['r_last_0 start 0']);
    assert.deepEqual(node.advance(1).readHistory('a', 'rc-code'), ['r_last_0 193']);
  }
});

test('a success waits for the other operations of its burst, and a failure does not', () => {
  for (const [exitStatus, sendBy] of [
    [7, 1_000_250],
    [1, undefined],
  ]) {
    const node = startMember().order([PROBE, 'monitor s']).finish(PROBE, exitStatus);
    assert.equal(node.effects.find(({ kind }) => kind === 'send-to-cib').body.sendBy, sendBy);
  }
});

for (const [answer, send] of Object.entries({
  'its result': node => node.finish(MONITOR, 193, { status: 1 }),
  'the answer that there is none': node =>
    node.reply({ kind: 'nothing-to-cancel', resource: 'r', operation: 'monitor', interval: 1000 }),
}))
  test(`the cancellation of a monitor ends once, with ${answer}`, () => {
    const node = startMonitored().order('cancel r interval=1000', 5);
    assert.deepEqual(node.take(/^cancel|lrm_ack/), ['cancel monitor r']);
    send(send(node));
    assert.deepEqual(node.take(ACKS), ['to b: lrm_ack 5 ended']);
    assert.deepEqual(node.readHistory(), ['r_last_0 start 0']);
  });

test('a cancelled result is acknowledged, and is not recorded', () => {
  const node = startMonitored().finish(MONITOR, 193, { status: 1 });
  assert.deepEqual(node.take(/^(ack|write)|lrm_ack/), ['acknowledge 2']);
});

test('the order delete clears the resource in the executor, and reports a monitor without a result as lost', () => {
  const node = startMember().run('start r').order(MONITOR, 5).clear().order('delete r', 6);
  assert.deepEqual(node.take(/^forget|lrm_ack/), [
    'forget r',
    'to b: lrm_ack 5 lost the history of the resource was deleted',
    'to b: lrm_ack 6 ended',
  ]);
  assert.equal(node.state.local.running.size, 0);
  assert.deepEqual(node.finish(MONITOR).take(/^ack/), ['acknowledge 2']);
  assert.deepEqual(node.readHistory(), []);
});

test('lrm_delete is acknowledged only if it is an order', () => {
  for (const [transitionKey, acks] of [
    [undefined, []],
    ['5:1:0:x', ['to b: lrm_ack 5 ended']],
  ]) {
    const node = startMonitored().receive('b', { kind: 'lrm_delete', resource: 'r', transitionKey });
    assert.deepEqual([node.take(ACKS), node.readHistory()], [acks, []]);
  }
});

test('a request to delete a history waits until the history is known', () => {
  const node = new LoneController().record('start r');
  node.listing = { known: [createListedAction('start r')] };
  node.start('b', { hasExecutor: false }).receive('b', { kind: 'lrm_delete', resource: 'r' });
  node.feed({ kind: 'executor-connected' }).advance(1000);
  assert.deepEqual([node.take(/^forget/), node.readHistory()], [['forget r'], []]);
});

test('a simulated failure is recorded and alerted, unless the resource has no history', () => {
  const node = startMonitored().receive('b', { kind: 'lrm_fail', resource: 'other' });
  assert.deepEqual(node.take(/^(alert|write)/), []);
  assert.deepEqual(node.receive('b', { kind: 'lrm_fail', resource: 'r' }).take(/^alert/), [
    'alert resource a error',
  ]);
  assert.equal(node.readHistory().at(-1), 'r_last_failure_0 asyncmon 1');
});

test('clearing the failure of a resource without one writes nothing', () =>
  assert.deepEqual(
    startMonitored()
      .receive('b', { kind: 'clear_failcount', resource: 'r' })
      .take(/^write/),
    [],
  ));

test('a stop has the parameters and the agent of the start, also after the deletion of an active history', () => {
  const readStop = (node, text = 'stop r +ip=2 type=New') => {
    const { parameters, agent } = node.order(text).findExecuted(text);
    return `${parameters.ip} ${agent.provider}:${agent.type}`;
  };
  assert.equal(readStop(startMonitored()), '1 heartbeat:Dummy');
  assert.equal(readStop(startMonitored().order('delete r')), '1 heartbeat:New');
  assert.equal(readStop(startMonitored().run('stop r').order('delete r')), '2 heartbeat:New');
  assert.equal(readStop(startMonitored().run('stop r')), '1 heartbeat:New');
  assert.equal(readStop(startMonitored(), 'promote r +ip=2 type=New'), '2 heartbeat:New');
  assert.equal(
    readStop(startMember().run('monitor r +ip=1', 7).run(`${MONITOR} op_target_rc=7 +ip=3`, 7)),
    '2 heartbeat:Dummy',
  );
});

for (const [title, prepare, isStarted, monitor = MONITOR] of [
  ['during a stop', node => node.run('start r').order(['stop r', 'notify r']), false],
  ['during the stop of another resource', node => node.run('start r').order('stop s'), true],
  ['during a start after a stop', node => node.run('stop r').order('start r'), true],
  ['without a history', node => node, false],
  ['without a history, if it expects a stopped resource', node => node, true, `${MONITOR} op_target_rc=7`],
])
  test(`a monitor ${isStarted ? 'starts' : 'is skipped'} ${title}`, () => {
    const node = prepare(startMember()).clear().order(monitor, 9);
    assert.deepEqual(node.take(/^execute|lrm_ack/), [
      isStarted ? 'execute monitor r' : 'to b: lrm_ack 9 ended',
    ]);
  });

test('the record of a promotion after a failure outlasts a demotion', () => {
  const isKept = prepare =>
    prepare(startMember()).run('demote r').readHistory().includes('r_promote_0 promote 0');
  assert.ok(isKept(node => node.run('start r', 1).run('promote r')));
  assert.ok(!isKept(node => node.run('start r', 1).run('promote r').run('demote r').run('stop r')));
  assert.ok(!isKept(node => node.run('start r').run('promote r')));
  assert.ok(!isKept(node => node.run(PROBE, 0).run('promote r')));
  assert.ok(!isKept(node => node.run('promote r').run(MONITOR, 1)));
  for (const last of [
    ['start r', 0],
    ['promote r', 1],
  ])
    assert.equal(
      startMember()
        .run('start r', 1)
        .run(...last)
        .run('demote r')
        .readHistory().length,
      2,
    );
  assert.equal(startMember().run('start r', 1).run('promote r').run('stop r').readHistory().length, 2);
});

test('the result of an operation does not replace the pending record of the next one', () => {
  const node = startMember().order(['demote r', 'reload r class=lsb']).finish('demote r');
  const other = startMember().order([PROBE, 'demote r']).finish(PROBE, 7);
  assert.deepEqual(other.readHistory(), ['r_last_0 demote 193', 'r_monitor_0 monitor 7']);
  assert.deepEqual(other.finish('demote r').readHistory(), ['r_last_0 demote 0']);
  assert.ok(node.readHistory().includes('r_demote_0 demote 0'));
});

test('a change of a monitor has the time of the change, and is never earlier than the last one', () => {
  const node = startMonitored().finish(MONITOR, 7, { changedAt: 2_000_000 });
  assert.equal(node.readHistory('a', 'last-rc-change').at(-1), 'r_last_failure_0 2000');
  assert.ok(
    node
      .finish(MONITOR, 0, { changedAt: 1_500_000 })
      .readHistory('a', 'last-rc-change')
      .includes('r_monitor_1000 2001'),
  );
  assert.ok(
    node.run('monitor r interval=5000').readHistory('a', 'last-rc-change').includes('r_monitor_5000 1000'),
  );
});

test('with shutdown-lock, the successful stop of a plain resource during a shutdown locks it', () => {
  const readLock = (text: string, exitStatus = 0, isEnabled = true) => {
    const node = startMember({ options: { 'shutdown-lock': isEnabled } }).setAttributes('a', {
      shutdown: 77,
    });
    return attribute(node.run(text, exitStatus).select('a', 'lrm_resource')[0], 'shutdown-lock');
  };
  assert.equal(readLock('stop r'), '77');
  for (const values of [
    ['stop r', 1],
    ['stop r', 0, false],
    ['start r'],
    ['stop r clone=0'],
    ['stop r class=stonith'],
  ])
    assert.equal(readLock(...values), undefined, values.join());
});

test('only the connection of a guest has the attribute container', () => {
  const node = startMember().run('monitor far container=vm', 7).run('monitor r container=vm', 7);
  assert.deepEqual(
    node.select('a', 'lrm_resource').map(xml => attribute(xml, 'container')),
    ['vm', undefined],
  );
});

test('an order of a node that is not the DC is ignored', () => {
  const order = createOrder('stop r');
  const node = startMember().receive('c', {
    kind: 'lrm_invoke_all',
    orders: [order],
    queued: [{ order, rank: 0 }],
  });
  node.receive('c', { kind: 'lrm_recall' }).receive('c', { kind: 'do_shutdown' });
  assert.deepEqual(node.take(/./), ['log info: ignoring r_stop_0: c is not the DC']);
});

const METADATA = `<resource-agent><version>1.1</version><parameters><parameter name="ip"/></parameters>
  <actions><action name="reload-agent"/></actions></resource-agent>`;

test('metadata are requested for the first action of an agent with parameters, and for each start', () => {
  const node = startMember();
  node.metadata = METADATA;
  const actions = [
    PROBE,
    'promote r',
    'start r',
    'stop s type=Other',
    'start t class=lsb',
    'start u class=stonith',
    'start far',
  ];
  assert.deepEqual(
    actions.flatMap(text =>
      node
        .run(text)
        .take(/^metadata/)
        .map(() => text),
    ),
    [PROBE, 'start r', 'start u class=stonith'],
  );
});

test('late metadata add their digests to the records of their agent, once', () => {
  const node = startMember();
  node.holds = /^metadata/;
  node.run('start r +ip=1').run('start s class=lsb').metadata = METADATA;
  assert.deepEqual(
    node
      .clear()
      .release()
      .take(/^write/).length,
    1,
  );
  assert.deepEqual(node.readHistory('a', 'op-force-restart'), ['r_last_0   ip  ', 's_last_0']);
  node.order('start t');
  assert.equal(node.readHistory('a', 'op-force-restart').at(-1), 't_last_0   ip  ');
  assert.equal(node.finish('start t').readHistory('a', 'op-force-restart').at(-1), 't_last_0   ip  ');
  assert.deepEqual(node.clear().reply({ kind: 'metadata', request: 99, xml: '<a/>' }).take(/./), []);
});

test('a reload runs with the action of the agent, and is rejected if the agent has none', () => {
  for (const [metadata, line] of [
    [METADATA, 'execute reload-agent r'],
    ['<resource-agent/>', 'to b: lrm_ack 5 lost the agent cannot apply the change without a restart'],
  ]) {
    const node = startMember();
    node.metadata = metadata;
    assert.deepEqual(
      node
        .run('start r')
        .clear()
        .order('reload r', 5)
        .take(/^execute|lrm_ack/),
      [line],
    );
  }
});

test('a simulated failure has a call of its own, and clearing a failure leaves the last operation', () => {
  const node = startMember().run('start r').receive('b', { kind: 'lrm_fail', resource: 'r' }).run('stop r');
  assert.deepEqual(node.readHistory('a', 'call-id'), ['r_last_0 3', 'r_last_failure_0 2']);
  const failed = startMember().run('start r', 1).receive('b', { kind: 'clear_failcount', resource: 'r' });
  assert.deepEqual(failed.readHistory(), ['r_last_0 start 1']);
});

test('the deletion of a history loses no other order than the monitors of its resource', () => {
  const node = startMember()
    .run('start s')
    .order(['monitor s interval=5', 'notify r'])
    .clear()
    .order('delete r', 6);
  assert.deepEqual(node.take(ACKS), ['to b: lrm_ack 6 ended']);
});

test('a stop has the parameters of a running start of its own resource only', () => {
  const readStop = (start: string) =>
    startMember().order(start).order('stop r +ip=2').findExecuted('stop r').parameters.ip;
  assert.deepEqual(['start r +ip=1', 'start s +ip=1'].map(readStop), ['1', '2']);
});

test('a promotion waits for its record, and a start for the running operation of its resource', () => {
  const node = startMember();
  node.holds = /^write/;
  assert.deepEqual(node.order('promote r').take(/^execute/), []);
  const other = startMember().order(['stop r', 'start r']);
  assert.deepEqual(
    [other.take(/^execute/), other.finish('stop r').take(/^execute/)],
    [['execute stop r'], ['execute start r']],
  );
});

test('a result is the last record although an earlier operation is still running', () => {
  const node = startMember().order(['demote r', PROBE]).finish(PROBE, 7);
  assert.deepEqual(node.readHistory(), ['r_last_0 monitor 7']);
});

test('a reload that requests metadata does not share its number with the next action', () => {
  const node = startMember();
  node.holds = /^metadata/;
  node.order(['reload r', 'start s type=Other']);
  assert.equal(new Set(node.effects.flatMap(({ request }) => request?.request ?? [])).size, 2);
});
