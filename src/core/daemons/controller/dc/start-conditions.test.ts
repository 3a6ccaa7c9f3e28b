/** The conditions under which the DC sends an action that is due. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LoneController, startDc } from '../../../../../test/support/machines/lone-controller.ts';

const listSent = (dc: LoneController, ...actions: string[]) =>
  dc.plan(actions).orders.map(({ operation, resource }) => `${operation} ${resource.id}`);
const loseQuorum = (dc: LoneController) => dc.setMembers(['a', 'b'], { quorate: false });

for (const [title, action, isSent, ...records] of [
  ['a probe has found it promoted', 'start r b', false, ['monitor r c', 8]],
  ['a probe has found it promoted', 'promote r b clone=0', false, ['monitor r c op_target_rc=8', 8]],
  [
    'a monitor after its stop has found it running',
    'start r b',
    false,
    ['stop r c'],
    ['monitor r c interval=5'],
  ],
  [
    'only a failure follows its stop',
    'start r b',
    true,
    ['stop r c'],
    ['monitor r c interval=5 op_target_rc=7', 0],
  ],
  ['its stop is pending', 'start r b', false, ['stop r c', 'pending', { exitStatus: 0 }]],
])
  test(`without quorum, ${action} is ${isSent ? '' : 'not '}sent if, on a lost node, ${title}`, () => {
    const dc = records.reduce((dc, record) => dc.record(...record), startDc());
    assert.equal(listSent(loseQuorum(dc), action).length, Number(isSent));
  });

test('without start-up fencing, a start waits for a member that has never joined, but not for an absent node', () => {
  const start = (members: string[]) => {
    const dc = new LoneController({ options: { 'startup-fencing': false } }).delete("//node_state[@id='3']");
    dc.peers = ['a', 'b'];
    return listSent(dc.start('a').setMembers(members, { peers: ['a', 'b'], quorate: false }), 'start r b');
  };
  assert.deepEqual([start(['a', 'b']), start(['a', 'b', 'c'])], [['start r'], []]);
});

test('without fencing, a service may start on a node that has joined after the loss of the quorum', () => {
  const dc = startDc({ options: { 'stonith-enabled': false } }).setMembers(['a']);
  dc.feed({ kind: 'cib-agreed', agreed: true, hasTerm: false });
  assert.deepEqual(listSent(loseQuorum(dc), 'start r b'), ['start r']);
});

test('a failure is cleared during the stop of another resource, but after that of its own', () => {
  const isCleared = (resource: string) =>
    startDc()
      .plan([`stop ${resource} b`, 'clear_failcount r b'])
      .take(/clear_failcount/).length > 0;
  assert.equal(isCleared('s'), true);
  assert.equal(isCleared('r'), false);
});

test('a promotion waits for a probe on a remote node only if that is expected to be up', () => {
  const promotes = (expected_up: string) => {
    const dc = startDc().setNodeState('far', { holder: 'c', expected_up }).record('stop r far');
    return listSent(dc, 'monitor r far via=c', 'promote r b clone=0').includes('promote r');
  };
  assert.equal(promotes('true'), false);
  assert.equal(promotes('false'), true);
});

test('migration-limit holds only migrations', () => {
  const migrate = (resource: string) => `migrate_to ${resource} b migrate_source=b migrate_target=c`;
  const dc = startDc().plan([migrate('r'), migrate('s'), 'stop t b'], {
    settings: { 'migration-limit': '1' },
  });
  assert.deepEqual(
    dc.orders.map(({ resource }) => resource.id),
    ['r', 't'],
  );
});

test('after an abort, a notification for a remote node without a holder is sent, so that it ends', () => {
  const dc = startDc().plan(['stop r b', 'notify r far via=c notify_type=post after=1']);
  assert.deepEqual(
    dc
      .clear()
      .record('stop r b', 1)
      .take(/lrm_invoke/),
    ['to c: lrm_invoke_all r_notify_0'],
  );
});

test('only a start behind probes ranks after the other actions', () => {
  const { effects } = startDc()
    .plan(['monitor r b', 'start r b after=1', 'stop s b after=1', 'stop t b after=1'])
    .clear()
    .record('monitor r b');
  const rank = ({ message }) =>
    message.body.queued.toSorted((x, y) => x.rank - y.rank).map(({ order }) => order.resource.id);
  assert.deepEqual(rank(effects.find(({ line }) => line.includes('lrm_invoke'))), ['s', 't', 'r']);
  const { effects: other } = startDc().plan(['start r b', 'stop s b']);
  assert.deepEqual(rank(other.find(({ line }) => line.includes('lrm_invoke'))), ['r', 's']);
});
