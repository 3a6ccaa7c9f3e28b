import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createOrder,
  formatPairs,
  type LoneController,
  startMember,
} from '../../../../../test/support/machines/lone-controller.ts';

const OUTCOME = /^execute|lrm_ack|lrm_returned/;
const PROVISIONAL = { ok: true, provisional: 'c is absent' };

/** The write of the record has no outcome yet. */
function orderStart(node = startMember(), text = 'start r') {
  node.holds = /^write/;
  return node.order(text).clear();
}

test('a start runs only after its record is confirmed', () => {
  const node = orderStart().advance(1000);
  assert.deepEqual(node.take(OUTCOME), []);
  assert.deepEqual(node.release().take(OUTCOME), ['execute start r']);
});

for (const [reason, disturb] of Object.entries({
  'its record could not be written': node => node.release({ ok: false, refusal: 'failed' }),
  'it was not recorded in time': node => node.advance(30_000),
  'the executor is not connected': node => node.feed({ kind: 'executor-disconnected' }).advance(30_000),
  'the quorum was lost': node => node.setMembers(['a', 'b'], { quorate: false }),
  'its record was deleted': node => node.receive('b', { kind: 'lrm_delete', resource: 'r' }),
}))
  test(`a start is rejected once, and its record withdrawn, if ${reason}`, () => {
    const node = disturb(orderStart()).release();
    assert.deepEqual(node.take(OUTCOME), [`to b: lrm_ack 1 lost ${reason}`]);
    assert.deepEqual(node.readHistory(), []);
  });

test('the end of the term of the DC drops a start, and restores the record before it', () => {
  const node = orderStart(startMember().run('stop r'));
  node.receive('c', { kind: 'vote', round: 1, featureSet: '3.0.0', uptime: 1 }).release();
  assert.deepEqual([node.take(OUTCOME), node.readHistory()], [[], ['r_last_0 stop 0']]);
});

test('a start that was ordered without quorum runs without it', () => {
  const node = orderStart(startMember().setMembers(['a', 'b'], { quorate: false }));
  assert.deepEqual(node.release().take(OUTCOME), ['execute start r']);
});

test('a provisional record is written again after each change of the CIB, and the start waits for that', () => {
  const node = orderStart().release(PROVISIONAL).advance(1000);
  assert.deepEqual(node.take(/^(write|execute)/), []);
  node.holds = /^write/;
  node.setOptions({ change: 1 }).setOptions({ change: 2 });
  assert.equal(node.take(/^(write|execute)/).length, 1);
  assert.deepEqual(node.release().take(OUTCOME), ['execute start r']);
});

const requires = (value: string) => formatPairs('meta_attributes', `m-${value}`, { requires: value });
const DEFAULTS = `<rsc_defaults>${requires('quorum')}</rsc_defaults>`;
const RULE =
  '<meta_attributes id="m"><rule id="x"/><nvpair id="p" name="requires" value="nothing"/></meta_attributes>';

for (const [title, starts, text, resources = '', configuration = ''] of [
  ['a fence device', true, 'start r class=stonith'],
  ['a connection', true, 'start far'],
  [
    'a resource that requires nothing',
    true,
    'start r',
    `<primitive id="r">${requires('nothing')}</primitive>`,
  ],
  [
    'an instance of such a clone',
    true,
    'start r:1',
    `<clone id="c">${requires('quorum')}<primitive id="r"/></clone>`,
  ],
  ['a resource with such defaults', true, 'start r', '<primitive id="r"/>', DEFAULTS],
  [
    'a resource that overrides them',
    false,
    'start r',
    `<primitive id="r">${requires('fencing')}</primitive>`,
    DEFAULTS,
  ],
  [
    'a resource with a rule for requires',
    false,
    'start r',
    `<primitive id="r">${RULE}</primitive>`,
    DEFAULTS,
  ],
  [
    'the neighbour of such a group',
    false,
    'start r',
    `<group id="g">${requires('nothing')}<primitive id="s"/></group><primitive id="r"/>`,
  ],
])
  test(`a provisional record ${starts ? 'is enough' : 'is not enough'} for ${title}`, () => {
    const node = orderStart(startMember({ resources, configuration }), text).release(PROVISIONAL);
    assert.equal(node.take(/^execute/).length, Number(starts));
  });

test('an order waits for the executor', () => {
  const node = startMember().feed({ kind: 'executor-disconnected' }).order('stop r');
  assert.deepEqual(node.take(OUTCOME), []);
  assert.deepEqual(node.feed({ kind: 'executor-connected' }).take(OUTCOME), ['execute stop r']);
});

test('a joining node reports a start that waits for its record', () => {
  const node = orderStart().release(PROVISIONAL).receive('b', { kind: 'join_offer', join: 2 });
  assert.deepEqual(node.take(/join_confirm/), ['to b: join_confirm r_start_0']);
});

test('a migration to a node that is not online is rejected', () => {
  const node = startMember().setMembers(['a', 'b']).order('migrate_to r migrate_target=c');
  assert.deepEqual(node.take(OUTCOME), ['to b: lrm_ack 1 lost the target node is not online']);
});

function queue(node: LoneController, ...texts: string[]) {
  const queued = texts.map((text, i) => ({ order: createOrder(text, i + 1), rank: i, isAwaited: false }));
  return node.receive('b', { kind: 'lrm_invoke_all', orders: [], queued });
}

const startLimited = () => startMember({ host: { actionLimit: 1 } });
const listSendTimes = ({ effects, now }: LoneController) =>
  effects.flatMap(({ body }) => (body?.kind === 'cib-write' ? (body.sendBy ?? now) - now : []));

test('a recall withdraws the record of a queued start, and is answered when that is written', () => {
  const node = startLimited();
  node.holds = /^write/;
  queue(node, 'start r', 'start s').clear().receive('b', { kind: 'lrm_recall' });
  assert.deepEqual(node.take(/^(flush|to b)/).at(-1), 'flush');
  assert.deepEqual(node.release().take(OUTCOME), ['to b: lrm_returned 1 2']);
  assert.deepEqual(node.readHistory(), []);
});

test('a recall without queued orders sends the waiting results, and is answered', () =>
  assert.deepEqual(startMember().receive('b', { kind: 'lrm_recall' }).take(/./), [
    'flush',
    'to b: lrm_returned',
  ]));

test('after a failure the queued orders return, behind its record and that of the running stop', () => {
  const node = queue(startMember({ host: { actionLimit: 2 } }), 'stop r', 'stop s', 'stop t').clear();
  node.holds = /^write/;
  node.finish('stop r', 1);
  assert.deepEqual(
    node.take(/^(flush|write|execute|to b)/).map(line => line.split(' ')[0]),
    ['write', 'write', 'flush'],
  );
  assert.deepEqual(node.release().take(OUTCOME), ['to b: lrm_returned 3']);
});

test('further queued orders do not extend the time of the first', () => {
  const node = queue(queue(startLimited(), 'stop r', 'stop s').advance(30_000), 'stop t');
  assert.deepEqual(node.clear().advance(30_000).take(OUTCOME), ['to b: lrm_returned 1 2']);
});

test('a recorded start waits for a free slot, but an order outside the queue does not', () => {
  const node = startLimited();
  node.holds = /^write/;
  queue(node, 'start r').order('stop s', 5).release();
  assert.deepEqual(node.take(OUTCOME), ['execute stop s']);
  assert.deepEqual(node.finish('stop s').take(OUTCOME), ['execute start r']);
});

test('the record of a queued start may wait for those of its group, and that of another start does not', () => {
  assert.deepEqual(listSendTimes(queue(startLimited(), 'start r')), [1]);
  assert.deepEqual(listSendTimes(startLimited().order('start r')), [0]);
});

test('the pending records at the end of a burst share a message only while orders are queued', () => {
  assert.deepEqual(listSendTimes(queue(startLimited(), 'stop r', 'stop s').advance(250)), [1]);
  assert.deepEqual(listSendTimes(startLimited().order('stop r').advance(250)), [0]);
});

test('a long burst is shortened when the queue is empty', () => {
  const node = queue(startLimited(), 'stop r', 'stop s', 'stop t')
    .advance(5000)
    .finish('stop r')
    .finish('stop s');
  assert.ok(node.advance(250).readHistory().includes('t_last_0 stop 193'));
});

test('a node counts as busy across a short break, and so its results wait longer', () => {
  for (const [pause, wait] of [
    [500, 5501],
    [1500, 251],
  ]) {
    const node = queue(startLimited(), 'stop r', 'stop s').advance(5000).finish('stop r').finish('stop s');
    queue(node.advance(pause), 'stop t', 'stop u').clear().finish('stop t');
    assert.deepEqual(listSendTimes(node), [wait]);
  }
});

test('the next queued order does not end the burst, but a group of starts that is recorded ahead does', () => {
  const start = (...texts: string[]) => queue(startMember({ host: { actionLimit: 2 } }), ...texts);
  assert.deepEqual(start('stop r', 'stop s', 'stop t').finish('stop r').readHistory(), ['r_last_0 stop 0']);
  const node = start('stop s', 'start r', 'start t', 'start u').finish('start r');
  assert.ok(
    node.readHistory().includes('u_last_0 start 193') && node.readHistory().includes('s_last_0 stop 193'),
  );
});

test('a group that is recorded ahead has only starts, and ends the burst', () => {
  const node = queue(
    startMember({ host: { actionLimit: 2 } }),
    'start q',
    'stop s',
    'start r',
    'start t',
    'stop u',
  );
  node.finish('start q');
  assert.deepEqual(node.readHistory('a', 'rc-code').sort(), [
    'q_last_0 0',
    'r_last_0 193',
    's_last_0 193',
    't_last_0 193',
  ]);
  const other = queue(startLimited(), 'start q', 'start r', 'stop u').finish('start q').clear();
  assert.deepEqual(other.state.local.orderQueue.orders.length, 1);
});

test('a start does not run on the record of a later order', () => {
  const node = orderStart().order('start r', 2).release();
  assert.deepEqual(node.take(OUTCOME), ['to b: lrm_ack 1 lost its record was deleted', 'execute start r']);
});
