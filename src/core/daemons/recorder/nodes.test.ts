import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRecord, LoneRecorder } from '../../../../test/support/machines/lone-recorder.ts';
import { describeEvent } from '../../events/sentences.ts';
import { element } from '../../xml/element.ts';

const describe = events => events.flatMap(event => describeEvent(event));
const STARTED = [createRecord(1, 'start')];
const OFFLINE = { crmd: 'offline', in_ccm: 'false', join: 'down' };
const REMOTE = { remote_node: 'true' };

for (const [before, after, expected] of [
  [{}, { ...OFFLINE, expected: 'down' }, 'n2 left the cluster after its shutdown'],
  [{}, OFFLINE, 'n2 was lost: it does not answer'],
  [{}, { crmd: 'offline' }, 'n2 was lost: its pacemakerd does not answer'],
  [OFFLINE, {}, 'n2 joined the cluster'],
  [{}, { incarnation: 'boot/2' }, 'n2 joined again after a restart of its pacemakerd'],
  [{ ...REMOTE, ...OFFLINE }, REMOTE, 'the remote node n2 joined the cluster'],
  [REMOTE, { ...REMOTE, ...OFFLINE }, 'the remote node n2 is disconnected'],
])
  test(expected, () =>
    assert.deepEqual(describe(new LoneRecorder({ n2: { state: before } }).setNode('n2', { state: after })), [
      expected,
    ]),
  );

test('a remote node is lost if its connection has failed since its last start', () => {
  for (const [startCall, kind] of [
    [1, 'lost'],
    [3, 'left'],
  ]) {
    const history = { n2: [createRecord(startCall, 'start'), createRecord(2, 'monitor', { rc: 1 })] };
    const recorder = new LoneRecorder({ n1: { history }, n2: { state: REMOTE } });
    assert.equal(recorder.setNode('n2', { state: { ...REMOTE, ...OFFLINE } })[0].kind, kind);
  }
});

test('the services of a silent remote node are away since the begin of the unanswered monitor', () => {
  const history = {
    n2: [createRecord(1, 'start'), createRecord(2, 'monitor', { rc: 1, 'exec-time': 30_000 })],
  };
  const recorder = new LoneRecorder({ n1: { history }, n2: { state: REMOTE, history: { web: STARTED } } });
  const [loss] = recorder.setNode('n2', { state: { ...REMOTE, ...OFFLINE }, history: { web: STARTED } });
  assert.deepEqual(
    loss.services.map(({ since }) => recorder.now - since),
    [30_000],
  );
});

test('a lost node takes the services that only it has provided, and is lost once', () => {
  const recorder = new LoneRecorder({
    n1: { history: { cache: STARTED } },
    n2: {
      history: {
        ...{ web: STARTED, cache: STARTED, db: STARTED, power: STARTED, old: [createRecord(1, 'stop')] },
        vm: [createRecord(-1, 'migrate_from')],
        mail: [createRecord(-1, 'stop', { 'last-rc-change': 990 })],
      },
    },
  });
  const [loss] = recorder.setMembers(['n1', 'n3']);
  assert.deepEqual(describe([loss]), ['n2 was lost: it does not answer; it ran web, vm, mail']);
  const [web, vm, mail] = loss.services.map(({ since }) => recorder.now - since);
  assert.deepEqual({ web, vm, mail }, { web: 4000, vm: 4000, mail: 10_000 });
  assert.deepEqual(recorder.setNode('n2', { state: OFFLINE }), []);
  assert.deepEqual(describe(recorder.setMembers(['n1'])), [
    'n3 was lost: n1 cannot reach it',
    'n1 has no quorum; n2, n3 are missing',
  ]);
});

test('the DC records the return of a node whose loss has not reached the CIB', () => {
  const recorder = new LoneRecorder();
  recorder.setMembers(['n1', 'n3']);
  recorder.setMembers(['n1', 'n2', 'n3']);
  const schedule = () =>
    describe(recorder.step({ effects: [{ kind: 'compute-transition', cib: recorder.state.cib }] }));
  assert.deepEqual(schedule(), ['n2 joined the cluster']);
  assert.deepEqual(schedule(), []);
});

function requestFencing() {
  const recorder = new LoneRecorder({ n2: { history: { web: STARTED } } });
  recorder.receive('fencer', { kind: 'request', action: 'reboot', target: 'n2' });
  recorder.wait(2000);
  const end = result =>
    recorder.announce({
      kind: 'fencing-ended',
      id: 'f',
      target: 'n2',
      action: 'reboot',
      ok: true,
      ...result,
    });
  return { recorder, end };
}

test('a node that leaves during its fencing has run until the request', () => {
  const [loss] = requestFencing().recorder.setMembers(['n1', 'n3']);
  assert.deepEqual(describe([loss]), ['n2 left the cluster during its fencing']);
  assert.deepEqual(loss.services, [{ resource: 'web', since: 1_000_000 }]);
});

test('after a failed fencing, the loss of the node is a fault', () => {
  const { recorder, end } = requestFencing();
  assert.deepEqual(describe(end({ ok: false, failure: { reason: 'no route' } })), [
    'fencing of n2 failed: no route',
  ]);
  assert.deepEqual(describe(recorder.setMembers(['n1', 'n3'])), [
    'n2 was lost: it does not answer; it ran web',
  ]);
});

for (const [result, text, lastSeen] of [
  [{ delegate: 'n3' }, 'n2 was fenced (reboot) by n3', 1_000_000],
  [{ targetIncarnation: 'boot/1' }, 'n2 was fenced (reboot)', 1_000_000],
  [{ targetIncarnation: 'earlier/1' }, 'n2 was fenced (reboot)'],
  [{ action: 'on' }, 'n2 was unfenced'],
  [{ isManual: true }, 'n2 counts as fenced: an administrator has confirmed that it is off'],
])
  test(`a fencing ends the services only of the present incarnation: ${JSON.stringify(result)}`, () => {
    const [event] = requestFencing().end(result);
    assert.deepEqual(describe([event]), [text]);
    assert.equal(event.lastSeen, lastSeen);
    assert.deepEqual(event.services, lastSeen ? [{ resource: 'web', since: lastSeen }] : []);
  });

test('only the attributes that the cluster acts on are events', () => {
  const recorder = new LoneRecorder();
  for (const [attributes, expected] of [
    [{ pingd: 1, shutdown: 0, 'fail-count-web#start_0': 1, 'fail-count-web#stop_0': 1 }, []],
    [{ 'fail-count-web#stop_0': 1, standby: 'on' }, ['the transient attribute standby of n2 was set to on']],
    [{ standby: 'on' }, ['the fail count of web on n2 was cleared']],
    [{ shutdown: 17 }, ['the attribute standby of n2 was deleted', 'n2 is shutting down']],
  ])
    assert.deepEqual(describe(recorder.setNode('n2', { attributes })), expected);
  assert.deepEqual(
    recorder.setNode('n2', { state: { expected: 'down' }, attributes: { standby: 'on' } }),
    [],
  );
});

test('each change of the state of a ticket is an event', () => {
  const recorder = new LoneRecorder();
  const states = [
    { granted: true },
    { granted: true, owner: 1 },
    { granted: true, standby: true },
    { granted: false },
  ].flatMap(values =>
    recorder.setStatus(
      'tickets',
      element('tickets', {}, [element('ticket_state', { id: 'site', ...values })]),
    ),
  );
  assert.deepEqual(describe(states), [
    'ticket site is granted',
    'ticket site is in standby',
    'ticket site is revoked',
  ]);
});

test('a step of the clock is an event, and a small correction is none', () => {
  const recorder = new LoneRecorder();
  assert.deepEqual(describe([300, -5000].flatMap(clockStep => recorder.step({ clockStep }))), [
    'the clock of n1 was set back by 5.0 s',
  ]);
});
