/** How a controller handles the reply `listed`, after its own start or that of the executor. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createListedAction,
  createResult,
  LoneController,
  startMember,
} from '../../../../../test/support/machines/lone-controller.ts';
import { attribute } from '../../../xml/element.ts';

const MONITOR = 'monitor r interval=1000';
const PROBE = 'monitor r op_target_rc=7';
const EXECUTOR = /^(execute|cancel|forget)/;
const startMonitored = () => startMember().run('start r').run(MONITOR).clear();

const reconnect = (node: LoneController, listing) => {
  node.listing = listing;
  return node.feed({ kind: 'executor-disconnected' }).clear().feed({ kind: 'executor-connected' });
};

test('after a reconnection, an order that the executor does not have is lost, and a cancellation is repeated', () => {
  const node = startMonitored().order(['stop s', 'stop t', 'cancel r interval=1000'], 5);
  const [start, monitor, , t] = node.executed;
  reconnect(node, { known: [start, t], recurring: [monitor], running: [t] });
  assert.deepEqual(node.take(/^cancel|lrm_ack/), [
    'to b: lrm_ack 5 lost the connection to the executor was lost',
    'cancel monitor r',
  ]);
  assert.deepEqual([...node.state.local.running.keys()], [t.call]);
});

test('a listed result is recorded unless the history has this very one', () => {
  const node = startMonitored();
  const [start, monitor] = node.executed;
  const listing = { known: [start], recurring: [monitor] };
  reconnect(node, { ...listing, unacknowledged: [createResult(monitor)] });
  assert.deepEqual(node.take(/^(ack|alert)/), ['acknowledge 2']);
  reconnect(node, { ...listing, unacknowledged: [createResult(monitor, { exitStatus: 7 })] });
  assert.equal(node.readHistory().at(-1), 'r_last_failure_0 monitor 7');
  reconnect(node, { ...listing, unacknowledged: [createResult({ ...start, call: 8 })] });
  assert.equal(node.readHistory('a', 'call-id')[0], 'r_last_0 8');
});

function restart(listing, prepare = node => node, settings = {}) {
  const node = prepare(new LoneController(settings));
  node.listing = listing;
  return node.start('b');
}

test('a new controller records the running operations once, and reports them when it joins', () => {
  const running = [createListedAction('start r +secret=1', 4), createListedAction('notify r', 5)];
  const listing = { known: running, running };
  const node = restart(listing);
  assert.deepEqual(node.readHistory(), ['r_last_0 start 193']);
  const { running: reported } = node.effects.find(({ line }) => line.includes('join_confirm')).message.body;
  assert.deepEqual(
    reported.map(({ operationKey, attributes }) => [operationKey, attributes]),
    [
      ['r_start_0', { CRM_meta_timeout: '20000' }],
      ['r_notify_0', { CRM_meta_timeout: '20000' }],
    ],
  );
  assert.deepEqual(
    node
      .advance(5000)
      .clear()
      .start('b')
      .take(/^write/),
    [],
  );
  const older = restart(listing, node => node.record('start r', 'pending'));
  assert.deepEqual(older.readHistory('a', 'transition-key'), ['r_last_0 4:1:0:other-dc']);
});

test('the calls continue after those of the history and of the executor, but not of the fencer', () => {
  const findNextCall = (known, call) =>
    restart({ known }, node => node.record('stop r', 0, { call }))
      .order('stop s')
      .findExecuted('stop s').call;
  const action = createListedAction('stop r', 20);
  assert.equal(findNextCall([action], 30), 31);
  assert.equal(findNextCall([action, { ...action, asker: 'fencer', call: 90 }], 10), 21);
});

test('a monitor without a record is cancelled, unless the fencer owns it', () => {
  const [start, recorded, other] = ['start r', MONITOR, 'monitor r interval=5000'].map(createListedAction);
  const recurring = [recorded, other, { ...other, resource: 'device', asker: 'fencer' }];
  const node = restart({ known: [start], recurring }, node => node.record('start r').record(MONITOR));
  assert.deepEqual(
    node.effects.flatMap(({ request }) => (request?.kind === 'cancel' ? request.interval : [])),
    [5000],
  );
});

test('a history that the executor contradicts is deleted, except for a shutdown lock', () => {
  const start = createListedAction('start r');
  const stop = node => node.record('stop r');
  assert.deepEqual(restart({ known: [start] }, stop).readHistory(), ['r_last_0 stop 0']);
  assert.deepEqual(restart({}, stop).readHistory(), []);
  assert.deepEqual(restart({ known: [start], begun: [start] }, stop).take(/^execute/), ['execute monitor r']);
  const lock =
    '<node_state id="1"><lrm id="1"><lrm_resources><lrm_resource id="r" shutdown-lock="5"/></lrm_resources></lrm></node_state>';
  const locked = restart({}, node => stop(node).merge('status', lock));
  const readLock = () => attribute(locked.select('a', 'lrm_resource')[0], 'shutdown-lock');
  assert.deepEqual([locked.readHistory(), readLock()], [[], '5']);
  locked.run('monitor r', 7);
  assert.equal(readLock(), '5');
  locked.run('monitor r', 0);
  assert.equal(readLock(), undefined);
});

test('a stop after an interrupted start has the parameters of that start', () => {
  for (const [unfinished, ip] of [
    ['start', '1'],
    ['migrate_from', '1'],
    ['promote', '2'],
  ]) {
    const node = restart({ begun: [{ ...createListedAction('start r +ip=1'), unfinished }] });
    assert.equal(node.order('stop r +ip=2').findExecuted('stop r').parameters.ip, ip);
  }
});

test('the saved history is used if the CIB has none', () => {
  const old = startMember().run('start r', 1);
  const status = [old.effects.findLast(({ kind }) => kind === 'save-status').content];
  const node = new LoneController();
  node.listing = { known: old.executed };
  assert.deepEqual(node.start('b', { status }).readHistory(), old.readHistory());
});

test('a result before the reply listed is part of that reply', () => {
  const node = new LoneController();
  node.holds = /^list/;
  node
    .start('b')
    .reply({ kind: 'result', result: createResult(createListedAction('stop r')) })
    .release();
  assert.deepEqual(node.readHistory(), []);
});

test('a resource without a history that may be active is probed when it is not configured any more', () => {
  const forgotten = { kind: 'forgotten', action: createListedAction('start r') };
  const resources = '<primitive id="r" class="ocf" provider="heartbeat" type="Dummy"/>';
  const node = startMember({ resources }).reply(forgotten).setOptions({ change: 1 });
  assert.deepEqual(node.take(EXECUTOR), []);
  assert.deepEqual(node.delete('//primitive').advance(1000).take(EXECUTOR), ['execute monitor r']);
  const probed = startMember({ resources }).reply(forgotten).run(PROBE, 7).order('delete r').clear();
  assert.deepEqual(probed.delete('//primitive').take(EXECUTOR), []);
});

test('a new controller requests the metadata of active resources only', () => {
  for (const [operation, count] of [
    ['start', 1],
    ['stop', 0],
  ]) {
    const node = restart({ known: [createListedAction('start r')] }, node => node.record(`${operation} r`));
    assert.equal(node.take(/^metadata/).length, count);
  }
});

test('a new controller adopts neither a call of the fencer nor a run of a monitor', () => {
  const running = [{ ...createListedAction('off device'), asker: 'fencer' }, createListedAction(MONITOR, 2)];
  const node = restart({ running });
  assert.deepEqual([node.readHistory(), node.take(/join_confirm/)], [[], ['to b: join_confirm']]);
});

test('a monitor without a result, and a resource with a running operation, are left alone', () => {
  const [start, monitor, stop] = ['start r', MONITOR, 'notify s'].map(createListedAction);
  const listing = { known: [start], recurring: [monitor], running: [stop], begun: [stop] };
  const node = restart(listing, node => node.record('start r').record(MONITOR, 'pending'));
  assert.deepEqual(
    [node.take(EXECUTOR), node.readHistory()],
    [[], ['r_last_0 start 0', 'r_monitor_1000 monitor 193']],
  );
});

test('the list is not compared with a CIB that is not agreed', () => {
  const node = startMember().run('start r').feed({ kind: 'cib-agreed', agreed: false });
  assert.deepEqual(reconnect(node, {}).take(/^save/), []);
  assert.deepEqual(node.feed({ kind: 'cib-agreed', agreed: true }).take(/^save/), ['save-status history-r']);
});

test('a probe that this node starts expects a stopped resource, and the agent of a guest is read from the CIB', () => {
  const start = createListedAction('start r');
  assert.deepEqual(
    restart({ begun: [start] })
      .finish('monitor r', 7)
      .readHistory(),
    ['r_last_0 monitor 7'],
  );
  const old = startMember().run('monitor far container=vm', 7);
  old.listing = { known: old.executed };
  assert.deepEqual(
    old
      .clear()
      .start('b')
      .take(/^write/),
    [],
  );
});
